#include "workplace/job/task_kinds.h"

#include <cstdlib>

#include "orchestration/applied_check.h"
#include "orchestration/baseline.h"
#include "orchestration/each_job.h"
#include "orchestration/publishing.h"
#include "orchestration/review_job.h"
#include "orchestration/setup_job.h"

namespace ez::agents {

protocol::TaskKind decode_task_kind(const protocol::WorkItem& item) {
  const auto variable = [&](std::string_view name) {
    const auto found = std::ranges::find_if(item.env, [&](const auto& one) { return one.first == name; });
    return found == item.env.end() ? std::string() : found->second;
  };
  const std::string_view run = item.run_command;
  namespace each = orchestration::each;
  // A revision of the job's pull request has no items, and is judged as any other change.
  const std::string list_command(item.task.starts_with(orchestration::kPublishingPrefix)
                                     ? std::string_view()
                                     : each::command_of(item.job, item.inputs));
  if (const std::string round = variable(each::kRound); !list_command.empty() && !round.empty()) {
    const auto number = [](const std::string& text) { return std::strtoll(text.c_str(), nullptr, 10); };
    return protocol::ListTask{list_command,
                              static_cast<int>(std::clamp<long long>(number(round), 0, each::kRounds + 1)),
                              number(variable(each::kCountBefore))};
  }
  if (item.job.is_preview()) return protocol::PreviewTask{};
  if (const std::string commit = variable(orchestration::kReviewedCommit); !commit.empty()) {
    return protocol::ReviewTask{commit,
                                variable("ASKED"),
                                variable("DESCRIBED"),
                                !variable(orchestration::kUntrustedCommit).empty(),
                                !variable(orchestration::kWithoutReviewer).empty(),
                                list_command,
                                variable(each::kBase)};
  }
  if (run.starts_with(orchestration::kBaselineMark))
    return protocol::BaselineTask{variable("CHECK"), variable("ASKED"), run != orchestration::kBaselineMark};
  if (run == orchestration::kApplyMark) return protocol::ApplyTask{};
  if (item.job.is_setup() && item.task == orchestration::kSetupTask && item.workspace.mode == "read")
    return protocol::SetupTask{};
  if (item.job.is_change()) return protocol::ChangeTask{list_command};
  return protocol::WorkflowTask{};
}

bool is_of_stranger(const protocol::WorkItem& item) {
  const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
  return review != nullptr && review->of_stranger;
}

std::string_view list_command_of(const protocol::WorkItem& item) {
  const auto* change = std::get_if<protocol::ChangeTask>(&item.task_kind);
  return change == nullptr ? "" : std::string_view(change->list_command);
}

bool is_batch_of_items(const protocol::WorkItem& item) {
  return !list_command_of(item).empty() && !item.item.is_null();
}

bool is_of_job(const protocol::WorkItem& item) {
  return item.is<protocol::ChangeTask>() || item.is<protocol::ReviewTask>() || item.is<protocol::ApplyTask>();
}

}  // namespace ez::agents
