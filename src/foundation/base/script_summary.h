// Shell scripts on one line, for people.
#pragma once

#include <string>
#include <string_view>

namespace ez {

// Ends the name of a suite that runs for one that could not start.
inline constexpr std::string_view kGuessMark = " (a guess)";

// Without comments, and without the lines that join the blocks of a CI job.
[[nodiscard]] std::string script_summary(std::string_view script);
// Printable and clipped. A long script first loses the blocks that prepare its last one.
[[nodiscard]] std::string script_title(std::string_view script, std::size_t max_characters);
// The start of a command as it is shown, by which a person can name it.
[[nodiscard]] std::string_view leading_words(std::string_view command);
// Whether they stand in it as whole words.
[[nodiscard]] bool has_words(std::string_view script, std::string_view words);

}  // namespace ez
