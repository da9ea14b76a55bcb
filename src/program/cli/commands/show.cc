#include "base/clock.h"
#include "base/json.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/agent_advice.h"
#include "cli/commands/commands.h"
#include "cli/conflict_text.h"
#include "cli/frame.h"
#include "cli/goal_ending.h"
#include "cli/job_rows.h"
#include "cli/latest_run.h"
#include "cli/queue_text.h"
#include "cli/repository.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/verdict_text.h"
#include "jobs/applied.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxChildren = 20;  // that are named

// What the run is about, who asked for it, and where it is on the forge.
void print_subject(Session& session, const Value& view) {
  const auto print = [&](std::string_view name, std::string_view text) {
    if (!text.empty()) session.out << padded(name, 7) << printable(text) << "\n";
  };
  print("title", view.string_or("title", ""));
  if (view.string_or("started_by", "") != "token:local") print("by", view.string_or("started_by", ""));
  if (const Value* issue = view.find("issue")) print("issue", issue->string_or("url", ""));
  for (const Value& request : list_at(view, "pull_requests")) {
    std::string state(request.string_or("state", ""));
    if (state == "open" && view.bool_or("waiting_for_review", false)) state += ", waiting for review";
    if (state == "open" && is_over(view.string_or("state", ""))) state += " when last seen";
    print("pr", std::string(request.string_or("url", "")) + "  " + state);
  }
}

// What does not merge, and what resolvers did about it.
void print_conflicts(Session& session, const Value& view) {
  for (const Value& task : list_at(view, "tasks")) {
    const std::string text = conflict_text(task, "  ");
    if (text.empty()) continue;
    const bool open = task.string_or("state", "") == "conflict";
    const bool is_flagged = is_review_code(member_at(task, "error").string_or("code", ""));
    session.out << (!open ? "merge  " : is_flagged ? "needs review  " : "conflict  ") << label_in(task);
    if (open) session.out << ": " << printable(task.string_or("message", ""));
    session.out << "\n" << text;
  }
}

// Whom the workflow names for a decision that is due.
void print_owners(Session& session, const Value& view) {
  for (const Value& task : list_at(view, "tasks")) {
    const std::string owner = printable(task.string_or("owner", ""));
    if (!owner.empty() && task.find("message") != nullptr)
      session.out << "asked  " << owner << ", about " << printable(task.string_or("id", "")) << "\n";
  }
}

// What the knowledge graph gave to attempts.
void print_given(Session& session, const Value& view) {
  for (const Value& task : list_at(view, "tasks")) {
    for (const Value& attempt : list_at(task, "knowledge")) {
      const std::string names = join_texts(texts_at(attempt, "given"), ", ");
      session.out << "given  " << label_in(task) << ", attempt " << attempt.int_or("attempt", 0) << ": "
                  << printable(names) << "\n";
    }
  }
}

// The run that started this one, and those that its tasks started.
void print_family(Session& session, const Value& view) {
  if (const Value* parent = view.find("parent"); parent != nullptr && parent->is_map()) {
    session.out << "parent " << parent->string_or("run", "") << "/"
                << printable(parent->string_or("task", "")) << "\n";
  }
  const Value* tasks = view.find("tasks");
  if (tasks == nullptr || !tasks->is_list()) return;
  std::size_t children = 0;
  for (const Value& task : tasks->as_list()) {
    const std::string child(task.string_or("child", ""));
    if (child.empty() || ++children > kMaxChildren) continue;
    session.out << "child  " << printable(task.string_or("id", "")) << " = " << child << "\n";
  }
  if (children > kMaxChildren) session.out << "and " << children - kMaxChildren << " more children\n";
}

Result<int> run_show(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get(run_target(arguments.text("RUN"))));
  if (arguments.has("json")) return session.print_json(view);
  RunPicture picture;
  picture.take_run(view);
  if (picture.is_job() && !picture.is_goal) picture.status = job_status_of(*api, picture.id);
  Value goal;
  if (picture.is_goal) {
    EZ_ASSIGN(goal, api->get(run_target(picture.id, "/goal")));
    picture.estimate = member_at(goal, "estimate");
  }
  FrameLimits limits;
  limits.color = wants_color();
  limits.unicode = writes_utf8();
  limits.width = wants_color() ? terminal_size().columns : 200;
  limits.height = SIZE_MAX;
  for (const std::string& line : draw_frame(picture, system_clock().now_ms(), limits))
    session.out << line << "\n";
  print_subject(session, view);
  if (const Value* inputs = view.find("inputs"); inputs != nullptr && inputs->is_map()) {
    for (const auto& [name, value] : inputs->as_map()) {
      session.out << "input  " << printable(name) << " = " << clipped(printable(to_json(value)), 200) << "\n";
    }
  }
  if (const std::string queue = merge_queue_line(view); !queue.empty()) session.out << queue << "\n";
  session.out << batches_text(view);
  print_given(session, view);
  print_family(session, view);
  print_conflicts(session, view);
  print_owners(session, view);
  if (picture.state == "queued") {
    session.out << "waits for a place under the concurrency key "
                << printable(view.string_or("concurrency_key", "")) << "\n";
  }
  if (const Value* held = view.find("held_by"); held != nullptr && held->is_map()) {
    session.out << "held   " << held->string_or("kind", "") << " " << printable(held->string_or("name", ""))
                << " was paused by " << printable(held->string_or("by", "")) << " at "
                << held->string_or("since", "");
    if (!held->string_or("comment", "").empty())
      session.out << ": " << printable(held->string_or("comment", ""));
    session.out << "\n";
  }
  if (const Value* rollback = view.find("rollback"); rollback != nullptr && rollback->is_map()) {
    const Value* tasks = rollback->find("tasks");
    session.out << "rollback  " << rollback->string_or("state", "") << ", " << rollback->int_or("begun", 0)
                << " of " << (tasks != nullptr && tasks->is_list() ? tasks->as_list().size() : 0)
                << " compensations begun\n";
  }
  for (const Value& move : list_at(view, "migrations")) {
    session.out << "moved  from version " << move.int_or("from", 0) << " to " << move.int_or("to", 0)
                << " by " << printable(move.string_or("by", "")) << ", " << move.string_or("at", "") << "\n";
  }
  if (!is_over(picture.state)) session.say_nothing_moves();
  if (!session.reads_data()) {
    const std::string nobody = nobody_can_in(*api, view, orchestration::builtin_agent_types());
    if (!nobody.empty()) session.out << nobody << "\n";
  }
  EZ_ASSIGN(const Value costs, api->get(run_target(arguments.text("RUN"), "/costs")));
  picture.take_costs(costs);
  if (picture.is_goal) {
    session.out << remarks_text(picture) + replayed_line(picture)
                << (is_over(picture.state)
                        ? goal_ending_text(*api, goal)
                        : "  ez goal show " + picture.id + "   ez why " + picture.id + "\n");
    return kExitOk;
  }
  picture.is_applied = is_over(picture.state) && (jobs::is_applied(picture.repository, picture.head) ||
                                                  jobs::is_applied(repository_of("."), picture.head));
  if (!is_over(picture.state) && picture.verdict) session.out << verdict_text(*picture.verdict, limits);
  session.out << (is_over(picture.state) ? summary_text(picture, limits)
                                         : remarks_text(picture) + replayed_line(picture));
  return kExitOk;
}

}  // namespace

Command show_command() {
  return {"show",
          "Show a run with its tasks",
          "  ez show r12\n  ez show r12 --json\n",
          {{"--json", "", "the API's view as JSON"}},
          {kRunOrLatest},
          true,
          on_latest_run<run_show>,
          WhenIdle::kRead};
}

}  // namespace ez::cli
