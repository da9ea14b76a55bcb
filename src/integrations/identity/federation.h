// Federation: signing in at OpenID providers, from a browser (authorization code with PKCE) or a terminal
// (device code). The server is the provider's client in both, and gives out sessions of its own.
//
// Blocks. Errors: those of OidcClient; INVALID_ARGUMENT for an unknown provider.
#pragma once

#include <optional>

#include "identity/oidc_client.h"
#include "identity/sessions.h"

namespace ez::identity {

// Where the person has to go, and what the next step needs.
struct Handover {
  std::string url;
  std::string ticket;
  std::string user_code{};  // this and the next: for a terminal
  std::int64_t interval_s = 0;
};

// What the provider sent the browser back with, to <origin>/signin/<provider>.
struct Callback {
  std::string provider;
  std::string state;
  std::string code;
  std::string issuer;
};

struct DevicePoll {
  std::optional<SignedIn> signed_in;  // nothing: ask again
  bool slow_down = false;
};

class Federation {
 public:
  static constexpr int kCallsAtOnce = 4;

  Federation(Realm& realm, Sessions& sessions) : realm_(realm), sessions_(sessions) {}

  // `for_terminal`: the session keeps the provider's refresh token, for a terminal that it will confirm.
  [[nodiscard]] Result<Handover> begin(const Caller& caller, const std::string& provider, bool step_up,
                                       bool for_terminal);
  [[nodiscard]] Result<SignedIn> finish(const Caller& caller, const std::string& ticket,
                                        const Callback& callback);
  // Nothing: the provider has no device grant for this client.
  [[nodiscard]] Result<std::optional<Handover>> begin_device(const std::string& provider, bool step_up);
  [[nodiscard]] Result<DevicePoll> poll_device(const Caller& caller, const std::string& ticket);
  // Asks whether the person is still there, and in which groups. The session ends when the provider says no.
  [[nodiscard]] Status confirm(const Caller& caller, Self& self);
  // Breaks off all calls, now and later.
  void stop() { cancel_.cancel(); }

 private:
  [[nodiscard]] Result<OidcClient> connect(std::string_view provider);
  [[nodiscard]] Status need_groups(const Caller& caller, const Vouched& vouched);
  [[nodiscard]] Result<SignedIn> admit(const Caller& caller, const Vouched& vouched, bool for_terminal);

  Realm& realm_;
  Sessions& sessions_;
  Cancellation cancel_;
  http::Web web_{"ez", kCallsAtOnce};
};

}  // namespace ez::identity
