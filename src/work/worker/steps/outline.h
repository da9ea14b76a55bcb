// The outline of a change: its files, and the functions and types in them that it touches.
#pragma once

#include <functional>

#include "base/result.h"
#include "base/value.h"

namespace ez::agents {

// The first few names that the hunks of one file lie in or define. A guess that knows no language well.
[[nodiscard]] std::vector<std::string> symbols_in_patch(std::string_view patch);

// {path, added, removed, symbols} of the files that changed most. Paths and patches go through `mask` first.
[[nodiscard]] Result<Value::List> outline_work(const std::string& repository, const std::string& from,
                                               const std::string& to,
                                               const std::function<std::string(std::string_view)>& mask);

}  // namespace ez::agents
