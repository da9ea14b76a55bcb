// The models that a server would have if it were started now on that data directory.
#pragma once

#include <string>

#include "models/config/config.h"

namespace ez::cli {

// From its models.yaml and the keys in this process's environment. MODELS_CONFIG_INVALID, IO_FAILED.
[[nodiscard]] Result<models::ModelsConfig> load_local_models(const std::string& data);

}  // namespace ez::cli
