// ez mcp trust, trusted and untrust: whether agents get the servers of a repository's .mcp.json.
#include <unistd.h>

#include <cstdlib>

#include "base/as_text.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/tree_file.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/prompt.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "config/mcp_file.h"
#include "config/repository_source.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxTrustRows = 100'000;

// An address or an absolute path stays as it is, because runs name it so.
Result<std::string> repository_to_trust(const Arguments& arguments) {
  const std::string given = arguments.text("REPOSITORY", ".");
  if (given.starts_with('/') || config::is_repository_address(given)) return given;
  const std::string top = repository_of(given);
  if (top.empty())
    return Error(Code::RepositoryInvalid, given + " is in no git repository",
                 "Name a repository by its path or address.");
  return top;
}

// From the repository where it is on this machine, otherwise from the clone here.
Result<std::string> read_file_to_trust(Session& session, const std::string& repository) {
  EZ_ASSIGN(const auto source, config::parse_repository_source(repository));
  std::string top = source.host.empty() ? repository_of(source.path) : "";
  if (top.empty()) top = repository_of(".");
  if (top.empty())
    return Error(Code::RepositoryInvalid, "there is no working tree to read .mcp.json from",
                 "Run this command in a clone of " + repository + ".");
  const std::string name = (source.folder.empty() ? "" : source.folder + "/") + config::kMcpFileName;
  const std::string path = top + "/" + name;
  if (::access(path.c_str(), F_OK) != 0)
    return Error(Code::InputInvalid, "there is no " + path,
                 "Commit that file, or name servers under `mcp:` of a task.");
  EZ_TRY(resolve_in_tree(top, name));
  EZ_TRY(check_regular_file(path));
  EZ_ASSIGN(std::string bytes, read_input_file(path, config::kMaxMcpFileBytes));
  session.err << printable(path)
              << (is_committed(top, name) ? "" : " (commit it: runs get only what is committed)") << "\n";
  return as_text(std::move(bytes));
}

// Nothing is cut short: what is not shown must not be trusted.
void show_servers_to_trust(std::ostream& out, const config::McpFile& file) {
  for (const auto& [name, server] : file.servers.as_map()) {
    out << "  " << name
        << (server.find("url") != nullptr ? ": called by the worker, from outside the sandbox\n"
                                          : ": runs in the task's sandbox\n");
    for (const auto& [key, value] : server.as_map()) {
      if (!value.is_map() || !value.as_map().empty())
        out << "    " << key << " " << printable(to_json(value)) << "\n";
    }
  }
  for (const std::string& why : file.unusable) out << "  left out, " << printable(why) << "\n";
  if (to_json(file.servers).find("${") != std::string::npos)
    out << "Variables are filled from each task's `env` and `secrets`.\n";
}

Result<bool> person_trusts(Session& session, const Arguments& arguments, const std::string& repository) {
  if (!arguments.has("yes") && ::isatty(STDIN_FILENO) == 1)
    return prompt_yes(session.err,
                      "Give these servers to agents that work on " + printable(repository) + "?");
  for (const char* mark : {"CLAUDECODE", "CODEX_THREAD_ID", "GEMINI_CLI", "CURSOR_AGENT", "EZ_TASK"}) {
    if (std::getenv(mark) == nullptr) continue;  // NOLINT(concurrency-mt-unsafe): one thread
    return Error(Code::PermissionDenied, "only a person can trust MCP servers, and this is an agent's shell",
                 "Ask the person to run `ez mcp trust` in a terminal.");
  }
  if (arguments.has("yes")) return true;
  return Error(Code::InvalidArgument, "there is no terminal to confirm at",
               "Read the list above, then add --yes.");
}

Result<int> trust_mcp_file(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string repository, repository_to_trust(arguments));
  EZ_ASSIGN(const std::string content, read_file_to_trust(session, repository));
  EZ_ASSIGN(const config::McpFile file, config::parse_mcp_file(content));
  show_servers_to_trust(session.err, file);
  if (file.names().empty())
    return Error(Code::InputInvalid, ".mcp.json has no server that ez would give to agents",
                 "There is nothing to trust.");
  EZ_ASSIGN(const bool agreed, person_trusts(session, arguments, repository));
  if (!agreed) {
    session.err << "Nothing was changed.\n";
    return kExitNegative;
  }
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value record,
            api->post("/v1/mcp-trust", Value::Map{{"repository", repository}, {"content", content}}));
  return session.print_answer(
      arguments, record,
      "Trusted for " + printable(repository) + ", until these servers change or you run `ez mcp untrust`.\n");
}

Result<int> list_trusted_mcp_files(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value::List items, list_all(*api, "/v1/mcp-trust", kMaxTrustRows));
  if (arguments.has("json")) return session.print_items(items);
  std::vector<std::vector<std::string>> rows{{"REPOSITORY", "SERVERS", "BY", "AT"}};
  for (const Value& item : items) {
    std::vector<std::string> names;
    for (const Value& name : list_at(item, "servers"))
      names.push_back(name.is_string() ? name.as_string() : "");
    rows.push_back({printable(item.string_or("repository", "")), printable(name_list(names)),
                    printable(item.string_or("trusted_by", "")),
                    printable(item.string_or("trusted_at", ""))});
  }
  session.out << (items.empty() ? "No .mcp.json is trusted: run `ez mcp trust` in a repository.\n"
                                : table_text(rows));
  return kExitOk;
}

Result<int> untrust_mcp_file(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string repository, repository_to_trust(arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value record, api->remove("/v1/mcp-trust?repository=" + encode(repository)));
  return session.print_answer(arguments, record,
                              "Revoked. Attempts that are already running keep their servers.\n");
}

}  // namespace

std::vector<Command> mcp_trust_commands() {
  const OptionSpec json{"--json", "", "as JSON"};
  const OperandSpec repository{"REPOSITORY", "its path or address, as runs name it (default: the one here)",
                               false};
  return {{"mcp trust",
           "Give agents the MCP servers of a repository's .mcp.json",
           "  ez mcp trust\n  ez mcp trust https://github.com/acme/shop\n",
           {{"--yes", "", "do not ask"}, json},
           {repository},
           true,
           trust_mcp_file,
           WhenIdle::kCreate},
          {"mcp trusted",
           "List the repositories whose .mcp.json is trusted",
           "  ez mcp trusted\n",
           {json},
           {},
           true,
           list_trusted_mcp_files,
           WhenIdle::kRead},
          {"mcp untrust",
           "Revoke the trust in a repository's .mcp.json",
           "  ez mcp untrust\n",
           {json},
           {repository},
           true,
           untrust_mcp_file,
           WhenIdle::kStart}};
}

}  // namespace ez::cli
