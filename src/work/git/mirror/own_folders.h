// The server's own repositories are reached by their addresses alone, with the credentials of a namespace.
#pragma once

#include <filesystem>
#include <string>

#include "base/result.h"

namespace ez::agents {

// REPOSITORY_INVALID for a path that leads to a mirror, a workspace or a cache in the data directory.
[[nodiscard]] inline Status refuse_own_folders(const std::string& data, const std::string& path) {
  std::error_code failed;
  const std::string real = std::filesystem::weakly_canonical(path, failed).string() + "/";
  for (const char* name : {"/mirrors", "/workspaces", "/agents"}) {
    const std::string own = std::filesystem::canonical(data + name, failed);
    if (failed || !real.starts_with(own + "/")) continue;
    return Error(Code::RepositoryInvalid, path + " is a folder of the server's own",
                 "Name the repository by its address.");
  }
  return {};
}

}  // namespace ez::agents
