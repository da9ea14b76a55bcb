#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/json.h"
#include "base/split.h"
#include "personal/reading.h"

namespace ez::personal {
namespace {

// The company's go over the person's.
Value claude_settings(Setup& setup) {
  Value all = read_settings(setup, setup.folder + "/settings.json");
  const Value managed = read_settings(setup, "/etc/claude-code/managed-settings.json");
  for (const auto& [name, value] : members_of(managed)) {
    Value merged = members_of(value_at(all, {name}));
    for (const auto& [inner, setting] : members_of(value)) merged.set(inner, setting);
    all.set(name, value.is_map() ? merged : value);
  }
  return all;
}

// Claude Code asks once whether to use a key that it finds, and remembers the key's end.
bool was_declined(const Value& state, const std::string& key) {
  const Value::List ends = items_of(value_at(state, {"customApiKeyResponses", "rejected"}));
  return std::ranges::any_of(
      ends, [&](const Value& end) { return end.is_string() && key.ends_with(end.as_string()); });
}

void read_claude_key(Setup& setup, const Variables& variable, const Value& settings, const Value& state) {
  Key& key = setup.key;
  key.variables = {"ANTHROPIC_AUTH_TOKEN", "ANTHROPIC_CUSTOM_HEADERS"};
  key.is_bearer = offer_key(setup, "ANTHROPIC_AUTH_TOKEN", variable("ANTHROPIC_AUTH_TOKEN"));
  offer_key(setup, "ANTHROPIC_API_KEY", variable("ANTHROPIC_API_KEY"));
  if (const std::string helper = text_at(settings, {"apiKeyHelper"}); key.origin.empty() && !helper.empty()) {
    key.origin = "apiKeyHelper";
    key.command = {"sh", "-c", helper};
  }
  setup.prefers_key = !key.origin.empty() && !was_declined(state, key.secret);
  offer_key(setup, "Claude Code's Console sign-in", text_at(state, {"primaryApiKey"}));

  setup.sign_in.base_url = other_address(variable("ANTHROPIC_BASE_URL"), "https://api.anthropic.com");
  if (!setup.sign_in.base_url.empty()) key.base_url = setup.sign_in.base_url + "/v1";
  const std::string headers = variable("ANTHROPIC_CUSTOM_HEADERS");
  for (const std::string_view line : split_between<std::string_view>(headers, '\n')) {
    if (const std::size_t colon = line.find(':'); colon != std::string_view::npos)
      key.headers.emplace_back(strip(line.substr(0, colon)), strip(line.substr(colon + 1)));
  }
  for (const char* name : {"CLAUDE_CODE_USE_BEDROCK", "CLAUDE_CODE_USE_VERTEX", "CLAUDE_CODE_USE_FOUNDRY"}) {
    if (is_true(variable(name))) setup.cloud = name;
  }
}

void read_claude_sign_in(Setup& setup, const Value& state) {
  const Value file = parsed_or_null(file_text(setup.folder + "/.credentials.json"));
  setup.sign_in.plan = text_at(file, {"claudeAiOauth", "subscriptionType"});
  setup.sign_in.email = text_at(state, {"oauthAccount", "emailAddress"});
}

void read_claude_model(Setup& setup, const Variables& variable, const Value& settings) {
  setup.is_model_of_shell = !variable("ANTHROPIC_MODEL").empty();
  setup.model = first_set({variable("ANTHROPIC_MODEL"), text_at(settings, {"model"})});
  if (setup.model == "default") setup.model.clear();
  // `effortLevel` comes along too, but does not apply to every model.
  setup.effort = variable("CLAUDE_CODE_EFFORT_LEVEL");
  bring_variables(
      setup.variables, variable,
      {"ANTHROPIC_DEFAULT_OPUS_MODEL", "ANTHROPIC_DEFAULT_SONNET_MODEL", "ANTHROPIC_DEFAULT_HAIKU_MODEL",
       "ANTHROPIC_DEFAULT_FABLE_MODEL", "ANTHROPIC_SMALL_FAST_MODEL", "CLAUDE_CODE_SUBAGENT_MODEL"});
  for (const auto& [name, model] : setup.variables) setup.models.push_back(model);
  bring_variables(setup.variables, variable,
                  {"CLAUDE_CODE_EFFORT_LEVEL", "MAX_THINKING_TOKENS", "CLAUDE_CODE_MAX_OUTPUT_TOKENS",
                   "CLAUDE_CODE_DISABLE_EXPERIMENTAL_BETAS", "DISABLE_PROMPT_CACHING", "API_TIMEOUT_MS",
                   "BASH_DEFAULT_TIMEOUT_MS", "BASH_MAX_TIMEOUT_MS"});
}

}  // namespace

void read_claude(Setup& setup, const Variables& shell) {
  setup.vendor = "anthropic";
  const std::string moved = shell(folder_variable(setup.program));
  const Value settings = claude_settings(setup);
  const Value state =
      parsed_or_null(setup.is_off ? "" : file_text(first_set({moved, setup.home}) + "/.claude.json"));
  const Value env = value_at(settings, {"env"});
  std::set<std::string> used{"HTTPS_PROXY", "https_proxy"};
  const Variables variable = [&](const std::string& name) {
    used.insert(name);
    return env.find(name) != nullptr ? text_at(env, {name}) : shell(name);
  };
  read_claude_key(setup, variable, settings, state);
  if (!shell("CLAUDE_CODE_OAUTH_TOKEN").empty()) setup.sign_in.variable = "CLAUDE_CODE_OAUTH_TOKEN";
  if (setup.sign_in.variable.empty()) read_claude_sign_in(setup, state);
  read_claude_model(setup, variable, settings);
  bring_proxy(setup, first_set({text_at(env, {"https_proxy"}), text_at(env, {"HTTPS_PROXY"})}), variable);
  bring_variables(setup.sign_in.network, [&](const std::string& name) { return text_at(env, {name}); },
                  {"HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "NO_PROXY", "no_proxy",
                   "NODE_EXTRA_CA_CERTS", "SSL_CERT_FILE", "CLAUDE_CODE_CERT_STORE",
                   "CLAUDE_CODE_CLIENT_CERT", "CLAUDE_CODE_CLIENT_KEY", "CLAUDE_CODE_CLIENT_KEY_PASSPHRASE"});
  bring_authorities(setup, variable, {"NODE_EXTRA_CA_CERTS", "SSL_CERT_FILE"});
  bring_paths(setup, {"CLAUDE.md", "rules", "agents", "commands", "output-styles", "skills"});
  sort_settings(setup, settings,
                {"effortLevel", "modelSettings", "alwaysThinkingEnabled", "outputStyle", "language"},
                {"$schema", "model", "env", "apiKeyHelper", "permissions", "statusLine", "theme"});
  if (const Value denied = value_at(settings, {"permissions", "deny"}); denied.is_list())
    setup.settings.set("permissions", Value::Map{{"deny", denied}});
  if (!members_of(value_at(state, {"mcpServers"})).empty()) setup.left_out.emplace_back("MCP servers");
  for (const auto& [name, value] : members_of(env)) {
    if (!used.contains(name)) setup.left_out.push_back("env." + name);
  }
}

}  // namespace ez::personal
