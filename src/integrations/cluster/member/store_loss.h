// StoreLoss: the last time that the store lost commits, as after a failover to a standby that was behind.
// The member that notices writes it to the store; the next leader completes it, and makes the log and the
// state's numbers leap beyond all that were given out.
#pragma once

#include "base/value.h"
#include "cluster/log/witness.h"

namespace ez::cluster {

inline constexpr char kLossKey[] = "loss";

struct StoreLoss {
  std::int64_t at_ms = 0;  // when it was noticed; it only grows. 0: there was none
  std::string member{};    // that noticed it
  std::uint64_t kept_index = 0, seen_index = 0;
  NextNumbers seen{};
  bool late = false;  // the log had already grown again
  // From the next leader: the time and the next run of the state that was left, and its live runs.
  std::int64_t kept_until_ms = 0;
  std::uint64_t kept_run = 0, live_runs = 0;

  [[nodiscard]] static StoreLoss parse(const std::string& json);
  [[nodiscard]] Value view() const;
  // For people: what is gone, and what to do.
  [[nodiscard]] std::string summary() const;

  // With a margin for what a leader gave out and no surviving member saw.
  [[nodiscard]] std::uint64_t resume_index() const;
  [[nodiscard]] NextNumbers resume_numbers() const;
};

}  // namespace ez::cluster
