// The section `git` of security.yaml: how the server reaches repositories by address.
#pragma once

#include "git/mirror/mirrors.h"
#include "secrets/secrets.h"
#include "serving/abuse_limits.h"

namespace ez::serving {

// `shared`: the server is taken to have several users. The store outlives the options.
// SECURITY_CONFIG_INVALID.
[[nodiscard]] Result<agents::MirrorOptions> read_mirror_options(const security::SecurityFile& file,
                                                                const std::string& data, bool shared,
                                                                const AbuseLimits& limits,
                                                                secrets::Secrets& store);

}  // namespace ez::serving
