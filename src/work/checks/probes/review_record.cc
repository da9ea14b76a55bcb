#include "checks/probes/review_record.h"

#include <algorithm>
#include <ranges>

#include "base/json.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxReviewNotes = 5;
constexpr std::int64_t kMaxShownRefusals = 20;
constexpr std::size_t kLongestProbeText = 1'600;
constexpr std::size_t kShortestProbeText = 100;
constexpr std::string_view kFailedExample = "an example fails: ";
constexpr std::string_view kRefusalLead = " (not counted: ";
constexpr std::string_view kNotAskedNote = " (not a regression)";

void mark_refused(Finding& claim, std::string_view why) {
  claim.kind = "probe_refused";
  claim.severity = verdict::Severity::kNote;
  claim.text.append(kRefusalLead).append(why) += ')';
}

std::string without_refusal(const std::string& claim) {
  return claim.substr(0, std::min(claim.rfind(kRefusalLead), claim.rfind(kNotAskedNote)));
}

std::pair<const char*, std::int64_t verdict::ClaimCounts::*> fate_of(const ReproducedProbe& one) {
  using Counts = verdict::ClaimCounts;
  if (one.fixed) return {"fixed", &Counts::fixed};
  if (one.withdrawn) return {"withdrawn", &Counts::withdrawn};
  if (one.is_refused()) return {"refused", &Counts::refused};
  if (one.is_confirmed()) return {"open", &Counts::open};
  return {"unconfirmed", &Counts::unconfirmed};
}

Finding as_review_note(const Finding& finding) {
  Finding note = shortened_finding(finding);
  note.severity = verdict::Severity::kNote;
  return note;
}

Finding probe_finding(const ReproducedProbe& finding, std::optional<bool> is_tested, std::size_t max_text) {
  Finding shown = finding.claim;
  if (finding.fixed) {
    if (finding.is_refused()) shown.text = without_refusal(shown.text);
    shown.kind = "probe_fixed";
    shown.text.insert(0, !is_tested   ? "fixed: "
                         : *is_tested ? "fixed, with a test: "
                                      : "fixed, without a test: ");
  } else if (finding.withdrawn) {
    shown.kind = "review_note";
    shown.text.insert(0, "disputed and withdrawn: ");
  }
  if (!finding.is_left()) shown.key.clear();
  shown = finding.is_left() ? shortened_finding(shown) : as_review_note(shown);
  shown.probe = finding.probe(max_text);
  return shown;
}

std::vector<Finding> review_findings(const ReviewRecord& record, std::size_t max_text) {
  std::vector<Finding> all;
  for (const bool open : {true, false}) {
    for (const ReproducedProbe& finding : record.findings) {
      if (finding.is_open() == open && !finding.is_folded)
        all.push_back(probe_finding(finding, record.fix_is_tested, max_text));
    }
  }
  std::vector<std::string> folded;
  for (const ReproducedProbe& finding : record.findings) {
    if (finding.is_folded) folded.push_back(finding.trial.title());
  }
  if (!folded.empty())
    all.push_back(as_review_note(
        flag_at("review_note", "other examples that failed and now hold: " + name_list(folded))));
  for (const std::string& point : record.open_points)
    all.push_back(as_review_note(flag_at("open_point", point)));
  for (const ReproducedProbe& one : record.refused | std::views::take(kMaxShownRefusals))
    all.push_back(shortened_finding(one.claim));
  if (!record.outdated.empty()) {
    all.push_back(
        as_review_note(flag_at("examples_outdated", "the reviewer gave up examples that held before: " +
                                                        name_list(record.outdated))));
  }
  for (const auto* notes : {&record.notes, &record.asked}) {
    for (const Finding& note : *notes) all.push_back(as_review_note(note));
  }
  return all;
}

Finding note_of_left_out(std::int64_t count) {
  return as_review_note(flag_at("review_note", std::to_string(count) + " more in the reviewer's transcript"));
}

}  // namespace

Finding as_unconfirmed(Finding claim) {
  claim.kind = "probe_unconfirmed";
  claim.severity = verdict::Severity::kWarning;
  return claim;
}

ReproducedProbe finding_of_example(const ProbeTrial& example) {
  const std::string lead(example.has_held ? "an example no longer holds: " : kFailedExample);
  return {as_unconfirmed(flag_at("", lead + example.title())), example};
}

bool ReproducedProbe::is_bare_example() const { return claim.text.starts_with(kFailedExample); }

void ReproducedProbe::take_outcome() {
  if (trial.outcome == ProbeOutcome::kPasses) return;
  if (trial.outcome == ProbeOutcome::kUnmet && !is_asked) trial.outcome = ProbeOutcome::kNotAsked;
  if (trial.outcome == ProbeOutcome::kRegression || trial.outcome == ProbeOutcome::kUnmet) {
    claim.kind = trial.outcome == ProbeOutcome::kUnmet ? "probe_unmet" : "probe_regression";
    claim.severity = verdict::Severity::kReview;
  } else if (trial.outcome == ProbeOutcome::kNotAsked) {
    claim.kind = "probe_refused";
    claim.severity = verdict::Severity::kWarning;
    claim.text += kNotAskedNote;
  } else if (const std::string_view why = refusal_of(trial.outcome); !why.empty()) {
    mark_refused(claim, why);
  } else {
    claim = as_unconfirmed(std::move(claim));
  }
}

verdict::Probe ReproducedProbe::probe(std::size_t max_text) const {
  const auto cut = [&](const ProbeRun& run) {
    return verdict::ProbeRun{run.status, shortened(run.output, max_text)};
  };
  return {shortened(trial.script, max_text), "review/" + name() + ".sh", cut(trial.before), cut(trial.after),
          shortened(dispute, max_text),      is_open() ? sha256 : ""};
}

std::string ReproducedProbe::text(std::size_t max_bytes) const {
  const std::string place =
      claim.place().file.empty() ? "" : claim.place().file + ":" + std::to_string(claim.place().line) + ": ";
  // That the request does not spell it out is no reason to leave a fault.
  const std::string said =
      trial.outcome == ProbeOutcome::kNotAsked ? without_refusal(claim.text) : claim.text;
  return quoted_section("Probe " + std::to_string(trial.number) +
                            (trial.fails() ? "" : ", which ez had no time to confirm"),
                        place + said + "\n\n" + shortened(trial.script, max_bytes / 2)) +
         "\n" + trial.outputs(max_bytes / 4) + quoted_section("The author disputes it", dispute);
}

const ReproducedProbe* ReviewRecord::with_script(const std::string& script) const {
  const auto found =
      std::ranges::find_if(findings, [&](const ReproducedProbe& one) { return one.trial.script == script; });
  return found == findings.end() ? nullptr : &*found;
}

void ReviewRecord::refuse(ReproducedProbe claim, std::string_view why) {
  mark_refused(claim.claim, why);
  refused.push_back(std::move(claim));
}

void ReviewRecord::drop_example(const std::string& script) {
  std::erase_if(examples, [&](const ProbeTrial& one) { return one.script == script; });
}

Value ReviewRecord::claims() const {
  Value::List all;
  for (const auto* list : {&findings, &refused}) {
    for (const ReproducedProbe& one : *list) {
      all.emplace_back(Value::Map{{"text", one.claim.text},
                                  {"example", one.trial.name},
                                  {"fate", fate_of(one).first},
                                  {"told", one.is_told},
                                  {"dispute", one.dispute}});
    }
  }
  return all;
}

void ReviewRecord::add_note(Finding note) {
  if (notes.size() < kMaxReviewNotes) return notes.push_back(std::move(note));
  ++surplus_notes;
}

verdict::ReviewEvidence ReviewRecord::evidence(std::size_t room) const {
  verdict::ReviewEvidence out{!answered        ? "not_reviewed"
                              : reason.empty() ? "reviewed"
                                               : "partly",
                              shortened(reason, 400), agent_type, cost_microusd};
  out.cut_short = is_cut_short;
  out.record = sha256;
  out.examples.withdrawn = withdrawn_examples;
  for (const ProbeTrial& one : examples) {
    if (one.name.empty()) continue;
    if (one.fails()) ++out.examples.failed;
    // One that passes without the work too may assert nothing.
    if (one.after.status == 0 && one.before.status > 0) ++out.examples.held;
  }
  for (const auto* list : {&findings, &refused}) {
    for (const ReproducedProbe& one : *list) {
      ++(out.claims.*fate_of(one).second);
      if (one.is_told) ++out.claims.told;
    }
  }
  if (!answered && findings.empty()) return out;
  out.rounds = rounds;
  out.summary = shortened(summary, 600);
  out.unread = listed_names(unread);
  out.unread_count = std::ssize(unread);
  const std::int64_t fixed_bugs =
      out.claims.fixed - std::ranges::count_if(findings, &ReproducedProbe::is_folded);
  out.probes = {tried, handed_in, out.claims.open + fixed_bugs + out.claims.withdrawn, fixed_bugs};
  const std::int64_t surplus =
      surplus_notes + std::max<std::int64_t>(std::ssize(refused) - kMaxShownRefusals, 0);
  const auto fits = [&] { return to_json(evidence_value(out)).size() <= room; };
  for (std::size_t max_text = kLongestProbeText; max_text >= kShortestProbeText; max_text /= 2) {
    out.findings = review_findings(*this, max_text);
    if (surplus > 0) out.findings.push_back(note_of_left_out(surplus));
    if (fits()) return out;
  }
  // The words of every claim matter more than the outputs of those that stop nobody.
  for (Finding& finding : out.findings) {
    if (finding.severity == verdict::Severity::kReview || !finding.probe) continue;
    if (finding.probe->dispute.empty()) {
      finding.probe.reset();
    } else {  // the outcome depends on it
      finding.probe->script = finding.probe->before.output = finding.probe->after.output = "";
    }
  }
  if (fits()) return out;
  if (surplus == 0) out.findings.push_back(note_of_left_out(0));
  for (std::int64_t left_out = surplus; !fits() && !out.findings.empty();) {
    out.findings.pop_back();
    if (!out.findings.empty()) out.findings.back() = note_of_left_out(++left_out);
  }
  return out;
}

}  // namespace ez::agents::checks
