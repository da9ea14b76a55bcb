// How a person has set up Claude Code, Codex or Gemini CLI: the account, address and model that the program
// uses in their terminal. docs/agents/command-line-agents.md lists the sources.
//
// It only reads files and variables. No program is started, since `claude auth status` renews the sign-in.
// Thread-safe: no state.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/environment_text.h"
#include "base/result.h"
#include "base/value.h"

namespace ez::personal {

enum class Program { kClaude, kCodex, kGemini };
inline constexpr Program kPrograms[] = {Program::kClaude, Program::kCodex, Program::kGemini};
[[nodiscard]] std::string name_of(Program program);  // its command

// The value of a variable; empty when it is not set.
using Variables = std::function<std::string(const std::string& name)>;

// The variable that moves the program's configuration folder, and that folder.
[[nodiscard]] std::string folder_variable(Program program);
[[nodiscard]] std::string folder_of(Program program, const std::string& home,
                                    const Variables& variables = environment_text);

using Texts = std::vector<std::pair<std::string, std::string>>;

// "off": no settings are read, and no stored key is used.
inline constexpr const char* kSwitchVariable = "EZ_PERSONAL_SETUP";
// Holds programs_on_keys() for a worker, whose environment has no keys.
inline constexpr const char* kOnKeysVariable = "EZ_PROGRAMS_ON_KEYS";

// For the gateway. Nothing of it may reach an agent.
struct Key {
  std::string origin;                // for people: a variable or a file; empty: there is no key
  std::string secret;                // empty with `command`, and where the server wants none
  std::vector<std::string> command;  // prints the secret
  bool is_bearer = false;            // also where the dialect has a header of its own
  std::string base_url;              // as a provider of the gateway has it; empty: the vendor's
  Texts headers;
  bool is_other_provider = false;      // the vendor's usual variables have nothing to do with it
  bool is_missing = false;             // its variable is not set; that `problem` concerns no other program
  std::vector<std::string> variables;  // that hold secrets
};

struct SignIn {
  std::string why_none;  // the program uses no tokens of its file, whatever that holds
  std::string variable;  // that holds it, in place of the file
  std::string email, plan;
  std::string base_url;  // as the program takes it; empty: the vendor's
  Texts variables;       // that it needs
  Texts network;         // variables of its settings by which it reaches the vendor; not for tasks
};

struct Setup {
  Program program = Program::kClaude;
  bool is_off = false;
  std::string home, folder;
  std::string vendor;  // the name of its ready-made provider
  Key key;
  SignIn sign_in;
  std::string cloud;              // the setting that makes it use Bedrock, Vertex or Foundry
  bool prefers_key = false;       // to a sign-in
  bool excludes_sign_in = false;  // and the sign-in is no substitute: the key is a company gateway's, say
  std::string problem;            // why it is not known where its calls go

  std::string model, effort;        // as the person wrote them; empty: the program's default
  bool is_model_of_shell = false;   // a variable names it, which wins over a repository
  std::vector<std::string> models;  // all that the settings name
  Value settings;                   // those that come along
  Texts variables;                  // likewise
  Texts paths;                      // instructions, skills, subagents: {source, path below the agent's home}
  std::string proxy;                // of its settings; the environment's applies anyway
  std::vector<std::string> authorities;  // PEM files
  std::vector<std::string> left_out;     // names of settings, never their values
  std::vector<std::string> secrets;      // all keys that were seen
};

[[nodiscard]] Setup read_setup(Program program, const Variables& variables = environment_text);

// A repository's own settings may choose the model. They never decide where a key goes: another address
// there is a `problem`.
void add_project_settings(Setup& setup, const std::string& repository);
// Only that problem, for the `repository` of a run. Addresses of remote repositories are passed over.
// MODEL_NOT_ALLOWED.
[[nodiscard]] Status check_repository(const Setup& setup, const std::string& repository);

// The programs with `excludes_sign_in`, with commas between them.
[[nodiscard]] std::string programs_on_keys(const Variables& variables);

// The variables that are set and that the setups depend on.
[[nodiscard]] std::vector<std::string> variables_in_use(const Variables& variables);

// Changes with whatever a server or worker reads only at its start.
[[nodiscard]] std::string fingerprint(const Variables& variables);

// "~/.codex/auth.json"
[[nodiscard]] std::string shown_path(const Setup& setup, const std::string& path);
// " at HOST", without the URL's login and path, which may be secret.
[[nodiscard]] std::string at_host_of(const std::string& url);

}  // namespace ez::personal
