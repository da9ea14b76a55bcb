#include "runners/mcp/repository_servers.h"

#include <map>

#include "base/name_list.h"
#include "base/shell_word.h"
#include "config/mcp_file.h"
#include "config/repository_source.h"
#include "config/text.h"
#include "runners/instructions/repository_files.h"

namespace ez::agents {
namespace {

using McpVariables = std::map<std::string, std::string>;

// A command has the sandbox's variables anyway. Some of those come from files that an agent can change, so
// they must not decide where the worker sends a request.
McpVariables mcp_variables(const Workplace& place, bool in_sandbox) {
  SandboxSpec spec;
  if (in_sandbox) {
    spec = place.sandbox_spec();
  } else {
    spec.environment = place.item().env;
    if (!place.item().secrets.empty()) place.job().secrets.show_in(spec);
  }
  McpVariables variables{
      {"CLAUDE_PROJECT_DIR", "/workspace"}, {"workspaceFolder", "/workspace"}, {"PWD", "/workspace"}};
  for (const auto& [name, value] : spec.environment) variables[name] = value;
  return variables;
}

// ${NAME}, ${env:NAME} and ${NAME:-default}. Values are not expanded again. `room`: the bytes that they may
// still take.
Status fill_mcp_text(std::string& text, const McpVariables& variables, std::size_t& room) {
  for (std::size_t at = text.find("${"); at != std::string::npos; at = text.find("${", at)) {
    const std::size_t end = text.find('}', at);
    if (end == std::string::npos) break;
    const std::string inner = text.substr(at + 2, end - at - 2);
    const std::size_t fallback = inner.find(":-");
    std::string name = inner.substr(0, fallback);
    if (name.starts_with("env:")) name.erase(0, 4);
    if (name.starts_with("input:"))
      return Error(Code::InputInvalid, "nobody can be asked for ${" + name + "}; use a variable");
    if (!config::is_identifier(name)) {  // for a shell, such as ${1} or ${file%.c}
      at = end;
      continue;
    }
    const auto found = variables.find(name);
    if (found == variables.end() && fallback == std::string::npos)
      return Error(Code::InputInvalid,
                   "the task has no variable " + name + "; add it to the task's `secrets` or `env`");
    const std::string value = found != variables.end() ? found->second : inner.substr(fallback + 2);
    if (value.size() > room) return Error(Code::InputInvalid, "the values of its variables are too long");
    room -= value.size();
    text.replace(at, end + 1 - at, value);
    at += value.size();
  }
  return {};
}

Status fill_mcp_server(const Workplace& place, McpServer& server) {
  const McpVariables variables = mcp_variables(place, !server.command.empty());
  std::size_t room = config::kMaxMcpFileBytes;
  for (std::string& word : server.command) EZ_TRY(fill_mcp_text(word, variables, room));
  for (auto& [name, value] : server.environment) EZ_TRY(fill_mcp_text(value, variables, room));
  for (auto& [name, value] : server.headers) {
    EZ_TRY(fill_mcp_text(value, variables, room));
    if (value.find_first_of("\r\n") != std::string::npos)
      return Error(Code::InputInvalid, "the header " + name + " must be one line");
  }
  EZ_TRY(fill_mcp_text(server.url, variables, room));
  if (server.command.empty()) {
    if (server.url.starts_with("https://") || server.url.starts_with("http://")) return {};
    return Error(Code::InputInvalid, "its url must begin with https:// or http://");
  }
  server.environment.emplace(server.environment.begin(), "CLAUDE_PROJECT_DIR", "/workspace");
  // Otherwise npx and uvx retry for a minute, in every attempt.
  if (!place.item().sandbox.network && place.item().sandbox.hosts.empty() && place.agent_network() == nullptr)
    server.environment.insert(server.environment.begin(),
                              {{"npm_config_offline", "true"}, {"UV_OFFLINE", "1"}});
  return {};
}

bool check_mcp_trust(Workplace& place, const config::McpFile& file) {
  const protocol::WorkItem& item = place.item();
  const std::string what = "the MCP servers of .mcp.json (" + name_list(file.names()) + ")";
  const Value* trust = item.instructions.find("mcp_trust");
  if (trust == nullptr) {
    place.log().note(what +
                     " are left out of merges and dispatched tasks; a task can name them under `mcp:`");
    return false;
  }
  const std::string_view trusted = trust->string_or("sha256", "");
  if (trusted == file.sha256()) return true;
  const std::string repository(trust->string_or("repository", ""));
  place.note_not_given(
      what +
      (trusted.empty() ? ", which nobody has trusted" : ", which differ from those that were trusted") +
      ". To allow them, a person runs `ez mcp trust " + pasteable_word(repository) +
      (item.namespace_name == "default" ? "" : " --namespace " + item.namespace_name) + "`" +
      (config::is_repository_address(repository) ? " in a clone" : ""));
  return false;
}

Result<config::McpFile> read_workspace_mcp_file(const std::string& tree) {
  if (!is_file_in_tree(tree, config::kMcpFileName)) return config::McpFile();
  const auto text = read_instruction_file(tree, config::kMcpFileName);
  if (!text.ok()) return Error(Code::InputInvalid, ".mcp.json: " + text.error().message());
  return config::parse_mcp_file(text->body);
}

}  // namespace

void note_repository_server(Workplace& place, const std::string& text) {
  place.note_not_given("from .mcp.json, the server " + text);
}

std::vector<McpServer> repository_mcp_servers(Workplace& place) {
  const protocol::WorkItem& item = place.item();
  if (place.workspace().git() == nullptr || item.instructions.bool_or("none", false) ||
      is_among_paths(instruction_paths_in(item.instructions, "omit"), config::kMcpFileName))
    return {};
  const auto file = read_workspace_mcp_file(place.workspace().tree());
  auto listed = file.ok() ? parse_mcp_servers(file->servers) : file.error();
  if (!listed.ok()) {
    place.note_not_given(listed.error().message() + ". Fix the file, then run `ez mcp trust`");
    return {};
  }
  std::erase_if(*listed, [&](const McpServer& server) { return item.mcp.find(server.name) != nullptr; });
  if (!listed->empty() && !check_mcp_trust(place, *file)) return {};
  for (const std::string& why : file->unusable) {
    if (item.mcp.find(why.substr(0, why.find(':'))) == nullptr) note_repository_server(place, why);
  }
  std::vector<McpServer> servers;
  for (McpServer& server : *listed) {
    if (const Status filled = fill_mcp_server(place, server); filled.ok()) {
      servers.push_back(std::move(server));
    } else {
      note_repository_server(place, server.name + ": " + filled.error().message());
    }
  }
  return servers;
}

}  // namespace ez::agents
