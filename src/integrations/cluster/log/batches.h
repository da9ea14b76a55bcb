// The records of one log in the Store: many in one entry, whose key is the index of its last. An entry that
// would be large names parts, which were written before it (docs/formats/cluster.md). Thread-safe.
#pragma once

#include "cluster/log/term.h"

namespace ez::cluster {

inline constexpr std::size_t kMaxBatchRecords = 1024;

struct Batch {
  std::uint64_t first = 0;
  Epoch epoch;
  std::vector<std::string> records;

  [[nodiscard]] std::uint64_t last() const { return first + records.size() - 1; }
};

class Batches {
 public:
  Batches(Store& store, std::string prefix) : store_(store), prefix_(std::move(prefix)) {}

  // The entry, for the caller to put. Errors: those of Term::advance().
  [[nodiscard]] Result<Entry> prepare(const Batch& batch, Term& term) const;
  // The batch with that record and some after it, at most `limit`; none when the record is not there.
  // Errors besides the store's: LOG_DAMAGED, LOG_FORMAT_NEWER.
  [[nodiscard]] Result<std::vector<Batch>> read(std::uint64_t index, std::size_t limit) const;
  // The keys of all batches that end before that index.
  [[nodiscard]] std::vector<KeyRange> before(std::uint64_t index) const;

 private:
  [[nodiscard]] std::string batch_key(std::uint64_t last) const {
    return prefix_ + "batch/" + sortable(last);
  }
  [[nodiscard]] std::string part_key(std::uint64_t last) const { return prefix_ + "part/" + sortable(last); }
  [[nodiscard]] Result<Batch> decode(const Entry& entry) const;

  Store& store_;
  const std::string prefix_;
};

}  // namespace ez::cluster
