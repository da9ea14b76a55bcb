// Accounts as administrators manage them. Errors: ACCOUNT_NOT_FOUND, INVALID_ARGUMENT, WRONG_STATE.
#pragma once

#include <optional>

#include "identity/sources.h"

namespace ez::identity {

struct Invited {
  Account account;
  std::string invitation;  // lets a local person choose a password, once; empty for others
};

struct AccountUpdate {
  std::optional<std::vector<std::string>> roles;
  std::optional<bool> disabled;  // disabling ends its sessions; its keys rest until it is enabled
  std::optional<std::vector<std::string>> forge_logins{};
};

struct Updated {
  Account account;
  Withdrawn ended;  // when it is disabled
};

class Accounts {
 public:
  static constexpr std::int64_t kInvitationMs = 3 * kDayMs;

  explicit Accounts(Realm& realm) : realm_(realm) {}

  [[nodiscard]] Result<Invited> add(const Caller& caller, const std::string& name, bool service,
                                    const std::vector<std::string>& roles,
                                    const std::vector<std::string>& forge_logins = {});
  [[nodiscard]] Result<Updated> update(const Caller& caller, const std::string& name,
                                       const AccountUpdate& wanted);
  // Forgets password, second factors and sessions.
  [[nodiscard]] Result<Invited> reset(const Caller& caller, const std::string& name);
  [[nodiscard]] Status sign_out(const Caller& caller, const std::string& name);
  // With its keys and sessions, and the keys and invitations that came from it.
  [[nodiscard]] Result<Withdrawn> remove(const Caller& caller, const std::string& name);

  // Whether an account of that name can be added.
  [[nodiscard]] static Status check_room(const Records& records, const std::string& name);

 private:
  [[nodiscard]] Result<Invited> invite(const Records& records, const Caller& caller, Account account) const;

  Realm& realm_;
};

}  // namespace ez::identity
