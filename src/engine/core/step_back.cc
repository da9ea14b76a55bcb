#include "core/step_back.h"

#include "core/command.pb.h"

namespace ez::core {
namespace {

constexpr const char* kWorkOverlaps = "WORK_OVERLAPS";
constexpr std::int64_t kStayBackMs = 2'000;

}  // namespace

pb::Command step_back(const Lease& lease, const std::string& for_task, const std::string& files) {
  pb::Command command;
  pb::ReportResult& result = *command.mutable_report_result();
  result.set_fence(lease.fence.value);
  result.set_run(lease.run.value);
  result.set_outcome(pb::ReportResult::FAILED);
  result.set_not_before_ms(lease.granted_ms);
  result.set_error_code(kWorkOverlaps);
  // stays_back() reads its first word.
  result.set_error_message(for_task + " changes the same lines of " + files + ", and is merged first");
  return command;
}

bool stays_back(Context& context, Run& run, std::uint32_t index) {
  const TaskError& error = run.tasks[index].get().error;
  if (error.code != kWorkOverlaps) return false;
  const std::uint32_t other = run.find(error.message.substr(0, error.message.find(' ')));
  if (other == UINT32_MAX || (run.tasks[other].state != TaskState::kRunning &&
                              std::count(run.merge_queue.begin(), run.merge_queue.end(), other) == 0))
    return false;
  context.state.set_timer(run.id, index, run.tasks.write(index).due_ms, context.now_ms + kStayBackMs);
  return true;
}

}  // namespace ez::core
