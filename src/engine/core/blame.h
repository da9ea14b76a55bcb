// Whose fault the end of an attempt is.
#pragma once

#include <string_view>

namespace ez::core {

// Whether this error code speaks against the work, and not against a provider or a machine.
[[nodiscard]] bool is_fault_of_agent(std::string_view code);

}  // namespace ez::core
