#include "cli/follow.h"

#include "base/job_record.h"
#include "cli/budget_question.h"
#include "cli/commands/commands.h"
#include "cli/latest_run.h"
#include "cli/run_picture.h"

namespace ez::cli {
namespace {

// A run that is not over needs a server.
Result<std::unique_ptr<Api>> connect_to_follow(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(auto api, session.connect(arguments));
  if (!session.reads_data()) return api;
  EZ_ASSIGN(const Value view, api->get(run_target(arguments.text("RUN"), "?tasks=false")));
  if (is_over(view.string_or("state", ""))) return api;
  api.reset();
  session.when_idle = WhenIdle::kStart;
  return session.connect(arguments);
}

bool is_live_job(Api& api, const std::string& run) {
  const auto view = api.get(run_target(run, "?tasks=false"));
  return view.ok() && job_of_run(*view).is_change() && !is_over(view->string_or("state", ""));
}

Result<int> run_follow(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(auto api, connect_to_follow(session, arguments));
  std::string run = arguments.text("RUN");
  FollowChoice choice = follow_choice(arguments);
  choice.asks_for_budget = may_ask_for_budget(arguments) && is_live_job(*api, run);
  EZ_ASSIGN(Followed end, follow_run(session, *api, run, choice));
  while (end.more_budget.value_or(false)) {
    session.when_idle = WhenIdle::kStart;
    EZ_ASSIGN(api, session.connect(arguments));
    EZ_ASSIGN(run, grant_budget(session, *api, end.next_run.empty() ? run : end.next_run));
    EZ_ASSIGN(end, follow_run(session, *api, run, choice));
  }
  if (end.interrupted) return kExitInterrupted;
  return end.state == "succeeded" ? kExitOk : kExitNegative;
}

}  // namespace

Command follow_command() {
  return {"follow",
          "Watch a run until it is over",
          "  ez follow r12\n  ez follow r12 --plain > run.log\n",
          {{"--approve", "", "answer approvals with yes, without asking"},
           {"--plain", "", "one line a change instead of the live view"},
           {"--json", "", "nothing until the end, then the run as JSON"}},
          {kRunOrLatest},
          true,
          on_latest_run<run_follow>,
          WhenIdle::kRead};
}

}  // namespace ez::cli
