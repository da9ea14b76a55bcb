// env setup: an agent describes the project where the rules are not enough (docs/agents/environments.md).
#include "cli/commands/commands.h"
#include "cli/do_setup.h"
#include "cli/repository.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

Result<int> run_env_setup(Session& session, const Arguments& given) {
  SetupOrder order;
  order.top = repository_of(".");
  if (order.top.empty() || !has_commit(order.top)) return no_commit_here(order.top);
  order.commits = given.has("apply");
  EZ_ASSIGN(order.request, read_job_options(given));
  order.request.work = jobs::Setup{given.text("HINT")};
  EZ_ASSIGN(const std::string data, Session::data_dir(given));
  EZ_ASSIGN(const auto server, session.connect_if_running(given));
  EZ_ASSIGN(const FoundAgent agent, find_agent(given.text("agent"), data, server.get()));
  order.request.agent = job_agent_name(agent);
  if (!server || server->has_own_shell()) EZ_TRY(prepare_sign_in(agent, data));

  auto lines = agent.details;
  lines.emplace(lines.begin(), "agent", agent.text);
  for (const auto& [title, text] : lines)
    (given.has("json") ? session.err : session.out) << padded(title, 9) << printable(text) << std::endl;
  EZ_ASSIGN(const SetupEnd end, set_project_up(session, given, order));
  return end.status;
}

}  // namespace

Command env_setup_command() {
  return {"env setup",
          "Have an agent work out how the project here is installed and checked",
          "  ez env setup\n  ez env setup 'Describe how the product starts, too' --budget 1 --apply\n",
          {{"--agent", "TYPE", "an agent type, or TYPE/MODEL[/EFFORT], in place of the first that is found"},
           {"--budget", "USD", "the most that it may cost (3)"},
           {"--network", "A,B", "hosts that the agent and its setup may reach besides the package registries",
            true},
           {"--apply", "", "commit the accepted .ez/environment.yaml without asking"},
           {"--show", "A,B", "more folders or programs that tasks see, when a server is started for the run",
            true},
           {"--plain", "", "one line a change instead of the live view"},
           {"--json", "", "the run at its end, as JSON"}},
          {{"HINT", "for the agent, which then works even if the checks run already", false}},
          true,
          run_env_setup};
}

}  // namespace ez::cli
