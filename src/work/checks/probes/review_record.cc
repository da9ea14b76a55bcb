#include "checks/probes/review_record.h"

#include <algorithm>

#include "base/json.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxReviewNotes = 5;
constexpr std::size_t kLongestProbeText = 1'600;
constexpr std::size_t kShortestProbeText = 100;

Finding as_review_note(const Finding& finding) {
  Finding note = shortened_finding(finding);
  note.severity = verdict::Severity::kNote;
  return note;
}

Finding probe_finding(const ReproducedProbe& finding, std::optional<bool> is_tested, std::size_t max_text) {
  Finding shown = finding.claim;
  if (finding.fixed) {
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
      if (finding.is_open() == open) all.push_back(probe_finding(finding, record.fix_is_tested, max_text));
    }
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
  return quoted_section("Probe " + std::to_string(trial.number) +
                            (is_confirmed() ? "" : ", which ez had no time to confirm"),
                        place + claim.text + "\n\n" + shortened(trial.script, max_bytes / 2)) +
         "\n" + trial.outputs(max_bytes / 4) + quoted_section("The author disputes it", dispute);
}

bool ReviewRecord::has_script(const std::string& script) const {
  return std::ranges::any_of(findings,
                             [&](const ReproducedProbe& one) { return one.trial.script == script; });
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
  if (!answered && findings.empty()) return out;
  out.rounds = rounds;
  out.summary = shortened(summary, 600);
  out.unread = listed_names(unread);
  out.unread_count = std::ssize(unread);
  out.probes = {tried, handed_in, std::ranges::count_if(findings, &ReproducedProbe::is_confirmed),
                std::ranges::count(findings, true, &ReproducedProbe::fixed)};
  const auto fits = [&] { return to_json(evidence_value(out)).size() <= room; };
  for (std::size_t max_text = kLongestProbeText; max_text >= kShortestProbeText; max_text /= 2) {
    out.findings = review_findings(*this, max_text);
    if (surplus_notes > 0) out.findings.push_back(note_of_left_out(surplus_notes));
    if (fits()) return out;
  }
  if (surplus_notes == 0) out.findings.push_back(note_of_left_out(0));
  for (std::int64_t left_out = surplus_notes; !fits() && !out.findings.empty();) {
    out.findings.pop_back();
    if (!out.findings.empty()) out.findings.back() = note_of_left_out(++left_out);
  }
  return out;
}

}  // namespace ez::agents::checks
