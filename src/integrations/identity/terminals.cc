#include "identity/terminals.h"

#include <algorithm>

#include "base/sha256.h"
#include "identity/throttle.h"
#include "identity/tokens.h"
#include "security/crypto/primitives.h"

namespace ez::identity {
namespace {

constexpr std::string_view kTerminalTicketPrefix = "terminal.";  // other tickets are base64url, without a dot
constexpr std::size_t kTerminalCodeLetters = 8;
constexpr std::int64_t kStepUpSkewMs = 60'000;  // a provider dates second factors by its own clock

// Ignores case, blanks and punctuation.
std::string normal_terminal_code(std::string_view typed) {
  std::string code;
  for (char c : typed) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    if (c < 'A' || c > 'Z') continue;
    if (code.size() == kTerminalCodeLetters / 2) code += '-';
    code += c;
  }
  return code;
}

std::string random_terminal_code() {
  constexpr std::string_view kLetters = "BCDFGHJKLMNPQRSTVWXZ";  // RFC 8628 section 6.1
  std::string letters;
  while (letters.size() < kTerminalCodeLetters) {
    const std::size_t drawn = static_cast<unsigned char>(security::random_bytes(1)[0]) % 32U;
    if (drawn < kLetters.size()) letters += kLetters[drawn];
  }
  return normal_terminal_code(letters);
}

Error terminal_refused(const char* why) { return Error(Code::SignInFailed, why, "Run `ez login` again."); }

}  // namespace

bool Terminals::is_ticket(std::string_view ticket) { return ticket.starts_with(kTerminalTicketPrefix); }

void Terminals::forget_expired() {
  const std::int64_t oldest = realm_.clock.now_ms() - kLifetimeMs;
  std::erase_if(waiting_, [&](const auto& entry) { return entry.second.asked_ms <= oldest; });
  std::erase_if(wrong_codes_, [&](const auto& entry) { return entry.second.since_ms <= oldest; });
}

Terminals::Waiting* Terminals::with_code(const std::string& code) {
  const auto found =
      std::ranges::find_if(waiting_, [&](const auto& entry) { return entry.second.code == code; });
  return found == waiting_.end() ? nullptr : &found->second;
}

Result<TerminalCode> Terminals::begin(const Caller& caller, bool step_up) {
  const std::string machine = machine_key(caller.address);
  std::lock_guard lock(mutex_);
  forget_expired();
  const auto is_from_there = [&](const auto& entry) { return entry.second.machine == machine; };
  if (std::ranges::count_if(waiting_, is_from_there) >= kMaxOfAddress) {
    return Error(Code::SignInThrottled,
                 "too many terminals at " + caller.address + " are waiting to be confirmed",
                 "Their codes expire within 10 minutes.");
  }
  if (waiting_.size() >= kMaxWaiting)
    return Error(Code::Overloaded, "too many terminals are waiting to be confirmed");
  TerminalCode begun{random_terminal_code(), std::string(kTerminalTicketPrefix) + random_text()};
  while (with_code(begun.code) != nullptr) begun.code = random_terminal_code();
  waiting_.emplace(sha256_hex(begun.ticket),
                   Waiting{begun.code, caller.address, machine, realm_.clock.now_ms(), step_up});
  return begun;
}

Result<Self> Terminals::browser_session(const Caller& caller) const {
  auto self = sessions_.self(caller);
  if (self.ok() && is_of_browser(caller, self->session)) return self;
  return Error(Code::WrongState, "only a person who has signed in at the console can confirm a terminal",
               "Sign in there with a provider, a password or a passkey.");
}

// A right code does not reset the count: anybody can get one.
Result<Terminals::Waiting*> Terminals::undecided(const Self& self, std::string_view typed) {
  forget_expired();
  WrongCodes& wrong = wrong_codes_[self.account.name];
  if (wrong.count >= kMaxWrongCodes)
    return Error(Code::SignInThrottled, "too many codes were wrong", "Try again in 10 minutes.");
  Waiting* found = with_code(normal_terminal_code(typed));
  if (found != nullptr && found->decided_by.empty()) return found;
  if (wrong.count++ == 0) wrong.since_ms = realm_.clock.now_ms();
  return Error(Code::CredentialNotFound, "no terminal is waiting with that code",
               "Compare it with your terminal. A code works once, within 10 minutes.");
}

Result<TerminalRequest> Terminals::look_up(const Caller& caller, std::string_view typed) {
  EZ_ASSIGN(const Self self, browser_session(caller));
  std::lock_guard lock(mutex_);
  EZ_ASSIGN(const Waiting* terminal, undecided(self, typed));
  const Settings& settings = realm_.settings;
  const bool renewable = sessions_.may_renew(self);
  return TerminalRequest{terminal->code, terminal->address, terminal->asked_ms,
                         renewable ? self.session.created_ms + settings.refresh_ms : self.session.ends_ms,
                         !renewable && settings.refresh_ms > settings.session_ms};
}

Status Terminals::decide(const Caller& caller, std::string_view typed, bool confirm) {
  EZ_ASSIGN(const Self self, browser_session(caller));
  std::lock_guard lock(mutex_);
  EZ_ASSIGN(Waiting* const terminal, undecided(self, typed));
  const std::int64_t shown_ms = self.session.second_factor_ms;
  if (confirm && terminal->step_up && (shown_ms == 0 || shown_ms < terminal->asked_ms - kStepUpSkewMs))
    return Error(Code::MfaRequired, "this terminal asks for a second factor",
                 "Show one, then confirm again.");
  const Value::Map details{{"session", self.session.id}, {"terminal_address", terminal->address}};
  EZ_TRY(realm_.record(caller, confirm ? "terminal.confirm" : "terminal.deny", "account/" + self.account.name,
                       details));
  terminal->decided_by = self.session.id;
  if (confirm)
    terminal->proof =
        Proof{.method = kConsoleMethod, .second_factor_ms = shown_ms, .renewable = sessions_.may_renew(self)};
  return {};
}

Result<std::optional<SignedIn>> Terminals::poll(const Caller& caller, const std::string& ticket) {
  std::unique_lock lock(mutex_);
  forget_expired();
  const auto found = waiting_.find(sha256_hex(ticket));
  if (found == waiting_.end())
    return terminal_refused("the code has expired or was used, or the server has restarted");
  std::optional<SignedIn> signed_in;
  if (found->second.decided_by.empty()) return signed_in;
  const Waiting terminal = std::move(found->second);
  waiting_.erase(found);
  lock.unlock();
  if (!terminal.proof) return terminal_refused("the sign-in was denied at the console");
  EZ_ASSIGN(signed_in, sessions_.begin_confirmed(caller, terminal.decided_by, *terminal.proof));
  return signed_in;
}

}  // namespace ez::identity
