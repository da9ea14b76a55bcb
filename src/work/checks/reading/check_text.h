// Small matters of text that the parts of this folder share. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/name_list.h"
#include "languages/text.h"

namespace ez::agents::checks {

using languages::contains;
using languages::file_name;
using languages::file_stem;
using languages::lines_of;
using languages::words_of;

// Every line is marked, so that nothing in it can pass for a part of the prompt.
[[nodiscard]] std::string quoted_section(std::string_view title, const std::string& text);

}  // namespace ez::agents::checks
