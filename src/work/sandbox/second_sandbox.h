// Two sandboxes for a program that holds a secret (ADR 360). They share the task's folders. The program has
// a network and a folder of its own, and whatever it starts runs in the second sandbox, which has neither.
//
// Threads: one at a time. The second sandbox is watched on a thread of its own.
#pragma once

#include <future>
#include <memory>
#include <string>

#include "sandbox/sandbox.h"

namespace ez::agents {

class SecondSandbox {
 public:
  // Starts the sandbox of `commands`, and makes `program` use it. `folder`, on this machine, becomes
  // exec_relay::kOwnFolder. `mark`: an argument of `program` that nobody can guess. IO_FAILED.
  [[nodiscard]] static Result<std::unique_ptr<SecondSandbox>> start(const Sandbox& sandbox,
                                                                    SandboxSpec commands,
                                                                    SandboxSpec& program,
                                                                    const std::string& folder,
                                                                    const std::string& mark);
  ~SecondSandbox() { static_cast<void>(end()); }
  SecondSandbox(const SecondSandbox&) = delete;
  SecondSandbox& operator=(const SecondSandbox&) = delete;

  // Why it has ended too early, if it has: a limit, or COMMAND_FAILED.
  [[nodiscard]] Status check() const;
  // When this returns, all commands are dead. The error is that of a limit.
  [[nodiscard]] Status end();

 private:
  SecondSandbox() = default;

  UniqueFd listener_;
  Cancellation cancel_;
  std::shared_future<Result<SandboxOutcome>> outcome_;
};

// The arguments that start the server of the commands, for a program with these variables.
[[nodiscard]] std::vector<std::string> second_sandbox_command(const SandboxSpec& commands,
                                                              const SandboxSpec& program);

}  // namespace ez::agents
