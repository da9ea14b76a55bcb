// Sign-ins at MCP servers (OAuth): who is signed in is kept where the worker runs, one file for each server,
// and nowhere else. An access token is renewed by itself while the server allows it. Files have the mode 0600
// in a folder of 0700; one that others can read is refused (TOKEN_FILE_UNSAFE).
//
// Threads and processes: any; a lock file keeps two from renewing one sign-in at a time, because many servers
// take a renewal once only.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "http/web.h"

namespace ez::agents {

inline constexpr std::string_view kMcpSignInsFolder = "/mcp-sign-ins";  // below a data directory

struct McpSignIn {
  std::string url;       // of the MCP server, as tasks write it
  std::string resource;  // what the tokens are for
  std::string issuer;    // who gave them
  std::string token_endpoint;
  std::string client_id;
  std::string client_secret;  // may be empty
  std::string auth_method;    // how the client shows it: none, client_secret_post, client_secret_basic
  std::string access_token;
  std::string refresh_token;    // may be empty
  std::int64_t expires_ms = 0;  // of the access token; 0: unknown
  std::string scope;
};

class McpSignIns {
 public:
  explicit McpSignIns(std::string folder) : folder_(std::move(folder)) {}

  // The access token for calls of that server, renewed when it has run out or is the one that was `refused`;
  // empty: nobody is signed in, or no longer. TOKEN_FILE_UNSAFE, IO_FAILED, SERVER_UNREACHABLE and its kin.
  [[nodiscard]] Result<std::string> token(http::Web& web, const std::string& url,
                                          const std::string& refused) const;

  [[nodiscard]] Status keep(const McpSignIn& sign_in) const;
  [[nodiscard]] Result<std::optional<McpSignIn>> find(const std::string& url) const;
  [[nodiscard]] Result<std::vector<McpSignIn>> list() const;  // by address
  // False: there was none.
  [[nodiscard]] Result<bool> forget(const std::string& url) const;

 private:
  [[nodiscard]] std::string path_of(const std::string& url) const;
  const std::string folder_;
};

// Asks the token endpoint with these parameters, as that client, and takes what it gives over.
// SIGN_IN_MISSING: it refused.
[[nodiscard]] Status ask_for_token(http::Web& web, McpSignIn& sign_in,
                                   std::vector<std::pair<std::string, std::string>> parameters);

// "a=1&b=x%20y"
[[nodiscard]] std::string form_of(const std::vector<std::pair<std::string, std::string>>& parameters);

}  // namespace ez::agents
