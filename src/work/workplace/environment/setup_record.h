// A look at the stored SetupInputs of an environment, without loading them.
#pragma once

#include <string>

namespace ez::agents {

// Whether all that its setup read is known.
[[nodiscard]] bool has_complete_inputs(const std::string& folder);

}  // namespace ez::agents
