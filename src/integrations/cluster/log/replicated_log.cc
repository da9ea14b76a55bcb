#include "cluster/log/replicated_log.h"

#include <condition_variable>
#include <deque>

#include "cluster/log/batches.h"
#include "cluster/log/snapshots.h"
#include "log/crc32c.h"
#include "telemetry/log.h"

namespace ez::cluster {
namespace {

constexpr std::size_t kUsualBatchBytes = 1024 * 1024;
constexpr std::size_t kBatchesPerPage = 256;
constexpr std::uint64_t kBatchOverheadBytes = 1024;  // what an entry costs the store, and a replay
constexpr std::int64_t kFollowerLookUs = 500'000;    // without a pulse: the watch may be broken
constexpr std::int64_t kRoomLookUs = 1'000'000;
constexpr std::int64_t kPulseUs = kPulse.count() * 1000;

class StoreLog final : public ReplicatedLog {
 public:
  StoreLog(Store& store, storage::ObjectStore& objects, Clock& clock, const std::string& name,
           std::shared_ptr<Term> term)
      : store_(store),
        clock_(clock),
        prefix_("log/" + name + "/"),
        term_(std::move(term)),
        batches_(store, prefix_),
        snapshots_(objects, prefix_) {}

  // In this order, so that a follower never finds one ahead of the next.
  Status load() {
    EZ_ASSIGN(const std::string trimmed, store_.get(prefix_ + "trimmed"));
    trimmed_ = leading_number(trimmed);
    EZ_TRY(snapshots_.load(store_));
    return read_head();
  }

  Result<std::unique_ptr<log::SnapshotReader>> newest_snapshot() override {
    return snapshots_.read(snapshots_.newest());
  }
  Result<std::unique_ptr<log::SnapshotReader>> oldest_snapshot() override {
    return snapshots_.read(snapshots_.oldest());
  }

  Status start(LogIndex applied, log::LogListener& listener) override {
    if (applied.value < trimmed_ || applied.value > last_) {
      return Error(Code::LogDamaged, "the state is that after record " + std::to_string(applied.value) +
                                         ", which the cluster's log does not go on from");
    }
    applied_ = applied.value;
    listener_ = &listener;
    phase_ = Phase::kReplaying;
    return {};
  }

  Status append(Epoch epoch, log::Ticket ticket, std::string bytes) override {
    if (phase_ != Phase::kLeading || epoch != term_->epoch() || term_->ended())
      return Error(Code::NotLeader, "this server does not lead the log now");
    if (bytes.size() > log::kMaxRecordBytes) return Error(Code::PayloadTooLarge, "the record is too large");
    if (waiting_bytes_ + bytes.size() > log::kMaxOutstandingBytes)
      return Error(Code::Overloaded, std::to_string(waiting_bytes_) + " bytes wait for the log already");
    EZ_TRY(check_room());
    waiting_bytes_ += bytes.size();
    waiting_.emplace_back(ticket, std::move(bytes));
    return {};
  }

  void poll(std::chrono::microseconds wait) override {
    if (phase_ == Phase::kReplaying) return replay();
    if (phase_ == Phase::kSealed || (phase_ == Phase::kLeading && term_->ended())) return stop_leading();
    if (!waiting_.empty()) return write_batch();
    if (phase_ == Phase::kFollowing) {
      if (pulsed_.exchange(false)) {
        pulse_us_ = clock_.monotonic_us();
        look_at_us_ = std::min(look_at_us_, pulse_us_ + kPulseUs);
      }
      const std::int64_t left_us = look_at_us_ - clock_.monotonic_us();
      if (left_us <= 0) return follow();
      wait = std::min(wait, std::chrono::microseconds(left_us));
    }
    std::unique_lock lock(mutex_);
    if (wait.count() > 0) woken_.wait_for(lock, wait, [this] { return wake_; });
    wake_ = false;
  }

  void wake() override {
    {
      const std::lock_guard lock(mutex_);
      wake_ = true;
    }
    woken_.notify_one();
  }

  // Nothing is on its way between two polls, unless the term has ended.
  Status seal(Epoch epoch) override {
    if (phase_ == Phase::kLeading && epoch == term_->epoch()) phase_ = Phase::kSealed;
    return {};
  }

  Result<std::unique_ptr<log::SnapshotWriter>> begin_snapshot(LogIndex index, Epoch epoch) override {
    if (!term_ || term_->ended()) return Error(Code::NotLeader, "only the leader writes snapshots");
    if (index.value > last_ && may_leap_) {
      const std::string last = std::to_string(index.value);
      const std::string head = last + " " + std::to_string(epoch.value);
      return snapshots_.begin(
          index, epoch, *term_,
          Transaction{.puts = {{prefix_ + "head", head}, {prefix_ + "trimmed", last}, {kPulseKey, head}},
                      .erases = batches_.before(index.value)});
    }
    if (index.value > last_) return Error(Code::InvalidArgument, "that record is not committed");
    return snapshots_.begin(index, epoch, *term_);
  }

  // What cannot be removed now goes with the next call.
  Status trim(LogIndex index) override {
    const std::uint64_t bound = std::min(index.value, snapshots_.oldest().index);
    if (!term_ || bound <= trimmed_) return {};
    const Status erased = term_->advance(prefix_ + "trimmed", trimmed_ == 0 ? "" : std::to_string(trimmed_),
                                         std::to_string(bound), {.erases = batches_.before(bound + 1)});
    if (erased.ok()) trimmed_ = bound;
    return {};
  }

  Result<std::string> read(LogIndex index) const override {
    const Error absent(Code::InvalidArgument, "the log does not hold record " + std::to_string(index.value));
    if (index.value <= trimmed_ || index.value > last_) return absent;
    const std::lock_guard lock(read_mutex_);
    while (index.value < last_read_.first || index.value - last_read_.first >= last_read_.records.size()) {
      auto found = batches_.read(index.value, 1);
      if (found.ok() && found->empty()) return absent;
      if (found.ok()) {
        last_read_ = std::move(found->front());
      } else if (!wait_to_retry(found.error())) {
        return found.error();
      }
    }
    return last_read_.records[index.value - last_read_.first];
  }

  LogIndex first_index() const override { return LogIndex{trimmed_ + 1}; }
  LogIndex last_index() const override { return LogIndex{last_}; }

  std::uint64_t bytes_since_snapshot() const override {
    const std::uint64_t covered = snapshots_.newest().index;
    for (; !sizes_.empty() && sizes_.front().first <= covered; sizes_.pop_front())
      bytes_ -= sizes_.front().second;
    return bytes_;
  }

  void report_to(Witness& witness) override { witness_ = &witness; }
  void allow_leap() override { may_leap_ = true; }

  LogIndex applied() const override { return LogIndex{applied_}; }
  std::int64_t complete_at_us() const override { return complete_at_us_; }
  void hear_pulse() override {
    pulsed_ = true;
    wake();
  }

 private:
  enum class Phase { kIdle, kReplaying, kFollowing, kLeading, kSealed };

  Status read_head() {
    const std::int64_t asked_us = clock_.monotonic_us();
    EZ_ASSIGN(const std::string head, store_.get(prefix_ + "head"));
    overtaken_ = leading_number(head) < last_;
    // A log that lost its end may have grown again: under another leader, or while this member was cut off.
    if (witness_ != nullptr && !overtaken_ && head != head_ &&
        (!head.ends_with(" " + std::to_string(epoch_.value)) ||
         asked_us - head_read_us_ > 2 * kFollowerLookUs)) {
      EZ_ASSIGN(const Witness::Verdict verdict, witness_->compare(store_));
      overtaken_ = verdict != Witness::Verdict::kHeld;
    }
    if (overtaken_) return Error(Code::ClusterUnreachable, "the store has lost records that were read here");
    head_ = head;
    last_ = leading_number(head_);
    head_read_us_ = asked_us;
    return {};
  }

  // One page nearer to the head.
  Status read_on() {
    if (applied_ < last_) {
      const auto page = batches_.read(applied_ + 1, kBatchesPerPage);
      if (!page.ok() && page.error().retry()) return page.error();
      if (!page.ok() || page->empty()) {
        EZ_ASSIGN(const std::string trimmed, store_.get(prefix_ + "trimmed"));
        overtaken_ = leading_number(trimmed) > applied_;
        if (overtaken_)
          return Error(Code::ClusterUnreachable, "the log was trimmed beyond what was read here");
        if (!page.ok()) return page.error();
        return Error(Code::LogDamaged, "the cluster's store has lost record " + std::to_string(applied_ + 1),
                     "Restore the store from a backup.");
      }
      for (const Batch& batch : *page) {
        if (batch.first <= last_) deliver(batch, {});
      }
    }
    if (applied_ == last_) complete_at_us_ = head_read_us_;
    return {};
  }

  void deliver(const Batch& batch, const std::vector<log::Ticket>& tickets) {
    epoch_ = batch.epoch;
    if (witness_ != nullptr)
      witness_->note(RecordMark{batch.last(), log::crc32c(0, batch.records.back()), batch.epoch.value});
    std::uint64_t size = kBatchOverheadBytes;
    for (std::size_t i = applied_ + 1 - batch.first; i < batch.records.size(); ++i) {
      size += batch.records[i].size();
      listener_->committed({LogIndex{batch.first + i}, batch.epoch, batch.records[i],
                            tickets.empty() ? log::Ticket{} : tickets[i]});
      ++applied_;
    }
    if (!term_) return;
    sizes_.emplace_back(batch.last(), size);
    bytes_ += size;
  }

  bool wait_to_retry(const Error& error) const {
    if (!term_ || term_->ended() || !error.retry()) return false;
    term_->rest();
    return true;
  }

  void fail(const Error& error) {
    phase_ = Phase::kIdle;
    listener_->failed(error);
  }

  void replay() {
    if (const Status got = read_on(); !got.ok() && !wait_to_retry(got.error())) return fail(got.error());
    if (applied_ < last_) return;
    phase_ = term_ ? Phase::kLeading : Phase::kFollowing;
    listener_->leadership(term_ ? term_->epoch() : epoch_, term_ != nullptr);
  }

  void follow() {
    Status got = applied_ == last_ ? read_head() : Status();
    if (got.ok()) got = read_on();
    if (!got.ok() && (overtaken_ || !got.error().retry())) return fail(got.error());
    const bool pulse_is_open = got.ok() && head_read_us_ < pulse_us_ + kPulseUs;
    look_at_us_ = clock_.monotonic_us() + (pulse_is_open ? kPulseUs : kFollowerLookUs);
    if (got.ok() && applied_ < last_) look_at_us_ = 0;
  }

  void write_batch() {
    Batch batch{last_ + 1, term_->epoch(), {}};
    std::vector<log::Ticket> tickets;
    std::size_t size = 0;
    for (; !waiting_.empty() && size < kUsualBatchBytes && tickets.size() < kMaxBatchRecords;
         waiting_.pop_front()) {
      tickets.push_back(waiting_.front().first);
      size += batch.records.emplace_back(std::move(waiting_.front().second)).size();
    }
    waiting_bytes_ -= size;
    const Status stored = store_batch(batch);
    if (stored.ok()) return deliver(batch, tickets);
    EZ_LOG(kWarning, "cluster", "the log took no record", {"error", stored.error().to_string()});
    const bool full = stored.error().code() == Code::LogDiskFull;
    if (full) {
      room_ = stored;
      look_at_us_ = clock_.monotonic_us() + kRoomLookUs;
    }
    const auto outcome = full ? log::AppendOutcome::kRejected : log::AppendOutcome::kUnknown;
    for (const log::Ticket ticket : tickets) listener_->append_ended(ticket, outcome);
    end_waiting(log::AppendOutcome::kRejected);
  }

  Status store_batch(const Batch& batch) {
    Transaction change;
    EZ_ASSIGN(change.puts.emplace_back(), batches_.prepare(batch, *term_));
    if (witness_ != nullptr && epoch_ != batch.epoch) note_term_start(batch.epoch.value, batch.first, change);
    const std::string head = std::to_string(batch.last()) + " " + std::to_string(batch.epoch.value);
    if (const std::int64_t now_us = clock_.monotonic_us(); now_us - pulse_us_ >= kPulseUs) {
      change.puts.push_back({kPulseKey, head});
      pulse_us_ = now_us;
    }
    EZ_TRY(term_->advance(prefix_ + "head", head_, head, std::move(change)));
    head_ = head;
    last_ = batch.last();
    return {};
  }

  // Of a store that was full.
  Status check_room() {
    if (room_.ok() || clock_.monotonic_us() < look_at_us_) return room_;
    if (store_.commit({.puts = {{kPulseKey, "room"}}}).ok()) room_ = {};
    look_at_us_ = clock_.monotonic_us() + kRoomLookUs;
    return room_;
  }

  void end_waiting(log::AppendOutcome outcome) {
    waiting_bytes_ = 0;
    for (const auto& [ticket, bytes] : std::exchange(waiting_, {})) listener_->append_ended(ticket, outcome);
  }

  void stop_leading() {
    const bool sealed = std::exchange(phase_, Phase::kIdle) == Phase::kSealed;
    end_waiting(sealed ? log::AppendOutcome::kUnknown : log::AppendOutcome::kRejected);
    listener_->leadership(term_->epoch(), false);
  }

  Store& store_;
  Clock& clock_;
  const std::string prefix_;
  const std::shared_ptr<Term> term_;  // null: it follows
  const Batches batches_;
  Snapshots snapshots_;
  std::atomic<std::uint64_t> trimmed_{0}, applied_{0}, last_{0};
  std::atomic<std::int64_t> complete_at_us_{0};
  std::atomic<bool> pulsed_{false};

  // The loop's thread only:
  log::LogListener* listener_ = nullptr;
  Phase phase_ = Phase::kIdle;
  std::string head_;  // "LAST_INDEX EPOCH"
  Epoch epoch_;       // of the last record
  std::int64_t head_read_us_ = 0, look_at_us_ = 0, pulse_us_ = 0;
  Witness* witness_ = nullptr;
  bool overtaken_ = false, may_leap_ = false;
  Status room_;
  std::deque<std::pair<log::Ticket, std::string>> waiting_;
  std::size_t waiting_bytes_ = 0;
  mutable std::deque<std::pair<std::uint64_t, std::uint64_t>> sizes_;  // last index and bytes of batches
  mutable std::uint64_t bytes_ = 0;                                    // of those

  mutable std::mutex read_mutex_;
  mutable Batch last_read_;
  std::mutex mutex_;
  std::condition_variable woken_;
  bool wake_ = false;
};

}  // namespace

Result<std::unique_ptr<ReplicatedLog>> ReplicatedLog::open(Store& store, storage::ObjectStore& objects,
                                                           Clock& clock, const std::string& name,
                                                           std::shared_ptr<Term> term) {
  auto opened = std::make_unique<StoreLog>(store, objects, clock, name, std::move(term));
  EZ_TRY(opened->load());
  return std::unique_ptr<ReplicatedLog>(std::move(opened));
}

}  // namespace ez::cluster
