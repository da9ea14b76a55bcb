#include "identity/passkeys.h"

#include "base/base64.h"
#include "security/crypto/primitives.h"

namespace ez::identity {
namespace {

constexpr std::size_t kMaxPasskeys = 20;

const Account* owner_of_passkey(const Records& records, const std::string& id) {
  for (const auto& [name, account] : records.accounts) {
    for (const Passkey& passkey : account.passkeys) {
      if (passkey.id == id) return &account;
    }
  }
  return nullptr;
}

Error unknown_passkey() { return Error(Code::SignInFailed, "this passkey does not sign you in here"); }

}  // namespace

Result<Value> Passkeys::creation_options(const Caller& caller) {
  EZ_ASSIGN(const Self self, sessions_.self(caller));
  EZ_TRY(sessions_.check_fresh(self));
  EZ_ASSIGN(const std::string challenge, realm_.tickets.issue("passkey/" + caller.credential, {}));
  Value::List algorithms;
  for (const int algorithm : kPasskeyAlgorithms)
    algorithms.emplace_back(Value::Map{{"type", "public-key"}, {"alg", algorithm}});
  Value::List known;
  for (const Passkey& passkey : self.account.passkeys)
    known.emplace_back(Value::Map{{"type", "public-key"}, {"id", passkey.id}});
  const std::string& name = self.account.name;
  const std::string handle =
      to_base64url(security::sha256(name + "/" + std::to_string(self.account.created_ms)));
  Value options;
  options.set("challenge", challenge);
  options.set("rp", Value::Map{{"name", "Ez Aigent"}});
  options.set("user", Value::Map{{"id", handle}, {"name", name}, {"displayName", name}});
  options.set("pubKeyCredParams", algorithms);
  options.set("excludeCredentials", known);
  options.set("authenticatorSelection",
              Value::Map{{"residentKey", "required"}, {"userVerification", "required"}});
  return options;
}

Status Passkeys::add(const Caller& caller, const PasskeyAnswer& answer, const std::string& label) {
  return sessions_.edit(caller, "passkey.add", [&](Self& self, const Records& records, Change&) -> Status {
    EZ_TRY(sessions_.check_fresh(self));
    if (self.account.passkeys.size() >= kMaxPasskeys)
      return Error(Code::WrongState, "an account has at most " + std::to_string(kMaxPasskeys) + " passkeys",
                   "Remove one.");
    EZ_ASSIGN(const std::string challenge, answered_challenge(answer, "webauthn.create", caller.origin));
    EZ_ASSIGN(const Value ticket, realm_.tickets.open("passkey/" + caller.credential, challenge));
    EZ_ASSIGN(Passkey passkey, read_new_passkey(answer, caller.origin));
    if (owner_of_passkey(records, passkey.id) != nullptr)
      return Error(Code::WrongState, "this passkey is known already", "Make a new one.");
    passkey.label = label;
    passkey.created_ms = realm_.clock.now_ms();
    self.session.second_factor_ms = passkey.created_ms;
    self.account.passkeys.push_back(std::move(passkey));
    return realm_.tickets.spend(ticket);
  });
}

Status Passkeys::remove(const Caller& caller, const std::string& id) {
  return sessions_.edit(caller, "passkey.remove", [&](Self& self, const Records&, Change&) -> Status {
    EZ_TRY(sessions_.check_fresh(self));
    if (std::erase_if(self.account.passkeys, [&](const Passkey& passkey) { return passkey.id == id; }) > 0)
      return {};
    return Error(Code::CredentialNotFound, "you have no passkey with that id");
  });
}

Result<Value> Passkeys::request_options() {
  EZ_ASSIGN(const std::string challenge, realm_.tickets.issue("assertion", {}));
  return Value(Value::Map{{"challenge", challenge}, {"userVerification", "required"}});
}

Status Passkeys::verify(Account& account, const PasskeyAnswer& answer) {
  for (Passkey& passkey : account.passkeys) {
    if (passkey.id != answer.id) continue;
    EZ_ASSIGN(const std::string challenge, answered_challenge(answer, "webauthn.get", passkey.origin));
    EZ_ASSIGN(const Value ticket, realm_.tickets.open("assertion", challenge));
    EZ_TRY(verify_assertion(answer, passkey));
    return realm_.tickets.spend(ticket);
  }
  return unknown_passkey();
}

Result<SignedIn> Passkeys::sign_in(const Caller& caller, const PasskeyAnswer& answer) {
  SignedIn signed_in;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    const Account* owner = owner_of_passkey(records, answer.id);
    if (owner == nullptr || !owner->is_local()) return unknown_passkey();
    Account account = *owner;
    EZ_TRY(verify(account, answer));
    const Proof proof{"passkey", realm_.clock.now_ms()};
    EZ_ASSIGN(signed_in, sessions_.begin(records, change, caller, account, proof));
    return {};
  };
  EZ_TRY(realm_.store.update(decide));
  return signed_in;
}

Status Passkeys::step_up(const Caller& caller, const PasskeyAnswer& answer) {
  return sessions_.edit(caller, "mfa.passkey", [&](Self& self, const Records&, Change&) {
    self.session.second_factor_ms = realm_.clock.now_ms();
    return verify(self.account, answer);
  });
}

}  // namespace ez::identity
