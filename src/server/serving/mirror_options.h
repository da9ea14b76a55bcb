// The section `git` of security.yaml: how the server reaches repositories by address.
#pragma once

#include "git/mirror/mirrors.h"
#include "secrets/secrets.h"
#include "serving/abuse_limits.h"

namespace ez::serving {

// `is_private`: whether nobody but its owner can use the server now. The store outlives the options.
// SECURITY_CONFIG_INVALID.
[[nodiscard]] Result<agents::MirrorOptions> read_mirror_options(const security::SecurityFile& file,
                                                                const std::string& data,
                                                                const std::function<bool()>& is_private,
                                                                const AbuseLimits& limits,
                                                                secrets::Secrets& store);

}  // namespace ez::serving
