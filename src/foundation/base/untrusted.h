// Texts of strangers: framed so that an agent can tell them from its instructions, and so that they are
// recognised wherever a workflow puts them. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez {

// The text cannot close its frame. `source`: "an issue by mallory".
[[nodiscard]] std::string mark_untrusted(std::string_view text, std::string_view source);
[[nodiscard]] bool holds_untrusted(std::string_view text);
// Of the first frame in a text that holds one.
[[nodiscard]] std::string_view untrusted_source(std::string_view text);
// As shortened() does, but what is left of untrusted text stays in its frame, and no other text gets into
// one.
[[nodiscard]] std::string shortened_in_frames(std::string_view text, std::size_t max_bytes);
// For people: the text without the frames in it.
[[nodiscard]] std::string unmark_untrusted(std::string text);

}  // namespace ez
