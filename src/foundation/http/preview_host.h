// Every preview has a host name of its own, such as r12-3fa9c2d41b07.localhost. Under any domain, a host of
// that form is a preview's: it serves untrusted pages, and never the console or the API. Pure.
#pragma once

#include <string>

#include "http/message.h"

namespace ez::http {

inline constexpr std::size_t kPreviewTagDigits = 12;

// The first label of the request's Host, in lower case; empty when that is not the name of a preview.
[[nodiscard]] std::string preview_name_of(const Headers& headers);

}  // namespace ez::http
