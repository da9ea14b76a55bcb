// Commands for the shell of another machine.
#pragma once

#include <string>
#include <vector>

namespace ez::healing {

// A line that a POSIX shell reads as exactly these words.
[[nodiscard]] std::string shell_line(const std::vector<std::string>& words);

}  // namespace ez::healing
