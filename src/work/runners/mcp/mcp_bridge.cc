#include "runners/mcp/mcp_bridge.h"

#include <algorithm>
#include <array>

#include "base/base64.h"
#include "base/json.h"
#include "base/picture.h"
#include "base/random.h"
#include "base/sha256.h"
#include "http/loopback_server.h"
#include "runners/mcp/repository_servers.h"

namespace ez::agents {
namespace {

constexpr std::array<std::string_view, 4> kRevisions{"2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"};
constexpr JsonLimits kCallLimits{kMaxMcpMessage, 64, 200'000};

Value error_value(std::int64_t code, const std::string& message) {
  return Value::Map{{"code", code}, {"message", message}};
}

Value::List content_of(const ToolAnswer& answer) {
  Value::List content;
  content.emplace_back(Value::Map{{"type", "text"}, {"text", answer.text}});
  for (const std::string& image : answer.images) {
    const std::optional<PictureInfo> info = picture_info(image);
    if (!info) continue;
    content.emplace_back(Value::Map{{"type", "image"},
                                    {"mimeType", "image/" + std::string(info->extension)},
                                    {"data", to_base64(image)}});
  }
  return content;
}

std::string secret_path() {
  std::string text;
  for (int i = 0; i < 4; ++i) text += std::to_string(system_random().next()) + " ";
  return "/" + sha256_hex(text).substr(0, 40);
}

}  // namespace

bool wants_mcp_bridge(Workplace& place, bool agent_takes_servers) {
  if (!place.item().mcp.is_null()) return true;
  if (repository_mcp_servers(place).empty()) return false;
  if (!agent_takes_servers)
    place.note_not_given("the MCP servers of .mcp.json, because the agent type " + place.item().agent_type +
                         " takes none. Use another type, or give this one `cli.mcp`");
  return agent_takes_servers;
}

Result<std::unique_ptr<McpBridge>> McpBridge::start(Workplace& place, const RunnerPorts& ports, ToolBox own) {
  std::unique_ptr<McpBridge> bridge(new McpBridge(place, ports));
  std::vector<Tool>& tools = bridge->tools_;
  EZ_TRY(bridge->mcp_.start_all(place.item().mcp,
                                [&tools](const std::string& server, const McpTool& tool, McpTools::Run run) {
                                  tools.push_back({server, tool, std::move(run)});
                                  return Status();
                                }));
  const std::string secret = secret_path();
  for (const std::string& name : bridge->mcp_.names())
    bridge->servers_.push_back({name, secret + "/" + name});
  bridge->own_ = std::move(own);
  if (bridge->own_.size() > 0) bridge->offer_own(place, secret);
  McpBridge* const self = bridge.get();
  EZ_ASSIGN(bridge->server_, http::LoopbackServer::start(
                                 [self](const http::LoopbackCall& call) { return self->answer(call); }));
  return bridge;
}

void McpBridge::offer_own(const Workplace& place, const std::string& secret) {
  std::string server = "ez";
  while (std::ranges::count(servers_, server, &Server::name) > 0) server += "0";
  servers_.push_back({server, secret + "/" + server});
  const Value definitions = own_.definitions();
  for (const Value& definition : definitions.as_list()) {
    McpTool tool;
    tool.name = definition.string_or("name", "");
    tool.description = definition.string_or("description", "");
    tool.input_schema = *definition.find("input_schema");
    const auto run = [this, name = tool.name, &secrets = place.job().secrets](const Value& input) {
      ToolAnswer given = own_.run({"", name, input, ""});
      given.text = secrets.masked(given.text);
      return given;
    };
    tools_.push_back({server, std::move(tool), run});
  }
}

McpBridge::~McpBridge() {
  server_.reset();
  mcp_.close();
}

void McpBridge::rest() {
  const std::lock_guard lock(mutex_);
  mcp_.close();
}

void McpBridge::report_unconnected(Workplace& place) {
  const std::lock_guard lock(mutex_);
  for (const Server& server : servers_) {
    if (connected_.contains(server.name)) continue;
    place.note_not_given("the tools of the MCP server " + server.name +
                         ", because it did not connect. Check "
                         "`cli.mcp` and the proxy variables of the agent type " +
                         place.item().agent_type);
  }
}

http::LoopbackReply McpBridge::answer(const http::LoopbackCall& call) {
  const auto server = std::find_if(servers_.begin(), servers_.end(),
                                   [&](const Server& one) { return one.path == call.path; });
  if (server == servers_.end()) return {404, "", ""};
  if (call.method != "POST") return {405, "", ""};  // no stream of its own, and no session to end
  const auto message = parse_json(call.body, kCallLimits);
  if (!message.ok() || !message->is_map()) {
    return {400,
            to_json(Value(Value::Map{
                {"jsonrpc", "2.0"}, {"id", Value()}, {"error", error_value(-32700, "no JSON object")}})),
            "application/json"};
  }
  const Value* id = message->find("id");
  const std::string method(message->string_or("method", ""));
  if (id == nullptr || method.empty()) return {202, "", ""};  // a notification, or an answer to nothing
  if (method.starts_with("tools/")) {
    const std::lock_guard lock(mutex_);
    connected_.insert(server->name);
  }
  Value error;
  Value result = result_of(server->name, method, message->find("params"), error);
  Value reply(Value::Map{{"jsonrpc", "2.0"}, {"id", *id}});
  reply.set(error.is_null() ? "result" : "error", error.is_null() ? std::move(result) : error);
  // Who asks for the revision without a handshake learns that it has to shake hands.
  return {method == "server/discover" ? 404 : 200, to_json(reply), "application/json"};
}

Value McpBridge::result_of(const std::string& server, const std::string& method, const Value* params,
                           Value& error) {
  const Value none{Value::Map{}};
  const Value& given = params != nullptr && params->is_map() ? *params : none;
  if (method == "initialize") {
    const std::string_view wanted = given.string_or("protocolVersion", "");
    const bool known = std::find(kRevisions.begin(), kRevisions.end(), wanted) != kRevisions.end();
    return Value::Map{{"protocolVersion", std::string(known ? wanted : kRevisions[0])},
                      {"capabilities", Value::Map{{"tools", Value::Map{}}}},
                      {"serverInfo", Value::Map{{"name", server}, {"version", "1"}}}};
  }
  if (method == "ping") return none;
  if (method == "tools/list") {
    Value::List tools;
    for (const Tool& tool : tools_) {
      if (tool.server != server) continue;
      tools.push_back(Value::Map{{"name", tool.what.name},
                                 {"description", tool.what.description},
                                 {"inputSchema", tool.what.input_schema}});
    }
    return Value::Map{{"tools", std::move(tools)}};
  }
  if (method == "tools/call") {
    const std::string_view name = given.string_or("name", "");
    const auto tool = std::find_if(tools_.begin(), tools_.end(), [&](const Tool& one) {
      return one.server == server && one.what.name == name;
    });
    if (tool == tools_.end()) {
      error = error_value(-32602, "Unknown tool: " + shortened(name, 200));
      return none;
    }
    const Value* arguments = given.find("arguments");
    const std::lock_guard lock(mutex_);
    const ToolAnswer answer = tool->run(arguments != nullptr && arguments->is_map() ? *arguments : none);
    return Value::Map{{"content", content_of(answer)}, {"isError", answer.is_error}};
  }
  error = error_value(-32601, "Method not found");
  return none;
}

}  // namespace ez::agents
