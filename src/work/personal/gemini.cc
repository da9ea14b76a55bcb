#include "base/ascii.h"
#include "base/json.h"
#include "base/split.h"
#include "personal/reading.h"

namespace ez::personal {
namespace {

Value dotenv_variables(const std::string& text) {
  Value all;
  for (std::string_view line : split_between<std::string_view>(text, '\n')) {
    line = strip(line);
    if (line.starts_with("export ")) line.remove_prefix(7);
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos) continue;
    const std::string_view value = strip(line.substr(equals + 1));
    const bool is_quoted = value.starts_with('"') || value.starts_with('\'');
    all.set(strip(line.substr(0, equals)), is_quoted ? value.substr(1, value.find(value[0], 1) - 1)
                                                     : strip(value.substr(0, value.find('#'))));
  }
  return all;
}

std::string gemini_base_url(const std::string& given) {
  const std::string address = other_address(given, "https://generativelanguage.googleapis.com");
  return address.empty() ? "" : address + "/v1beta/openai";
}

void read_gemini_account(Setup& setup, const Variables& variable, const Value& settings) {
  offer_key(setup, "GEMINI_API_KEY", variable("GEMINI_API_KEY"));
  offer_key(setup, "GOOGLE_API_KEY", variable("GOOGLE_API_KEY"));
  setup.key.base_url = gemini_base_url(variable("GOOGLE_GEMINI_BASE_URL"));
  bring_variables(setup.sign_in.variables, variable, {"GOOGLE_CLOUD_PROJECT", "GOOGLE_CLOUD_PROJECT_ID"});
  const bool has_licence = !setup.sign_in.variables.empty();
  if (has_licence) setup.sign_in.plan = "project " + setup.sign_in.variables[0].second;
  setup.sign_in.email =
      text_at(parsed_or_null(file_text(setup.folder + "/google_accounts.json")), {"active"});

  const std::string chosen = first_set({text_at(settings, {"security", "auth", "selectedType"}),
                                        is_true(variable("GOOGLE_GENAI_USE_GCA")) ? "oauth-personal" : "",
                                        is_true(variable("GOOGLE_GENAI_USE_VERTEXAI")) ? "vertex-ai" : ""});
  if (chosen == "vertex-ai") setup.cloud = "Vertex AI";
  const bool has_key = !setup.key.origin.empty();
  // Google refuses personal accounts, so a sign-in without a project yields to a key.
  setup.prefers_key = chosen == "oauth-personal" ? has_key && !has_licence : has_key || !chosen.empty();
  setup.excludes_sign_in = setup.prefers_key;
}

}  // namespace

void check_gemini_project(Setup& setup, const std::string& repository) {
  if (setup.is_off || !setup.key.base_url.empty()) return;
  for (const char* name : {"/.gemini/.env", "/.env"}) {
    const std::string text = file_text(repository + name);
    if (!gemini_base_url(text_at(dotenv_variables(text), {"GOOGLE_GEMINI_BASE_URL"})).empty())
      refuse_address(setup, repository + name, "GOOGLE_GEMINI_BASE_URL");
    if (!text.empty()) return;  // it loads only the first
  }
}

void read_gemini(Setup& setup, const Variables& shell) {
  setup.vendor = "gemini";
  const std::string home = first_set({shell(folder_variable(setup.program)), setup.home});
  const Value settings = read_settings(setup, setup.folder + "/settings.json");
  std::string dotenv = setup.is_off ? "" : file_text(setup.folder + "/.env");
  if (dotenv.empty() && !settings.is_null()) dotenv = file_text(home + "/.env");
  const Value env = dotenv_variables(dotenv);
  const Variables variable = [&](const std::string& name) {
    return first_set({shell(name), text_at(env, {name})});
  };
  read_gemini_account(setup, variable, settings);
  setup.is_model_of_shell = !variable("GEMINI_MODEL").empty();
  setup.model = first_set({variable("GEMINI_MODEL"), text_at(settings, {"model", "name"})});
  if (shell("HTTPS_PROXY").empty()) bring_proxy(setup, text_at(env, {"HTTPS_PROXY"}), variable);
  bring_authorities(setup, shell, {"NODE_EXTRA_CA_CERTS", "SSL_CERT_FILE"});
  bring_paths(setup, {"GEMINI.md", "agents", "commands", "skills"});
  setup.paths.emplace_back(home + "/.agents/skills", ".agents/skills");
  sort_settings(setup, settings, {"modelConfigs", "skills"},
                {"$schema", "model", "security", "general", "privacy", "ui", "ide"});
}

}  // namespace ez::personal
