// Joining the lines that two sides add at the same place. Pure.
#pragma once

#include <optional>
#include <string>

#include "worker/merge/rules/merged_file.h"
#include "worker/merge/rules/sequence_diff.h"
#include "worker/merge/rules/source_lines.h"

namespace ez::agents::rules {

struct Insertion {
  LineSpan side;  // the whole file
  Edit edit;
};

// Both additions, each in one piece, ours first. Imports that they begin with come before both, each once.
// In a changelog, each line is an entry, and headings with which both begin are written once.
// Nullopt: one of them has more than whole, named entries whose order means nothing, or they share a name.
[[nodiscard]] std::optional<std::string> merge_additions(const MergedFile& file, const Insertion& ours,
                                                         const Insertion& theirs);

// Whether the line ends the block above it.
[[nodiscard]] bool is_block_end(const MergedFile& file, const SourceLine& line);

}  // namespace ez::agents::rules
