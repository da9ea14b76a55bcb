#include "worker/review/continued_review.h"

#include <algorithm>
#include <utility>

#include "checks/reading/check_text.h"
#include "orchestration/review_job.h"
#include "verdict/review.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {

ContinuedReview::ContinuedReview(const Workplace& place, const Value& inputs,
                                 const checks::WorkChanges& changes)
    : place_(place),
      git_(*place.workspace().git()),
      dismissed_at_forge_(inputs.string_or(orchestration::kDismissedFindings, "")),
      now_{std::string(inputs.string_or(orchestration::kChangeName, "")), changes.base(), changes.work(),
           is_of_stranger(place.item())} {
  earlier_ = checks::last_review_of(git_, now_.change, now_.commit);
  // A stranger's words have settled nothing, and the same words of a member may.
  if (inputs.bool_or(orchestration::kReadsAgain, false) || earlier_.of_stranger != now_.of_stranger)
    earlier_.read = {};
  // The reviewer reads everything then, and writes them anew.
  if (earlier_.base != now_.base || inputs.bool_or(orchestration::kReadsAgain, false))
    earlier_.examples.clear();
  std::erase_if(earlier_.findings, [&](const checks::Finding& finding) {
    if (!verdict::quotes_reviewer(finding)) return true;  // it is found anew
    if (!is_dismissed(finding)) return false;
    if (earlier_.base == now_.base ||
        std::ranges::count(changes.files(), finding.place().file, &checks::WorkFile::path) > 0)
      dismissed_.push_back(finding);
    if (finding.probe)
      std::erase_if(earlier_.examples,
                    [&](const checks::ProbeTrial& one) { return one.script == finding.probe->script; });
    return true;
  });
}

bool ContinuedReview::has_probes() const {
  return !earlier_.examples.empty() || std::ranges::any_of(earlier_.findings, [](const checks::Finding& one) {
    return one.probe.has_value();
  });
}

bool ContinuedReview::is_dismissed(const checks::Finding& finding) const {
  return verdict::may_be_dismissed(finding) &&
         (checks::contains(dismissed_at_forge_, finding.key) || checks::is_dismissed(git_, finding.key));
}

bool ContinuedReview::take(checks::Finding& finding, std::optional<verdict::Probe> probe) {
  if (finding.key.empty()) {
    checks::Finding known = finding;
    known.probe = probe;
    // A dismissed probe may come back with another line, or as an example without a claim.
    const auto same = std::ranges::find_if(dismissed_, [&](const checks::Finding& one) {
      return probe && one.probe && one.probe->script == probe->script;
    });
    finding.key = same != dismissed_.end()
                      ? same->key
                      : checks::dismissed_line_key(git_, now_.commit, known, dismissed_at_forge_);
    if (finding.key.empty()) finding.key = checks::key_of_finding(git_, now_.commit, known);
  }
  while (std::ranges::count(now_.findings, finding.key, &checks::Finding::key) > 0)  // two faults of one line
    finding.key = checks::next_finding_key(finding.key);
  now_.findings.emplace_back(finding).probe = std::move(probe);
  if (is_dismissed(finding)) left_out_.insert(finding.key);
  return !left_out_.contains(finding.key);
}

void ContinuedReview::finish(checks::JudgedWork& judged, checks::ReviewRecord* review,
                             checks::RememberedReview::Reading read) {
  const auto keep_taken = [this](std::vector<checks::Finding>& findings) {
    std::vector<checks::Finding> kept;
    for (checks::Finding& finding : findings) {
      if (take(finding)) kept.push_back(std::move(finding));
    }
    findings = std::move(kept);
  };
  std::erase_if(judged.flags, verdict::quotes_reviewer);
  keep_taken(judged.flags);
  keep_taken(judged.evidence.facts);
  if (review != nullptr) {
    for (checks::ReproducedProbe& found : std::exchange(review->findings, {})) {
      verdict::Probe whole = found.probe(checks::kMaxProbeBytes);
      whole.sha256.clear();  // the next review may have another store
      if (found.is_left() && !take(found.claim, std::move(whole))) {
        review->drop_example(found.trial.script);
        --review->handed_in;
        continue;
      }
      if (found.is_open()) judged.flags.push_back(found.claim);
      review->findings.push_back(std::move(found));
    }
    keep_taken(review->notes);
    now_.examples = review->examples;
  }
  const auto carry = [this](const checks::Finding& finding) {
    if (std::ranges::count(now_.findings, finding.key, &checks::Finding::key) == 0)
      now_.findings.push_back(finding);
  };
  for (const checks::Finding& finding : dismissed_) {
    carry(finding);
    left_out_.insert(finding.key);
  }
  now_.read = std::move(read);
  // What a reviewer has read stays read when only the checks run, or when the next one fails.
  if (now_.read.commit.empty() && earlier_.base == now_.base) {
    now_.read = earlier_.read;
    for (const checks::Finding& finding : earlier_.findings) {
      if (!finding.probe) carry(finding);
    }
  }
  if (!left_out_.empty()) {
    judged.remarks.push_back({"dismissed",
                              std::to_string(left_out_.size()) +
                                  (left_out_.size() == 1 ? " finding is" : " findings are") + " dismissed",
                              {}});
  }
  if (now_.change.empty()) return;
  if (const Status kept = checks::remember_review(git_, now_); !kept.ok())
    place_.log().note("the next review will not know this one: " + kept.error().message());
}

}  // namespace ez::agents
