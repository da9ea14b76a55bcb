// Where the changes of two running attempts meet, and whether one should wait for the other. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ez::orchestration::overlap {

inline constexpr std::size_t kMaxChangedFiles = 200;  // of one attempt
inline constexpr std::size_t kMaxStretches = 32;      // of one file
inline constexpr std::int64_t kEndOfFile = INT32_MAX;

// From after line `from` to after line `to` of the file as it was: equal for an insertion.
struct Stretch {
  std::int64_t from = 0;
  std::int64_t to = kEndOfFile;
};
using Footprint = std::map<std::string, std::vector<Stretch>>;  // by path

// Of what `git diff-index -U0 --no-prefix --no-renames` prints; unusual paths stay quoted.
[[nodiscard]] Footprint footprint_of(std::string_view diff);

struct Meeting {
  std::vector<std::string> files;       // that both change
  std::vector<std::string> same_lines;  // those of them that would conflict
};
[[nodiscard]] Meeting meeting_of(const Footprint& a, const Footprint& b);

// For the younger of two attempts on the same lines: whether beginning again after the other is cheaper than
// the conflict.
[[nodiscard]] bool waiting_pays(std::int64_t worked_ms, bool has_resolver, std::uint32_t waits_before);

}  // namespace ez::orchestration::overlap
