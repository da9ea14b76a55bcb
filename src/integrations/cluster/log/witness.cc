#include "cluster/log/witness.h"

#include <algorithm>

#include "cluster/log/batches.h"
#include "log/crc32c.h"

namespace ez::cluster {
namespace {
constexpr char kCommandKeys[] = "log/commands/";
constexpr char kTermStartKeys[] = "log/commands/term/";
constexpr std::uint64_t kKeptTermStarts = 10'000;
}  // namespace

void note_term_start(std::uint64_t epoch, std::uint64_t index, Transaction& append) {
  append.puts.push_back({kTermStartKeys + sortable(epoch), std::to_string(index)});
  if (epoch > kKeptTermStarts)
    append.erases.push_back({kTermStartKeys, kTermStartKeys + sortable(epoch - kKeptTermStarts)});
}

Result<std::uint64_t> last_command_index(Store& store) {
  EZ_ASSIGN(const std::string head, store.get(std::string(kCommandKeys) + "head"));
  return leading_number(head);
}

void Witness::note(RecordMark record) {
  const std::lock_guard lock(mutex_);
  if (record.index > mark_.index) mark_ = record;
}

void Witness::note(NextNumbers next) {
  const std::lock_guard lock(mutex_);
  numbers_ = {std::max(numbers_.run, next.run), std::max(numbers_.agent, next.agent),
              std::max(numbers_.fence, next.fence)};
}

void Witness::note_lost_write(std::int64_t confirmed_us) {
  const std::lock_guard lock(mutex_);
  lost_write_us_ = confirmed_us;
}

void Witness::forget_records() {
  const std::lock_guard lock(mutex_);
  mark_ = {};
  forgotten_us_ = system_clock().monotonic_us();
}

RecordMark Witness::mark() const {
  const std::lock_guard lock(mutex_);
  return mark_;
}

NextNumbers Witness::numbers() const {
  const std::lock_guard lock(mutex_);
  return numbers_;
}

bool Witness::has_lost_write() const {
  const std::lock_guard lock(mutex_);
  return lost_write_us_ > forgotten_us_;
}

Result<Witness::Verdict> Witness::compare(Store& store) const {
  const RecordMark seen = mark();
  EZ_ASSIGN(const std::uint64_t last, last_command_index(store));
  if (seen.checksum == 0) return last < seen.index ? Verdict::kShorter : Verdict::kHeld;
  EZ_ASSIGN(const auto later,
            store.range({kTermStartKeys + sortable(seen.epoch + 1), KeyRange::below(kTermStartKeys).to}, 1));
  if (!later.empty() && leading_number(later.front().value) <= seen.index) return Verdict::kReplaced;
  if (last < seen.index) return Verdict::kShorter;
  EZ_ASSIGN(const auto found, Batches(store, kCommandKeys).read(seen.index, 1));
  if (found.empty()) return Verdict::kHeld;
  const std::string& record = found.front().records[seen.index - found.front().first];
  return log::crc32c(0, record) == seen.checksum ? Verdict::kHeld : Verdict::kReplaced;
}

}  // namespace ez::cluster
