// Consents: the authorization code grant of OAuth 2.1, by which whoever is signed in at the console gives an
// MCP client a session of its own (ADR 211).
//
// Codes are kept in memory only. Thread-safe; blocks.
#pragma once

#include "http/url.h"
#include "identity/oauth_clients.h"
#include "identity/sessions.h"

namespace ez::identity {

// What the person sees before deciding.
struct ConsentRequest {
  OauthClient client;
  std::string redirect_uri;
  std::string ticket;        // for decide()
  std::int64_t ends_ms = 0;  // of the session that the client would get
  bool extendable = false;   // it would get a longer one after a new sign-in
};

// Empty when it is absent, which OAuth treats alike.
[[nodiscard]] std::string oauth_parameter(const http::Query& query, std::string_view name);
// `resource` (RFC 8707), if it is given, is the MCP endpoint of that server. Errors: REQUEST_INVALID.
[[nodiscard]] Status check_resource(const http::Query& query, const std::string& issuer);

class Consents {
 public:
  static constexpr std::int64_t kCodeLifetimeMs = 5 * 60'000;
  static constexpr std::size_t kMaxCodes = 4096;
  static constexpr int kMaxCodesOfPrincipal = 32;

  Consents(Realm& realm, Sessions& sessions) : realm_(realm), sessions_(sessions) {}

  // Checks an authorization request. Errors: REQUEST_INVALID, WRONG_STATE (the credential), OVERLOADED.
  [[nodiscard]] Result<ConsentRequest> look_up(const Caller& caller, const http::Query& query,
                                               const std::string& issuer);
  // The URL that takes the decision to the client. Errors: REQUEST_INVALID, SIGN_IN_THROTTLED, OVERLOADED.
  [[nodiscard]] Result<std::string> decide(const Caller& caller, const std::string& ticket, bool allow);
  // Exchanges a code. A second use ends the session that the first one gave. Errors: SIGN_IN_FAILED.
  [[nodiscard]] Result<SignedIn> redeem(const Caller& caller, const http::Query& form);
  // Ends the session of an access or refresh token. An unknown token is no error (RFC 7009).
  [[nodiscard]] Status revoke(Caller caller, const std::string& token);

  // The sessions of the clients that act for the caller.
  [[nodiscard]] std::vector<Session> given_by(const Caller& caller) const;

 private:
  struct Giver {
    std::string account;
    std::string session;  // empty: an API key or the token file
    Proof proof;
    std::int64_t ends_ms = 0;
    bool extendable = false;
  };
  struct IssuedCode {
    std::string principal;
    Giver giver;
    std::string challenge;
    std::string redirect_uri;
    std::int64_t expires_ms = 0;
    std::string redeemed_as{};  // the id of a session
  };

  [[nodiscard]] Result<Giver> giver_of(const Caller& caller) const;
  [[nodiscard]] Result<OauthClient> find_client(const std::string& id);
  [[nodiscard]] Result<std::string> issue_code(const Caller& caller, const Value& asked);
  [[nodiscard]] Result<SignedIn> open_session(const Caller& caller, const Giver& giver);

  Realm& realm_;
  Sessions& sessions_;
  std::mutex fetching_;  // one document at a time, so that a slow host holds one thread
  std::mutex mutex_;
  Table<IssuedCode> codes_;  // by their SHA-256
};

}  // namespace ez::identity
