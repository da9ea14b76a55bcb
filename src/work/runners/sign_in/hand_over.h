// How a program that runs apart from its commands gets its sign-in, so that its own file tools never find it
// (ADR 360). Claude Code and Gemini CLI read it from a pipe, which is empty afterwards. Codex reads a file
// several times, which is there until it has started.
#pragma once

#include <string>

#include "personal/setup.h"
#include "runners/sign_in/sign_in_file.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

// On this machine.
struct AgentFolders {
  std::string home;
  std::string tree;
  std::string own;  // that only the program sees; empty: it shares its sandbox with its commands
};

// ENVIRONMENT_FAILED, SIGN_IN_MISSING, IO_FAILED.
[[nodiscard]] Status hand_over(personal::Program program, const SignInState& state,
                               const AgentFolders& folders, SandboxSpec& spec);
// Once the program has read it.
void withdraw_sign_in(const AgentFolders& folders);

}  // namespace ez::agents
