// The well-known linters among the remote hooks of pre-commit. They come from their registries, since a
// sandbox does not reach the hooks' repositories. Pure.
#pragma once

#include "languages/commands.h"

namespace ez::project {

inline constexpr const char* kHookSettingsFile = ".pre-commit-config.yaml";

struct HookTool {
  languages::ToolRole role;
  std::string name;      // of its package and its program
  std::string registry;  // "pypi" or "npm"
  std::string install;   // a shell command; as with pre-commit, the project's packages stay apart
  std::string program;   // the path that it installs
  std::string command;   // checks all files of the hook, from the top
};

// Without hooks whose version or files cannot be told.
[[nodiscard]] std::vector<HookTool> remote_hook_tools(const languages::FileTree& tree);
// The commands of the local hooks, each on a line.
[[nodiscard]] std::string local_hook_entries(const languages::FileTree& tree);

}  // namespace ez::project
