#include "security/jose/jwk.h"

#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>

#include <algorithm>

#include "base/base64.h"
#include "base/json.h"
#include "security/crypto/openssl.h"
#include "security/crypto/primitives.h"

namespace ez::security {
namespace {

constexpr std::size_t kMaxJwkNumberBytes = 1025;

struct JwkCurve {
  KeyType type;
  std::string_view family;  // "kty"
  const char* name;         // "crv"; OpenSSL knows it too
  std::size_t bytes;
};
constexpr JwkCurve kJwkCurves[] = {
    {KeyType::kEd25519, "OKP", "Ed25519", 32}, {KeyType::kX25519, "OKP", "X25519", 32},
    {KeyType::kP256, "EC", "P-256", 32},       {KeyType::kP384, "EC", "P-384", 48},
    {KeyType::kP521, "EC", "P-521", 66},
};

struct RsaMember {
  std::string_view name;
  const char* parameter;
  bool secret;
};
constexpr RsaMember kRsaMembers[] = {
    {"n", OSSL_PKEY_PARAM_RSA_N, false},         {"e", OSSL_PKEY_PARAM_RSA_E, false},
    {"d", OSSL_PKEY_PARAM_RSA_D, true},          {"p", OSSL_PKEY_PARAM_RSA_FACTOR1, true},
    {"q", OSSL_PKEY_PARAM_RSA_FACTOR2, true},    {"dp", OSSL_PKEY_PARAM_RSA_EXPONENT1, true},
    {"dq", OSSL_PKEY_PARAM_RSA_EXPONENT2, true}, {"qi", OSSL_PKEY_PARAM_RSA_COEFFICIENT1, true},
};

// Hands the members of one JWK to OpenSSL.
class JwkImport {
 public:
  explicit JwkImport(const Value& json) : json_(json), private_(json.find("d") != nullptr) {}

  Result<Key> key() {
    const std::string_view family = json_.string_or("kty", "");
    if (family == "RSA") return rsa();
    for (const JwkCurve& curve : kJwkCurves) {
      if (curve.family == family && curve.name == json_.string_or("crv", ""))
        return family == "EC" ? point(curve) : octets(curve);
    }
    return Error(Code::KeyInvalid, "\"kty\" and \"crv\" name no type of key that ez knows");
  }

 private:
  // `size` 0: any.
  Result<std::string> member(std::string_view name, std::size_t size) const {
    auto bytes = from_base64url(json_.string_or(name, ""));
    if (!bytes || bytes->empty() || bytes->size() > kMaxJwkNumberBytes ||
        (size != 0 && bytes->size() != size))
      return Error(Code::KeyInvalid, "\"" + std::string(name) + "\" of the key is missing or malformed");
    return std::move(*bytes);
  }

  Status add_number(std::string_view name, const char* parameter) {
    EZ_ASSIGN(const std::string bytes, member(name, 0));
    numbers_.emplace_back(BN_bin2bn(openssl::input(bytes), openssl::length(bytes), nullptr), BN_clear_free);
    openssl::must(OSSL_PARAM_BLD_push_BN(builder_.get(), parameter, numbers_.back().get()));
    return {};
  }

  // The bytes have to live until build().
  void add_bytes(const char* parameter, const std::string& bytes) {
    openssl::must(OSSL_PARAM_BLD_push_octet_string(builder_.get(), parameter, bytes.data(), bytes.size()));
  }

  Result<Key> rsa() {
    for (const RsaMember& each : kRsaMembers) {
      if (!each.secret || (private_ && json_.find(each.name) != nullptr))
        EZ_TRY(add_number(each.name, each.parameter));
    }
    const BIGNUM* exponent = numbers_[1].get();
    if (BN_is_odd(exponent) == 0 || BN_is_one(exponent) == 1)
      return Error(Code::KeyInvalid, "\"e\" of the key is no exponent of RSA");
    return build("RSA");
  }

  Result<Key> point(const JwkCurve& curve) {
    EZ_ASSIGN(const std::string x, member("x", curve.bytes));
    EZ_ASSIGN(const std::string y, member("y", curve.bytes));
    const std::string uncompressed = '\4' + x + y;
    add_bytes(OSSL_PKEY_PARAM_PUB_KEY, uncompressed);
    openssl::must(OSSL_PARAM_BLD_push_utf8_string(builder_.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.name, 0));
    if (private_) EZ_TRY(add_number("d", OSSL_PKEY_PARAM_PRIV_KEY));
    return build("EC");
  }

  Result<Key> octets(const JwkCurve& curve) {
    EZ_ASSIGN(const std::string x, member("x", curve.bytes));
    add_bytes(OSSL_PKEY_PARAM_PUB_KEY, x);
    if (!private_) return build(curve.name);
    EZ_ASSIGN(const std::string d, member("d", curve.bytes));
    add_bytes(OSSL_PKEY_PARAM_PRIV_KEY, d);
    return build(curve.name);
  }

  Result<Key> build(const char* algorithm) {
    const openssl::ErrorScope errors;
    const Error unfit(Code::KeyInvalid, "the numbers of the key do not belong together");
    const auto parameters = openssl::own(OSSL_PARAM_BLD_to_param(builder_.get()), OSSL_PARAM_free);
    const auto context =
        openssl::own(EVP_PKEY_CTX_new_from_name(nullptr, algorithm, nullptr), EVP_PKEY_CTX_free);
    openssl::must(EVP_PKEY_fromdata_init(context.get()));
    EVP_PKEY* made = nullptr;
    if (EVP_PKEY_fromdata(context.get(), &made, private_ ? EVP_PKEY_KEYPAIR : EVP_PKEY_PUBLIC_KEY,
                          parameters.get()) != 1)
      return unfit;
    EZ_ASSIGN(Key adopted, Key::adopt(made, private_));
    // Signing with Ed25519 beside a wrong public half gives the private one away. RSA's check takes seconds.
    if (private_ && adopted.type() != KeyType::kRsa) {
      const auto check = openssl::own(EVP_PKEY_CTX_new(made, nullptr), EVP_PKEY_CTX_free);
      if (EVP_PKEY_pairwise_check(check.get()) != 1) return unfit;
    }
    return adopted;
  }

  const Value& json_;
  const bool private_;
  std::unique_ptr<OSSL_PARAM_BLD, void (*)(OSSL_PARAM_BLD*)> builder_{OSSL_PARAM_BLD_new(),
                                                                      OSSL_PARAM_BLD_free};
  std::vector<std::unique_ptr<BIGNUM, void (*)(BIGNUM*)>> numbers_;
};

// Of at least `size` bytes; empty when the key has no such number.
std::string exported_number(const Key& key, const char* parameter, std::size_t size) {
  BIGNUM* number = nullptr;
  if (EVP_PKEY_get_bn_param(key.native(), parameter, &number) != 1) return "";
  const auto owned = openssl::own(number, BN_clear_free);
  std::string bytes(std::max(size, static_cast<std::size_t>(BN_num_bytes(number))), '\0');
  openssl::must(BN_bn2binpad(number, openssl::output(bytes), openssl::length(bytes)));
  return to_base64url(bytes);
}

std::string exported_octets(const Key& key, const char* parameter, std::size_t size) {
  std::string bytes(size, '\0');
  openssl::must(
      EVP_PKEY_get_octet_string_param(key.native(), parameter, openssl::output(bytes), size, nullptr));
  return to_base64url(bytes);
}

Value exported_jwk(const Jwk& jwk, bool with_secret) {
  const Key& key = jwk.key;
  Value json;
  const auto set = [&json](std::string_view name, std::string_view text) {
    if (!text.empty()) json.set(name, text);
  };
  set("kid", jwk.id);
  set("use", jwk.use);
  set("alg", jwk.algorithm);
  if (key.type() == KeyType::kRsa) {
    set("kty", "RSA");
    for (const RsaMember& each : kRsaMembers) {
      if (with_secret || !each.secret) set(each.name, exported_number(key, each.parameter, 1));
    }
    return json;
  }
  const JwkCurve& curve = *std::find_if(std::begin(kJwkCurves), std::end(kJwkCurves),
                                        [&key](const JwkCurve& each) { return each.type == key.type(); });
  set("kty", curve.family);
  set("crv", curve.name);
  if (curve.family == "EC") {
    set("x", exported_number(key, OSSL_PKEY_PARAM_EC_PUB_X, curve.bytes));
    set("y", exported_number(key, OSSL_PKEY_PARAM_EC_PUB_Y, curve.bytes));
    if (with_secret) set("d", exported_number(key, OSSL_PKEY_PARAM_PRIV_KEY, curve.bytes));
  } else {
    set("x", exported_octets(key, OSSL_PKEY_PARAM_PUB_KEY, curve.bytes));
    if (with_secret) set("d", exported_octets(key, OSSL_PKEY_PARAM_PRIV_KEY, curve.bytes));
  }
  return json;
}

}  // namespace

Result<Jwk> parse_jwk(const Value& json) {
  EZ_ASSIGN(Key key, JwkImport(json).key());
  const auto text = [&json](std::string_view name) { return std::string(json.string_or(name, "")); };
  return Jwk{std::move(key), text("kid"), text("use"), text("alg")};
}

Result<std::vector<Jwk>> parse_jwk_set(const Value& json) {
  const Value* listed = json.find("keys");
  if (listed == nullptr || !listed->is_list() || listed->as_list().size() > kMaxKeysOfSet)
    return Error(Code::KeyInvalid,
                 "\"keys\" is no list of at most " + std::to_string(kMaxKeysOfSet) + " keys");
  std::vector<Jwk> keys;
  for (const Value& each : listed->as_list()) {
    if (auto key = parse_jwk(each); key.ok()) keys.push_back(std::move(*key));
  }
  return keys;
}

Value public_jwk(const Jwk& jwk) { return exported_jwk(jwk, false); }

Value private_jwk(const Jwk& jwk) {
  EZ_CHECK(jwk.key.is_private(), "the private part of a public key");
  return exported_jwk(jwk, true);
}

std::string jwk_thumbprint(const Key& key) { return to_base64url(sha256(to_json(public_jwk({key})))); }

}  // namespace ez::security
