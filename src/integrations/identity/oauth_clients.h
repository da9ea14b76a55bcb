// OAuth clients, all of them public. The server stores none: the id of a registered client (RFC 7591) holds
// its metadata, and any other id is the URL of its Client ID Metadata Document.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "http/address_guard.h"

namespace ez::identity {

struct OauthClient {
  std::string id;
  std::string name;  // its own claim
  std::vector<std::string> redirect_uris;
  std::string publisher;  // the host of its metadata document; empty: it has registered

  // Exactly as listed, except for the port of a loopback address (RFC 8252 section 7.3).
  [[nodiscard]] bool may_return_to(std::string_view uri) const;
};

// Errors of all three: REQUEST_INVALID. A message about a member begins with its name.
[[nodiscard]] Result<OauthClient> register_client(const Value& metadata);
[[nodiscard]] Result<OauthClient> registered_client(const std::string& id);
// Blocks for some seconds at most. Follows no redirect.
[[nodiscard]] Result<OauthClient> fetch_client(const std::string& url, const http::AddressGuard& guard);

}  // namespace ez::identity
