// The worker's side of one Landlock sandbox (landlock_supervisor.h): its folders and loopback. One thread.
#pragma once

#include <memory>

#include "sandbox/sandbox.h"

namespace ez::agents::landlock {

class Launch {
 public:
  // SANDBOX_UNAVAILABLE: the kernel's Landlock is missing or too old, or there is no room for the folders.
  [[nodiscard]] static Result<std::unique_ptr<Launch>> prepare(const SandboxSpec& spec);
  ~Launch();

  // The command follows these.
  [[nodiscard]] std::vector<std::string> arguments() const;
  // From now on, network_of() knows that process.
  void started(pid_t tracer);
  [[nodiscard]] std::uint64_t memory_file_bytes() const;

 private:
  Launch() = default;

  std::string folder_;
  std::string memory_folder_;
  UniqueFd network_;
  pid_t tracer_ = 0;
};

// For PlaceDoor::network. Not valid: that process is no running Landlock sandbox. Thread-safe.
[[nodiscard]] UniqueFd network_of(pid_t tracer);

[[nodiscard]] bool is_launch_folder(const std::string& path);

}  // namespace ez::agents::landlock
