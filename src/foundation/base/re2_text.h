// A text as RE2 takes it. Since 2023 that is Abseil's view, which Debian builds as a type of its own.
#pragma once

#include <re2/re2.h>

#include <string_view>

namespace ez {

[[nodiscard]] inline re2::StringPiece re2_text(std::string_view text) { return {text.data(), text.size()}; }

}  // namespace ez
