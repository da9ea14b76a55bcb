// What needs a clock that jumps, an audit that fails, or an authenticator of each algorithm. The rest is
// tried over the real binary, in tests/e2e/test_accounts.py and tests/signin.
#include "identity/identity.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "base/base64.h"
#include "base/json.h"
#include "identity/authenticator.h"
#include "identity/oidc_claims.h"
#include "identity/tokens.h"
#include "identity/totp.h"
#include "security/crypto/primitives.h"
#include "security/jose/jwk.h"

namespace ez::identity {
namespace {

constexpr const char* kPassword = "four plain words here";
constexpr const char* kRfcSeed = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";  // "12345678901234567890"

TEST(Totp, VectorsOfRfc4226) {
  std::int64_t step = 0;
  for (const char* code :
       {"755224", "287082", "359152", "969429", "338314", "254676", "287922", "162583", "399871", "520489"}) {
    EXPECT_EQ(totp_step(kRfcSeed, code, step * 30'000), step);
    ++step;
  }
}

TEST(Totp, VectorsOfRfc6238InSixDigits) {
  const std::pair<std::int64_t, std::string> vectors[] = {
      {59, "94287082"},         {1111111109, "07081804"}, {1111111111, "14050471"},
      {1234567890, "89005924"}, {2000000000, "69279037"}, {20000000000, "65353130"}};
  for (const auto& [seconds, code] : vectors) {
    for (const int drift : {-30, 0, 30})
      EXPECT_EQ(totp_step(kRfcSeed, code.substr(2), (seconds + drift) * 1000), seconds / 30);
    EXPECT_FALSE(totp_step(kRfcSeed, code.substr(2), (seconds + 60) * 1000));
  }
}

TEST(Throttle, WaitsDoubleAndSurviveAFloodOfOtherKeys) {
  Throttle throttle(3);
  for (int i = 0; i < Throttle::kFreeTries; ++i) ASSERT_TRUE(throttle.attempt("ada", 0).ok());
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(throttle.attempt(std::to_string(i), 1).ok());
  EXPECT_FALSE(throttle.attempt("ada", 29'999).ok());
  EXPECT_TRUE(throttle.attempt("ada", 30'000).ok());
  EXPECT_FALSE(throttle.attempt("ada", 89'999).ok());
  for (int hour = 1; hour < 100; ++hour) EXPECT_TRUE(throttle.attempt("ada", hour * kHourMs).ok());
}

TEST(OidcClaims, AreFoundByNameOrByPath) {
  const Value claims = *parse_json(R"({"a.test/g":"one","realm":{"roles":["two",3]},"sub":"a\nb"})");
  EXPECT_EQ(claim_texts(claims, "a.test/g"), std::vector<std::string>{"one"});
  EXPECT_EQ(claim_texts(claims, "realm.roles"), std::vector<std::string>{"two"});
  for (const char* name : {"realm", "realm.", "realm.roles.x", "absent", ""})
    EXPECT_TRUE(claim_texts(claims, name).empty());
  EXPECT_FALSE(profile_of({}, claims, {}).ok());
}

TEST(OidcClaims, OnlyAVerifiedAddressIsKept) {
  const auto email = [](const std::string& in_token, const char* user_info) {
    const Value token = *parse_json(R"({"sub":"s","email":"a@x.test")" + in_token + "}");
    return profile_of({}, token, *parse_json(user_info))->email;
  };
  EXPECT_EQ(email("", "null"), "");
  EXPECT_EQ(email(R"(,"email_verified":"false")", "null"), "");
  EXPECT_EQ(email(R"(,"email_verified":true,"xms_edov":false)", "null"), "");
  EXPECT_EQ(email(R"(,"email_verified":true)", R"({"email_verified":false})"), "");
  EXPECT_EQ(email(R"(,"xms_edov":true)", R"({"email":"b@x.test"})"), "a@x.test");
  EXPECT_EQ(email("", R"({"email":"b@x.test","email_verified":"true"})"), "b@x.test");
}

TEST(Settings, PlainHttpOnlyToThisMachine) {
  for (const char* url : {"https://a.test", "http://localhost:80/x", "http://[::1]"})
    EXPECT_TRUE(is_protected_url(url)) << url;
  for (const char* url :
       {"http://a.test", "http://localhost:80@a.test", "http://a.test#.localhost", "javascript:1"})
    EXPECT_FALSE(is_protected_url(url)) << url;
}

// ES256 is what Chromium's authenticator makes in tests/signin.
TEST(Webauthn, AnEd25519PasskeyCountsAtItsOriginWhileItsCounterGrows) {
  const std::string origin = "https://ez.test:8443";
  const auto key = security::Key::generate(security::KeyType::kEd25519);
  const std::string point = *from_base64url(security::public_jwk({key}).string_or("x", ""));
  const auto head = [](const char* site, char flags, char counter) {
    return security::sha256(site) + std::string{flags, 0, 0, 0, counter};
  };
  // No maker, the id "id", and the key in COSE.
  const std::string credential =
      std::string(17, '\0') + "\x02id\xA4\x01\x01\x03\x27\x20\x06\x21\x58\x20" + point;
  const auto enrol = [&](const std::string& data) { return read_new_passkey({"", "", data, ""}, origin); };
  EXPECT_FALSE(enrol(head("other.test", 0x45, 0) + credential).ok());
  EXPECT_FALSE(enrol(head("ez.test", 0x41, 0) + credential).ok());
  const std::string made = head("ez.test", 0x45, 0) + credential;
  for (std::size_t size = 0; size < made.size(); ++size) EXPECT_FALSE(enrol(made.substr(0, size)).ok());
  Passkey passkey = *enrol(made);

  const auto answer = [&](const char* site, char counter) {
    const std::string client =
        to_json(Value::Map{{"type", "webauthn.get"}, {"origin", origin}, {"challenge", "c"}});
    const std::string data = head(site, 0x05, counter);
    return PasskeyAnswer{passkey.id, client, data,
                         *key.sign(security::SignatureAlgorithm::kEdDsa, data + security::sha256(client))};
  };
  for (const char counter : {'\0', '\0', '\5'})
    EXPECT_TRUE(verify_assertion(answer("ez.test", counter), passkey).ok());
  for (const char counter : {'\5', '\0'})
    EXPECT_FALSE(verify_assertion(answer("ez.test", counter), passkey).ok());
  EXPECT_FALSE(verify_assertion(answer("other.test", 6), passkey).ok());
  EXPECT_EQ(*answered_challenge(answer("ez.test", 6), "webauthn.get", origin), "c");
  EXPECT_FALSE(answered_challenge(answer("ez.test", 6), "webauthn.get", "https://ez.test").ok());
  EXPECT_FALSE(answered_challenge(answer("ez.test", 6), "webauthn.create", origin).ok());
}

class IdentityTest : public testing::Test, public Clock, public security::Audit {
 protected:
  std::int64_t now_ms() override { return now_; }
  std::int64_t monotonic_us() override { return now_ * 1000; }
  Status record(const security::AuditEvent&) override { return audit_; }

  void SetUp() override {
    std::filesystem::create_directory(folder_);
    identity_ = *Identity::open(folder_, {}, authorizer_, security::master_key_of("test"), *this);
    invitation_ = identity_->accounts.add({}, "ada", false, {"viewer"})->invitation;
  }
  void TearDown() override {
    identity_.reset();
    std::filesystem::remove_all(folder_);
  }

  Result<SignedIn> accept() { return identity_->passwords.accept_invitation({}, invitation_, kPassword); }
  bool works(const std::string& token) {
    return AccountAuthenticator(identity_->realm, nullptr).authenticate(token).ok();
  }
  Result<IssuedKey> new_key() {
    ApiKey wanted;
    wanted.account = std::string("ada");
    return identity_->keys.create({}, wanted, kDayMs);
  }

  std::int64_t now_ = 1'800'000'000'000;
  Status audit_;
  const std::string folder_ = testing::TempDir() + "ez-identity-" + random_hex(12);
  security::Authorizer authorizer_{security::default_authorizer()->policy(), *this, *this, false};
  std::unique_ptr<Identity> identity_;
  std::string invitation_;
};

TEST_F(IdentityTest, InvitationsAndTicketsExpire) {
  const std::string ticket = *identity_->realm.tickets.issue("one", {});
  EXPECT_TRUE(identity_->realm.tickets.open("one", ticket).ok());
  now_ += Tickets::kLifetimeMs;
  EXPECT_FALSE(identity_->realm.tickets.open("one", ticket).ok());
  now_ += Accounts::kInvitationMs;
  EXPECT_EQ(accept().error().code(), Code::SignInFailed);
}

TEST_F(IdentityTest, AnOldBrowserSessionGivesATerminalNoMoreThanItHas) {
  Caller browser{.origin = "https://ez.test"};
  browser.credential =
      token_id(identity_->passwords.accept_invitation(browser, invitation_, kPassword)->token);
  Terminals& terminals = identity_->terminals;
  const TerminalCode expired = *terminals.begin({}, false);
  now_ += 11 * kHourMs;
  EXPECT_EQ(terminals.decide(browser, expired.code, true).error().code(), Code::CredentialNotFound);
  EXPECT_EQ(terminals.poll({}, expired.ticket).error().code(), Code::SignInFailed);

  const TerminalCode begun = *terminals.begin({}, false);
  audit_ = Error(Code::AuditUnavailable, "the disk is full");
  EXPECT_FALSE(terminals.decide(browser, begun.code, true).ok());
  audit_ = Status();
  EXPECT_FALSE(terminals.poll({}, begun.ticket)->has_value());
  ASSERT_TRUE(terminals.decide(browser, begun.code, true).ok());
  const SignedIn terminal = terminals.poll({}, begun.ticket)->value_or(SignedIn{});
  EXPECT_EQ(terminal.lifetime_ms, kHourMs);
  EXPECT_EQ(terminal.refresh_token, "");
  const Self self = *identity_->sessions.self({.credential = std::string(token_id(terminal.token))});
  EXPECT_FALSE(identity_->sessions.check_fresh(self).ok());
}

TEST_F(IdentityTest, AnOverlapEndsAndNeverLengthensAKeysLife) {
  const IssuedKey first = *new_key();
  const IssuedKey second = *identity_->keys.rotate({}, first.key.id, kHourMs);
  now_ += kHourMs;
  EXPECT_FALSE(works(first.token));
  const IssuedKey third = *identity_->keys.rotate({}, second.key.id, 9 * kDayMs);
  now_ += kDayMs - 1;
  EXPECT_FALSE(works(second.token));
  EXPECT_TRUE(works(third.token));
}

TEST_F(IdentityTest, RefreshingDoesNotGoOnForever) {
  const SignedIn first = *accept();
  now_ += 12 * kHourMs;
  EXPECT_FALSE(works(first.token));
  now_ += 29 * kDayMs + 11 * kHourMs;
  const SignedIn last = *identity_->refresh({}, first.refresh_token);
  EXPECT_TRUE(works(last.token));
  EXPECT_FALSE(works(first.token));
  now_ += kHourMs;
  EXPECT_FALSE(works(last.token));
  EXPECT_FALSE(identity_->refresh({}, last.refresh_token).ok());
}

TEST_F(IdentityTest, AnOldSessionCannotGiveItselfASecondFactor) {
  const Caller caller{.credential = std::string(token_id(accept()->token))};
  EXPECT_TRUE(identity_->codes.offer(caller).ok());
  now_ += Sessions::kFreshMs;
  EXPECT_FALSE(identity_->codes.offer(caller).ok());
  EXPECT_FALSE(identity_->passkeys.creation_options(caller).ok());
}

TEST_F(IdentityTest, AStrangersGuessesLockNobodyElseOut) {
  ASSERT_TRUE(accept().ok());
  const auto from = [&](const char* address, const char* password) {
    return identity_->passwords.sign_in({.address = address}, "ada", password, "");
  };
  for (int i = 0; i < Throttle::kFreeTries; ++i) EXPECT_FALSE(from("192.0.2.1", "guess").ok());
  EXPECT_TRUE(from("192.0.2.2", kPassword).ok());
  EXPECT_EQ(from("192.0.2.1", kPassword).error().code(), Code::SignInThrottled);
}

TEST_F(IdentityTest, GuessesFromOneIpv6NetworkCountTogether) {
  ASSERT_TRUE(accept().ok());
  const auto from = [&](const std::string& address, const char* password) {
    return identity_->passwords.sign_in({.address = address}, "ada", password, "");
  };
  for (int i = 0; i < Throttle::kFreeTries; ++i)
    EXPECT_FALSE(from("2001:db8::" + std::to_string(i), "guess").ok());
  EXPECT_EQ(from("2001:db8::ffff:0:0:1", "guess").error().code(), Code::SignInThrottled);
  EXPECT_TRUE(from("2001:db8:0:1::1", kPassword).ok());
}

TEST_F(IdentityTest, WhatCannotBeAuditedDoesNotHappen) {
  audit_ = Error(Code::AuditUnavailable, "the disk is full");
  EXPECT_EQ(accept().error().code(), Code::AuditUnavailable);
  EXPECT_EQ(new_key().error().code(), Code::AuditUnavailable);
  EXPECT_FALSE(identity_->accounts.remove({}, "ada").ok());
  EXPECT_TRUE(identity_->realm.store.read(
      [](const Records& all) { return all.keys.empty() && all.sessions.empty(); }));
  audit_ = {};
  EXPECT_TRUE(accept().ok());
}

}  // namespace

}  // namespace ez::identity
