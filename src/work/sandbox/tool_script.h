// What a script hands its work to: its interpreter, and the programs that a shell script starts with `exec`
// or with "$@". The script is read and never run. Only its first 32 KiB count. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace ez::agents {

struct ScriptTargets {
  // Files that exist, by the paths that the script has for them. Other arguments of a command are none,
  // except for the code that an interpreter is given.
  std::vector<std::filesystem::path> files;
  std::vector<std::string> names;                      // of programs that it looks for on PATH
  std::vector<std::filesystem::path> library_folders;  // that it puts into LD_LIBRARY_PATH
};

// `script` is the path by which it is started, its $0. Empty for a file that is no script.
[[nodiscard]] ScriptTargets targets_of_script(const std::filesystem::path& script);
// The name of the interpreter in the first line of a script: "sh", "node". Empty: it is no script.
[[nodiscard]] std::string interpreter_of_script(const std::filesystem::path& program);

}  // namespace ez::agents
