// What ez writes at a forge. Texts of agents and programs go there as code or as inert Markdown, so that they
// mention nobody, close no issue and are no command of GitLab's. Pure.
#pragma once

#include "forge/project.h"

namespace ez::teamwork {

// About `bytes` of its beginning, or of its end: valid UTF-8 without colours and control characters.
[[nodiscard]] std::string text_start(std::string_view text, std::size_t bytes);
[[nodiscard]] std::string text_end(std::string_view text, std::size_t bytes);
[[nodiscard]] std::string single_line(std::string_view text, std::size_t bytes);

// It has to follow an empty line, and no list.
[[nodiscard]] std::string code_block(std::string_view text);
[[nodiscard]] std::string code_span(std::string_view text);

// About `bytes` of Markdown that renders as written, but without HTML, images, mentions and references. It
// has to follow an empty line, and ends with one.
[[nodiscard]] std::string inert_markdown(std::string_view text, std::size_t bytes);
[[nodiscard]] std::string without_mentions(std::string text);

// The hidden last line of each comment of ez, by which it knows what it has said.
using forge::kMarkStart;
[[nodiscard]] std::string with_mark(const std::string& text, const std::string& key);
[[nodiscard]] bool has_mark(const std::vector<forge::Comment>& comments, const std::string& account,
                            const std::string& key);

}  // namespace ez::teamwork
