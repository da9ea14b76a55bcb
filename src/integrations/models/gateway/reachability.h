// Reachability: the addresses of providers that have lost a paid call, and when the next one may be risked
// there (ADR 258). Internal to gateway/.
//
//   lost ─▶ silent ─ probe ─▶ on trial ─ an answer begins ─▶ answering ─ an answer is whole ─▶ forgotten
//
// Pure: the caller sends the probes. One thread. At most one entry for each configured address.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace ez::models {

class Reachability {
 public:
  enum class Probe : std::uint8_t {
    kNone,
    kFree,   // any HTTP answer counts
    kSmall,  // a call of a few tokens: the address has answered a free probe, and lost a call again
  };
  struct Turn {
    std::int64_t wait_ms = 0;    // 0: a paid call may go
    Probe probe = Probe::kNone;  // the caller sends it, and says probed()
  };
  [[nodiscard]] Turn ask(const std::string& address, std::int64_t now_ms);
  void probed(const std::string& address, bool answered, std::int64_t now_ms);
  void sent(const std::string& address, std::int64_t now_ms);

  // Of a call that was sent at `sent_ms`. Those that were sent before the last loss tell nothing new.
  void lost(const std::string& address, std::int64_t sent_ms, std::int64_t now_ms);
  void heard(const std::string& address, std::int64_t sent_ms);
  void served(const std::string& address, std::int64_t sent_ms);

 private:
  enum class Phase : std::uint8_t { kSilent, kProbing, kOnTrial, kAnswering };
  struct Doubt {
    Phase phase = Phase::kSilent;
    std::size_t losses = 0;  // in a row
    std::int64_t lost_ms = 0;
    std::int64_t next_ms = 0;  // of a probe or a trial
  };
  std::map<std::string, Doubt> doubts_;
};

}  // namespace ez::models
