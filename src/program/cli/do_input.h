// Standard input of `ez do` without `-`. It may belong to a script's `while read` loop, or never end, so
// nothing is taken from it and nothing waits for it.
#pragma once

#include <string>

namespace ez::cli {

struct UnreadInput {
  bool is_piped = false;  // it holds something, or may yet
  std::string copy;  // of all of it; empty: it is not complete, too large, or somebody is reading that file
};

[[nodiscard]] UnreadInput peek_at_input(int fd);

}  // namespace ez::cli
