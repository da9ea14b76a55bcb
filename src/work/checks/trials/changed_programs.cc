#include "checks/trials/changed_programs.h"
#include "git/workspace/object_cache.h"

namespace ez::agents::checks {

std::optional<ChangedProgram> read_changed_program(const Git& git, const FileChange& file) {
  const auto text_of = [&](const std::string& blob) {
    return blob.empty() ? "" : read_blob(git, blob, languages::kMaxSourceBytes);
  };
  if (!file.patch || file.binary) return std::nullopt;
  const auto before = text_of(file.old_blob), after = text_of(file.blob);
  if (!before || !after) return std::nullopt;
  return ChangedProgram{file.path, {file.path, *before}, {file.path, *after}, *file.patch};
}

}  // namespace ez::agents::checks
