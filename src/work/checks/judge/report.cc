#include "checks/judge/report.h"

#include <algorithm>

#include "base/json.h"
#include "checks/colleagues.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {

void add_steps(const StepReport& steps, Examination& examined) {
  if (!steps.evidence.is_null()) examined.evidence.set("steps", steps.evidence);
  examined.doubts.insert(examined.doubts.end(), steps.doubts.begin(), steps.doubts.end());
  examined.evidence.set("doubts", name_values(finding_texts(examined.doubts)));
  examined.remarks.insert(examined.remarks.end(), steps.remarks.begin(), steps.remarks.end());
  examined.details += steps.details;
}

void report_examination(const Examination& examined, const ReviewRecord* review,
                        protocol::TaskResult& result) {
  protocol::TaskResult of_check;
  of_check.artifacts = examined.work.artifacts;
  add_share(result, of_check, "");
  result.remarks.insert(result.remarks.end(), examined.remarks.begin(), examined.remarks.end());
  result.evidence = examined.evidence;
  result.check_ms = std::max<std::int64_t>(examined.work.process.duration.count(), 1);
  if (!result.commit.empty()) result.evidence.set("commit", result.commit);
  if (!examined.red_before_skipped.empty())
    result.evidence.set("red_before_skipped", examined.red_before_skipped);
  // Half of what is left: later steps add evidence too.
  const auto room = [&] {
    return (protocol::kMaxEvidenceBytes -
            std::min(to_json(result.evidence).size(), protocol::kMaxEvidenceBytes)) /
           2;
  };
  result.evidence.set("findings", finding_values(examined.doubts, room()));
  if (review != nullptr) result.evidence.set("review", review->evidence(room()));
}

}  // namespace ez::agents::checks
