// What an attempt printed, as people want to see it: its end first.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cli/api_port.h"

namespace ez::cli {

struct LogEnd {
  std::string text;            // from the beginning of a line on, unless that line alone is too long
  std::uint64_t left_out = 0;  // bytes before it
};

// The whole log, piece by piece; `sink` says false to end it.
[[nodiscard]] Status read_log(Api& api, std::string_view run, std::string_view task, std::int64_t attempt,
                              const Api::Sink& sink);
// Its last `most` bytes.
[[nodiscard]] Result<LogEnd> read_log_end(Api& api, std::string_view run, std::string_view task,
                                          std::int64_t attempt, std::size_t most);

// What usually helps when a log ends like this: a program, a module, a name or a network that tasks do not
// see. Empty when it is none of those.
[[nodiscard]] std::string advice_on_log(std::string_view text);

}  // namespace ez::cli
