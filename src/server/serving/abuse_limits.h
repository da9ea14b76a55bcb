// The sections `limits` and `outbound` of security.yaml: what keeps one user from harming the others, or the
// network around a worker.
#pragma once

#include <string>
#include <vector>

#include "http/address_guard.h"
#include "http/limiter.h"
#include "security/security_file.h"

namespace ez::serving {

struct AbuseLimits {
  http::CallerLimits callers;
  std::vector<std::string> repository_roots;
  http::AddressGuard outbound;  // for URLs that workflows name; makes no connection itself
};

// `shared`: the server speaks TLS, and so is taken to have several users. SECURITY_CONFIG_INVALID.
[[nodiscard]] Result<AbuseLimits> read_abuse_limits(const security::SecurityFile& file, bool shared);

}  // namespace ez::serving
