// Merging lines that both sides changed: for the names of an import, and for proposals to a person. Pure.
#pragma once

#include "worker/merge/rules/merge_additions.h"

namespace ez::agents::rules {

// In code, a token is a bracket, a separator or the whole expression between two of them, so that no value is
// put together from two. In prose it is a word. Elements that both sides add to a list are all kept, ours
// first. Nullopt: the sides change the same token, or neighbouring ones.
[[nodiscard]] std::optional<std::string> merge_tokens(const MergedFile& file, LineSpan base, LineSpan ours,
                                                      LineSpan theirs);

}  // namespace ez::agents::rules
