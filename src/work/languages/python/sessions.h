// tox, nox and the tasks of pyproject.toml. They install from the network, unless their environments exist.
#pragma once

#include <filesystem>

#include "languages/commands.h"

namespace ez::languages::python {

[[nodiscard]] std::vector<TaskRunner> session_runners();

// The names of the environments that tox has made in that checkout, with blanks between them.
[[nodiscard]] std::string made_tox_environments(const std::filesystem::path& top);
// The tree that describes a person's clone has those names in this file.
inline constexpr const char* kMadeToxEnvironments = ".tox/.made";

struct ToxRun {
  std::string made, missing;  // names of environments, with commas between them
  bool is_named = false;      // by the command itself
};
// Nullopt: the line starts no tox, or one that has to make its environments. `variable` is TOXENV.
[[nodiscard]] std::optional<ToxRun> offline_tox_run(const FileTree& folder, const std::string& line,
                                                    const std::string& variable);

}  // namespace ez::languages::python
