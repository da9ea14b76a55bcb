// The files of a working tree by which its product is recognised (product_guess.h).
//
// Threads: any.
#pragma once

#include <string>
#include <vector>

namespace ez::environments {

// Sorted paths of regular files, down to kProductDepth. Follows no link, and looks at a bounded number.
[[nodiscard]] std::vector<std::string> product_files(const std::string& tree);

}  // namespace ez::environments
