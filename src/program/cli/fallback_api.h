// For a command that reads from a server which may end at any moment.
//
// Threads: any.
#pragma once

#include <functional>
#include <memory>

#include "cli/api_port.h"

namespace ez::cli {

// Another way to the same data; null: the server has not ended.
using ApiFallback = std::function<std::unique_ptr<Api>()>;

// Reads that `api` leaves unanswered go to the fallback. That ends with the first stream or after a short
// time, so that a command that follows a run learns that the server is gone.
[[nodiscard]] std::unique_ptr<Api> with_fallback(std::unique_ptr<Api> api, ApiFallback fallback);

}  // namespace ez::cli
