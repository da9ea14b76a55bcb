// Joining the lines that two sides add at the same place. Pure.
#pragma once

#include <optional>
#include <string>

#include "checks/reading/source_lines.h"

namespace ez::agents::rules {

// What the rules know of a file from its name.
struct MergedFile {
  std::string_view path;
  checks::Language format = checks::Language::kData;
  bool is_lock = false;   // its entries are sorted
  bool is_build = false;  // blanks separate the elements of its lists
};

struct AdditionPlace {
  bool after_comma = false;  // on both sides, the line before it ends with one
  bool whole_file = false;   // both sides created the file
};

// Each addition is split into blocks: a statement, definition or entry with all that is nested in it. Blocks
// stay whole and in their order, ours first, and what continues the text above comes before what is new.
// Imports, definitions and entries that both sides add are kept once. Nullopt: the two exclude each other.
[[nodiscard]] std::optional<std::string> merge_additions(const MergedFile& file, checks::LineSpan ours,
                                                         checks::LineSpan theirs, AdditionPlace place);

// Whether the line belongs to the definition below it: a comment, a decorator or an attribute.
[[nodiscard]] bool is_preamble(const MergedFile& file, const checks::SourceLine& line);
// Whether it belongs to the statement above it: a closing bracket, `else` and the like.
[[nodiscard]] bool is_sequel(const MergedFile& file, const checks::SourceLine& line);

}  // namespace ez::agents::rules
