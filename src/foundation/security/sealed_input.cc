#include "security/sealed_input.h"

#include <algorithm>

#include "base/base64.h"
#include "base/json.h"
#include "base/utf8.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"
#include "security/jose/jwe.h"
#include "security/jose/jwt.h"

namespace ez::security {
namespace {

constexpr std::size_t kSealedIdBytes = 16;

std::string subject_of(const InputPlace& place) {
  return place.name_space + "/" + place.workflow + "/" + std::to_string(place.version) + "/" + place.input;
}

Result<Jwk> parse_key_text(const std::string& text) {
  const std::size_t brace = text.find('{');
  if (brace == std::string::npos) {
    EZ_ASSIGN(Key key, Key::from_pem(text));
    return Jwk{std::move(key)};
  }
  const auto json = parse_json(std::string_view(text).substr(brace));
  if (!json.ok()) return Error(Code::KeyInvalid, "it is neither a JWK nor PEM");
  return parse_jwk(*json);
}

bool is_sealable(std::string_view text) {
  return text.size() <= kMaxSealedValueBytes && is_utf8(text) && text.find('\0') == text.npos;
}

}  // namespace

Result<Jwk> read_key_file(const std::string& path) {
  EZ_ASSIGN(const std::string text, read_private_file(path));
  auto key = parse_key_text(text);
  if (!key.ok()) return key.error().in(path);
  if (key->id.empty()) key->id = jwk_thumbprint(key->key);
  return key;
}

Result<std::string> seal_input(std::string_view value, const InputPlace& place, std::int64_t expires_ms,
                               const Jwk& signer, const Jwk& worker) {
  if (!is_sealable(value)) {
    return Error(Code::InputInvalid, "the sealed input " + place.input + " must be UTF-8 text of at most " +
                                         std::to_string(kMaxSealedValueBytes) + " bytes");
  }
  const Value claims = Value::Map{{"iss", signer.id},
                                  {"aud", worker.id},
                                  {"sub", subject_of(place)},
                                  {"exp", expires_ms / 1000},
                                  {"jti", to_base64url(random_bytes(kSealedIdBytes))},
                                  {"value", value}};
  const bool rsa = signer.key.type() == KeyType::kRsa;
  EZ_ASSIGN(const std::string token,
            sign_jwt(claims, signer, rsa ? SignatureAlgorithm::kPs256 : SignatureAlgorithm::kEdDsa));
  EZ_ASSIGN(const std::string message, encrypt_jwe(token, worker, Value::Map{{"cty", "JWT"}}));
  return std::string(kSealedInputPrefix) + message;
}

Result<OpenedInput> open_input(std::string_view sealed, const InputPlace& place, std::int64_t now_ms,
                               std::span<const Jwk> signers, std::span<const Jwk> own_keys) {
  const auto refused = [](const std::string& why) { return Error(Code::SealedInputRefused, why); };
  const auto message = decrypt_jwe(sealed.substr(kSealedInputPrefix.size()), own_keys);
  if (!message.ok() && (own_keys.empty() || message.error().code() == Code::KeyUnknown))
    return Error(Code::KeyUnknown, "it is sealed for a key that this worker does not have");
  if (!message.ok()) return refused("it cannot be decrypted: " + message.error().message());
  const auto claimed = unverified_claims(message->plaintext);
  if (!claimed.ok()) return refused("it is not signed");
  const auto signer = std::find_if(signers.begin(), signers.end(),
                                   [&](const Jwk& key) { return key.id == claimed->string_or("iss", ""); });
  if (signer == signers.end()) return refused("this worker does not trust its signer");

  JwtRules rules;
  rules.issuer = signer->id;
  // A worker that has read it cannot pass it on to another one in the signer's name.
  rules.audience = message->header.string_or("kid", "");
  if (rules.audience.empty()) return refused("it does not name the worker's key");
  rules.now_ms = now_ms;
  rules.algorithms = {SignatureAlgorithm::kEdDsa, SignatureAlgorithm::kPs256};
  const auto claims = verify_jwt(message->plaintext, {&*signer, 1}, rules);
  if (!claims.ok()) return refused(claims.error().message());
  if (claims->string_or("sub", "") != subject_of(place))
    return refused("it was not sealed for " + subject_of(place));
  if (claims->int_or("exp", INT64_MAX) > (now_ms + kMaxSealedLifeMs + rules.skew_ms) / 1000)
    return refused("it is valid for longer than a worker remembers it");
  const Value* value = claims->find("value");
  const std::string id(claims->string_or("jti", ""));
  if (id.empty() || value == nullptr || !value->is_string() || !is_sealable(value->as_string()))
    return refused("it needs \"jti\" and a text as \"value\"");
  return OpenedInput{value->as_string(), id, jwk_thumbprint(signer->key)};
}

}  // namespace ez::security
