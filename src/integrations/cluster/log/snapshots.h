// The snapshots of one log: their bytes are objects, and one key of the Store names the two that count. Only
// the leader changes that key, so what a deposed one uploads is never read. Thread-safe.
#pragma once

#include <mutex>

#include "cluster/log/term.h"
#include "log/log.h"
#include "storage/object_store.h"

namespace ez::cluster {

class Snapshots {
 public:
  struct Kept {
    std::uint64_t index = 0;  // 0: there is none
    Epoch epoch;
    std::string prefix;  // of its objects
    std::uint64_t pieces = 0;
  };

  Snapshots(storage::ObjectStore& objects, const std::string& prefix)
      : objects_(objects), key_(prefix + "snapshots") {}
  // Once, first.
  [[nodiscard]] Status load(Store& store);

  [[nodiscard]] Kept newest() const;
  [[nodiscard]] Kept oldest() const;
  // Null for none. Each piece is verified as it is read. Readers and writers end before this does.
  [[nodiscard]] std::unique_ptr<log::SnapshotReader> read(Kept kept) const;
  // With `leap` the snapshot replaces both older ones, in that transaction.
  [[nodiscard]] Result<std::unique_ptr<log::SnapshotWriter>> begin(LogIndex index, Epoch epoch, Term& term,
                                                                   std::optional<Transaction> leap = {});

 private:
  class Reader;
  class Writer;
  [[nodiscard]] Status publish(const Kept& added, Term& term);
  [[nodiscard]] Status remove_outdated();

  storage::ObjectStore& objects_;
  const std::string key_;
  std::atomic<bool> writing_{false};
  std::string stored_;               // the key's value; the writer's
  std::optional<Transaction> leap_;  // the writer's
  mutable std::mutex mutex_;
  Kept oldest_, newest_;
};

}  // namespace ez::cluster
