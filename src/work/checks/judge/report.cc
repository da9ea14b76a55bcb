#include "checks/judge/report.h"

#include <algorithm>

#include "base/json.h"
#include "checks/plan/colleagues.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {

void report_judged_work(const JudgedWork& judged, const ReviewRecord* review, protocol::TaskResult& result) {
  protocol::TaskResult of_check;
  of_check.artifacts = judged.work.artifacts;
  add_share(result, of_check, "");
  result.remarks.insert(result.remarks.end(), judged.remarks.begin(), judged.remarks.end());
  verdict::Evidence evidence = judged.evidence;
  result.check_ms = std::max<std::int64_t>(judged.work.process.duration.count(), 1);
  if (!result.commit.empty()) evidence.commit = result.commit;
  evidence.flag_texts = listed_names(finding_texts(judged.flags));
  // Half of what is left: later steps add evidence too.
  const auto room = [&] {
    return (protocol::kMaxEvidenceBytes -
            std::min(to_json(evidence_value(evidence)).size(), protocol::kMaxEvidenceBytes)) /
           2;
  };
  evidence.flags = listed_findings(judged.flags, room());
  if (review != nullptr) evidence.review = review->evidence(room());
  result.evidence = evidence_value(evidence);
}

}  // namespace ez::agents::checks
