// The server as the OAuth authorization server of its own MCP endpoint (docs/start/your-agent.md).
#pragma once

#include "api/context.h"

namespace ez::api {

// --public-url, or else the address that the request was sent to. Without a slash at the end.
[[nodiscard]] std::string issuer_of(const Context& context, const Request& request);
// The WWW-Authenticate header that leads a client to the metadata (RFC 9728 section 5.1).
[[nodiscard]] std::string oauth_challenge(const Context& context, const Request& request);

// Metadata, registration, tokens and revocation. The authorization endpoint is a page of the console.
void add_oauth_routes(Router& router, Context& context);
// What that page and the Account page call.
void add_consent_routes(Router& router, Context& context);

}  // namespace ez::api
