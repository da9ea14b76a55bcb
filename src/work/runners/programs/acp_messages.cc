#include "runners/programs/acp_messages.h"

#include <algorithm>

#include "base/json.h"
#include "base/shortened.h"

namespace ez::agents {
namespace {

constexpr std::int64_t kAcpVersion = 1;
constexpr std::size_t kMaxAcpChoices = 8;  // of authentication methods, and of providers

// MCP on stdio, the one transport that every agent has: each line is posted to the bridge.
constexpr const char* kMcpRelayScript = R"sh(LC_ALL=C
while IFS= read -r message; do
  exec 3<>"/dev/tcp/127.0.0.1/$EZ_MCP_PORT" || exit
  printf 'POST %s HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n%s' \
    "$EZ_MCP_PATH" "${#message}" "$message" >&3
  length=0
  while IFS=$': \r' read -r name value _ <&3 && [ -n "$name" ]; do
    if [ "${name,,}" = content-length ]; then length=$value; fi
  done
  if [ "$length" -gt 0 ]; then head -c "$length" <&3; echo; fi
  exec 3<&-
done)sh";

Value acp_mcp_server(const AcpMcpServer& server, bool over_http) {
  const std::string port = std::to_string(server.port);
  if (over_http) {
    return Value::Map{{"type", "http"},
                      {"name", server.name},
                      {"url", "http://127.0.0.1:" + port + server.path},
                      {"headers", Value::List{}}};
  }
  // The path holds a secret, so it is no argument.
  return Value::Map{{"name", server.name},
                    {"command", "/bin/bash"},
                    {"args", Value::List{Value("-c"), Value(kMcpRelayScript)}},
                    {"env", Value::List{Value::Map{{"name", "EZ_MCP_PORT"}, {"value", port}},
                                        Value::Map{{"name", "EZ_MCP_PATH"}, {"value", server.path}}}}};
}

std::vector<std::string> acp_auth_methods(const Value& result) {
  Value::List methods = acp_items(result, "authMethods");
  std::stable_partition(methods.begin(), methods.end(), [](const Value& method) {
    const std::string words = std::string(method.string_or("id", "")).append(method.string_or("name", ""));
    return words.find("key") != std::string::npos || words.find("Key") != std::string::npos;
  });
  std::vector<std::string> ids;
  for (const Value& method : methods) {
    const std::string_view id = method.string_or("id", "");
    if (!id.empty() && method.string_or("type", "") != "terminal" && ids.size() < kMaxAcpChoices)
      ids.emplace_back(id);
  }
  return ids;
}

}  // namespace

Value acp_member(const Value& map, std::string_view key) {
  const Value* found = map.find(key);
  return found == nullptr ? Value() : *found;
}

Value::List acp_items(const Value& map, std::string_view key) {
  const Value* found = list_of(&map, key);
  return found == nullptr ? Value::List() : found->as_list();
}

Value acp_initialize_params() {
  // No files and no terminals: the agent has its own inside the sandbox.
  return Value::Map{
      {"protocolVersion", kAcpVersion},
      {"clientCapabilities", Value::Map{{"fs", Value::Map{{"readTextFile", false}, {"writeTextFile", false}}},
                                        {"terminal", false}}},
      {"clientInfo", Value::Map{{"name", "ez"}, {"version", "1"}}}};
}

Result<AcpAgent> read_acp_agent(const Value& result) {
  if (result.int_or("protocolVersion", 0) != kAcpVersion) {
    return Error(Code::AgentFailed, "the agent speaks version " +
                                        shortened(to_json(acp_member(result, "protocolVersion")), 40) +
                                        " of the Agent Client Protocol, and ez speaks version 1");
  }
  const Value about = acp_member(result, "agentInfo");
  const Value can = acp_member(result, "agentCapabilities");
  AcpAgent agent;
  agent.name = shortened(about.string_or("name", "the agent"), 100);
  if (const std::string_view version = about.string_or("version", ""); !version.empty())
    agent.name += " " + shortened(version, 40);
  if (map_of(map_of(&can, "sessionCapabilities"), "resume") != nullptr) {
    agent.resume_method = "session/resume";
  } else if (can.bool_or("loadSession", false)) {
    agent.resume_method = "session/load";
  }
  agent.takes_images = acp_member(can, "promptCapabilities").bool_or("image", false);
  agent.takes_http_mcp = acp_member(can, "mcpCapabilities").bool_or("http", false);
  agent.takes_providers = map_of(&can, "providers") != nullptr;
  agent.auth_methods = acp_auth_methods(result);
  return agent;
}

Value acp_session_params(const AcpAgent& agent, const std::vector<AcpMcpServer>& servers) {
  Value listed{Value::List{}};
  for (const AcpMcpServer& server : servers) listed.push(acp_mcp_server(server, agent.takes_http_mcp));
  // Claude's agent would start the servers of a .mcp.json that nobody has trusted. Others ignore this.
  const Value claude(Value::Map{{"options", Value::Map{{"strictMcpConfig", true}}}});
  return Value::Map{{"cwd", "/workspace"},
                    {"mcpServers", std::move(listed)},
                    {"_meta", Value::Map{{"claudeCode", claude}}}};
}

Value::List acp_provider_params(const Value& listed, const std::string& gateway, const std::string& key) {
  Value::List all;
  for (const Value& provider : acp_items(listed, "providers")) {
    const Value::List apis = acp_items(provider, "supported");
    const auto api = std::ranges::find_if(
        apis, [](const Value& each) { return each == Value("anthropic") || each == Value("openai"); });
    if (api == apis.end() || all.size() == kMaxAcpChoices) continue;
    const bool is_openai = *api == Value("openai");
    const std::string url = gateway + (is_openai ? "/v1" : "");
    if (acp_member(provider, "current").string_or("baseUrl", "") == url) continue;  // by its variables
    Value headers;
    headers.set(is_openai ? "Authorization" : "x-api-key", (is_openai ? "Bearer " : "") + key);
    all.emplace_back(Value::Map{{"providerId", provider.string_or("providerId", "")},
                                {"apiType", *api},
                                {"baseUrl", url},
                                {"headers", std::move(headers)}});
  }
  return all;
}

Value acp_model_params(const Value& session, const std::string& model) {
  // Agents add the provider to a model's name: "ez/NAME", "NAME(openai)".
  const auto is_it = [&](std::string_view name) {
    const std::string_view bare = name.substr(0, name.find('('));
    return bare == model || bare.ends_with("/" + model) || bare.ends_with("|" + model);
  };
  for (const Value& option : acp_items(session, "configOptions")) {
    if (option.string_or("category", "") != "model" || model.empty()) continue;
    const std::string_view current = option.string_or("currentValue", "");
    if (is_it(current)) return {};
    Value params(Value::Map{{"configId", option.string_or("id", "")}, {"value", model}});
    for (const Value& group : acp_items(option, "options")) {
      Value::List choices = acp_items(group, "options");
      choices.push_back(group);
      for (const Value& choice : choices) {
        const std::string_view value = choice.string_or("value", "");
        if (!is_it(value) && choice.string_or("name", "") != model) continue;
        if (value == current) return {};
        params.set("value", value);
      }
    }
    return params;
  }
  return {};
}

bool acp_needs_default_mode(const Value& session) {
  const Value modes = acp_member(session, "modes");
  return modes.string_or("currentModeId", "") == "auto" &&
         std::ranges::any_of(acp_items(modes, "availableModes"),
                             [](const Value& mode) { return mode.string_or("id", "") == "default"; });
}

Value acp_permission_option(const Value& params) {
  // An agent may write "always" into a settings file of the repository.
  for (const char* kind : {"allow_once", "allow_always", "reject_once", "reject_always"}) {
    for (const Value& option : acp_items(params, "options")) {
      if (option.string_or("kind", "") == kind && acp_member(option, "optionId").is_string()) return option;
    }
  }
  return {};
}

CliUsage read_acp_usage(const Value& usage) {
  CliUsage out;
  out.input_tokens = count_of(&usage, "inputTokens");
  out.output_tokens = count_of(&usage, "outputTokens");
  out.cache_read_tokens = count_of(&usage, "cachedReadTokens");
  out.cache_write_tokens = count_of(&usage, "cachedWriteTokens");
  // Only the total tells whether input includes the cache, and output the thoughts.
  const std::int64_t total = count_of(&usage, "totalTokens");
  if (out.all_input() + out.output_tokens > total)
    out.input_tokens -= std::min(out.input_tokens, out.cache_read_tokens + out.cache_write_tokens);
  out.output_tokens = std::max(out.output_tokens, total - out.all_input());
  return out;
}

std::string acp_error_text(const Value& error) {
  if (!error.is_map()) return shortened(to_json(error), 1'000);
  const Value data = acp_member(error, "data");
  return shortened(error.string_or("message", "an error without a message"), 1'000) +
         (data.is_null() ? "" : " " + shortened(to_json(data), 1'000));
}

}  // namespace ez::agents
