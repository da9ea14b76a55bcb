// What `ez why` shares with `ez health`.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// `ez why scale [POOL]`.
[[nodiscard]] Result<int> explain_scale(Session& session, const Arguments& arguments,
                                        const std::string& name);

}  // namespace ez::cli
