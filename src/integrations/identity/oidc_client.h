// OidcClient: the calls to an OpenID provider for one step of a sign-in (OpenID Connect Core and Discovery,
// RFC 6749, 7636, 8628, 9207).
//
// Its metadata and its keys are read anew for each step. Sign-ins are rare, and so a new
// key counts at once, a withdrawn one stops at once, and an outage leaves nothing behind.
//
// Blocks. Errors: IDENTITY_PROVIDER_FAILED (the provider or our settings), SIGN_IN_FAILED (this sign-in).
#pragma once

#include <map>

#include "base/clock.h"
#include "http/web.h"
#include "identity/settings.h"

namespace ez::identity {

using Form = std::map<std::string, std::string>;

struct Vouched {
  Profile profile;
  std::int64_t second_factor_ms = 0;
  std::string refresh_token;
  Status groups_known;  // otherwise the profile has none, and must not be used
};

class OidcClient {
 public:
  // The arguments outlive it.
  OidcClient(const ProviderSettings& provider, http::Web& web, const Cancellation& cancel, Clock& clock)
      : provider_(provider), web_(web), cancel_(cancel), clock_(clock) {}
  // Before anything else.
  [[nodiscard]] Status discover();

  // What both flows ask for. `step_up`: the person has to prove themselves anew, with a second factor.
  [[nodiscard]] Form authorization(const std::string& verifier, bool step_up) const;
  // `offline`: a refresh token is wanted.
  [[nodiscard]] Result<std::string> authorization_url(Form form, bool offline) const;
  [[nodiscard]] Result<Value> authorize_device(Form form) const;
  // The "iss" that came back with a code; empty when there was none.
  [[nodiscard]] Status check_issuer(const std::string& issuer) const;

  // The answer of the token endpoint. "authorization_pending" and "slow_down" are answers, too.
  [[nodiscard]] Result<Value> grant(Form form) const { return post("token_endpoint", std::move(form)); }
  // Who the tokens are about. `nonce`: empty when none was sent.
  [[nodiscard]] Result<Vouched> identify(const Value& tokens, std::string_view nonce) const;
  // The same after a refresh, which need not bring an ID token.
  [[nodiscard]] Result<Vouched> identify_again(const Value& tokens, const Profile& known) const;

 private:
  [[nodiscard]] Error failed(const std::string& why) const;
  [[nodiscard]] Error refused(const std::string& why) const;
  [[nodiscard]] Result<std::string> url_in(const Value& document, const std::string& name) const;
  [[nodiscard]] Result<Value> send(http::WebRequest request) const;
  [[nodiscard]] Result<Value> get(const std::string& url, http::HeaderList headers = {}) const;
  [[nodiscard]] Result<Value> post(const std::string& endpoint, Form form) const;
  [[nodiscard]] Result<std::string> expected_issuer(const Value& unverified) const;
  [[nodiscard]] Result<Value> verify_id_token(const Value& tokens) const;
  [[nodiscard]] Result<Vouched> complete(const Value& tokens, const Value& claims, bool had_groups) const;

  const ProviderSettings& provider_;
  http::Web& web_;
  const Cancellation& cancel_;
  Clock& clock_;
  Value metadata_;
};

}  // namespace ez::identity
