#include "identity/codes.h"

#include "base/ascii.h"
#include "base/sha256.h"
#include "http/url.h"
#include "identity/tokens.h"
#include "identity/totp.h"

namespace ez::identity {
namespace {

constexpr std::size_t kRecoveryCodes = 10;

// People type "123 456", and capitals.
std::string normal_code(const std::string& typed) {
  std::string code;
  for (const char c : typed) {
    if (c != ' ' && c != '-') code += lower(c);
  }
  return code;
}

// 80 bits: too many to find from a plain hash.
std::string new_recovery_code() {
  std::string code = random_hex(5);
  for (int group = 1; group < 4; ++group) code.append(1, '-').append(random_hex(5));
  return code;
}

Error wrong_code() {
  return Error(Code::SignInFailed, "the code is wrong or was used before",
               "Wait for the next code of the app, or give a recovery code.");
}

}  // namespace

Result<TotpOffer> Codes::offer(const Caller& caller) {
  EZ_ASSIGN(const Self self, sessions_.self(caller));
  EZ_TRY(sessions_.check_fresh(self));
  TotpOffer made;
  made.seed = new_totp_seed();
  made.uri =
      "otpauth://totp/ez:" + http::percent_encode(self.account.name) + "?issuer=ez&secret=" + made.seed;
  EZ_ASSIGN(made.ticket, realm_.tickets.issue("totp/" + caller.credential, Value::Map{{"seed", made.seed}}));
  return made;
}

Result<std::vector<std::string>> Codes::confirm(const Caller& caller, const std::string& ticket,
                                                const std::string& code) {
  std::vector<std::string> recovery;
  const auto decide = [&](Self& self, const Records&, Change&) -> Status {
    EZ_TRY(sessions_.check_fresh(self));
    EZ_ASSIGN(const Value offered, realm_.tickets.open("totp/" + caller.credential, ticket));
    const std::string seed(offered.string_or("seed", ""));
    const auto step = totp_step(seed, normal_code(code), realm_.clock.now_ms());
    if (!step) return wrong_code();
    EZ_ASSIGN(self.account.sealed_totp, realm_.sealer.seal(seed, "totp/" + self.account.name));
    self.account.totp_step = *step;
    self.account.recovery_hashes.clear();
    while (recovery.size() < kRecoveryCodes) {
      recovery.push_back(new_recovery_code());
      self.account.recovery_hashes.push_back(sha256_hex(normal_code(recovery.back())));
    }
    self.session.second_factor_ms = realm_.clock.now_ms();
    throttle_.forget(self.account.name);
    return realm_.tickets.spend(offered);
  };
  EZ_TRY(sessions_.edit(caller, "totp.set", decide));
  return recovery;
}

Status Codes::remove(const Caller& caller) {
  return sessions_.edit(caller, "totp.remove", [&](Self& self, const Records&, Change&) -> Status {
    EZ_TRY(sessions_.check_fresh(self));
    self.account.sealed_totp.clear();
    self.account.recovery_hashes.clear();
    return {};
  });
}

Status Codes::step_up(const Caller& caller, const std::string& code) {
  return sessions_.edit(caller, "mfa.code", [&](Self& self, const Records&, Change&) {
    self.session.second_factor_ms = realm_.clock.now_ms();
    return spend(self.account, code);
  });
}

Status Codes::spend(Account& account, const std::string& code) {
  if (account.sealed_totp.empty())
    return Error(Code::WrongState, account.name + " has no authenticator app",
                 "Set one up with `ez account totp`.");
  const std::int64_t now = realm_.clock.now_ms();
  EZ_TRY(throttle_.attempt(account.name, now));
  if (std::erase(account.recovery_hashes, sha256_hex(normal_code(code))) == 0) {
    EZ_ASSIGN(const std::string seed, realm_.sealer.unseal(account.sealed_totp, "totp/" + account.name));
    const auto step = totp_step(seed, normal_code(code), now);
    if (!step || *step <= account.totp_step) return wrong_code();
    account.totp_step = *step;
  }
  throttle_.forget(account.name);
  return {};
}

}  // namespace ez::identity
