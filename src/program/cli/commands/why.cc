// ez why: why a task waits, who has it, or why it ended as it did.
#include <algorithm>

#include "base/clock.h"
#include "base/ids.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/commands/health.h"
#include "cli/goal_dialogue.h"
#include "cli/goal_ending.h"
#include "cli/goal_requirements.h"
#include "cli/goal_text.h"
#include "cli/latest_run.h"
#include "cli/selection_text.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxExplainedTasks = 5;

std::string why_text(const Value& view) {
  const std::string state(view.string_or("state", ""));
  const std::string task = printable(view.string_or("task", "")),
                    label = printable(view.string_or("label", task));
  std::string out =
      (label == task ? std::string(view.string_or("run", "")) + "/" + task : '"' + label + '"') +
      (state == "conflict"                                            ? " needs review"
       : state == "question"                                          ? " has a question"
       : label != task && (state == "succeeded" || state == "failed") ? " has " + state
       : state == "backoff" && label != task                          ? " waits"
                                                                      : " is " + state) +
      ".\n";
  for (const Value& reason : list_at(view, "reasons"))
    out += "- " + printable(reason.string_or("text", "")) + "\n";
  for (const Value& reason : list_at(view, "reasons")) {
    if (const Value* choices = reason.find("selection")) out += choices_text(*choices);
  }
  return out;
}

// Those that build it or write its check, the newest first.
std::vector<const Value*> tasks_for_requirement(const Value& goal, const std::string& id) {
  std::vector<const Value*> tasks;
  for (const Value& task : list_at(goal, "tasks")) {
    if (task.string_or("role", "") != "verify" && std::ranges::count(texts_at(task, "requirements"), id) != 0)
      tasks.insert(tasks.begin(), &task);
  }
  return tasks;
}

Result<int> explain_goal_tasks(Session& session, const Arguments& arguments, Api& api, std::string text,
                               const std::vector<const Value*>& tasks) {
  const std::string run = arguments.text("RUN");
  Value::List views;
  for (std::size_t i = 0; i < std::min(tasks.size(), kMaxExplainedTasks); ++i) {
    const std::string id(tasks[i]->string_or("id", ""));
    EZ_ASSIGN(Value view, api.get(task_target(run, id, "/why")));
    views.push_back(view);
    Value::List reasons = list_at(view, "reasons");
    std::erase_if(reasons, [](const Value& reason) { return reason.string_or("kind", "") == "choice"; });
    view.set("reasons", std::move(reasons));
    const std::string state(view.string_or("state", "")), both = run + " " + printable(id) + "\n";
    text += "\n" + why_text(view) +
            (state == "approval" ? "  ez approve " + both
             : is_to_come(state) ? ""
                                 : "  ez logs " + both);
  }
  if (arguments.has("json")) return session.print_items(views);
  if (tasks.size() > views.size()) text += "\nand " + std::to_string(tasks.size() - views.size()) + " more\n";
  session.out << text;
  return kExitOk;
}

Result<int> run_why(Session& session, const Arguments& arguments) {
  if (arguments.text("RUN") == "scale") return explain_scale(session, arguments, arguments.text("TASK"));
  if (!arguments.has("TASK") && !parse_run_id(arguments.text("RUN"))) {
    Arguments of_task = arguments.only({"json", "server", "token-file", "ca-file", "data", "namespace"});
    of_task.add("TASK", arguments.text("RUN"));
    return on_latest_run<run_why>(session, of_task);
  }
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const std::string run = arguments.text("RUN"), name = arguments.text("TASK");
  const Result<Value> view = name.empty()
                                 ? Error(Code::InvalidArgument, "TASK is required", "See `ez why --help`.")
                                 : api->get(task_target(run, name, "/why"));
  if (view.ok()) return session.print_answer(arguments, *view, why_text(*view));
  const auto goal = api->get(run_target(run, "/goal"));
  if (!goal.ok()) return goal.error().code() == Code::RunNotFound ? goal.error() : view.error();
  if (name.empty()) {
    const std::string status = goal_status_text(*goal, goal_limits(), system_clock().now_ms()) +
                               goal_next_steps(*api, *goal, goal_limits());
    return explain_goal_tasks(session, arguments, *api, status, tasks_under_way(*goal));
  }
  for (const Value& requirement : list_at(*goal, "requirements")) {
    if (requirement.string_or("id", "") != name) continue;
    const std::string standing = name + ": " + printable(requirement.string_or("text", "")) + "\n- " +
                                 requirement_standing(requirement) + "\n";
    return explain_goal_tasks(session, arguments, *api, standing, tasks_for_requirement(*goal, name));
  }
  return view.error();
}

}  // namespace

Command why_command() {
  return {"why",
          "Say why a task waits, who has it, or why it ended as it did",
          "  ez why build        in this repository's latest run\n  ez why r12 convert.3 --json\n  ez why "
          "scale\n  ez why r12          a goal\n  ez why r12 R7       one of its requirements\n",
          {{"--json", "", "the reasons as data"}},
          {{"RUN", "the run, for example r12; or scale: why pools have their size"},
           {"TASK", "the task, for example build or convert.3; a goal's requirement; or a pool", false}},
          true,
          run_why,
          WhenIdle::kRead};
}

}  // namespace ez::cli
