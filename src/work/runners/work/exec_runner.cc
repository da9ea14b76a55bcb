#include "runners/work/exec_runner.h"

#include "checks/items/listing.h"
#include "checks/run/running_baselines.h"

namespace ez::agents {

Status ExecRunner::work(const RunnerRequest& request, RunnerResponse& response) {
  if (request.place.item().is<protocol::BaselineTask>()) {
    checks::Baseline baseline = checks::start_baseline(request.place);
    response.exit_code = baseline.end.exit_code;
    response.output = std::move(baseline.output);
    response.remarks = std::move(baseline.remarks);
    return baseline.end.status;
  }
  if (const auto* list = std::get_if<protocol::ListTask>(&request.place.item().task_kind)) {
    EZ_ASSIGN(response.output, checks::run_list_task(request.place, *list, response.remarks));
    return {};
  }
  const std::string& command = request.place.item().run_command;
  return command.empty() ? Status() : run_work_script(request.place, command, "the command failed", response);
}

Status run_work_script(Workplace& place, const std::string& script, const std::string& what,
                       RunnerResponse& response) {
  std::vector<std::string> left;
  const ScriptEnd end = place.run_script(script, Code::CommandFailed, what, &left);
  if (!left.empty()) response.remark_on_ended(left.size());
  if (end.exit_code) response.exit_code = end.exit_code;
  return end.status;
}

}  // namespace ez::agents
