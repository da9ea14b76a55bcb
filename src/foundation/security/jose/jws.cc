#include "security/jose/jws.h"

#include <algorithm>

#include "base/base64.h"
#include "base/json.h"
#include "security/jose/compact.h"

namespace ez::security {
namespace {

// In the order of SignatureAlgorithm.
constexpr std::string_view kSignatureNames[] = {"EdDSA", "ES256", "ES384", "ES512", "PS256",
                                                "PS384", "PS512", "RS256", "RS384", "RS512"};

}  // namespace

std::string_view algorithm_name(SignatureAlgorithm algorithm) {
  return kSignatureNames[static_cast<std::size_t>(algorithm)];
}

std::optional<SignatureAlgorithm> find_signature_algorithm(std::string_view name) {
  for (std::size_t i = 0; i < std::size(kSignatureNames); ++i) {
    if (kSignatureNames[i] == name) return static_cast<SignatureAlgorithm>(i);
  }
  return std::nullopt;
}

Result<std::string> sign_jws(std::string_view payload, const Jwk& key, SignatureAlgorithm algorithm,
                             Value header) {
  header.set("alg", algorithm_name(algorithm));
  if (!key.id.empty()) header.set("kid", key.id);
  const std::string covered = to_base64url(to_json(header)) + "." + to_base64url(payload);
  EZ_ASSIGN(const std::string signature, key.key.sign(algorithm, covered));
  return covered + "." + to_base64url(signature);
}

Result<Jws> verify_jws(std::string_view compact, std::span<const Jwk> keys,
                       std::span<const SignatureAlgorithm> allowed) {
  EZ_ASSIGN(CompactMessage message, split_compact(compact, kJwsParts, Code::SignatureInvalid));
  const auto algorithm = find_signature_algorithm(message.header.string_or("alg", ""));
  if (!algorithm ||
      (!allowed.empty() && std::find(allowed.begin(), allowed.end(), *algorithm) == allowed.end()))
    return Error(Code::SignatureInvalid, "the algorithm of the signature is not accepted");
  EZ_ASSIGN(const auto candidates, candidate_keys(message.header, keys, "sig"));
  for (const std::size_t i : candidates) {
    if (keys[i].key.verify(*algorithm, compact.substr(0, compact.rfind('.')), message.parts[2]))
      return Jws{std::move(message.header), std::move(message.parts[1]), i};
  }
  return Error(Code::SignatureInvalid, "the message was signed with another key, or has been changed");
}

}  // namespace ez::security
