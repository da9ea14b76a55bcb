// `environment` of a workflow or a task, and the file .ez/environment.yaml of a repository: what a workspace
// needs besides the repository. One declaration for all of them and for the work item that carries it to the
// agent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::orchestration {

inline constexpr std::string_view kEnvironmentFile = ".ez/environment.yaml";
inline constexpr std::size_t kMaxSetupBytes = 64 * 1024;
inline constexpr std::size_t kMaxEnvironmentKeys = 100;
inline constexpr std::size_t kMaxEnvironmentVariables = 100;
inline constexpr std::size_t kMaxServices = 10;
inline constexpr std::size_t kMaxSetupSecrets = 32;

// A server beside the commands, at its usual port of their loopback.
struct Service {
  std::string name;
  std::string run;    // a shell script that does not end; empty: a server that ez knows (services.h)
  std::string ready;  // succeeds when it answers; empty: at once
  std::string setup;  // runs once, when the environment is prepared and the service answers
  // Of a server that ez knows: what the project expects of it. Empty or 0: as usual.
  std::string kind = "";  // postgres, mysql, redis or mail; empty: `name`
  std::uint16_t port = 0;
  std::string user = "";
  std::string password = "";
  std::vector<std::string> databases = {};
  std::vector<std::string> hosts = {};  // more names of the loopback
  std::string migrate = "";             // runs in each workspace, on its own tree, when the service answers
  bool is_optional = false;             // the work goes on if it cannot start or migrate
};

enum class StepKind { kFormat, kLint, kHooks, kTypes, kBuild, kTest };  // in the order in which they run

inline constexpr std::pair<StepKind, std::string_view> kStepKeys[] = {
    {StepKind::kFormat, "format"}, {StepKind::kLint, "lint"},   {StepKind::kHooks, "hooks"},
    {StepKind::kTypes, "types"},   {StepKind::kBuild, "build"}, {StepKind::kTest, "test"}};

struct PartStep {
  StepKind kind = StepKind::kTest;
  std::string command;  // a shell script, in the part's folder
};

// A piece of the project with checks of its own, such as a backend.
struct ProjectPart {
  std::string name;
  std::string folder = "";              // without a slash at its end; empty: the top
  std::vector<std::string> paths = {};  // what its steps cover, as in a .gitignore in `folder`; empty: all
  std::vector<std::pair<std::string, std::string>> env = {};
  std::vector<PartStep> steps = {};
};

// A check of the project's CI that cannot run here.
struct SkippedStep {
  std::string command;
  std::string reason;
  bool decides = false;  // it runs tests, in a job whose other tests do run
};

// 0: the default.
struct ProjectLimits {
  std::int64_t memory_mb = 0;
  std::int64_t disk_mb = 0;
  std::int64_t processes = 0;
  std::int64_t check_timeout_ms = 0;  // of one run of a check
};

// How the repository's own server starts: for acceptance, previews and checks (docs/agents/product.md).
struct Product {
  std::string run;                    // a shell script that does not end
  std::uint16_t port = 0;             // 0: whichever it listens on
  std::string ready = "";             // a path that answers with 2xx or 3xx; empty: any answer at /
  std::string seed = "";              // a shell script that runs before the first start
  std::int64_t timeout_ms = 120'000;  // of the seed, and until it is ready
};

// A secret of the setup alone.
struct SetupSecret {
  std::string name;
  std::string variable;
  bool as_file = false;  // the variable holds the path of a file with the value
};

struct Environment {
  bool none = false;             // `environment: none`: the repository alone
  std::string setup;             // a shell script that ez runs once, before any agent
  std::string warm;              // one that fills caches after it; what it reads is no input
  std::vector<std::string> key;  // files whose contents decide what it installs; empty: the known lock files
  std::vector<std::string>
      network;  // ecosystems and hosts that the setup may ask; empty: those of the lock files
  std::vector<std::pair<std::string, std::string>> env;  // of the setup and of all commands after it
  std::vector<Service> services;
  std::optional<Product> product;
  bool setup_optional = false;  // nobody has asked for anything to be installed: a guessed setup may fail
  std::vector<SetupSecret> secrets;
  std::string image;           // its name in a registry, or a path; empty: the machine's own programs
  bool setup_as_root = false;  // in an image
  std::string devcontainer;    // the path of such a file, which says what is not said here; empty: none
  // `from: repository`: what is not said here comes from the repository's file, or is learned from its CI.
  bool from_repository = false;
  std::optional<std::vector<ProjectPart>> parts;  // nullopt: not said
  bool parts_learned = false;                     // by rules: nobody wrote them down
  std::vector<SkippedStep> not_run;
  std::vector<std::pair<std::string, std::string>> files;  // a path, and the committed example copied there
  ProjectLimits limits;
  std::vector<std::string> kept_env;  // names written beside learned services: set even if those are absent
};

// REQUEST_INVALID, naming the member.
[[nodiscard]] Result<Environment> parse_environment(const Value& value);
// Those that it names; none when it is null or not valid.
[[nodiscard]] std::vector<SetupSecret> setup_secrets_of(const Value* environment);
// npm-token is NPM_TOKEN.
[[nodiscard]] std::string variable_of_secret(std::string name);
// Whether a secret, of a task or of a setup, may have this variable.
[[nodiscard]] bool is_secret_variable(std::string_view variable);
// The text of such a file, in YAML or JSON. It cannot name secrets.
[[nodiscard]] Result<Environment> parse_environment_file(std::string_view text);
// The same as a value that parse_environment() accepts.
[[nodiscard]] Result<Value> environment_document(std::string_view bytes);
// What such a file would say, and its short YAML.
[[nodiscard]] Value environment_value(const Environment& environment);
[[nodiscard]] std::string environment_text(const Environment& environment);

}  // namespace ez::orchestration
