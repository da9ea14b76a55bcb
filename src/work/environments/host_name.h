// What a host's name alone tells, for names that only a proxy can resolve.
#pragma once

#include <string_view>

namespace ez::environments {

// As internal_kind(): "metadata", "loopback" or "private". Empty: it may be a name of the public DNS.
[[nodiscard]] std::string_view internal_kind_of_name(std::string_view host);

}  // namespace ez::environments
