#include "identity/webauthn.h"

#include <fido.h>
#include <fido/eddsa.h>
#include <fido/es256.h>
#include <fido/rs256.h>

#include <memory>

#include "base/base64.h"
#include "base/json.h"
#include "http/gate.h"
#include "security/crypto/primitives.h"

namespace ez::identity {
namespace {

constexpr int kPresentAndVerified = CTAP_AUTHDATA_USER_PRESENT | CTAP_AUTHDATA_USER_VERIFIED;

Error passkey_refused(const std::string& why) {
  return Error(Code::SignInFailed, "the passkey is refused: " + why);
}

template <typename T>
auto fido_owned(T* object, void (*release)(T**)) {
  EZ_CHECK(object != nullptr, "libfido2 is out of memory");
  const auto deleter = [release](T* owned) { release(&owned); };
  return std::unique_ptr<T, decltype(deleter)>(object, deleter);
}

const unsigned char* fido_bytes(const std::string& bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string fido_text(const unsigned char* bytes, std::size_t size) {
  return to_base64url({reinterpret_cast<const char*>(bytes), size});
}

std::string relying_party(std::string_view origin) {
  return std::string(http::host_of(origin.substr(origin.rfind('/') + 1)));
}

bool is_signed_by(const fido_assert_t* assertion, const Passkey& passkey) {
  const std::string bytes = from_base64url(passkey.public_key).value_or("");
  const auto verify = [&](const auto& key, auto fill) {
    return fill(key.get(), bytes.data(), bytes.size()) == FIDO_OK &&
           fido_assert_verify(assertion, 0, static_cast<int>(passkey.algorithm), key.get()) == FIDO_OK;
  };
  switch (passkey.algorithm) {
    case COSE_ES256:
      return verify(fido_owned(es256_pk_new(), es256_pk_free), es256_pk_from_ptr);
    case COSE_EDDSA:
      return verify(fido_owned(eddsa_pk_new(), eddsa_pk_free), eddsa_pk_from_ptr);
    case COSE_RS256:
      return verify(fido_owned(rs256_pk_new(), rs256_pk_free), rs256_pk_from_ptr);
    default:
      return false;
  }
}

}  // namespace

Result<std::string> answered_challenge(const PasskeyAnswer& answer, std::string_view type,
                                       const std::string& origin) {
  const auto data = parse_json(answer.client_data);
  if (!data.ok() || data->string_or("type", "") != type)
    return passkey_refused("it answers another question");
  if (origin.empty() || data->string_or("origin", "") != origin || data->bool_or("crossOrigin", false))
    return passkey_refused("it was used on a page of another site");
  return std::string(data->string_or("challenge", ""));
}

Result<Passkey> read_new_passkey(const PasskeyAnswer& answer, const std::string& origin) {
  const std::string& data = answer.authenticator_data;
  if (!data.starts_with(security::sha256(relying_party(origin))))
    return passkey_refused("it is for another site");
  // libfido2 reads a key only when it is told its algorithm.
  for (const int algorithm : kPasskeyAlgorithms) {
    const auto owner = fido_owned(fido_cred_new(), fido_cred_free);
    fido_cred_t* made = owner.get();
    if (fido_cred_set_type(made, algorithm) != FIDO_OK ||
        fido_cred_set_authdata_raw(made, fido_bytes(data), data.size()) != FIDO_OK ||
        fido_cred_id_len(made) == 0)
      continue;
    if ((fido_cred_flags(made) & kPresentAndVerified) != kPresentAndVerified)
      return passkey_refused("it asked for no PIN or fingerprint");
    Passkey passkey;
    passkey.id = fido_text(fido_cred_id_ptr(made), fido_cred_id_len(made));
    passkey.public_key = fido_text(fido_cred_pubkey_ptr(made), fido_cred_pubkey_len(made));
    passkey.algorithm = algorithm;
    passkey.counter = fido_cred_sigcount(made);
    passkey.origin = origin;
    return passkey;
  }
  return passkey_refused("it has no key of ES256, EdDSA or RS256");
}

Status verify_assertion(const PasskeyAnswer& answer, Passkey& passkey) {
  const auto owner = fido_owned(fido_assert_new(), fido_assert_free);
  fido_assert_t* assertion = owner.get();
  const std::string& data = answer.authenticator_data;
  // No extension is asked for, and without one no CBOR of a stranger is parsed.
  constexpr std::size_t kBytesWithoutExtensions = 37;
  const bool valid =
      data.size() == kBytesWithoutExtensions && fido_assert_set_count(assertion, 1) == FIDO_OK &&
      fido_assert_set_rp(assertion, relying_party(passkey.origin).c_str()) == FIDO_OK &&
      fido_assert_set_up(assertion, FIDO_OPT_TRUE) == FIDO_OK &&
      fido_assert_set_uv(assertion, FIDO_OPT_TRUE) == FIDO_OK &&
      fido_assert_set_clientdata(assertion, fido_bytes(answer.client_data), answer.client_data.size()) ==
          FIDO_OK &&
      fido_assert_set_authdata_raw(assertion, 0, fido_bytes(data), data.size()) == FIDO_OK &&
      fido_assert_set_sig(assertion, 0, fido_bytes(answer.signature), answer.signature.size()) == FIDO_OK &&
      is_signed_by(assertion, passkey);
  if (!valid) return passkey_refused("its signature is wrong, or it asked for no PIN or fingerprint");
  const std::int64_t counter = fido_assert_sigcount(assertion, 0);
  // Passkeys that are shared between devices always say 0.
  if (passkey.counter != 0 && counter <= passkey.counter)
    return passkey_refused("its counter went back, as that of a copy does");
  passkey.counter = counter;
  return {};
}

}  // namespace ez::identity
