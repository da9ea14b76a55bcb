#include "cli/own_secrets.h"

#include "languages/ecosystem.h"
#include "languages/text.h"
#include "models/config/config.h"
#include "orchestration/agent_types/agent_types.h"
#include "runners/sign_in/sign_in_file.h"
#include "sandbox/known_secrets.h"

namespace ez::cli {
namespace {

// Besides those of the ready-made providers and of sign-ins.
constexpr const char* kOtherSecretVariables[] = {
    "ANTHROPIC_AUTH_TOKEN", "ANTHROPIC_ADMIN_KEY", "OPENAI_ADMIN_KEY", "CODEX_API_KEY",
    "GITHUB_TOKEN",         "GITLAB_TOKEN",        "EZ_TOKEN",         "EZ_JOIN_TOKEN",
    "CODEBERG_TOKEN"};

void add_secret_variable(const std::string& name, agents::KnownSecrets& out) {
  out.add_variable(name);
  const std::string values = environment_text(name);
  for (const std::string_view value : languages::words_of(values, ",; \t\r\n")) out.add(value);
}

void add_sign_in_secrets(agents::KnownSecrets& out) {
  for (const orchestration::AgentType& type : orchestration::builtin_agent_types().types) {
    for (const std::string& entry : type.cli.sign_in) {
      if (entry.starts_with('$')) {
        add_secret_variable(entry.substr(1), out);
        continue;
      }
      const auto file = agents::SignInFile::at(entry, environment_text("HOME"));
      for (const std::string& token : agents::sign_in_tokens(file.vendor, languages::text_of_file(file.path)))
        out.add(token);
    }
  }
  for (const personal::Program program : personal::kPrograms) {
    const personal::Setup setup = personal::read_setup(program);
    for (const std::string& key : setup.secrets) out.add(key);
  }
}

// Those of the home folder. A checkout's own are added when it lends something.
void add_registry_logins(agents::KnownSecrets& out) {
  languages::OwnRegistries own;
  for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
    if (ecosystem.checkout.registries != nullptr)
      ecosystem.checkout.registries({environment_text("HOME")}, own);
  }
  for (const languages::OwnRegistry& one : own.registries) out.add_login(one.header);
}

}  // namespace

void guard_own_secrets(const std::string& data) {
  agents::set_secret_source([data](agents::KnownSecrets& out) {
    for (const std::string& name : models::key_variables(models::ready_made_key_names()))
      add_secret_variable(name, out);
    for (const char* name : kOtherSecretVariables) add_secret_variable(name, out);
    add_sign_in_secrets(out);
    add_registry_logins(out);
    out.add(languages::text_of_file(data + "/token"));
  });
}

}  // namespace ez::cli
