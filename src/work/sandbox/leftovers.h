// What a command leaves running when it ends dies with its sandbox. Here it gets a name, so that nobody has
// to guess why a server is gone or a file was never finished.
#pragma once

#include <string>
#include <vector>

#include "sandbox/sandbox.h"

namespace ez::agents {

inline constexpr std::size_t kMaxLeftovers = 20;  // that are named

// Puts a small shell around the command. It waits for it, looks what is still alive, writes that into
// /ez/out and gives the command's status back.
void watch_leftovers(SandboxSpec& spec);

// After the command has ended: the command lines of what it left, each once. `ez_dir`: Workplace::ez_dir().
[[nodiscard]] std::vector<std::string> take_leftovers(const std::string& ez_dir);

// "sleep 8; node server.js"
[[nodiscard]] std::string names_of_leftovers(const std::vector<std::string>& commands);

}  // namespace ez::agents
