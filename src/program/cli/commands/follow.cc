#include "cli/follow.h"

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

Result<int> run_follow(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, connect_to_follow(session, arguments));
  EZ_ASSIGN(const Followed end, follow_run(session, *api, arguments.text("RUN"), follow_choice(arguments)));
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
