#include "base/base64.h"
#include "base/json.h"
#include "base/split.h"
#include "personal/reading.h"

namespace ez::personal {
namespace {

constexpr std::string_view kOpenAiAddress = "https://api.openai.com/v1";

Value codex_settings(Setup& setup) {
  Value all = read_settings(setup, "/etc/codex/config.toml");
  const auto overlay = [&all](const Value& over) {
    for (const auto& [name, value] : members_of(over)) all.set(name, value);
  };
  overlay(read_settings(setup, setup.folder + "/config.toml"));
  overlay(value_at(all, {"profiles", text_at(all, {"profile"})}));
  return all;
}

// Unverified: they are only shown to their owner.
Value claims_of(const std::string& token) {
  const std::vector<std::string> parts = split_between(token, '.');
  return parts.size() == 3 ? parsed_or_null(from_base64url(parts[1]).value_or("")) : Value();
}

void read_codex_sign_in(Setup& setup, const Variables& shell, const Value& settings) {
  const std::string path = setup.folder + "/auth.json";
  const Value file = parsed_or_null(file_text(path));
  const std::string stored = text_at(file, {"OPENAI_API_KEY"});
  const std::string mode = text_at(file, {"auth_mode"});
  const bool is_key = mode.empty() ? !stored.empty() : mode == "apikey";
  if (text_at(settings, {"cli_auth_credentials_store"}) == "keyring") {
    setup.sign_in.why_none =
        "tasks cannot reach the keyring; set cli_auth_credentials_store = \"file\", then `codex login`";
  } else if (is_key) {
    setup.sign_in.why_none = shown_path(setup, path) + " holds an API key, which the agent type codex uses";
  }
  const Value claims = claims_of(text_at(file, {"tokens", "id_token"}));
  setup.sign_in.email = text_at(claims, {"email"});
  setup.sign_in.plan = text_at(claims, {"https://api.openai.com/auth", "chatgpt_plan_type"});

  // OPENAI_BASE_URL belongs to the key beside it: a stored key must not go there.
  if (setup.sign_in.base_url.empty() && !other_address(shell("OPENAI_BASE_URL"), kOpenAiAddress).empty() &&
      setup.key.origin.empty() && offer_key(setup, "OPENAI_API_KEY", shell("OPENAI_API_KEY"))) {
    if (!stored.empty()) setup.secrets.push_back(stored);
    setup.prefers_key = is_key;
    return;
  }
  offer_key(setup, "CODEX_API_KEY", shell("CODEX_API_KEY"));
  if (is_key && !setup.is_off) offer_key(setup, shown_path(setup, path), stored);
  setup.prefers_key = !setup.key.origin.empty();
  offer_key(setup, "OPENAI_API_KEY", shell("OPENAI_API_KEY"));
}

void read_codex_provider(Setup& setup, const Variables& shell, const std::string& name, const Value& table) {
  Key& key = setup.key;
  const std::string origin = "model_providers." + name;
  const std::string variable = text_at(table, {"env_key"});
  const bool has_own = !variable.empty() || !table.bool_or("requires_openai_auth", false);
  const bool is_other = has_own && variable != "OPENAI_API_KEY";
  if ((is_other && table.find("base_url") == nullptr) || table.find("query_params") != nullptr) {
    setup.cloud = "model_provider = \"" + name + "\"";
    // Then the key in the usual place is that provider's, and must not go to OpenAI.
    if (!is_other) setup.problem = origin + " of Codex has query_params; add that provider to models.yaml";
    return;
  }
  const bool is_openai_moved = !setup.sign_in.base_url.empty();
  setup.sign_in.base_url = other_address(text_at(table, {"base_url"}), kOpenAiAddress);
  if (!variable.empty()) {
    key.variables.push_back(variable);
    if (!offer_key(setup, variable, shell(variable))) {
      setup.problem = variable + " is not set, which " + origin + " of Codex needs";
      key.is_missing = is_other && !is_openai_moved;
    }
  }
  offer_key(setup, origin, text_at(table, {"experimental_bearer_token"}));
  if (const std::string command = text_at(table, {"auth", "command"}); !command.empty()) {
    key.command = {command};
    for (const Value& word : items_of(value_at(table, {"auth", "args"})))
      key.command.push_back(text_at(word, {}));
  }
  // Only a provider that asks for OpenAI's credentials gets them.
  if (key.origin.empty() && has_own) key.origin = origin;
  key.is_other_provider = is_other && shell("OPENAI_BASE_URL").empty();
  for (const auto& [header, value] : members_of(value_at(table, {"http_headers"})))
    key.headers.emplace_back(header, text_at(value, {}));
  for (const auto& [header, source] : members_of(value_at(table, {"env_http_headers"}))) {
    if (const std::string value = shell(text_at(source, {})); !value.empty())
      key.headers.emplace_back(header, value);
  }
}

}  // namespace

void read_codex(Setup& setup, const Variables& shell) {
  setup.vendor = "openai";
  const Value settings = codex_settings(setup);
  setup.key.variables = {"CODEX_API_KEY"};
  setup.sign_in.base_url = other_address(text_at(settings, {"openai_base_url"}), kOpenAiAddress);
  if (const std::string name = text_at(settings, {"model_provider"}); !name.empty() && name != "openai")
    read_codex_provider(setup, shell, name, value_at(settings, {"model_providers", name}));
  read_codex_sign_in(setup, shell, settings);
  // Codex no longer reads that variable, but the key beside it belongs to that address.
  const bool is_stored = setup.key.origin == shown_path(setup, setup.folder + "/auth.json");
  setup.key.base_url = first_set(
      {setup.sign_in.base_url, is_stored ? "" : other_address(shell("OPENAI_BASE_URL"), kOpenAiAddress)});
  setup.model = text_at(settings, {"model"});
  setup.effort = text_at(settings, {"model_reasoning_effort"});
  bring_authorities(setup, shell, {"CODEX_CA_CERTIFICATE", "SSL_CERT_FILE"});
  bring_paths(setup, {"AGENTS.md", "AGENTS.override.md", "agents", "skills"});
  setup.paths.emplace_back(setup.home + "/.agents/skills", ".agents/skills");
  sort_settings(setup, settings,
                {"model_reasoning_effort", "model_reasoning_summary", "model_verbosity", "personality",
                 "model_context_window", "model_auto_compact_token_limit", "developer_instructions",
                 "project_doc_max_bytes", "project_doc_fallback_filenames"},
                {"model", "model_provider", "model_providers", "openai_base_url", "profile", "profiles",
                 "cli_auth_credentials_store", "projects", "notice", "tui"});
}

}  // namespace ez::personal
