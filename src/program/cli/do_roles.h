// The agents of a job by their roles, so that a command can name them before the work begins. On a server of
// others, only its workers know them (worker/attempt/roles.h).
#pragma once

#include "cli/do_agent.h"

namespace ez::cli {

// As find_agent(), with `authors: middle` of agents.yaml.
[[nodiscard]] Result<FoundAgent> find_author(const std::string& asked, const std::string& data, Api* server);

// Who will review, where find_agent() has found `agent` for `asked`.
[[nodiscard]] Result<FoundAgent> expected_reviewer(const std::string& asked, FoundAgent agent,
                                                   const std::string& data);

}  // namespace ez::cli
