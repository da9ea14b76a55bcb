// Flags about a piece of work, as facts that clients render (docs/formats/proof.md). Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/value.h"
#include "verdict/evidence.h"

namespace ez::agents::checks {

// The first of them, as evidence has room.
[[nodiscard]] std::vector<std::string> listed_names(const std::vector<std::string>& names);

using verdict::Finding;

// One that a reviewer or a person has to decide. `line`: in the work; 0: not known.
[[nodiscard]] Finding flag_at(std::string kind, std::string text, const std::string& file = "",
                              std::int64_t line = 0);
// With its texts cut for evidence.
[[nodiscard]] Finding shortened_finding(const Finding& finding);

// One flag that has these parts, of which there is at least one.
[[nodiscard]] Finding finding_of_parts(std::string text, std::vector<Finding> parts);
[[nodiscard]] std::vector<std::string> finding_texts(const std::vector<Finding>& findings);
// Each part by itself, as far as their JSON fits into `room` bytes. Parts that are left out are counted.
[[nodiscard]] std::vector<Finding> listed_findings(const std::vector<Finding>& findings, std::size_t room);

// As shortened(), but between lines where they are short enough.
[[nodiscard]] std::string excerpt_of_lines(std::string_view lines, std::size_t max_bytes);
// The changed lines of the first parts, under their places: about a screen in all.
[[nodiscard]] std::string flagged_lines(const std::vector<Finding>& findings);
// A WorkChanges::diff() without the hunks whose changed lines are all in `shown`.
[[nodiscard]] std::string hunks_beyond(std::string_view diff, std::string_view shown);

}  // namespace ez::agents::checks
