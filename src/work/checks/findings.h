// Doubts about a piece of work, as facts that clients render (docs/formats/proof.md). Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/value.h"

namespace ez::agents::checks {

// Where `text` names several files or tests, the other members are about the first.
struct Finding {
  std::string kind;
  std::string text;
  std::string file = "";
  std::int64_t line = 0;  // in the work; 0: not known
  std::int64_t end_line = 0;
  std::string test = "";
  std::string lines = "";           // that the work has changed there, behind - or +
  std::vector<Finding> parts = {};  // one for each test that it is about
};

// One doubt that has these parts, of which there is at least one.
[[nodiscard]] Finding finding_of_parts(std::string text, std::vector<Finding> parts);
[[nodiscard]] std::vector<std::string> finding_texts(const std::vector<Finding>& findings);
// Each part by itself, as far as their JSON fits into `room` bytes. Parts that are left out are counted.
[[nodiscard]] Value finding_values(const std::vector<Finding>& findings, std::size_t room);

// As shortened(), but between lines where they are short enough.
[[nodiscard]] std::string excerpt_of_lines(std::string_view lines, std::size_t max_bytes);
// The changed lines of the first parts, under their places: about a screen in all.
[[nodiscard]] std::string flagged_lines(const std::vector<Finding>& findings);
// A WorkChanges::diff() without the hunks whose changed lines are all in `shown`.
[[nodiscard]] std::string hunks_beyond(std::string_view diff, std::string_view shown);

}  // namespace ez::agents::checks
