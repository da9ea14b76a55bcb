// The programs that ez itself runs, outside of sandboxes: git, bubblewrap and slirp4netns.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::agents {

struct SystemProgram {
  std::string path;     // empty: none is installed
  std::string version;  // the first line of --version
  bool new_enough = false;
};

// The first that has at least the version `oldest`: the system's, which gets security updates, then the
// bundle's, then those in `more_folders` (colon-separated). Otherwise the first that exists. Only one that is
// new enough is remembered, so a running server notices an upgrade. Thread-safe.
[[nodiscard]] SystemProgram find_system_program(const std::string& name, std::string_view oldest,
                                                std::string_view more_folders = "");

// Also looks on PATH.
[[nodiscard]] SystemProgram find_git();
// Its path. REPOSITORY_INVALID when it is missing or too old.
[[nodiscard]] Result<std::string> usable_git();

}  // namespace ez::agents
