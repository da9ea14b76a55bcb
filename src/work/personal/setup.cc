#include "personal/setup.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/json.h"
#include "base/sha256.h"
#include "config/repository_source.h"
#include "http/proxy.h"
#include "personal/reading.h"

namespace ez::personal {
namespace {

void check_key(Setup& setup) {
  const Key& key = setup.key;
  if (!std::ranges::all_of(key.secret, [](char c) { return c > ' ' && c < 0x7f; }))
    setup.problem = key.origin + " has characters that no key has";
  if (!key.base_url.empty() && !key.base_url.starts_with("https://") && !key.base_url.starts_with("http://"))
    setup.problem = "the base URL of " + name_of(setup.program) + " must begin with http:// or https://";
}

}  // namespace

std::string name_of(Program program) {
  return program == Program::kClaude ? "claude" : program == Program::kCodex ? "codex" : "gemini";
}

std::string folder_variable(Program program) {
  return program == Program::kClaude  ? "CLAUDE_CONFIG_DIR"
         : program == Program::kCodex ? "CODEX_HOME"
                                      : "GEMINI_CLI_HOME";
}

std::string folder_of(Program program, const std::string& home, const Variables& variables) {
  const std::string moved = variables(folder_variable(program));
  if (moved.empty()) return home + "/." + name_of(program);
  std::error_code failed;
  return std::filesystem::absolute(moved, failed).string() + (program == Program::kGemini ? "/.gemini" : "");
}

Setup read_setup(Program program, const Variables& variables) {
  Setup setup;
  setup.program = program;
  setup.home = variables("HOME");
  setup.folder = folder_of(program, setup.home, variables);
  setup.is_off = setup.home.empty() || variables(kSwitchVariable) == "off";
  if (program == Program::kClaude) read_claude(setup, variables);
  if (program == Program::kCodex) read_codex(setup, variables);
  if (program == Program::kGemini) read_gemini(setup, variables);
  check_key(setup);
  if (!setup.cloud.empty() || (setup.prefers_key && !setup.key.base_url.empty()) ||
      variables(kOnKeysVariable).find(name_of(program)) != std::string::npos)
    setup.prefers_key = setup.excludes_sign_in = true;
  // That address is the key's, and must not get the sign-in's token.
  if (setup.excludes_sign_in) setup.sign_in.base_url.clear();
  if (!setup.model.empty()) setup.models.push_back(setup.model);
  for (std::string& model : setup.models) model = model.substr(0, model.find('['));  // "NAME[1m]"
  return setup;
}

void add_project_settings(Setup& setup, const std::string& repository) {
  const std::string folder = repository + "/." + name_of(setup.program);
  if (repository.empty() || repository == setup.home) return;
  std::string url, source;
  for (const char* name : {"/config.toml", "/settings.json", "/settings.local.json"}) {
    const Value file = read_settings(setup, folder + name);
    if (!setup.is_model_of_shell)
      setup.model = first_set({text_at(file, {"model"}), text_at(file, {"model", "name"}), setup.model});
    if (const Value named = value_at(file, {"env", "ANTHROPIC_BASE_URL"}); named.is_string()) {
      url = other_address(named.as_string(), "https://api.anthropic.com");
      source = folder + name;
    }
  }
  if (!url.empty() && url + "/v1" != setup.key.base_url) refuse_address(setup, source, "ANTHROPIC_BASE_URL");
  if (setup.program == Program::kGemini) check_gemini_project(setup, repository);
}

Status check_repository(const Setup& setup, const std::string& repository) {
  const auto sources = config::parse_repository_sources(repository);
  if (!sources.ok()) return {};
  Setup there = setup;
  there.problem.clear();
  for (const config::RepositorySource& source : *sources) {
    if (source.host.empty()) add_project_settings(there, source.path);
  }
  if (there.problem.empty()) return {};
  return Error(Code::ModelNotAllowed, there.problem,
               "Set that address in your shell, or give the provider its `base_url` in models.yaml.");
}

std::string programs_on_keys(const Variables& variables) {
  std::string names;
  for (const Program program : kPrograms) {
    if (read_setup(program, variables).excludes_sign_in)
      names += (names.empty() ? "" : ",") + name_of(program);
  }
  return names;
}

std::vector<std::string> variables_in_use(const Variables& variables) {
  std::set<std::string> names;
  const Variables recording = [&](const std::string& name) {
    std::string value = variables(name);
    if (!value.empty()) names.insert(name);
    return value;
  };
  for (const Program program : kPrograms) (void)read_setup(program, recording);
  return {names.begin(), names.end()};
}

std::string fingerprint(const Variables& variables) {
  Value::List all;
  for (const std::string& name : variables_in_use(variables)) all.emplace_back(name + "=" + variables(name));
  for (const Program program : kPrograms) {
    const Setup setup = read_setup(program, variables);
    const Key& key = setup.key;
    all.insert(all.end(), {key.secret, key.base_url, setup.proxy, setup.sign_in.why_none, setup.prefers_key});
    all.emplace_back(Value::Map(key.headers.begin(), key.headers.end()));
    for (const auto* list : {&key.command, &setup.models, &setup.authorities})
      all.emplace_back(Value::List(list->begin(), list->end()));
  }
  return sha256_hex(to_json(all));
}

std::string shown_path(const Setup& setup, const std::string& path) {
  const bool is_at_home = !setup.home.empty() && path.starts_with(setup.home + "/");
  return is_at_home ? "~" + path.substr(setup.home.size()) : path;
}

std::string at_host_of(const std::string& url) {
  const auto host = http::called_host(url);
  return host.ok() ? " at " + host->name + (host->port == "443" ? "" : ":" + host->port) : "";
}

}  // namespace ez::personal
