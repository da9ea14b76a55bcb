// The part of `ez doctor` that looks at the chain from an issue to a pull request.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// {healthy, findings} of all namespaces, from the server on the data directory. Without a server, forges.yaml
// is only read. Null: nothing to say.
[[nodiscard]] Value examine_forges(const Session& session, const std::string& data);

}  // namespace ez::cli
