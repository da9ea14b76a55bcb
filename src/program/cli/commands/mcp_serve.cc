// ez mcp serve: ez as the MCP server of a person's own agent or editor.
#include <cmath>
#include <filesystem>
#include <set>

#include "cli/commands/commands.h"
#include "cli/mcp_backend.h"
#include "cli/repository.h"
#include "cli/run_terms.h"
#include "config/repository_source.h"
#include "mcp/stdio_transport.h"
#include "mcp/task_store.h"

namespace ez::cli {
namespace {

// Editors start servers in any folder, so their roots count first.
Result<std::string> clients_repository(const std::vector<std::string>& roots) {
  const std::string here = repository_of(".");
  std::set<std::string> tops;
  for (const std::string& root : roots) tops.insert(repository_of(root));
  tops.erase("");
  if (!here.empty() && (roots.empty() || tops.contains(here))) return here;
  if (tops.size() == 1) return *tops.begin();
  std::string names;
  for (const std::string& top : tops) names += " " + top;
  return Error(
      Code::RepositoryInvalid,
      tops.empty() ? "the current folder is in no git repository" : "several repositories are open:" + names,
      "Give the absolute path of a git repository as the argument repository.");
}

Result<mcp::Checkout> locate_checkout(const std::string& named, mcp::StdioTransport& transport) {
  if (config::is_repository_address(named)) return mcp::Checkout{named, {}};
  std::string folder = named;
  if (!named.starts_with('/')) {
    const auto open = clients_repository(transport.roots());
    if (!open.ok() && named.empty()) return open.error();
    if (open.ok()) folder = std::filesystem::path(*open) / named;
  }
  const std::string top = repository_of(folder);
  if (top.empty()) return mcp::Checkout{folder, {}};  // the server may have it
  return mcp::Checkout{top, changes_in(top, "").value_or(std::vector<std::string>())};
}

Result<int> serve_mcp(Session& session, const Arguments& arguments) {
  mcp::StdioTransport transport;
  McpBackend backend(session, arguments, [&transport] { return transport.client(); });
  mcp::TaskStore tasks;
  mcp::Exchange exchange;
  EZ_ASSIGN(const double budget,
            dollars_option(arguments, "budget", static_cast<double>(exchange.budget_microusd) / 1e6));
  exchange.budget_microusd = std::llround(budget * 1e6);
  exchange.is_budget_named = arguments.has("budget");
  exchange.backend = &backend;
  exchange.tasks = &tasks;
  exchange.version = session.ports.version;
  exchange.agent = arguments.text("agent");
  exchange.locate = [&](const std::string& named) {
    return locate_checkout(named.empty() ? arguments.text("repository") : named, transport);
  };
  transport.serve(exchange, [&backend] { backend.abort_calls(); });
  backend.end_started();
  return kExitOk;
}

}  // namespace

Command mcp_serve_command() {
  return {"mcp serve",
          "Offer ez to your own agent or editor, as an MCP server on standard input and output",
          "  ez mcp serve\n  ez mcp serve --budget 5 --agent codex\n",
          {{"--budget", "USD", "the most that one run may cost (20); `ez limit` caps all together"},
           {"--agent", "TYPE", "the default agent type, or TYPE/MODEL[/EFFORT] (the first that is found)"},
           {"--repository", "REPO", "the default repository, a path or a URL (the client's)"}},
          {},
          true,
          serve_mcp};
}

}  // namespace ez::cli
