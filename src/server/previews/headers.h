// What passes between a browser and an untrusted product, and what does not. Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "http/parser.h"

namespace ez::previews {

// The value of Set-Cookie that keeps a pass: for this host alone, and not for scripts.
[[nodiscard]] std::string pass_cookie(std::string_view pass, bool secure);
// All that a request has; a neighbouring preview can plant one of the same name.
[[nodiscard]] std::vector<std::string_view> passes_of(const http::Headers& headers);

// A page of another origin asks, such as another preview, and it is not a link that a person follows.
[[nodiscard]] bool is_foreign_request(const http::Head& request);
[[nodiscard]] bool wants_websocket(const http::Head& request);

struct HostNames {
  std::string_view host;  // the preview's
  bool secure = false;
  // Not empty: the product refuses that host. It gets this one, also in Origin and Referer, and its redirects
  // to this one lead to the preview.
  std::string_view own_host;
};

// The head that the product gets. `is_credential` says whether a bearer token is one of ez.
[[nodiscard]] std::string head_for_product(const http::Head& request, const HostNames& names,
                                           const std::function<bool(std::string_view)>& is_credential);
// The product's headers that the browser gets, as complete lines, without those that frame the message.
[[nodiscard]] std::string headers_for_viewer(const http::Headers& answer, const HostNames& names);

}  // namespace ez::previews
