// What a ProbeReview makes of a reviewer's claims and of failed examples. Each ends as a finding, or is
// refused with a reason.
#include <algorithm>

#include "base/display_text.h"
#include "base/value_members.h"
#include "checks/plan/request.h"
#include "checks/probes/probe_review.h"
#include "checks/reading/check_text.h"
#include "verdict/review.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxClaimLength = 300;
constexpr std::size_t kMaxKeptPlainProbes = 20;

// It has a place only in a file that the work has.
Finding placed_finding(const char* kind, std::string_view text, const Value& said, const Git& git,
                       const std::string& commit) {
  Finding finding = flag_at(kind, clipped(printable(text), kMaxClaimLength));
  std::string file = printable(said.string_or("file", ""));
  for (const std::string_view root : {"/workspace/", "./"}) {
    if (file.starts_with(root)) file.erase(0, root.size());
  }
  if (!protocol::is_safe_path(file) || !git.text({"cat-file", "-e", commit + ":" + file}).ok())
    return finding;
  const auto line = std::clamp<std::int64_t>(said.int_or("line", 0), 0, INT32_MAX);
  finding.locations = {{file, line, line}};
  return finding;
}

// Of a script with examples, the first that fails.
ProbeTrial trial_of_script(ProbeTrials& trials, const std::string& script, const Cancellation& cancel) {
  const Result<ExampleScript> split = split_examples(script);
  if (!split.ok() || split->examples.empty()) return trials.attempt(script, cancel);
  const std::vector<ProbeTrial> all = trials.attempt(*split, cancel);
  const auto failed = std::ranges::find_if(all, &ProbeTrial::fails);
  return failed == all.end() ? all.front() : *failed;
}

}  // namespace

bool ProbeReview::is_asked_for(const ProbeTrial& trial, std::string_view quote) const {
  // A person may change what their own branch did before, and an author may not.
  if (trial.has_held && !place_.item().is<protocol::ReviewTask>()) return true;
  const AskedWords request(place_.item(), AskedWords::Scope::kWithMaterial);
  return request.has(quote) || request.has(trial.name);
}

void ProbeReview::weigh(ReproducedProbe& finding, ProbeTrials& trials) {
  const auto open = std::ranges::count_if(record->findings, &ReproducedProbe::is_open);
  if (finding.trial.outcome == ProbeOutcome::kFails && std::cmp_less(open, kMaxHandedInProbes))
    trials.confirm(finding.trial, finding.is_asked, place_.cancel());
  if (finding.trial.outcome == ProbeOutcome::kUntried) record->cut_short("some probes were not tried");
  finding.take_outcome();
}

bool ProbeReview::reopen(ReproducedProbe& refused, const ProbeTrial& example, ProbeTrials& trials) {
  ReproducedProbe again = finding_of_example(example);
  again.trial.number = refused.trial.number;
  again.claim.locations = refused.claim.locations;
  again.is_asked = refused.is_asked || is_asked_for(example, "");
  weigh(again, trials);
  if (!again.is_confirmed()) return false;
  refused = std::move(again);
  return true;
}

void ProbeReview::take_answer(const Value& answer, const std::string& commit) {
  const Git& git = *place_.workspace().git();
  record->answered = true;
  const std::string summary = clipped(printable(answer.string_or("summary", "")), 2 * kMaxClaimLength);
  if (!contains(record->summary, summary)) record->summary += (record->summary.empty() ? "" : " ") + summary;
  for (const Value& note : list_at(answer, "notes"))
    record->add_note(placed_finding("review_note", note.string_or("text", ""), note, git, commit));
  for (const Value& point : list_at(answer, "open_points")) {
    const auto half = [&](const char* key) {
      return clipped(printable(point.string_or(key, "")), kMaxClaimLength / 2);
    };
    if (record->open_points.size() < verdict::kMaxOpenPoints) {
      record->open_points.push_back(half("question") + " Chosen: " + half("chosen"));
    } else {
      ++record->surplus_notes;
    }
  }
  for (const ProbeTrial& trial : trials_->tried()) {
    if (std::ranges::count(list_at(answer, "withdrawn"), Value(trial.number)) > 0)
      withdrawn_.insert(trial.number);
  }
  std::size_t scripts = 0;
  for (const Value& probe : list_at(answer, "probes")) {
    ++record->handed_in;
    ReproducedProbe found{
        placed_finding("probe_unconfirmed", probe.string_or("claim", ""), probe, git, commit), {}};
    if (found.claim.text.empty()) found.claim.text = "a probe fails";
    const std::string script(probe.string_or("script", ""));
    const auto known = std::ranges::find(trials_->tried(), probe.int_or("number", 0), &ProbeTrial::number);
    if (script.empty() ? known == trials_->tried().end()
                       : script.size() > kMaxProbeBytes || ++scripts > kMaxHandedInProbes) {
      record->cut_short("some probes were not tried");
      record->refuse(std::move(found), script.empty() ? "it names no script that was tried"
                                                      : "its script is too long, or one too many");
      continue;
    }
    found.trial = script.empty() ? *known : trial_of_script(*trials_, script, place_.cancel());
    found.is_asked = is_asked_for(found.trial, probe.string_or("quote", ""));
    take_claim(std::move(found));
  }
}

void ProbeReview::take_claim(ReproducedProbe found) {
  // What an earlier review has refused may come with a quote this time.
  record->handed_in -=
      static_cast<std::int64_t>(std::erase_if(record->findings, [&](const ReproducedProbe& one) {
        return one.is_refused() && one.is_left() && one.trial.number >= kFirstEarlierProbe &&
               one.trial.script == found.trial.script;
      }));
  if (const ReproducedProbe* same = record->with_script(found.trial.script)) {
    // That of an earlier review is only worded anew.
    if (same->trial.number < kFirstEarlierProbe && !same->claim.text.starts_with(found.claim.text))
      return record->refuse(std::move(found), "another claim has the same script");
    --record->handed_in;
    return;
  }
  weigh(found, *trials_);
  if (found.trial.outcome == ProbeOutcome::kPasses)
    return record->refuse(std::move(found), refusal_of(ProbeOutcome::kPasses));
  if (found.trial.number == 0) found.trial.number = kFirstEarlierProbe + std::ssize(record->findings);
  place_.log().note("finding: " + found.claim.text);
  record->findings.push_back(std::move(found));
}

void ProbeReview::collect_examples() {
  std::size_t plain = 0;
  for (const ProbeTrial& trial : trials_->tried()) {
    const bool is_claimed = record->with_script(trial.script) != nullptr;
    if (!is_claimed && (trial.is_replaced || withdrawn_.contains(trial.number))) {
      if (!trial.fails()) continue;
      ++record->withdrawn_examples;
      if (trial.has_held) record->outdated.push_back(trial.title());
    } else if (!trial.name.empty() ||
               ((trial.has_held || trial.after.status == 0) && ++plain <= kMaxKeptPlainProbes)) {
      record->examples.push_back(trial);
    }
  }
}

void ProbeReview::take_failed_examples(ProbeTrials& trials) {
  for (ProbeTrial& example : record->examples) {
    if (example.after.status == 0) example.is_known = false;
    if (example.after.status < 0) record->cut_short("some examples were not run");
    if (!example.fails() || example.is_known || record->with_script(example.script) != nullptr) continue;
    ReproducedProbe found = finding_of_example(example);
    found.is_asked = is_asked_for(example, "");
    // A reviewer that was stopped had no chance to withdraw its own mistakes.
    if (!record->stopped_by || example.has_held || example.before.status == 0) weigh(found, trials);
    if (found.trial.outcome == ProbeOutcome::kPasses) {  // another example had disturbed it
      example = found.trial;
      continue;
    }
    place_.log().note("finding: " + found.claim.text);
    ++record->handed_in;
    record->findings.push_back(std::move(found));
  }
}

}  // namespace ez::agents::checks
