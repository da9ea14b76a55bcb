#include "security/crypto/dsse.h"

#include <algorithm>

#include "base/base64.h"
#include "base/sha256.h"

namespace ez::security {
namespace {

constexpr std::size_t kMaxEnvelopeSignatures = 16;

std::string pre_authentication_encoding(std::string_view type, std::string_view payload) {
  return "DSSEv1 " + std::to_string(type.size()) + " " + std::string(type) + " " +
         std::to_string(payload.size()) + " " + std::string(payload);
}

// A verifier has to take both alphabets.
std::optional<std::string> from_either_base64(std::string_view given) {
  std::string text(given);
  std::replace(text.begin(), text.end(), '-', '+');
  std::replace(text.begin(), text.end(), '_', '/');
  while (text.size() % 4 != 0) text += '=';
  return from_base64(text);
}

}  // namespace

std::string dsse_key_id(const Key& key) { return sha256_hex(key.public_pem()); }

Result<Value> sign_envelope(const Key& key, std::string_view type, std::string_view payload) {
  EZ_ASSIGN(const std::string signature,
            key.sign(SignatureAlgorithm::kEdDsa, pre_authentication_encoding(type, payload)));
  Value signatures;
  signatures.push(Value::Map{{"keyid", dsse_key_id(key)}, {"sig", to_base64(signature)}});
  return Value(
      Value::Map{{"payloadType", type}, {"payload", to_base64(payload)}, {"signatures", signatures}});
}

Result<std::string> open_envelope(const Key& key, std::string_view type, const Value& envelope) {
  std::optional<std::string> payload = from_either_base64(envelope.string_or("payload", ""));
  const Value* signatures = envelope.find("signatures");
  if (!payload || envelope.string_or("payloadType", "") != type || signatures == nullptr ||
      !signatures->is_list() || signatures->as_list().size() > kMaxEnvelopeSignatures)
    return Error(Code::SignatureInvalid, "it is no signed envelope of the type " + std::string(type));
  const std::string message = pre_authentication_encoding(type, *payload);
  for (const Value& each : signatures->as_list()) {
    const std::optional<std::string> signature = from_either_base64(each.string_or("sig", ""));
    if (signature && key.verify(SignatureAlgorithm::kEdDsa, message, *signature)) return std::move(*payload);
  }
  return Error(Code::SignatureInvalid,
               "it was changed, or not signed by the key " + dsse_key_id(key).substr(0, 16));
}

}  // namespace ez::security
