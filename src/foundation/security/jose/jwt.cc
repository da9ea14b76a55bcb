#include "security/jose/jwt.h"

#include <algorithm>

#include "base/json.h"
#include "security/jose/compact.h"

namespace ez::security {
namespace {

Result<Value> parse_claims(std::string_view payload) {
  auto claims = parse_json(payload);
  if (!claims.ok() || !claims->is_map())
    return Error(Code::SignatureInvalid, "the claims of the token are no JSON object");
  return claims;
}

Error claim_refused(const std::string& why) {
  return Error(Code::Unauthenticated, "the token " + why,
               "Get a new token; check issuer, audience and the clocks of both sides.");
}

// `absent`: what a token without that claim has.
Result<double> claimed_ms(const Value& claims, const std::string& name, std::optional<double> absent) {
  const Value* seconds = claims.find(name);
  if (seconds == nullptr && absent) return *absent;
  if (seconds != nullptr && seconds->is_int()) return static_cast<double>(seconds->as_int()) * 1000;
  if (seconds != nullptr && seconds->is_double()) return seconds->as_double() * 1000;
  return claim_refused("has no time as \"" + name + "\"");
}

bool claim_is(const Value* claim, const std::string& wanted) {
  return wanted.empty() ? claim == nullptr : claim != nullptr && *claim == Value(wanted);
}

bool claim_holds(const Value* claim, const std::string& wanted) {
  if (claim == nullptr || !claim->is_list()) return claim_is(claim, wanted);
  return std::any_of(claim->as_list().begin(), claim->as_list().end(),
                     [&wanted](const Value& each) { return claim_is(&each, wanted); });
}

}  // namespace

Result<std::string> sign_jwt(const Value& claims, const Jwk& key, SignatureAlgorithm algorithm) {
  return sign_jws(to_json(claims), key, algorithm, Value::Map{{"typ", "JWT"}});
}

Result<Value> verify_jwt(std::string_view compact, std::span<const Jwk> keys, const JwtRules& rules) {
  EZ_ASSIGN(const Jws message, verify_jws(compact, keys, rules.algorithms));
  EZ_ASSIGN(Value claims, parse_claims(message.payload));
  if (!claim_is(claims.find("iss"), rules.issuer)) return claim_refused("is of another issuer (iss)");
  if (!claim_holds(claims.find("aud"), rules.audience)) return claim_refused("is for another audience (aud)");
  EZ_ASSIGN(const double end_ms, claimed_ms(claims, "exp", std::nullopt));
  if (end_ms <= static_cast<double>(rules.now_ms - rules.skew_ms)) return claim_refused("has expired (exp)");
  for (const char* name : {"nbf", "iat"}) {
    EZ_ASSIGN(const double begin_ms, claimed_ms(claims, name, 0.0));
    if (begin_ms > static_cast<double>(rules.now_ms + rules.skew_ms))
      return claim_refused(std::string("is not yet valid (") + name + ")");
  }
  return claims;
}

Result<Value> unverified_claims(std::string_view compact) {
  EZ_ASSIGN(const CompactMessage message, split_compact(compact, kJwsParts, Code::SignatureInvalid));
  return parse_claims(message.parts[1]);
}

}  // namespace ez::security
