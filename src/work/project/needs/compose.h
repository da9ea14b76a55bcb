// The containers of Compose files. Pure.
#pragma once

#include "languages/file_tree.h"
#include "project/needs/servers.h"

namespace ez::project {

struct ComposeContainer : ServerContainer {
  bool is_project = false;  // it is built from the repository, or has it mounted
};

// Those that `docker compose` takes in that folder without being told.
[[nodiscard]] std::vector<std::string> default_compose_files(const languages::FileTree& tree,
                                                             const std::string& folder);
// Sets of files for tests or development, also those of a devcontainer; the most likely first.
[[nodiscard]] std::vector<std::vector<std::string>> development_compose_files(const languages::FileTree& tree,
                                                                              const std::string& folder);
// The containers `wanted` and those that they depend on; without any, all that have no profile.
[[nodiscard]] std::vector<ComposeContainer> read_compose(const languages::FileTree& tree,
                                                         const std::vector<std::string>& files,
                                                         Value variables,
                                                         std::vector<std::string> wanted = {});
// Where a path leads from that folder.
[[nodiscard]] std::string path_from(const std::string& folder, std::string_view path);

}  // namespace ez::project
