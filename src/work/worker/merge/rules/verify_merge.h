// Judges a merged text by the four texts alone. It uses neither the diff nor the rules that made the text, so
// that a mistake of theirs is not repeated here. Each function says what is wrong; empty: nothing. Pure.
#pragma once

#include <array>
#include <string>

#include "worker/merge/rules/merged_file.h"

namespace ez::agents::rules {

using MergeTexts = std::array<std::string_view, 3>;  // base, ours, theirs

// For any merge, also git's: a file that parsed on both sides parses, and no name or key is defined twice.
// `unread` gets why the merged text does not parse; a double name may then be missed.
[[nodiscard]] std::string merge_damage(const MergedFile& file, const MergeTexts& sides,
                                       std::string_view merged, std::string* unread = nullptr);

// For what rules made, also: each line is there as often as the two changes together ask, under the same
// enclosing lines and in its side's order, and the sides do not take the same number.
[[nodiscard]] std::string settlement_damage(const MergedFile& file, const MergeTexts& sides,
                                            std::string_view merged);

// For a lock file that its tool wrote: it has each line that a side added, and so each version and checksum.
[[nodiscard]] std::string lock_damage(const MergedFile& file, const MergeTexts& sides,
                                      std::string_view merged);

}  // namespace ez::agents::rules
