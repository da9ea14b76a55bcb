// ez goal show, change, strike and waive.
#include <algorithm>

#include "base/clock.h"
#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/goal_dialogue.h"
#include "cli/goal_ending.h"
#include "cli/goal_text.h"
#include "cli/going_on.h"
#include "cli/latest_run.h"
#include "cli/person_request.h"
#include "cli/run_picture.h"
#include "cli/saved_text.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "orchestration/goal/goal.h"

namespace ez::cli {
namespace {

Result<int> show_goal(Session& session, const Arguments& given) {
  const auto is_goal = [](const Value& run) { return run.find("goal") != nullptr; };
  EZ_ASSIGN(const Arguments arguments, with_latest_run(session, given, "RUN", is_goal));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get(run_target(arguments.text("RUN"), "/goal")));
  if (arguments.has("json")) return session.print_json(view);
  if (!is_over(view.find("run")->string_or("state", ""))) session.say_nothing_moves();
  FrameLimits limits = goal_limits();
  // The command and the next prompt take a row each.
  limits.height = is_live_terminal() && !arguments.has("all")
                      ? std::max<std::size_t>(terminal_size().rows, 2) - 2
                      : SIZE_MAX;
  session.out << goal_text(view, goal_next_steps(*api, view, limits), limits, system_clock().now_ms());
  return kExitOk;
}

const Value& change_in(const Value& view, std::int64_t number) {
  static const Value kNoChange;
  const Value::List& changes = list_at(view, "changes");
  return number >= 1 && number <= std::ssize(changes) ? changes[static_cast<std::size_t>(number - 1)]
                                                      : kNoChange;
}

// The goal's view once the change is planned, the run is over, or (with `asks`) a person is needed.
Result<Value> wait_for_planner(Api& api, const std::string& run, std::int64_t number, bool asks) {
  const auto needs_person = [](const Value& task) {
    return task.string_or("state", "") == "question" || task.string_or("state", "") == "approval";
  };
  Result<Value> view = Value();
  EZ_TRY(api.stream(run_target(run, "/events"), "", [&](const ApiEvent& event) {
    if (event.name == "task" && !parsed_or_null(event.data).string_or("task", "").starts_with("plan-"))
      return true;
    view = api.get(run_target(run, "/goal"));
    return view.ok() && event.name != "end" && change_in(*view, number).string_or("state", "") == "pending" &&
           !(asks && std::ranges::any_of(list_at(*view, "tasks"), needs_person));
  }));
  return view;
}

int tell_fate_of_change(Session& session, const Value& view, const Value& change, bool was_shown) {
  const std::string run(view.find("run")->string_or("id", ""));
  const std::string_view state = change.string_or("state", "");
  if (state == "accepted") {
    session.out << (was_shown ? "" : proposal_text(view, change)) << "The plan is changed. `ez follow " << run
                << "` follows the run.\n";
    return kExitOk;
  }
  if (state == "rejected") {
    session.out << "The plan stays as it was.\n";
  } else if (state == "failed" || is_over(view.find("run")->string_or("state", ""))) {
    session.out << "The change was not planned: " << printable(change.string_or("note", "the run has ended"))
                << "\n";
  } else {
    session.out << "The change waits for you; `ez goal show " << run << "` shows it.\n";
  }
  return kExitNegative;
}

Result<int> change_goal(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const GivenText wish, read_given(arguments.text("TEXT"), orchestration::goals::kMaxWishBytes));
  const bool yes = arguments.has("yes"), json = arguments.has("json");
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const std::string newest, newest_run_of_goal(session, *api, arguments.text("RUN")));
  EZ_ASSIGN(const Value asked,
            api->post(run_target(newest, "/goal/changes"), Value::Map{{"text", wish.text}, {"yes", yes}}));
  const std::string run(asked.string_or("run", ""));
  const std::int64_t number = asked.int_or("change", 0);
  if (!json) {
    if (run != newest) session.out << newest << " is over; " << run << " goes on from its branch.\n";
    session.out << "The planner works out the change …" << std::endl;
  }
  while (true) {
    EZ_ASSIGN(const Value view, wait_for_planner(*api, run, number, !yes && !json));
    Value change = change_in(view, number);
    const std::string_view state = change.string_or("state", "");
    if (json) {
      const bool planned = state == "accepted" || state == "proposed";
      change.set("run", run);
      session.print_json(change);
      return planned ? kExitOk : kExitNegative;
    }
    bool goes_on =
        (state == "pending" || state == "proposed") && !is_over(view.find("run")->string_or("state", ""));
    if (goes_on) {
      EZ_ASSIGN(goes_on, attend_to_goal(session, *api, run));
    }
    if (!goes_on) return tell_fate_of_change(session, view, change, !yes);
  }
}

Result<int> waive_requirement(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const Value edit = Value::Map{
      {"edit", "waive_requirement"}, {"id", arguments.text("ID")}, {"reason", arguments.text("REASON")}};
  EZ_ASSIGN(const std::string newest, newest_run_of_goal(session, *api, arguments.text("RUN")));
  EZ_ASSIGN(const Value answer, api->post(run_target(newest, "/goal/edits"),
                                          Value::Map{{"edits", Value::List{edit}}, {"reason", "a waiver"}}));
  const std::string run(answer.string_or("run", ""));
  return session.print_answer(arguments, answer,
                              printable(arguments.text("ID")) + " is waived" +
                                  (run == newest ? "" : "; " + run + " goes on from that run's branch") +
                                  ".\n");
}

Result<int> strike_from_plan(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const std::string newest, newest_run_of_goal(session, *api, arguments.text("RUN")));
  const PersonReply strike = strike_reply(newest, arguments.text("IDS"));
  EZ_ASSIGN(const Value answer, api->post(strike.target, strike.body));
  return session.print_answer(arguments, answer, strike.done + ". The plan still waits for your approval.\n");
}

}  // namespace

std::vector<Command> goal_commands() {
  const OperandSpec run{"RUN", "the goal's run, for example r12"};
  return {goal_start_command(),
          {"goal show",
           "Show a goal: what holds, what is being built, what it waits for, cost and time",
           "  ez goal show r12\n  ez goal show r12 --json\n",
           {{"--all", "", "every requirement and the plan's history, also if they do not fit the terminal"},
            {"--json", "", "the API's view as JSON"}},
           {kRunOrLatest},
           true,
           show_goal,
           WhenIdle::kRead},
          {"goal change",
           "Change a goal while it runs, or go on with one that is over",
           "  ez goal change r12 'also export as CSV'\n  ez goal change r12 @more.md --yes\n",
           {{"-y,--yes", "", "take the defaults of the planner's questions, and its plan"},
            {"--json", "", "the change as JSON once it is planned; asks nothing"}},
           {run, {"TEXT", "what is to be different; @FILE reads it from a file"}},
           true,
           change_goal,
           WhenIdle::kStart},
          {"goal strike",
           "Remove requirements that ez proposed from a plan that waits for approval",
           "  ez goal strike r12 launch-container,launch-phone\n",
           {{"--json", "", "as JSON"}},
           {run, {"IDS", "the requirements, separated by commas"}},
           true,
           strike_from_plan,
           WhenIdle::kStart},
          {"goal waive",
           "Let a goal succeed without one of its requirements",
           "  ez goal waive r12 R7 'I looked at the page myself'\n",
           {{"--json", "", "as JSON"}},
           {run, {"ID", "the requirement"}, {"REASON", "why; it is kept in the proof"}},
           true,
           waive_requirement,
           WhenIdle::kStart}};
}

}  // namespace ez::cli
