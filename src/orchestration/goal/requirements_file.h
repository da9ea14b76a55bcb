// The requirements of a goal as a Markdown file in the repository (docs/workflows/goals.md), from which a
// later goal goes on. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

[[nodiscard]] std::string requirements_text(const Goal& goal, std::string_view description);

struct RequirementsFile {
  std::string description;
  Value::List edits;  // edits.h
};
// `text` has LF line ends and no byte order mark. Errors: PLAN_INVALID with the line.
[[nodiscard]] Result<RequirementsFile> read_requirements(std::string_view text);

}  // namespace ez::orchestration::goals
