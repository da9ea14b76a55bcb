// Term: one member's time as the leader. It holds the key "leader" by a lease, and everything that it writes
// has the condition that it still does. So no clock decides what is written; the lease's clock only says
// whether what the leader reads from its memory is the newest. Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "base/clock.h"
#include "base/ids.h"
#include "cluster/store/store.h"

namespace ez::cluster {

inline constexpr char kLeaderKey[] = "leader";

struct Candidate {
  std::string name{};
  std::string url{};
  std::chrono::seconds lease{2};
  std::chrono::milliseconds retry_pause{50};
  std::vector<Entry> conditions{};  // under which it may lead
};

class Term {
 public:
  // Null: another one leads. Store and clock outlive the term.
  [[nodiscard]] static Result<std::shared_ptr<Term>> campaign(Store& store, Clock& clock,
                                                              Candidate candidate);

  [[nodiscard]] Epoch epoch() const { return epoch_; }
  // Nobody else can lead now.
  [[nodiscard]] bool certain() const;
  // Final. One that has not been certain for the length of a lease gives up.
  [[nodiscard]] bool ended();
  // Several times within a lease.
  void renew();
  void end() { ended_.cancel(); }
  // Also lets the next one lead at once.
  void resign();
  // Waits so many pauses, or until the end.
  void rest(int pauses = 1) const;
  // No term of this cluster has given it before; it sorts after all those.
  [[nodiscard]] std::string unique_name();

  // Changes the key from one value to one that it never had, together with `also`, exactly once: an answer
  // that is lost is asked for again. Errors: LOG_DISK_FULL (not done), OUTCOME_UNKNOWN (the term has ended).
  [[nodiscard]] Status advance(const std::string& key, const std::string& from, const std::string& to,
                               Transaction also = {});

 private:
  Term(Store& store, Clock& clock, Candidate candidate)
      : store_(store), clock_(clock), candidate_(std::move(candidate)) {}
  [[nodiscard]] Result<bool> claim();
  [[nodiscard]] std::int64_t certain_us() const;

  Store& store_;
  Clock& clock_;
  const Candidate candidate_;
  LeaseId lease_ = 0;
  Entry fence_;
  Epoch epoch_;
  std::atomic<std::int64_t> renewed_us_{0};  // when the last renewal that succeeded was sent
  std::atomic<std::uint64_t> names_{0};
  Cancellation ended_;
};

}  // namespace ez::cluster
