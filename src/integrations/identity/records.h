// What is kept of accounts, API keys and sessions, and its stored form. No record holds a secret in the
// clear.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/value.h"

namespace ez::identity {

using Sources = std::vector<std::string>;  // sources.h

// Its holder has no account. Where one is needed, an Account without a name stands in, and is never stored.
inline constexpr const char* kTokenFilePrincipal = "token:local";

struct Passkey {
  std::string id;  // base64url, like public_key
  std::string public_key;
  std::int64_t algorithm = 0;  // by its number in COSE
  std::int64_t counter = 0;
  std::string origin;  // where it was made: it counts only there
  std::string label;
  std::int64_t created_ms = 0;
};

// A person as an OpenID provider told of them last.
struct Profile {
  std::string provider;  // its name in security.yaml; empty: the account is local
  std::string issuer;
  std::string subject;
  std::string name;
  std::string email;  // only a verified one
  std::vector<std::string> groups;
};

// Of a schedule that was set with an API key.
struct ScheduleNote {
  std::string setting;  // tells the schedule, and each time it was set from the others
  Sources sources;
};

struct Account {
  std::string name;  // "ada"; of a provider: "corp:ada@example.com"
  bool service = false;
  bool disabled = false;
  std::vector<std::string> roles;  // "viewer", "operator@team-a"
  std::int64_t created_ms = 0;
  std::string invitation_hash;
  std::int64_t invitation_expires_ms = 0;
  std::string password_hash;
  std::string sealed_totp;
  std::int64_t totp_step = 0;  // of the last code that was accepted
  std::vector<std::string> recovery_hashes;
  std::vector<Passkey> passkeys;
  Profile profile;
  Sources invited_by;
  std::vector<ScheduleNote> schedules;
  std::vector<std::string> forge_logins;  // "github:ada", in lower case

  [[nodiscard]] bool is_local() const { return profile.provider.empty(); }
  [[nodiscard]] std::string principal_id() const;
};

struct ApiKey {
  std::string id;
  std::string hash;
  std::string account;
  std::string label;
  std::vector<std::string> scopes;
  std::int64_t created_ms = 0;
  std::int64_t expires_ms = 0;
  std::string replaced_by;
  Sources sources;
  bool revoked = false;  // it is kept only for what came from it, and is not shown
};

// The MCP client that holds a session.
struct ClientGrant {
  std::string name;  // empty: none does
  std::string id_hash;
  // When an API key or the token file allowed the client, the session ends with that source.
  std::string source_key;  // empty for the token file
  std::string source_hash;

  [[nodiscard]] bool has_source() const { return !source_hash.empty(); }
};

struct Session {
  std::string id;
  std::string account;
  std::string method;  // "password", "invitation", "passkey", "oidc", "console", "oauth"
  std::string address;
  std::int64_t created_ms = 0;
  std::int64_t ends_ms = 0;  // no refresh leads beyond it
  std::int64_t second_factor_ms = 0;
  std::string hash;
  std::int64_t expires_ms = 0;
  std::string previous_hash;  // the token before the last refresh, which running commands still hold
  std::int64_t previous_expires_ms = 0;
  std::vector<std::string> refresh_hashes;  // the last one is valid, the others are spent
  std::string sealed_provider_token;
  ClientGrant client;

  [[nodiscard]] bool is_of_client() const { return !client.name.empty(); }
};

[[nodiscard]] Value text_list(const std::vector<std::string>& texts);

// For Account, ApiKey and Session. A member that is absent keeps its default; false: one has the wrong type.
template <typename Record>
[[nodiscard]] Value encode_record(Record record);
template <typename Record>
[[nodiscard]] bool decode_record(const Value& stored, Record& record);

}  // namespace ez::identity
