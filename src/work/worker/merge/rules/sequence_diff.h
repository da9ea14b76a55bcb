// The differences between two sequences of lines or tokens. Pure.
#pragma once

#include <functional>
#include <span>
#include <string_view>
#include <vector>

namespace ez::agents::rules {

// A side has [side_begin, side_end) in place of the base's [begin, end).
struct Edit {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t side_begin = 0;
  std::size_t side_end = 0;

  [[nodiscard]] bool inserts() const { return begin == end; }
  [[nodiscard]] bool deletes() const { return side_begin == side_end; }
};
using Edits = std::vector<Edit>;
using Sequence = std::span<const std::string_view>;

// Elements that each sequence has once are matched first (patience diff). The work is bounded: what is left
// beyond the bound counts as replaced. An insertion that can be shifted is placed where `cost` is lowest, and
// among equals last.
[[nodiscard]] Edits diff_sequences(Sequence base, Sequence side, const std::function<int(const Edit&)>& cost);

// Edits of the two sides that depend on each other: they overlap, or insert at one place.
struct EditGroup {
  Edit ours;  // both cover the same part of the base
  Edit theirs;
  bool by_ours = false;
  bool by_theirs = false;
};
// In the order of the base. An insertion comes before a replacement that begins at its place.
[[nodiscard]] std::vector<EditGroup> group_edits(const Edits& ours, const Edits& theirs);

}  // namespace ez::agents::rules
