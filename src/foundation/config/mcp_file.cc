#include "config/mcp_file.h"

#include <algorithm>

#include "base/as_text.h"
#include "base/ascii.h"
#include "base/display_text.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/sha256.h"

namespace ez::config {
namespace {

constexpr std::size_t kMaxMcpFileServers = 16;
constexpr std::size_t kMaxMcpServerName = 48;
constexpr std::int64_t kShortestMcpCallMs = 1'000, kLongestMcpCallMs = 3'600'000;

// Names become parts of tool names, addresses and the configuration files of agents.
std::string plain_mcp_name(const std::string& given) {
  std::string name = given.empty() ? "_" : given.substr(0, kMaxMcpServerName);
  for (char& c : name) {
    if ((lower(c) < 'a' || lower(c) > 'z') && (c < '0' || c > '9') && c != '-') c = '_';
  }
  return name;
}

std::string mcp_scalar(Fields& fields, std::string_view key, const Value& value) {
  std::string text = value.is_string() ? value.as_string() : to_json(value);
  if (value.is_map() || value.is_list() || value.is_null() || text.find('\0') != std::string::npos)
    fields.fail(key, "must hold strings");
  return text;
}

Value mcp_pairs(Fields& fields, std::string_view key) {
  const Value given = fields.map(key);
  Value::Map pairs;
  for (const auto& [name, value] : given.as_map()) {
    if (name.empty() || name != printable(name) || name.find_first_of(" :=") != std::string::npos)
      fields.fail(key, "has an invalid name");
    pairs.emplace_back(name, mcp_scalar(fields, key, value));
  }
  return pairs;
}

Result<Value> read_mcp_entry(const Value& entry) {
  if (!entry.is_map()) return Error(Code::InputInvalid, "it must be an object");
  Fields fields(entry, "", false);
  const std::string type = fields.string("type");
  if (type == "sse" || type == "ws")
    return Error(Code::InputInvalid,
                 "ez does not support the transport " + type +
                     "; use the server's Streamable HTTP address, with \"type\": \"http\"");
  if (fields.find("headersHelper") != nullptr)
    return Error(Code::InputInvalid,
                 "ez does not run headersHelper; use `headers` with a secret of the task, or `ez mcp login`");
  const std::string program = fields.line("command", kMaxMcpFileBytes),
                    url = fields.line("url", kMaxMcpFileBytes);
  if (program.empty() == url.empty()) fields.fail("command", "or url must be given, not both");
  Value server;
  if (url.empty()) {
    Value::List command;
    command.emplace_back(program);
    for (const Value& word : fields.list("args", 1'000))
      command.emplace_back(mcp_scalar(fields, "args", word));
    server = Value::Map{{"command", std::move(command)}, {"env", mcp_pairs(fields, "env")}};
  } else {
    server = Value::Map{{"url", url}, {"headers", mcp_pairs(fields, "headers")}};
  }
  const std::int64_t timeout_ms = fields.integer("timeout", 0, INT32_MAX).value_or(0);
  if (timeout_ms >= kShortestMcpCallMs) server.set("timeout_ms", std::min(timeout_ms, kLongestMcpCallMs));
  EZ_TRY(fields.done());
  return server;
}

// Also behind `env` or `sh -c`.
bool starts_ez_itself(const Value& server) {
  const Value* command = server.find("command");
  if (command == nullptr) return false;
  std::string line = " ";
  for (const Value& word : command->as_list()) line += word.as_string() + " ";
  return line.find(" ez mcp serve ") != std::string::npos || line.find("/ez mcp serve ") != std::string::npos;
}

}  // namespace

std::string McpFile::sha256() const { return sha256_hex(to_json(servers)); }

std::vector<std::string> McpFile::names() const {
  std::vector<std::string> all;
  for (const auto& [name, server] : servers.as_map()) all.push_back(name);
  return all;
}

Result<McpFile> parse_mcp_file(std::string bytes) {
  const auto invalid = [](const std::string& why) {
    return Error(Code::InputInvalid, std::string(kMcpFileName) + ": " + why,
                 R"(Write plain JSON: {"mcpServers": {"NAME": {"command": "PROGRAM", "args": []}}}.)");
  };
  McpFile file;
  const std::string text = as_text(std::move(bytes));
  if (strip(text).empty()) return file;
  const auto json = parse_json(text, {kMaxMcpFileBytes, 32, 20'000});
  if (!json.ok()) return invalid(json.error().message());
  if (json->is_map() && json->as_map().empty()) return file;
  const Value* entries = json->find(json->find("mcpServers") != nullptr ? "mcpServers" : "servers");
  if (entries == nullptr || !entries->is_map()) return invalid("it has no object \"mcpServers\"");
  for (const auto& [given, entry] : entries->as_map()) {
    const std::string name = plain_mcp_name(given);
    const Result<Value> server = read_mcp_entry(entry);
    if (entry.bool_or("disabled", false) || (server.ok() && starts_ez_itself(*server))) continue;
    if (!server.ok()) {
      file.unusable.push_back(name + ": " + server.error().message());
    } else if (file.servers.find(name) != nullptr) {
      file.unusable.push_back(name + ": another server has nearly the same name; rename one");
    } else if (file.servers.as_map().size() == kMaxMcpFileServers) {
      file.unusable.push_back(name + ": the limit is " + std::to_string(kMaxMcpFileServers) +
                              " servers; give others \"disabled\": true");
    } else {
      file.servers.set(name, *server);
    }
  }
  return file;
}

}  // namespace ez::config
