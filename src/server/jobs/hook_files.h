// Which files of an agent's work the person's git would execute, or take commands from, once they are in the
// working tree (ADR 226). Reads files, and runs nothing.
#pragma once

#include <string>
#include <vector>

namespace ez::jobs {

struct HookSetting {
  std::string top;                   // of the working tree, absolute and without links
  std::string hooks;                 // their folder, absolute or from `top`
  std::vector<std::string> config;   // git's entries, each as "key\nvalue"
  std::vector<std::string> tracked;  // paths from `top`
  bool commits = false;              // the hooks of a commit run too
};

// Those of `changed`, which are paths from the top. The working tree does not have the changes yet.
[[nodiscard]] std::vector<std::string> files_run_by_git(const HookSetting& setting,
                                                        const std::vector<std::string>& changed);

}  // namespace ez::jobs
