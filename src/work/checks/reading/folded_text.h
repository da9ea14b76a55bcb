// Text in a form in which a quote can be compared with its source. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::agents::checks {

// Equal for texts that differ only in case, Unicode form, white space, quotation marks, Markdown's emphasis
// and block quotes, or the punctuation at their ends.
[[nodiscard]] std::string folded_text(std::string_view text);

}  // namespace ez::agents::checks
