// The arguments of a tool call, as an attempt's log shows them.
#pragma once

#include <string>

#include "base/value.h"

namespace ez::agents {

// As JSON, with the file's path first: the log cuts long lines off.
[[nodiscard]] std::string logged_input(const Value& input);

}  // namespace ez::agents
