#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/going_on.h"
#include "cli/run_picture.h"
#include "cli/run_terms.h"
#include "cli/terminal.h"

namespace ez::cli {
namespace {

Status check(const Arguments& arguments) {
  const bool again = arguments.has("keep") || arguments.has("redo");
  if (arguments.has("TASK") && arguments.has("from")) {
    return Error(Code::InvalidArgument,
                 "--from starts a new run from a checkpoint; it does not go with one TASK");
  }
  if (arguments.has("keep") && arguments.has("redo")) {
    return Error(Code::InvalidArgument, "--keep and --redo exclude each other");
  }
  if (arguments.has("agent") && (again || !arguments.has("TASK")))
    return Error(Code::InvalidArgument,
                 "--agent needs a TASK that waits for a person, without --keep or --redo");
  if (arguments.has("TASK") && (arguments.has("budget") || arguments.has("deadline")))
    return Error(Code::InvalidArgument, "--budget and --deadline are for a whole run, not for a TASK");
  if (again && !arguments.has("TASK"))
    return Error(Code::InvalidArgument, "--keep and --redo need the TASK that is to be done again");
  return {};
}

// Where to send it, with what is still missing in the body: a task of a live run stays in that run, of a
// finished one it makes a new run.
Result<std::string> target(Api& api, const Arguments& arguments, Value& body) {
  const std::string of = arguments.text("RUN");
  const std::string task = arguments.text("TASK");
  if (task.empty()) return run_target(of, "/retry");
  if (!arguments.has("keep") && !arguments.has("redo")) return task_target(of, task, "/retry");
  body.set("mode", Value(arguments.has("keep") ? "keep" : "redo"));
  EZ_ASSIGN(const Value run, api.get(run_target(of, "?tasks=false")));
  if (!is_over(run.string_or("state", ""))) return task_target(of, task, "/retry");
  body.set("tasks", Value(Value::List{Value(task)}));
  return run_target(of, "/retry");
}

// Otherwise its paused tasks are meant, or it is no goal and over.
bool only_goes_on(const Value& run, const Arguments& arguments, bool had_server) {
  if (is_over(run.string_or("state", ""))) return run.find("goal") != nullptr;
  const Value& counts = member_at(run, "counts");
  if (counts.int_or("paused", 0) + counts.int_or("conflict", 0) > 0) return arguments.has("budget");
  return run.find("goal") != nullptr || arguments.has("budget") || arguments.has("deadline") ||
         (!had_server && run.int_or("waiting_for_person", 0) == 0);
}

bool is_job_or_review(const Value& run) {
  RunPicture picture;
  picture.take_run(run);
  return picture.is_job();
}

Result<int> follow_retried(Session& session, Arguments arguments, std::string_view run) {
  arguments.add("RUN", std::string(run));
  session.out.flush();
  return follow_command().run(session, arguments);
}

Result<int> go_on_and_follow(Session& session, Api& api, const Arguments& arguments, const Value& run) {
  EZ_ASSIGN(const Value answer, go_on_with(session, api, arguments, run));
  const std::string next(answer.string_or("run", ""));
  if (arguments.has("follow") || (is_live_terminal() && !arguments.has("json")))
    return follow_retried(session, arguments, next);
  return session.print_answer(arguments, answer, "`ez follow " + next + "` follows it.\n");
}

std::string retried_text(const Arguments& arguments, const Value& view) {
  const std::string of = arguments.text("RUN");
  if (const std::string started(view.string_or("run", "")); !started.empty())
    return started + " takes up " + of + ". `ez follow " + started + "` follows it.\n";
  if (!arguments.has("TASK")) return "The paused tasks of " + of + " are tried again.\n";
  return arguments.text("TASK") + " of " + of + " is tried again; it is now " +
         std::string(view.string_or("state", "unknown")) + ".\n";
}

Result<int> run_retry(Session& session, const Arguments& arguments) {
  EZ_TRY(check(arguments));
  Value body(Value::Map{});
  EZ_TRY(add_run_terms(arguments, body));
  const bool had_server = Session::endpoint(arguments).ok();
  EZ_ASSIGN(const auto api, session.connect(arguments, {}, arguments.list("show")));
  bool follows = arguments.has("follow");
  if (!arguments.has("TASK") && !arguments.has("from")) {
    EZ_ASSIGN(const std::string newest, newest_run_of_goal(session, *api, arguments.text("RUN")));
    const auto run = api->get(run_target(newest, "?tasks=false"));
    if (run.ok() && only_goes_on(*run, arguments, had_server))
      return go_on_and_follow(session, *api, arguments, *run);
    follows = follows || (run.ok() && is_job_or_review(*run) && is_live_terminal() && !arguments.has("json"));
  }
  if (arguments.has("comment")) body.set("comment", Value(arguments.text("comment")));
  if (arguments.has("agent")) body.set("agent", Value(arguments.text("agent")));
  if (arguments.has("from")) body.set("checkpoint", Value(arguments.text("from")));
  EZ_ASSIGN(const std::string where, target(*api, arguments, body));
  EZ_ASSIGN(const Value view, api->post(where, body));
  if (!follows) return session.print_answer(arguments, view, retried_text(arguments, view));
  if (!arguments.has("json")) session.out << retried_text(arguments, view);
  return follow_retried(session, arguments, view.string_or("run", arguments.text("RUN")));
}

}  // namespace

Command retry_command() {
  return {
      "retry",
      "Try paused tasks again, do a task again, or take up a finished run where it stopped",
      "  ez retry r12 build         one paused task of a live run\n"
      "  ez retry r12               all its paused tasks; of a finished run: a new run that keeps what was "
      "done\n"
      "  ez retry r12 --budget 10   a stopped job, review or goal goes on with its agents' work\n"
      "  ez retry r12 build --redo  build and all that follows it once more, whatever became of them\n"
      "  ez retry r12 build --keep  build alone; what follows keeps its results\n"
      "  ez retry r12 --from inventory\n",
      {{"--redo", "", "do TASK and everything after it again (a finished run: in a new run)"},
       {"--keep", "", "do TASK again, what follows keeps its results (a finished run: in a new run)"},
       {"--agent", "TYPE[/MODEL]", "another agent does TASK from now on"},
       {"--from", "CHECKPOINT", "start a new run from that checkpoint task"},
       {"--budget", "USD", "the most that it may cost from now on (a finished run: as much as before)"},
       {"--deadline", "TIME", "the longest that it may take from now on (likewise)"},
       {"-f,--follow", "", "watch it until it is over (a job or goal in a terminal: always)"},
       {"--plain", "", "one line a change instead of the live view"},
       {"--show", "A,B", "more folders or programs that tasks see, when a server is started for the run",
        true},
       {"-m,--comment", "TEXT",
        "why, for the record; the agent of a named task goes on from its work with it"},
       {"--json", "", "the answer as JSON"}},
      {{"RUN", "the run, for example r12"}, {"TASK", "a task of it", false}},
      true,
      run_retry,
      WhenIdle::kStart};
}

}  // namespace ez::cli
