#include "git/workspace/git_diff.h"

#include <algorithm>

#include "base/split.h"
#include "git/workspace/git_lookup.h"
#include "git/workspace/object_cache.h"

namespace ez::agents {

std::vector<std::string> split_zero(std::string_view text) { return split_ended(text, '\0'); }

// `git diff-tree -r -z`: ":<mode> <mode> <blob> <blob> <letter>", NUL, path, NUL.
Result<std::vector<Change>> diff_trees(const Git& git, const std::string& before, const std::string& after,
                                       bool with_folders) {
  const std::string older = tree_ish(git, before), newer = tree_ish(git, after);
  if (older == newer && before != after) return std::vector<Change>();
  GitCall call;
  call.arguments = {"diff-tree", "-r", "-z", "--no-renames", "--full-index", "--ignore-submodules=none",
                    older,       newer};
  if (with_folders) call.arguments.insert(call.arguments.begin() + 1, "-t");
  call.max_output_bytes = 256 * 1024 * 1024;
  EZ_ASSIGN(const std::string out, text_about_objects(git, call, {before, after}));
  const std::vector<std::string> parts = split_zero(out);
  std::vector<Change> changes;
  for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
    std::vector<std::string> words;
    for (std::size_t from = 1; from < parts[i].size();) {
      const std::size_t blank = std::min(parts[i].find(' ', from), parts[i].size());
      words.push_back(parts[i].substr(from, blank - from));
      from = blank + 1;
    }
    if (parts[i][0] != ':' || words.size() != 5)
      return Error(Code::GitFailed, "git diff-tree: an unknown form");
    const auto mode = [](const std::string& word) { return word == "000000" ? std::string() : word; };
    changes.push_back({parts[i + 1], mode(words[0]), mode(words[1]), words[2], words[3]});
  }
  return changes;
}

}  // namespace ez::agents
