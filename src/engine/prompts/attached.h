// Tells a request from the files and piped text that came with it (texts/attached). Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::prompts {

// For whatever is published, outlives the run or excuses a change. Messages after an attachment stay.
[[nodiscard]] std::string without_attachments(std::string_view prompt);

}  // namespace ez::prompts
