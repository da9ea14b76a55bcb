// The provider of log::Log on a Store, so on etcd and on PostgreSQL.
//
// With a term it replays, and then leads until the term ends. poll() writes all records that wait in one
// transaction, which moves the log's head from where this leader left it, and only in its term.
//
// Without a term it follows: leadership(epoch, false) tells that it has caught up, and records go on coming.
// When the leader has trimmed what it has not read, or the store has lost what it has read, it fails with
// CLUSTER_UNREACHABLE: open it again.
#pragma once

#include <atomic>
#include <memory>

#include "cluster/log/term.h"
#include "cluster/log/witness.h"
#include "log/log.h"
#include "storage/object_store.h"

namespace ez::cluster {

// Changes with an append, at most once in kPulse: who reads that long after each change misses nothing.
inline constexpr char kPulseKey[] = "pulse";
inline constexpr std::chrono::milliseconds kPulse{50};

class ReplicatedLog : public log::Log {
 public:
  // `name` tells the logs of a cluster apart. The references outlive the log.
  [[nodiscard]] static Result<std::unique_ptr<ReplicatedLog>> open(Store& store,
                                                                   storage::ObjectStore& objects,
                                                                   Clock& clock, const std::string& name,
                                                                   std::shared_ptr<Term> term);

  // Before start(), for the log of commands. The witness outlives the log.
  virtual void report_to(Witness& witness) = 0;
  // Instead of start(), with a term. The next snapshot may lie beyond the last record; its commit drops all
  // records and makes the log go on from there. Open the log again afterwards.
  virtual void allow_leap() = 0;

  // All from any thread.
  // The last record that the listener has taken.
  [[nodiscard]] virtual LogIndex applied() const = 0;
  // Of a follower: the listener has taken all that was committed before this monotonic time.
  [[nodiscard]] virtual std::int64_t complete_at_us() const = 0;
  // Tells a follower that the pulse has changed.
  virtual void hear_pulse() = 0;
};

}  // namespace ez::cluster
