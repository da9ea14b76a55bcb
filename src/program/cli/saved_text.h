// Text as people save it: with a byte order mark, with the line ends of Windows, in UTF-16, with an empty
// line at the end. And `@FILE`, which stands for what a file holds.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/as_text.h"
#include "base/result.h"

namespace ez::cli {

// Without blanks and line ends around it.
[[nodiscard]] std::string trimmed(std::string_view text);

struct GivenText {
  std::string text;  // of a file: as_text() without the line ends at its end
  bool of_file = false;
};

// `@FILE` reads that file, `@@name` is the text "@name", anything else is itself. IO_FAILED,
// PAYLOAD_TOO_LARGE; INVALID_ARGUMENT for a file that is no text.
[[nodiscard]] Result<GivenText> read_given(std::string_view given, std::uint64_t most);

}  // namespace ez::cli
