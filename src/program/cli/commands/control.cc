// cancel: control of a live run.
#include "cli/commands/commands.h"
#include "cli/commands/control_run.h"

namespace ez::cli {

Result<int> control_run(Session& session, const Arguments& arguments, const char* verb) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  Value body(Value::Map{});
  if (arguments.has("comment")) body.set("comment", Value(arguments.text("comment")));
  const std::string run = arguments.text("RUN");
  const std::string task = arguments.text("TASK");
  const std::string rest = std::string("/") + verb;
  EZ_ASSIGN(const Value view,
            api->post(task.empty() ? run_target(run, rest) : task_target(run, task, rest), body));
  if (arguments.has("json")) return session.print_json(view);
  session.out << (task.empty() ? run : task + " of " + run) << " is now "
              << view.string_or("state", "unknown") << ".\n";
  return kExitOk;
}

namespace {

Result<int> cancel(Session& session, const Arguments& arguments) {
  return control_run(session, arguments, "cancel");
}

}  // namespace

Command cancel_command() {
  return {"cancel",
          "Cancel a run or one task of it: what runs is stopped, nothing more of it starts",
          "  ez cancel r12\n  ez cancel r12 build\n",
          {{"-m,--comment", "TEXT", "why, for the record"}, {"--json", "", "the run as JSON"}},
          {{"RUN", "the run, for example r12"}, {"TASK", "only this task of it", false}},
          true,
          cancel,
          WhenIdle::kStart};
}

}  // namespace ez::cli
