// Builds a sandbox's view from the options that sandbox_command() writes for bubblewrap, so that one list
// decides what both kinds of sandbox see.
#pragma once

#include "base/result.h"
#include "sandbox/landlock/file_view.h"

namespace ez::agents::landlock {

struct Setup {
  std::string folder;         // for the sandbox's own files
  std::string memory_folder;  // for /dev/shm, and files that may hold secrets
  std::string directory = "/";
  std::map<std::string, std::string> environment{};
};

// SANDBOX_UNAVAILABLE, also for an option that it does not know.
[[nodiscard]] Status apply_options(std::string_view packed, Setup& setup, FileView& view);

}  // namespace ez::agents::landlock
