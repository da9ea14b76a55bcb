// What a task is about, without a model: the weighted words of its text, its files and its symbols.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ez::knowledge {

inline constexpr float kWholeWeight = 255;

struct Term {
  std::uint32_t hash = 0;
  std::uint8_t weight = 0;
};
using Terms = std::vector<Term>;  // sorted by hash; as a vector of the length kWholeWeight

// In lower case, without the commonest ones of English. `parseDate` gives parse, date and parsedate.
[[nodiscard]] std::vector<std::string> words_of(std::string_view text);
// The first line of the text counts more, and so do `names`: paths and symbols.
[[nodiscard]] Terms terms_of(std::string_view text, std::string_view names = {});
// The cosine, from 0 to 1.
[[nodiscard]] double overlap(const Terms& a, const Terms& b);
// A vector (vectors.h) whose cosines are near those of overlap().
[[nodiscard]] std::string folded_vector(const Terms& terms);

}  // namespace ez::knowledge
