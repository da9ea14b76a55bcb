// Audit: where security-relevant acts and refusals are written down. An act is recorded first, and refused
// when that fails.
#pragma once

#include <string>

#include "base/result.h"
#include "base/value.h"

namespace ez::security {

// Never holds a secret. Long texts are cut.
struct AuditEvent {
  std::string principal{};  // its id; "ez" for the server itself; empty: nobody who is known
  std::string action{};     // a permission, or "thing.verb": "key.create", "secret.rotate", "signin.password"
  std::string resource{};   // a path of the API, or "kind/name": "key/k7", "secret/npm-token"
  std::string name_space{};
  bool allowed = true;
  std::string reason{};
  std::string address{};
  std::string request_id{};
  Value details{};  // a small map, or null
};

class Audit {
 public:
  virtual ~Audit() = default;
  // Thread-safe. Does not wait for the disk, so an I/O thread may call it. Errors: AUDIT_UNAVAILABLE.
  [[nodiscard]] virtual Status record(const AuditEvent& event) = 0;
};

// Keeps nothing: for a server whose audit is switched off.
[[nodiscard]] Audit& no_audit();

}  // namespace ez::security
