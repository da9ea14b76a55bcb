// ez why: why a task waits, who has it, or why it ended as it did.
#include "base/ids.h"
#include "cli/commands/commands.h"
#include "cli/commands/health.h"
#include "cli/latest_run.h"
#include "cli/selection_text.h"
#include "cli/text.h"
#include "cli/view_items.h"

namespace ez::cli {
namespace {

Result<int> run_why(Session& session, const Arguments& arguments) {
  if (arguments.text("RUN") == "scale") return explain_scale(session, arguments, arguments.text("TASK"));
  if (!arguments.has("TASK") && !parse_run_id(arguments.text("RUN"))) {
    Arguments of_task = arguments.only({"json", "server", "token-file", "ca-file", "data", "namespace"});
    of_task.add("TASK", arguments.text("RUN"));
    return on_latest_run<run_why>(session, of_task);
  }
  if (!arguments.has("TASK")) return Error(Code::InvalidArgument, "TASK is required", "See `ez why --help`.");
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get(task_target(arguments.text("RUN"), arguments.text("TASK"), "/why")));
  if (arguments.has("json")) return session.print_json(view);
  const std::string state(view.string_or("state", ""));
  session.out << view.string_or("run", "") << "/" << printable(view.string_or("task", ""))
              << (state == "conflict"   ? " needs review"
                  : state == "question" ? " has a question"
                                        : " is " + state)
              << ".\n";
  for (const Value& reason : view_items(view, "reasons"))
    session.out << "- " << printable(reason.string_or("text", "")) << "\n";
  for (const Value& reason : view_items(view, "reasons")) {
    if (const Value* choices = reason.find("selection")) session.out << choices_text(*choices);
  }
  return kExitOk;
}

}  // namespace

Command why_command() {
  return {"why",
          "Say why a task waits, who has it, or why it ended as it did",
          "  ez why build        in this repository's latest run\n  ez why r12 convert.3 --json\n  ez why "
          "scale\n",
          {{"--json", "", "the reasons as data"}},
          {{"RUN", "the run, for example r12; or scale: why pools have their size"},
           {"TASK", "the task, for example build or convert.3; or a pool", false}},
          true,
          run_why,
          WhenIdle::kRead};
}

}  // namespace ez::cli
