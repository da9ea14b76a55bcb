#include "runners/mcp/mcp_tools.h"

#include <algorithm>

#include "base/plain_output.h"
#include "base/sha256.h"
#include "runners/llm/file_tools.h"
#include "runners/llm/pictures.h"
#include "runners/mcp/mcp_http.h"
#include "runners/mcp/mcp_stdio.h"
#include "runners/mcp/repository_servers.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxName = 64;

// A name that every provider takes: letters, digits, "_" and "-", at most 64.
std::string tool_name(const std::string& server, const std::string& tool) {
  std::string name = "mcp__" + server + "__" + tool;
  for (char& c : name) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
    if (!plain) c = '_';
  }
  if (name.size() > kMaxName) name = name.substr(0, kMaxName - 9) + "_" + sha256_hex(name).substr(0, 8);
  return name;
}

// What a provider need not know.
Value shown_schema(const Value& schema) {
  if (schema.is_list()) {
    Value::List out;
    for (const Value& item : schema.as_list()) out.push_back(shown_schema(item));
    return out;
  }
  if (!schema.is_map()) return schema;
  Value::Map out;
  for (const auto& [key, value] : schema.as_map()) {
    if (key != "x-mcp-header" && key != "$schema") out.emplace_back(key, shown_schema(value));
  }
  return out;
}

bool wants(const McpServer& server, const std::string& tool) {
  return server.tools.empty() ||
         std::find(server.tools.begin(), server.tools.end(), tool) != server.tools.end();
}

}  // namespace

Status McpTools::start(Server& server) {
  std::unique_ptr<McpTransport> transport;
  if (server.spec.command.empty()) {
    transport = std::make_unique<McpHttp>(ports_.web.guarded(), server.spec, ports_.sign_ins);
  } else {
    EZ_ASSIGN(transport, McpStdio::start(place_, server.spec));
  }
  auto client = std::make_unique<McpClient>(std::move(transport), server.spec, "1");
  EZ_TRY(client->connect(&place_.cancel()));
  server.client = std::move(client);
  return {};
}

Status McpTools::add_to(ToolBox& box, const Value& json) {
  return start_all(json, [&box](const std::string& server, const McpTool& tool, Run run) {
    return box.add_unchecked(tool_name(server, tool.name), tool.description, shown_schema(tool.input_schema),
                             std::move(run));
  });
}

McpTools::Server& McpTools::add(McpServer spec) {
  servers_.push_back(std::make_unique<Server>());
  servers_.back()->spec = std::move(spec);
  return *servers_.back();
}

Status McpTools::offer(Server& server, const Take& take) {
  std::vector<std::string> refused;
  EZ_ASSIGN(const std::vector<McpTool> tools, server.client->list_tools(&place_.cancel(), refused));
  for (const std::string& each : refused)
    place_.log().note("MCP server " + server.spec.name + " leaves out " + each);
  std::size_t added = 0;
  for (const McpTool& tool : tools) {
    if (!wants(server.spec, tool.name)) continue;
    const Status taken = take(server.spec.name, tool, [this, &server, tool](const Value& input) {
      return call(server, tool, input);
    });
    if (taken.ok()) ++added;
    if (!taken.ok()) place_.log().note("MCP server " + server.spec.name + ": " + taken.error().message());
  }
  for (const std::string& name : server.spec.tools) {
    const auto same = [&](const McpTool& tool) { return tool.name == name; };
    if (std::none_of(tools.begin(), tools.end(), same))
      return Error(Code::McpFailed, "the MCP server " + server.spec.name + " has no tool " + name);
  }
  place_.log().note("MCP server " + server.spec.name + " (" + server.client->version() +
                    "): " + std::to_string(added) + " tools");
  return {};
}

Status McpTools::start_all(const Value& json, const Take& take) {
  EZ_ASSIGN(std::vector<McpServer> specs, parse_mcp_servers(json));
  for (McpServer& spec : specs) {
    Server& server = add(std::move(spec));
    EZ_TRY(start(server));
    EZ_TRY(offer(server, take));
  }
  const auto until = std::chrono::steady_clock::now() + 2 * kMcpStart;
  for (McpServer& spec : repository_mcp_servers(place_)) {
    if (servers_.size() < kMaxMcpServers && std::chrono::steady_clock::now() < until) {
      EZ_TRY(start_optional(std::move(spec), take));
    } else {
      note_repository_server(
          place_, spec.name + ": the servers before it are too many, or too slow to start; disable some");
    }
  }
  return {};
}

Status McpTools::start_optional(McpServer spec, const Take& take) {
  Server& server = add(std::move(spec));
  Status started = start(server);
  if (started.ok() && server.client->own_name() == "ez") {
    place_.log().note("MCP server " + server.spec.name + " is ez itself, which its agents do not get");
    servers_.pop_back();
    return {};
  }
  if (started.ok()) started = offer(server, take);
  if (started.ok() || started.error().code() == Code::TaskCancelled) return started;
  std::string why = started.error().message();
  if (const std::string named = "the MCP server " + server.spec.name + ": "; why.starts_with(named))
    why.erase(0, named.size());
  note_repository_server(
      place_,
      server.spec.name + ": " + why +
          (server.spec.command.empty()
               ? ". Check its address and sign-in on the worker"
               : ". Install it in the task's environment, or allow its download with `sandbox.network`"));
  servers_.pop_back();
  return {};
}

std::vector<std::string> McpTools::names() const {
  std::vector<std::string> all;
  all.reserve(servers_.size());
  for (const std::unique_ptr<Server>& server : servers_) all.push_back(server->spec.name);
  return all;
}

ToolAnswer McpTools::call(Server& server, const McpTool& tool, const Value& arguments) {
  const auto failed = [](const Error& error) {
    ToolAnswer answer = tool_error(std::string(error.name()) + ": " + error.message());
    if (error.code() == Code::TaskCancelled) answer.fatal = error;
    return answer;
  };
  if (server.client == nullptr) {
    if (Status started = start(server); !started.ok()) return failed(started.error());
  }
  auto result = server.client->call_tool(tool, arguments, &place_.cancel());
  if (!result.ok()) {
    if (!server.client->is_alive() && server.restarts < kMcpRestarts) {
      ++server.restarts;
      server.client->close();
      server.client.reset();  // the next call starts it again
    }
    return failed(result.error());
  }
  ToolAnswer answer{result->text, result->is_error, std::nullopt, std::move(result->images)};
  withhold_secret_pictures(answer, place_.job().secrets);  // by the whole text
  answer.text.replace(
      0, result->text.size(),
      result->text.empty() ? "(no output)" : shortened(plain_output(result->text), kMaxReadBytes));
  return answer;
}

void McpTools::close() {
  for (const std::unique_ptr<Server>& server : servers_) {
    if (server->client == nullptr) continue;
    server->client->close();
    server->client.reset();
  }
}

}  // namespace ez::agents
