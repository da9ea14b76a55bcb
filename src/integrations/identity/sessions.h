// Sessions: what a sign-in gives, however it was proved.
//
// A browser gets one token. A terminal or an MCP client also gets a refresh token, which is good for one new
// pair; when a spent one comes again, two parties hold it, and the session ends (RFC 9700 section 4.14.2).
#pragma once

#include "identity/realm.h"

namespace ez::identity {

struct SignedIn {
  std::string principal;
  std::string token;
  std::int64_t lifetime_ms = 0;
  std::string refresh_token;  // may be empty
};

struct Proof {
  std::string method;
  std::int64_t second_factor_ms = 0;
  std::string sealed_provider_token{};
  // The browser session that confirmed a terminal. The new session has the same age, and also the same end
  // unless it is `renewable`.
  const Session* confirmed_by = nullptr;
  bool renewable = true;
  ClientGrant client{};
};

// The caller's session and account.
struct Self {
  Session session;
  Account account;
};

inline constexpr const char* kConsoleMethod = "console";  // of a terminal that a browser confirmed

// The caller has signed in at the console, and shows that session's cookie.
[[nodiscard]] bool is_of_browser(const Caller& caller, const Session& session);

class Sessions {
 public:
  static constexpr std::size_t kMaxOfAccount = 50;  // and as many of MCP clients; the oldest makes room
  static constexpr std::int64_t kFreshMs = 10 * 60'000;

  explicit Sessions(Realm& realm) : realm_(realm) {}

  // A part of the change that accepts the proof; it stores `account`, too. Errors: SIGN_IN_FAILED.
  [[nodiscard]] Result<SignedIn> begin(const Records& records, Change& change, Caller caller,
                                       const Account& account, const Proof& proof) const;
  // A session that another one has confirmed. Errors: SIGN_IN_FAILED.
  [[nodiscard]] Result<SignedIn> begin_confirmed(const Caller& caller, const std::string& by_session,
                                                 Proof proof);
  // Whether a session that this browser session confirms now may outlast it.
  [[nodiscard]] bool may_renew(const Self& self) const;

  // Whose refresh token it is. `client_id` is empty for a terminal. Errors of both: SIGN_IN_FAILED.
  [[nodiscard]] Result<Self> check_refresh(const Caller& caller, const std::string& refresh_token,
                                           const std::string& client_id = "");
  [[nodiscard]] Result<SignedIn> refresh(Caller caller, const Self& checked);

  // Errors: WRONG_STATE for a caller without a session.
  [[nodiscard]] Result<Self> self(const Caller& caller) const;
  // Changes the caller's session and account, as the act `action` of the audit.
  [[nodiscard]] Status edit(const Caller& caller, const char* action,
                            const std::function<Status(Self&, const Records&, Change&)>& decide);
  // Second factors are changed only by who has just shown one, or has none and has just signed in.
  // Errors: MFA_REQUIRED, WRONG_STATE.
  [[nodiscard]] Status check_fresh(const Self& self) const;

  // Errors: CREDENTIAL_NOT_FOUND unless it is a session of that account.
  [[nodiscard]] Status end(const Caller& caller, const std::string& account, const std::string& id);

 private:
  [[nodiscard]] SignedIn issue(Session& session, const Account& account, bool refreshable) const;
  void make_room(const Records& records, Change& change, const Session& added) const;

  Realm& realm_;
};

}  // namespace ez::identity
