// What the text of a task refers to: "depends on T012, T013", "_Requirements: 1.1-1.4_", "FR-003". Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::planning {

// One label, or a range of them.
struct LabelRange {
  std::string first;
  std::string last;  // the same as `first` for one label
};

// The same for all ways to write a label: "T012", "t12" and "12" give "12", "FR-003" and "FR3" give "FR3".
[[nodiscard]] std::string label_key(std::string_view label);

struct Awaited {
  std::vector<LabelRange> tasks;
  std::vector<std::string> stories;  // their keys
  std::vector<std::string> phases;
};
[[nodiscard]] Awaited awaited_in(std::string_view text);

// With the labels that criteria.h gives: "R1.2", "R1" for all of its criteria, "FR-003".
[[nodiscard]] std::vector<LabelRange> criteria_in(std::string_view text);
// The keys of the user stories that the text names, such as "US1".
[[nodiscard]] std::vector<std::string> stories_in(std::string_view text);

}  // namespace ez::planning
