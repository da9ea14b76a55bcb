// The requirements of a goal as a Markdown file in the repository (docs/workflows/goals.md), from which a
// later goal goes on. Pure.
#pragma once

#include <set>

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

[[nodiscard]] std::string requirements_text(const Goal& goal, std::string_view description);

struct RequirementsFile {
  std::string description;
  Value::List edits;              // edits.h
  std::set<std::string> holding;  // the ids of those that held when the file was written
};
// `text` may have any line ends and a byte order mark. Errors: PLAN_INVALID with the line.
[[nodiscard]] Result<RequirementsFile> read_requirements(std::string_view text);

// The words of a title as an id of at most that length; empty when it has no ASCII letter or digit.
[[nodiscard]] std::string id_from_title(std::string_view title, std::size_t max_bytes);

}  // namespace ez::orchestration::goals
