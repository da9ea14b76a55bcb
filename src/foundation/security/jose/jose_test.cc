#include <gtest/gtest.h>

#include "base/base64.h"
#include "security/crypto/primitives.h"
#include "security/crypto/test_support.h"
#include "security/jose/jwe.h"
#include "security/jose/jwt.h"

namespace ez::security {
namespace {

struct JoseVector {
  explicit JoseVector(std::string_view name) : json(*published_vectors("jose.json").find(name)) {}
  Value json;
  std::vector<Jwk> keys{*parse_jwk(*json.find("key"))};
  std::string compact{json.string_or("compact", "")};
  std::string text{json.string_or("text", "")};
};

std::vector<Jwk> public_half(const Jwk& key) { return {*parse_jwk(public_jwk(key))}; }

std::vector<Key> keys_of_every_type() {
  return {Key::generate(KeyType::kEd25519), Key::generate(KeyType::kX25519),
          Key::generate(KeyType::kP256),    Key::generate(KeyType::kP384),
          Key::generate(KeyType::kP521),    JoseVector("RFC 7520 4.1").keys[0].key};
}

TEST(Jose, PublishedSignaturesHoldAndTheirKeysAreWrittenBackTheSame) {
  for (const char* name : {"RFC 7520 4.1", "RFC 7520 4.2", "RFC 7520 4.3", "RFC 8037 A.4"}) {
    const JoseVector given(name);
    EXPECT_EQ(verify_jws(given.compact, public_half(given.keys[0]))->payload, given.text) << name;
    EXPECT_EQ(to_json(private_jwk(given.keys[0])), to_json(*given.json.find("key")));
  }
  const JoseVector rsa("RFC 7520 4.1"), edwards("RFC 8037 A.4");
  EXPECT_EQ(*sign_jws(rsa.text, rsa.keys[0], SignatureAlgorithm::kRs256), rsa.compact);
  EXPECT_EQ(*sign_jws(edwards.text, edwards.keys[0], SignatureAlgorithm::kEdDsa), edwards.compact);
  EXPECT_EQ(jwk_thumbprint(edwards.keys[0].key), "kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k");
}

TEST(Jose, PublishedMessagesDecryptButNotThatWithPkcs1) {
  for (const char* name : {"RFC 7520 5.2", "X25519"}) {
    const JoseVector given(name);
    EXPECT_EQ(decrypt_jwe(given.compact, given.keys)->plaintext, given.text) << name;
  }
  const JoseVector weak("RFC 7520 5.1");
  EXPECT_EQ(outcome_of(decrypt_jwe(weak.compact, weak.keys)), "DECRYPTION_FAILED");
}

TEST(Jose, EachAlgorithmSignsWithOneTypeOfKey) {
  int signatures = 0;
  for (const Key& key : keys_of_every_type()) {
    const Key own = *Key::from_pem(key.private_pem());
    const std::vector<Jwk> trusted{{*Key::from_pem(key.public_pem())}};
    for (int algorithm = 0; algorithm < 10; ++algorithm) {
      const auto message = sign_jws("text", {own}, static_cast<SignatureAlgorithm>(algorithm));
      if (!message.ok()) continue;
      ++signatures;
      EXPECT_EQ(outcome_of(verify_jws(*message, trusted)), "ok");
    }
  }
  EXPECT_EQ(signatures, 10);
}

TEST(Jose, AMessageOpensUnchangedAndWithItsPrivateKeyOnly) {
  const std::vector<Key> keys = keys_of_every_type();
  EXPECT_EQ(outcome_of(encrypt_jwe("text", {keys[0]})), "KEY_INVALID");
  for (const Key& key : std::span(keys).subspan(1)) {
    const std::string message = *encrypt_jwe("text", public_half({key})[0]);
    for (const Key& other : keys)
      EXPECT_EQ(decrypt_jwe(message, std::vector<Jwk>{{other}}).ok(), &other == &key);
    EXPECT_FALSE(decrypt_jwe(message, public_half({key})).ok());
    for (std::size_t i = 0; i < message.size(); i += 5) {
      std::string changed = message;
      changed[i] = changed[i] == 'A' ? 'B' : 'A';
      EXPECT_FALSE(decrypt_jwe(changed, std::vector<Jwk>{{key}}).ok()) << i;
    }
  }
}

TEST(Jose, WeakAndImpossibleKeysAreRefused) {
  const auto with = [](Value key, std::string_view name, const std::string& bytes) {
    key.set(name, to_base64url(bytes));
    return parse_jwk(key);
  };
  const Value rsa = public_jwk(JoseVector("RFC 7520 4.1").keys[0]);
  EXPECT_FALSE(with(rsa, "n", std::string(128, '\xff')).ok());
  EXPECT_FALSE(with(rsa, "e", "\1").ok());
  EXPECT_FALSE(with(public_jwk({Key::generate(KeyType::kP256)}), "y", std::string(32, 1)).ok());
  EXPECT_FALSE(with(private_jwk({Key::generate(KeyType::kEd25519)}), "x", std::string(32, 1)).ok());
  EXPECT_FALSE(
      encrypt_jwe("text", *with(public_jwk({Key::generate(KeyType::kX25519)}), "x", std::string(32, 0)))
          .ok());
  const Value symmetric = *parse_json(R"({"kty":"oct","k":"AAAA"})");
  EXPECT_EQ(parse_jwk_set(Value::Map{{"keys", Value::List{symmetric, rsa, 1}}})->size(), 1U);
}

TEST(Jose, NoneConfusedAlgorithmsInjectedAndSwappedKeysAreRefused) {
  constexpr auto kAlgorithm = SignatureAlgorithm::kEs256;
  const Jwk own{Key::generate(KeyType::kP256), "one"}, other{Key::generate(KeyType::kP256), "one"};
  std::vector<Jwk> trusted = public_half(own);
  const auto verdict = [&trusted](const std::string& text) { return outcome_of(verify_jws(text, trusted)); };
  const auto unsigned_as = [](const std::string& name) {
    return to_base64url(R"({"alg":")" + name + "\"}") + ".e30";
  };
  const std::string good = *sign_jws("{}", own, kAlgorithm);
  EXPECT_EQ(verdict(good), "ok");
  for (const std::string& bad : {
           unsigned_as("none") + ".",
           unsigned_as("HS256") + "." + to_base64url(hmac_sha256(own.key.public_pem(), unsigned_as("HS256"))),
           unsigned_as("RS256") + "." + to_base64url(*own.key.sign(kAlgorithm, unsigned_as("RS256"))),
           unsigned_as("ES256") + "." + to_base64url(std::string(64, '\0')),
           *sign_jws("{}", other, kAlgorithm),
           *sign_jws("{}", other, kAlgorithm, Value::Map{{"jwk", public_jwk(other)}}),
           *sign_jws("{}", own, kAlgorithm, Value::Map{{"jku", "https://keys.invalid/"}}),
           *sign_jws("{}", own, kAlgorithm, Value::Map{{"crit", "exp"}}),
           good + "==",
           good + ".",
           std::string(".."),
       }) {
    EXPECT_EQ(verdict(bad), "SIGNATURE_INVALID") << bad;
  }
  EXPECT_EQ(verdict(*sign_jws("{}", {own.key, "../one"}, kAlgorithm)), "KEY_UNKNOWN");
  EXPECT_FALSE(verify_jws(good, trusted, std::vector{SignatureAlgorithm::kEdDsa}).ok());
  trusted[0].use = "enc";
  EXPECT_EQ(verdict(good), "SIGNATURE_INVALID");
}

TEST(Jose, ExpiredEarlyAndMisdirectedTokensAreRefused) {
  const Jwk key{Key::generate(KeyType::kEd25519)};
  const auto passes = [&key](const std::string& claims) {
    const std::string token = *sign_jwt(*parse_json("{" + claims + "}"), key, SignatureAlgorithm::kEdDsa);
    return verify_jwt(token, public_half(key), {"i", "a", 1'000'000}).ok();
  };
  EXPECT_TRUE(passes(R"("iss":"i","aud":"a","exp":941,"nbf":1060)"));
  EXPECT_TRUE(passes(R"("iss":"i","aud":["b","a"],"exp":2000.5)"));
  for (const char* claims :
       {R"("iss":"i","aud":"a","exp":940)", R"("iss":"i","aud":"a")", R"("iss":"i","aud":"a","exp":"2000")",
        R"("iss":"i","aud":"a","exp":2000,"nbf":1061)", R"("iss":"i","aud":"a","exp":2000,"iat":1061)",
        R"("iss":"i","aud":["b"],"exp":2000)", R"("iss":"i","exp":2000)",
        R"("iss":"j","aud":"a","exp":2000)"}) {
    EXPECT_FALSE(passes(claims)) << claims;
  }
}

}  // namespace
}  // namespace ez::security
