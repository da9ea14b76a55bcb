#include "base/tree_file.h"

#include <filesystem>

#include "base/input_file.h"

namespace ez {

Result<std::string> resolve_in_tree(const std::string& top, const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code failed;
  const fs::path root = fs::weakly_canonical(fs::absolute(top.empty() ? "." : top, failed), failed);
  const fs::path target = failed ? fs::path() : fs::weakly_canonical(root / path, failed);
  bool inside = !failed;
  fs::path reached = root;
  for (const fs::path& part : target.lexically_relative(root)) {
    // A link that is left has no target yet, and writing would create it.
    inside = inside && part != ".." && part != ".git" && !fs::is_symlink(reached /= part, failed);
  }
  if (inside) return target.string();
  return Error(Code::InvalidArgument, path + " does not lead to a file of " + root.string(),
               "ez follows no link out of a repository. Remove the link, or put the file in its place.");
}

std::string read_in_tree(const std::string& top, const std::string& path, std::size_t most) {
  const auto file = resolve_in_tree(top, path);
  if (!file.ok() || !check_regular_file(*file).ok()) return "";
  std::string text;
  const Status read =
      read_input_pieces(*file, UINT64_MAX, Code::PayloadTooLarge, [&](std::string_view piece) {
        text += piece.substr(0, most - text.size());
        return text.size() < most;
      });
  return read.ok() ? text : "";
}

Status check_found_in(const std::string& folder, const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code failed;
  const fs::path start = fs::weakly_canonical(fs::absolute(folder.empty() ? "." : folder, failed), failed);
  fs::path top = start;
  while (top.has_relative_path() && !fs::exists(top / ".git", failed)) top = top.parent_path();
  EZ_TRY(resolve_in_tree(top.has_relative_path() ? top : start, fs::absolute(path, failed)));
  return {};
}

}  // namespace ez
