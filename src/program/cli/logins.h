// <data>/login.json: the session that `ez login` has got, and its server. Mode 0600.
//
// Commands use it unless they are given a token or another server. A refresh token counts once, so commands
// that run side by side take turns at the file.
#pragma once

#include <optional>
#include <string>

#include "cli/session.h"

namespace ez::cli {

struct Login {
  std::string url;
  std::string ca_file;
  bool local = false;  // at the server of this data directory, whichever address that has today
  std::string user;    // of a local account
  std::string token;
  std::string refresh_token;
  std::int64_t refresh_at_ms = 0;
  std::int64_t expires_ms = 0;

  // From an answer of /v1/signin.
  void take_tokens(const Value& answer);
};

// Errors: IO_FAILED, DISK_FULL.
[[nodiscard]] Result<std::optional<Login>> read_login(const std::string& data);
[[nodiscard]] Status save_login(const std::string& data, const Login& login);
[[nodiscard]] Status forget_login(const std::string& data);

// By options, variables and the server's own files alone: for what must not act as the person who started it.
[[nodiscard]] Result<config::Endpoint> machine_endpoint(const Arguments& arguments);
// The same, or with the login where that applies.
[[nodiscard]] Result<config::Endpoint> personal_endpoint(const Arguments& arguments);
// With a new token when the login's is past half its life.
[[nodiscard]] Result<config::Endpoint> refreshed(config::Endpoint endpoint, const Ports& ports);
// Whether its credential may be an account's, and so have fewer rights than the server's own token.
[[nodiscard]] bool may_be_account(const config::Endpoint& endpoint);
[[nodiscard]] bool names_server(const Arguments& arguments);

}  // namespace ez::cli
