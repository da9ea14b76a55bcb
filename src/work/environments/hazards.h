// What must not lie in a prepared folder. A setup runs other people's code, and all attempts stand on what it
// left.
//
// Threads: any; nobody changes the folder meanwhile.
#pragma once

#include <functional>
#include <string>

namespace ez::environments {

// The first one, as a sentence; empty: there is none. They are links that lead out of the sandbox, names and
// devices that an overlay takes for removed files, and nesting beyond kMaxCopyDepth. What its owner may not
// read gets that right on the way. `inside`: where sandboxes see the folder. `excused` (may be empty) is
// asked with the relative path of one.
[[nodiscard]] std::string find_hazard(const std::string& folder, const std::string& inside,
                                      const std::function<bool(const std::string&)>& excused);

}  // namespace ez::environments
