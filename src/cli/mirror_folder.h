// Where the branches of a run are, for commands that work on the server's machine.
#pragma once

#include <string>

#include "base/value.h"
#include "cli/session.h"
#include "config/repository_source.h"

namespace ez::cli {

// `run` has "repository" and "namespace". A path stays as it is. REPOSITORY_INVALID.
[[nodiscard]] inline Result<std::string> mirror_folder(const Arguments& arguments, const Value& run) {
  const std::string_view repository = run.string_or("repository", "");
  if (!config::is_mirrored(repository)) return std::string(repository);
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  return config::repository_folder(data, run.string_or("namespace", "default"), repository);
}

}  // namespace ez::cli
