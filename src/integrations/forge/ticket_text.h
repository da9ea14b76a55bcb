// Between Markdown and the formats of trackers: the Atlassian Document Format (ADF) and wiki markup. Pure.
#pragma once

#include "base/value.h"

namespace ez::forge {

// A node of an unknown type gives the text in it.
[[nodiscard]] std::string adf_to_markdown(const Value& node);
// These keep paragraphs, code and bare links. Everything else stays text, so it cannot mention or embed.
[[nodiscard]] Value markdown_to_adf(std::string_view markdown);
[[nodiscard]] std::string markdown_to_wiki(std::string_view markdown);

// Trackers have no hidden text, so the mark that ends a comment of ez (kMarkStart) is stored as a code span.
[[nodiscard]] std::string with_visible_mark(std::string_view markdown);
// The reverse, for Markdown and wiki markup.
[[nodiscard]] std::string with_hidden_mark(std::string_view text);

}  // namespace ez::forge
