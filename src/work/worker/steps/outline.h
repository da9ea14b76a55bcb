// The outline of a change: its files, and the functions and types in them that it touches.
#pragma once

#include <functional>

#include "base/result.h"
#include "base/value.h"
#include "checks/hunks/hunk_set.h"

namespace ez::agents {

// The first few names that the hunks of one file lie in or define.
[[nodiscard]] std::vector<std::string> changed_symbols(const checks::ChangedProgram& file);

// {path, added, removed, symbols} of the files that changed most. Nothing that `mask` hides is in them.
[[nodiscard]] Result<Value::List> outline_work(const std::string& repository, const std::string& from,
                                               const std::string& to,
                                               const std::function<std::string(std::string_view)>& mask);

}  // namespace ez::agents
