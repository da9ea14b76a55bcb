#include "identity/passwords.h"

#include <argon2.h>

#include <algorithm>

#include "base/sha256.h"
#include "security/crypto/primitives.h"

namespace ez::identity {
namespace {

// A hash names its own costs, so these can be raised.
constexpr std::uint32_t kArgonPasses = 2;
constexpr std::uint32_t kArgonKibibytes = 19 * 1024;
constexpr std::ptrdiff_t kShortestPassword = 12;

Result<std::string> argon_hash(const std::string& password) {
  const std::string salt = security::random_bytes(16);
  char encoded[160];
  const int result = argon2id_hash_encoded(kArgonPasses, kArgonKibibytes, /*parallelism=*/1, password.data(),
                                           password.size(), salt.data(), salt.size(), /*hashlen=*/32, encoded,
                                           sizeof encoded);
  if (result != ARGON2_OK)
    return Error(Code::Overloaded, std::string("Argon2: ") + argon2_error_message(result));
  return std::string(encoded);
}

Result<std::string> hash_new_password(const std::string& password) {
  const auto begins_character = [](char c) { return (static_cast<unsigned char>(c) & 0xC0) != 0x80; };
  if (std::count_if(password.begin(), password.end(), begins_character) < kShortestPassword) {
    return Error(Code::InvalidArgument,
                 "a password has at least " + std::to_string(kShortestPassword) + " characters",
                 "A few words make a good one.");
  }
  return argon_hash(password);
}

std::string guesser_key(const std::string& address, const std::string& name) {
  return machine_key(address) + " " + name;
}

Error wrong_password() { return Error(Code::SignInFailed, "the name or the password is wrong"); }

Result<Account> invited_account(const Records& records, const std::string& invitation, std::int64_t now_ms) {
  const std::string hash = sha256_hex(invitation);
  for (const auto& [name, account] : records.accounts) {
    if (account.invitation_hash == hash && now_ms < account.invitation_expires_ms) return account;
  }
  return Error(Code::SignInFailed, "the invitation was used, has expired, or is not of this server");
}

}  // namespace

Result<Account> Passwords::verify(const Caller& caller, const std::string& name,
                                  const std::string& password) {
  const std::string guesser = guesser_key(caller.address, name);
  EZ_TRY(throttle_.attempt(guesser, realm_.clock.now_ms()));
  auto account = realm_.store.read([&](const Records& records) { return records.account(name); });
  if (!account.ok() || account->password_hash.empty()) {
    EZ_TRY(argon_hash(password));
    return wrong_password();
  }
  if (argon2id_verify(account->password_hash.c_str(), password.data(), password.size()) != ARGON2_OK)
    return wrong_password();
  throttle_.forget(guesser);
  return account;
}

Result<std::optional<SignedIn>> Passwords::sign_in(const Caller& caller, const std::string& name,
                                                   const std::string& password, const std::string& code) {
  EZ_ASSIGN(const Account verified, verify(caller, name, password));
  std::optional<SignedIn> signed_in;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    auto account = records.account(name);
    if (!account.ok() || account->password_hash != verified.password_hash) return wrong_password();
    Proof proof{"password"};
    if (!account->sealed_totp.empty()) {
      if (code.empty()) return {};
      EZ_TRY(codes_.spend(*account, code));
      proof.second_factor_ms = realm_.clock.now_ms();
    }
    EZ_ASSIGN(signed_in, sessions_.begin(records, change, caller, *account, proof));
    return {};
  };
  EZ_TRY(realm_.store.update(decide));
  return signed_in;
}

Result<SignedIn> Passwords::accept_invitation(const Caller& caller, const std::string& invitation,
                                              const std::string& password) {
  SignedIn signed_in;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(Account account, invited_account(records, invitation, realm_.clock.now_ms()));
    EZ_ASSIGN(account.password_hash, hash_new_password(password));
    account.invitation_hash.clear();
    throttle_.forget(guesser_key(caller.address, account.name));
    EZ_ASSIGN(signed_in, sessions_.begin(records, change, caller, account, {"invitation"}));
    return {};
  };
  EZ_TRY(realm_.store.update(decide));
  return signed_in;
}

Status Passwords::replace(const Caller& caller, const std::string& current, const std::string& wanted) {
  EZ_ASSIGN(const Self before, sessions_.self(caller));
  if (!before.account.is_local())
    return Error(Code::WrongState, "your password is with your identity provider", "Change it there.");
  EZ_TRY(verify(caller, before.account.name, current));
  EZ_ASSIGN(const std::string hash, hash_new_password(wanted));
  return sessions_.edit(caller, "password.change", [&](Self& self, const Records& records, Change& change) {
    self.account.password_hash = hash;
    change.end_sessions(records, self.account.name, self.session.id);
    return Status();
  });
}

}  // namespace ez::identity
