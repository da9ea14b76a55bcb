// Which agent types the worker of a server serves.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "config/options.h"
#include "models/config/config.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::app {

// Those of the options, with kTypesThatWork replaced by exec and each known type whose program (and sign-in,
// when it works with one) is there or one of whose models has a key. AGENT_TYPES_INVALID.
[[nodiscard]] Result<std::vector<std::string>> served_types(const config::ServeOptions& options,
                                                            const models::ModelsConfig& models);

// The same with the keys of this process.
[[nodiscard]] Result<std::vector<std::string>> types_served_here(const config::ServeOptions& options);

// What would end the server's own worker at each of its starts, as far as the options tell it.
// INVALID_ARGUMENT, AGENT_TYPE_UNKNOWN, AGENT_TYPES_INVALID.
[[nodiscard]] Status check_own_worker(const config::ServeOptions& options);

}  // namespace ez::app
