#include "teamwork/reviews/diff_lines.h"

#include "base/read_integer.h"
#include "base/split.h"

namespace ez::teamwork {

std::optional<ShownLine> line_in_patch(std::string_view patch, const verdict::Location& location) {
  std::int64_t old_line = -1, new_line = -1;
  while (!patch.empty()) {
    const std::string_view line = take_until(patch, '\n');
    if (line.starts_with("@@ -")) {
      old_line = leading_integer<std::int64_t>(line.substr(4));
      new_line = leading_integer<std::int64_t>(line.substr(line.find('+') + 1));
      continue;
    }
    if (line.starts_with("diff ")) old_line = -1;
    if (old_line < 0 || line.empty() || line[0] == '\\') continue;
    const std::int64_t before = line[0] == '+' ? 0 : old_line++;
    const std::int64_t after = line[0] == '-' ? 0 : new_line++;
    const std::int64_t number = new_line == 0 ? before : after;
    if (number > 0 && number >= location.line && number <= location.end_line)
      return ShownLine{{location.file, location.file, after, before}, std::string(line.substr(1))};
  }
  return std::nullopt;
}

std::optional<ShownLine> line_in_change(const agents::RepositoryPart& change,
                                        const verdict::Location& location) {
  const auto renames = change.git.text(
      {"diff-tree", "-r", "-M", "-z", "--name-status", "--diff-filter=R", change.start, change.head});
  if (!renames.ok() || location.file.empty()) return std::nullopt;
  std::string old_path = location.file;
  const std::vector<std::string> names = split_ended(*renames, '\0');  // status, old name, new name
  for (std::size_t i = 0; i + 2 < names.size(); i += 3) {
    if (names[i + 2] == location.file) old_path = names[i + 1];
  }
  const auto patch = change.git.text({"--literal-pathspecs", "diff-tree", "-r", "-M", "-U3", change.start,
                                      change.head, "--", old_path, location.file});
  auto shown = line_in_patch(patch.ok() ? *patch : "", location);
  if (shown) shown->place.old_path = old_path;
  return shown;
}

}  // namespace ez::teamwork
