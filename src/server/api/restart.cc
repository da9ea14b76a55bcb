// A task of a live run, tried or done again.
#include "api/task_control.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxAgentChoiceBytes = 256;

core::pb::Command command_for(RunId run, const std::string& task, const std::string& mode,
                              const std::string& principal, const std::string& comment) {
  core::pb::Command command;
  const auto fill = [&](auto& body) {
    body.set_run(run.value);
    body.set_task(task);
    body.set_principal(principal);
    body.set_comment(comment);
  };
  if (mode.empty()) {
    fill(*command.mutable_control_task());
    command.mutable_control_task()->set_action(core::pb::ControlTask::RETRY);
  } else {
    fill(*command.mutable_restart_task());
    command.mutable_restart_task()->set_redo(mode == "redo");
  }
  return command;
}

}  // namespace

std::string read_restart_mode(Fields& fields) {
  std::string mode = fields.line("mode", 16);
  if (!mode.empty() && mode != "keep" && mode != "redo") fields.fail("mode", "must be keep or redo");
  return mode;
}

Status retry_task(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string comment = fields.text("comment", kMaxCommentBytes);
  const std::string mode = read_restart_mode(fields);
  const std::string agent = fields.line("agent", kMaxAgentChoiceBytes);
  if (!agent.empty() && !orchestration::is_agent_choice(agent))
    fields.fail("agent", "must be TYPE or TYPE/MODEL, of an agent that takes prompts");
  if (!agent.empty() && !mode.empty()) fields.fail("agent", "does not go with a mode");
  EZ_TRY(fields.done());
  const std::string task = request.parameter("task");
  core::pb::Command command = command_for(run, task, mode, answer->principal(), comment);
  if (!agent.empty()) command.mutable_control_task()->set_agent(agent);
  const auto done = [&context, answer, run, task](const core::Reply&) {
    answer_task(context, answer, run, task, Permission::kRunControl);
  };
  with_task(
      context, answer, run, task, Permission::kRunControl,
      [&context, answer, command, done](const core::Run& found, std::uint32_t) {
        if (!core::is_terminal(found.state)) return propose(context, answer, command, done);
        answer->problem(Error(Code::WrongState, over_text(found.id, found.state),
                              "Start a run that does this task again with `ez retry RUN TASK --redo`."));
      });
  return {};
}

}  // namespace ez::api
