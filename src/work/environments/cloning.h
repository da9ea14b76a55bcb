// How an attempt gets the files of a prepared environment for itself.
//
// Threads: any.
#pragma once

#include <string>
#include <string_view>

namespace ez::environments {

// The best first. Hard links are none: what one attempt writes would be in all of them.
enum class Cloning { kOverlay, kFuse, kReflink, kCopy };

[[nodiscard]] std::string_view to_text(Cloning cloning);
// Whether the files are mounted in a place (place.h), not copied (copy.h).
[[nodiscard]] inline bool is_mounted(Cloning cloning) { return cloning <= Cloning::kFuse; }

struct CloningTrial {
  Cloning best = Cloning::kCopy;
  std::string why;  // not a better one; empty: there is none
};
// Tries one after the other below that folder, beginning with the one that the variable EZ_CLONING names.
[[nodiscard]] CloningTrial find_cloning(const std::string& folder);

}  // namespace ez::environments
