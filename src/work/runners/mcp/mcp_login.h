// Signing in at an MCP server, once, by a person with a browser: OAuth as revision 2026-07-28 of the protocol
// asks. The server names its authorization server (RFC 9728), that names its endpoints (RFC 8414, OpenID
// Connect Discovery), the person agrees in the browser, and a code comes back to a port of this machine (RFC
// 8252), bound to us by PKCE, to the server by `resource` (RFC 8707) and to who gave it by `iss` (RFC 9207).
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "http/web.h"
#include "runners/mcp/mcp_sign_in.h"

namespace ez::agents {

struct McpLogin {
  std::string url;
  std::string client_id;                       // empty: ez registers itself where the server allows it
  std::string client_secret;                   // of a client_id that has one
  std::string scope;                           // empty: what the server asks for
  std::chrono::milliseconds timeout{600'000};  // for the person
};

// `show` gets the address to open in a browser. Errors: SIGN_IN_MISSING (refused, or the server offers no way
// that is safe), REQUEST_TIMEOUT, CALL_CANCELLED, those of http::Web.
[[nodiscard]] Result<McpSignIn> log_in_at_mcp(http::Web& web, const McpLogin& login,
                                              const std::function<void(const std::string& address)>& show,
                                              const Cancellation* cancel = nullptr);

}  // namespace ez::agents
