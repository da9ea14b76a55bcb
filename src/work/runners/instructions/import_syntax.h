// Finds `@path` in Markdown. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::agents {

// The words after an `@` that begins a word, outside code and HTML comments, without `#section`. They may end
// in the punctuation of their sentence, and may be no paths at all (@ada, @scope/package).
[[nodiscard]] std::vector<std::string> import_words(std::string_view markdown);

}  // namespace ez::agents
