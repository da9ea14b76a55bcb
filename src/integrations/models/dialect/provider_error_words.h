// What a provider says in an error, read from the forms in which vendors, gateways and compatible servers
// write it. Internal to provider_error.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/value.h"
#include "models/dialect/provider_error.h"

namespace ez::models {

// The vendor's words, wherever the server put them: message, type, code, param, request_id, and a time to
// wait for that stands in the body.
void read_error_words(const Value& body, ProviderError& error);

// What the words alone say; nothing when they say no more than the status does. Limits of money and use are
// told in many ways and with many statuses: 400, 402, 403, 429.
[[nodiscard]] std::optional<ErrorKind> kind_of_words(const ProviderError& error);

// "Please retry in 4.2s", "try again in 6m0s", "retry after 30 seconds": milliseconds, rounded up, at most a
// day.
[[nodiscard]] std::optional<std::int64_t> wait_in_words_ms(std::string_view message);

}  // namespace ez::models
