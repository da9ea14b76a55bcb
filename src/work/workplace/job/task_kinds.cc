#include "workplace/job/task_kinds.h"

#include "orchestration/applied_check.h"
#include "orchestration/baseline.h"
#include "orchestration/job_workflow.h"
#include "orchestration/preview.h"
#include "orchestration/review_job.h"
#include "orchestration/setup_job.h"

namespace ez::agents {

protocol::TaskKind decode_task_kind(const protocol::WorkItem& item) {
  const auto variable = [&](std::string_view name) {
    const auto found = std::ranges::find_if(item.env, [&](const auto& one) { return one.first == name; });
    return found == item.env.end() ? std::string() : found->second;
  };
  const std::string_view run = item.run_command;
  if (item.workflow == orchestration::kPreviewWorkflow) return protocol::PreviewTask{};
  if (const std::string commit = variable(orchestration::kReviewedCommit); !commit.empty()) {
    return protocol::ReviewTask{commit, variable("ASKED"), variable("DESCRIBED"),
                                !variable(orchestration::kUntrustedCommit).empty(),
                                !variable(orchestration::kWithoutReviewer).empty()};
  }
  if (run.starts_with(orchestration::kBaselineMark))
    return protocol::BaselineTask{variable("CHECK"), variable("ASKED"), run != orchestration::kBaselineMark};
  if (run == orchestration::kApplyMark) return protocol::ApplyTask{};
  if (item.workflow == orchestration::kSetupWorkflow && item.task == orchestration::kSetupTask &&
      item.workspace.mode == "read")
    return protocol::SetupTask{};
  if (item.workflow == orchestration::kJobWorkflow) return protocol::ChangeTask{};
  return protocol::WorkflowTask{};
}

bool is_of_stranger(const protocol::WorkItem& item) {
  const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
  return review != nullptr && review->of_stranger;
}

bool is_of_job(const protocol::WorkItem& item) {
  return item.is<protocol::ChangeTask>() || item.is<protocol::ReviewTask>() || item.is<protocol::ApplyTask>();
}

}  // namespace ez::agents
