// `environment` of a workflow or a task, and the file .ez/environment.yaml of a repository: what a workspace
// needs besides the repository. One declaration for all of them and for the work item that carries it to the
// agent.
#pragma once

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

// A server beside the commands, at its usual port of their loopback.
struct Service {
  std::string name;
  std::string run;    // a shell script that does not end
  std::string ready;  // succeeds when it answers; empty: at once
  std::string setup;  // runs once, when the environment is prepared and the service answers
};

struct Environment {
  bool none = false;             // `environment: none`: the repository alone
  std::string setup;             // a shell script that ez runs once, before any agent
  std::vector<std::string> key;  // files whose contents decide what it installs; empty: the known lock files
  std::vector<std::string>
      network;  // ecosystems and hosts that the setup may ask; empty: those of the lock files
  std::vector<std::pair<std::string, std::string>> env;  // of the setup and of all commands after it
  std::vector<Service> services;
  std::string image;           // its name in a registry, or a path; empty: the machine's own programs
  bool setup_as_root = false;  // in an image
  std::string devcontainer;    // the path of such a file, which says what is not said here; empty: none
};

// REQUEST_INVALID, naming the member.
[[nodiscard]] Result<Environment> parse_environment(const Value& value);
// The text of such a file, in YAML or JSON.
[[nodiscard]] Result<Environment> parse_environment_file(std::string_view text);

}  // namespace ez::orchestration
