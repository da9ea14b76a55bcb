// Realm: what all parts of this module share.
#pragma once

#include <string>

#include "base/clock.h"
#include "http/address_guard.h"
#include "identity/sealer.h"
#include "identity/settings.h"
#include "identity/store.h"
#include "identity/tickets.h"

namespace ez::identity {

// Who asks, and from where.
struct Caller {
  std::string principal{};   // empty before a sign-in
  std::string credential{};  // the id of its key or session
  std::string address{};
  std::string request_id{};
  std::string origin{};  // of the page that asks, which the gate has accepted; empty: no browser
  std::string prefix{};  // the path under which that page is published
};

struct Realm {
  const Settings settings;
  const security::Authorizer& authorizer;
  Clock& clock;
  Store store;
  Sealer sealer;
  Tickets tickets;
  // Both are set before the first request.
  Credential server_token{};
  http::AddressGuard outbound{};  // for the metadata documents of OAuth clients

  // Tells the audit of an act, before it is done. Errors: AUDIT_UNAVAILABLE.
  [[nodiscard]] Status record(const Caller& caller, std::string action, std::string resource,
                              Value details = {}) const;
  void record_refusal(const Caller& caller, std::string action, std::string resource, const Error& why) const;
};

}  // namespace ez::identity
