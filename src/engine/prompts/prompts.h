// What ez tells agents: the files of texts/. In a file, {{name}} is a placeholder, a backslash at the end of
// a line joins it with the next, and the last line end is no part of the text. Pure.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

namespace ez::prompts {

struct Insertion {
  std::string_view placeholder;
  std::string_view text;  // taken as it is, whatever it holds
};

// texts/NAME.md, filled in. A missing file or insertion is a bug; tests/e2e/test_prompts.py checks each call.
[[nodiscard]] std::string text(std::string_view name, std::initializer_list<Insertion> insertions = {});

}  // namespace ez::prompts
