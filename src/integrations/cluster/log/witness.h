// Witness: the furthest that this member has seen the log of commands go. A store that no longer holds that
// record has lost what it had confirmed. Thread-safe.
#pragma once

#include <mutex>

#include "cluster/store/store.h"

namespace ez::cluster {

struct RecordMark {
  std::uint64_t index = 0;
  std::uint32_t checksum = 0;  // of the record as stored; 0: not known
  std::uint64_t epoch = 0;     // that wrote it
};

// The next numbers that the state gives out.
struct NextNumbers {
  std::uint64_t run = 1, agent = 1, fence = 1;
};

class Witness {
 public:
  // Both keep the larger values.
  void note(RecordMark record);
  void note(NextNumbers next);
  // A write outside the log, confirmed at that monotonic time, is gone.
  void note_lost_write(std::int64_t confirmed_us);
  // The loss is accepted. The numbers stay.
  void forget_records();

  [[nodiscard]] RecordMark mark() const;
  [[nodiscard]] NextNumbers numbers() const;
  [[nodiscard]] bool has_lost_write() const;

  enum class Verdict { kHeld, kShorter, kReplaced };
  // A record that has been trimmed counts as held, unless a later term began before it. Errors: the store's.
  [[nodiscard]] Result<Verdict> compare(Store& store) const;

 private:
  mutable std::mutex mutex_;
  RecordMark mark_;
  NextNumbers numbers_;
  std::int64_t lost_write_us_ = 0, forgotten_us_ = 0;
};

// Adds to the first append of a term where that term begins.
void note_term_start(std::uint64_t epoch, std::uint64_t index, Transaction& append);
// The last index of the log of commands.
[[nodiscard]] Result<std::uint64_t> last_command_index(Store& store);

}  // namespace ez::cluster
