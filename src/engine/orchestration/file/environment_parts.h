// The members of an environment that say how the project is checked: parts, not_run, files and limits.
#pragma once

#include "base/fields.h"
#include "orchestration/file/environment.h"

namespace ez::orchestration {

// Mistakes go to `fields`.
void read_project_members(ez::Fields& fields, Environment& out);

// `where` names the map in errors.
[[nodiscard]] Result<std::vector<std::pair<std::string, std::string>>> parse_variables(
    const Value& map, const std::string& where);
[[nodiscard]] bool is_below_top(std::string_view path);

}  // namespace ez::orchestration
