// The part of `ez doctor` that looks at models: are those that are configured still there, and what they
// cost.
#pragma once

#include <string>
#include <vector>

#include "cli/session.h"
#include "models/gateway/model_check.h"

namespace ez::cli {

// With the keys of the server that runs on the data directory; without one with those of this environment, as
// a server would have them that is started here. Empty: nothing to say. Errors: those of models.yaml and
// agents.yaml.
[[nodiscard]] Result<std::vector<models::ModelNote>> examine_models(const Session& session,
                                                                    const std::string& data);

}  // namespace ez::cli
