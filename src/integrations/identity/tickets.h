// Tickets: what the server has to remember between two steps of a sign-in. The client carries it, encrypted
// under a key of this process, so sign-ins that strangers begin take no room here. Thread-safe.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "base/value.h"
#include "security/crypto/keyring.h"

namespace ez::identity {

class Tickets {
 public:
  static constexpr std::int64_t kLifetimeMs = 15 * 60'000;

  explicit Tickets(Clock& clock);

  // In base64url. `content` is a map or null.
  [[nodiscard]] Result<std::string> issue(std::string_view purpose, Value content) const;
  // The content. Errors: SIGN_IN_FAILED (not ours, for another purpose, expired, spent).
  [[nodiscard]] Result<Value> open(std::string_view purpose, std::string_view ticket) const;
  // When the step has succeeded, with what open() gave. Errors: SIGN_IN_FAILED the second time, OVERLOADED.
  [[nodiscard]] Status spend(const Value& content);

 private:
  using Mark = std::pair<std::int64_t, std::string>;  // expiry and id
  [[nodiscard]] static Mark mark_of(const Value& content);

  Clock& clock_;
  const std::shared_ptr<const security::MasterKey> key_;
  mutable std::mutex mutex_;
  std::set<Mark> spent_;
};

}  // namespace ez::identity
