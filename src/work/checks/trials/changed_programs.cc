#include "checks/trials/changed_programs.h"

namespace ez::agents::checks {

std::optional<ChangedProgram> read_changed_program(const Git& git, const std::string& from,
                                                   const std::string& to, const FileChange& file) {
  const auto text_at = [&](const std::string& commit, const std::string& path) -> std::optional<std::string> {
    GitCall call;
    call.arguments = {"cat-file", "blob", commit + ":" + path};
    call.max_output_bytes = languages::kMaxSourceBytes;
    auto said = git.run(call);
    if (!said.ok() || said->exit_code != 0 || said->cut) return std::nullopt;
    return std::move(said->out);
  };
  if (!file.patch || file.binary) return std::nullopt;
  const auto before =
      file.status == 'A' ? "" : text_at(from, file.old_path.empty() ? file.path : file.old_path);
  const auto after = file.status == 'D' ? "" : text_at(to, file.path);
  if (!before || !after) return std::nullopt;
  return ChangedProgram{file.path, {file.path, *before}, {file.path, *after}, *file.patch};
}

}  // namespace ez::agents::checks
