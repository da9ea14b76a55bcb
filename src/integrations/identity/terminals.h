// Terminals: `ez login` shows a code, and a person who is signed in at the console enters and confirms it.
// This is RFC 8628 with the server as its own provider (ADR 205).
//
// Waiting terminals are kept in memory only. Thread-safe; blocks.
#pragma once

#include "identity/sessions.h"

namespace ez::identity {

struct TerminalCode {
  std::string code;    // "BCDF-GHJK", for the person
  std::string ticket;  // secret, for poll()
};

// What the person sees before deciding.
struct TerminalRequest {
  std::string code;
  std::string address;
  std::int64_t asked_ms = 0;
  std::int64_t ends_ms = 0;  // of the session that it would get
  bool extendable = false;   // it would get a longer one after a new sign-in
};

class Terminals {
 public:
  static constexpr std::int64_t kLifetimeMs = 10 * 60'000;
  static constexpr std::size_t kMaxWaiting = 4096;
  static constexpr int kMaxOfAddress = 64;
  static constexpr int kMaxWrongCodes = 10;  // of an account, in kLifetimeMs

  Terminals(Realm& realm, Sessions& sessions) : realm_(realm), sessions_(sessions) {}

  // `step_up`: confirming needs a new second factor. Errors: SIGN_IN_THROTTLED, OVERLOADED.
  [[nodiscard]] Result<TerminalCode> begin(const Caller& caller, bool step_up);
  [[nodiscard]] static bool is_ticket(std::string_view ticket);
  // Nothing: ask again. Errors: SIGN_IN_FAILED.
  [[nodiscard]] Result<std::optional<SignedIn>> poll(const Caller& caller, const std::string& ticket);

  // Errors of both: WRONG_STATE (no browser session), CREDENTIAL_NOT_FOUND, SIGN_IN_THROTTLED.
  [[nodiscard]] Result<TerminalRequest> look_up(const Caller& caller, std::string_view typed);
  // Also MFA_REQUIRED.
  [[nodiscard]] Status decide(const Caller& caller, std::string_view typed, bool confirm);

 private:
  struct Waiting {
    std::string code;
    std::string address;
    std::string machine;
    std::int64_t asked_ms = 0;
    bool step_up = false;
    std::string decided_by{};      // the id of a session
    std::optional<Proof> proof{};  // when it has confirmed
  };
  struct WrongCodes {
    std::int64_t since_ms = 0;
    int count = 0;
  };

  [[nodiscard]] Result<Self> browser_session(const Caller& caller) const;
  // These need the mutex.
  void forget_expired();
  [[nodiscard]] Waiting* with_code(const std::string& code);
  [[nodiscard]] Result<Waiting*> undecided(const Self& self, std::string_view typed);

  Realm& realm_;
  Sessions& sessions_;
  std::mutex mutex_;
  Table<Waiting> waiting_;         // by the SHA-256 of the ticket
  Table<WrongCodes> wrong_codes_;  // by account
};

}  // namespace ez::identity
