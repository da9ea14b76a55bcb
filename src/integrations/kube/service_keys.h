// Keeps service accounts in an ez server, and a valid API key of each in a Secret. It runs beside the server,
// so the server's token never leaves that pod. Several may run at once, and each may be killed at any time:
// a key that reached no Secret is known to nobody, and expires.
#pragma once

#include "kube/subject.h"

namespace ez::kube {

struct ServiceKey {
  std::string account;
  std::string name_space;
  std::string secret;  // has to exist, so that the right to write it can be given by name
  Value::List roles;
  Value::List scopes;
  std::int64_t ttl_s = 0;
};

[[nodiscard]] Result<std::vector<ServiceKey>> parse_service_keys(std::string_view json);

// Writes EZ_TOKEN where the key is missing, revoked, of other scopes or past a third of its life; the old key
// stays valid while pods pick up the new one. `authority`, unless empty, is written as ca.pem.
// A failure with one key does not hold up the others; the last failure is returned.
[[nodiscard]] Status keep_service_keys(const std::vector<ServiceKey>& wanted, const std::string& authority,
                                       Client& client, const CallServer& call_server);

}  // namespace ez::kube
