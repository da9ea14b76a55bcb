// Patches: the lines that they quote must be in the file, or nothing is changed.
//
// Taken: unified diffs of one or more files ("a/" and "b/" are removed, /dev/null creates or removes), and
// the "*** Update File:" form that OpenAI's models write. Refused: renames, copies, binary patches.
// A hunk is applied at the line it names, or else at the only later place where it fits. If its counts are
// wrong or missing, its line number is not trusted either: it has to fit exactly once.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::agents {

struct PatchHunk {
  struct Line {
    char kind = ' ';   // ' ', '-', '+'
    std::string text;  // without the line end
    bool newline = true;
  };
  std::optional<std::size_t> old_start;  // none: its header cannot be trusted
  std::string after;                     // of "@@ def name": a line above it begins so
  std::vector<Line> lines;
};

struct FilePatch {
  std::string old_path;  // empty: the file is created
  std::string new_path;  // empty: it is removed
  std::vector<PatchHunk> hunks;
};

// INVALID_ARGUMENT with the line of the patch and what is wrong with it.
[[nodiscard]] Result<std::vector<FilePatch>> parse_patch(std::string_view patch);

// The file's bytes after the hunks (text_file.h). INVALID_ARGUMENT naming the hunk that does not fit.
[[nodiscard]] Result<std::string> apply_hunks(const std::string& bytes, const std::vector<PatchHunk>& hunks);

}  // namespace ez::agents
