// The body of a request that should be JSON, before it is read.
#pragma once

#include <string_view>

#include "base/result.h"
#include "http/request.h"

namespace ez::http {

// An empty body is an empty object. Errors: REQUEST_INVALID for another Content-Type than JSON.
[[nodiscard]] Result<std::string_view> json_body(const Request& request);

}  // namespace ez::http
