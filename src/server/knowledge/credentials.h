// Credentials that nobody has told ez of, found by their shape or by the words before them.
#pragma once

#include <string>

namespace ez::knowledge {

// In doubt it cuts: the graph can spare a word.
[[nodiscard]] std::string without_credentials(std::string text);

}  // namespace ez::knowledge
