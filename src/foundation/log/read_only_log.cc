#include "log/read_only_log.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <utility>
#include <vector>

#include "log/batch_map.h"
#include "log/replay.h"
#include "log/snapshot_file.h"
#include "log/survey.h"

namespace ez::log {
namespace {

class ReadOnlyLog final : public Log {
 public:
  ReadOnlyLog(Disk& disk, std::string directory, Survey survey)
      : disk_(disk),
        directory_(std::move(directory)),
        first_(survey.first_index),
        last_(survey.last_index),
        epoch_(survey.epoch),
        places_(disk),
        snapshots_(std::make_shared<SnapshotStore>(disk, directory_, survey.log_id, survey.snapshots,
                                                   std::shared_ptr<DiskLock>())) {
    for (const SegmentSummary& segment : survey.segments) {
      segments_.push_back({segment.path, segment.header.first_index, segment.header.previous_end});
      places_.add_segment(segment.path, segment.header.first_index);
      for (const BatchPlace& place : segment.places) places_.add(place);
    }
  }

  Result<std::unique_ptr<SnapshotReader>> newest_snapshot() override { return snapshots_->newest(); }
  Result<std::unique_ptr<SnapshotReader>> oldest_snapshot() override { return snapshots_->oldest(); }

  Status start(LogIndex applied, LogListener& listener) override {
    if (!segments_.empty()) {
      EZ_ASSIGN(replay_, Replay::begin(disk_, directory_, segments_, applied.value, last_));
    }
    listener_ = &listener;
    return {};
  }

  Status append(Epoch, Ticket, std::string) override {
    return Error(Code::NotLeader, "the log in " + directory_ + " is only read here");
  }

  void poll(std::chrono::microseconds wait) override {
    if (listener_ == nullptr) return;
    if (!led_ && !failed_) return replay();
    std::unique_lock lock(mutex_);
    woken_up_.wait_for(lock, std::min<std::chrono::microseconds>(wait, std::chrono::hours(1)),
                       [this] { return woken_; });
    woken_ = false;
  }

  void wake() override {
    {
      std::lock_guard lock(mutex_);
      woken_ = true;
    }
    woken_up_.notify_one();
  }

  Status seal(Epoch) override { return {}; }
  Result<std::unique_ptr<SnapshotWriter>> begin_snapshot(LogIndex, Epoch) override {
    return Error(Code::NotLeader, "the log in " + directory_ + " is only read here");
  }
  Status trim(LogIndex) override { return {}; }
  [[nodiscard]] Result<std::string> read(LogIndex index) const override { return places_.read(index.value); }
  [[nodiscard]] LogIndex first_index() const override { return LogIndex{first_}; }
  [[nodiscard]] LogIndex last_index() const override { return LogIndex{last_}; }
  [[nodiscard]] std::uint64_t bytes_since_snapshot() const override { return 0; }  // none is ever due

 private:
  void replay() {
    while (!replay_.done()) {
      const auto step = replay_.step([this](const Record& record) {
        listener_->committed(record);
        return true;
      });
      if (step.ok()) continue;
      failed_ = true;
      return listener_->failed(step.error());
    }
    led_ = true;
    listener_->leadership(Epoch{epoch_}, true);
  }

  Disk& disk_;
  const std::string directory_;
  const std::uint64_t first_;
  const std::uint64_t last_;
  const std::uint64_t epoch_;
  std::vector<KnownSegment> segments_;
  BatchMap places_;
  const std::shared_ptr<SnapshotStore> snapshots_;
  LogListener* listener_ = nullptr;
  Replay replay_;
  bool led_ = false;
  bool failed_ = false;
  std::mutex mutex_;
  std::condition_variable woken_up_;
  bool woken_ = false;
};

}  // namespace

Result<std::unique_ptr<Log>> open_read_only_log(Disk& disk, const std::string& directory) {
  EZ_ASSIGN(const auto lock, disk.lock_existing(directory + "/LOCK"));
  EZ_ASSIGN(Survey found, survey(disk, directory, true));
  if (!found.damage.empty()) return found.damage.front().error();
  return std::unique_ptr<Log>(std::make_unique<ReadOnlyLog>(disk, directory, std::move(found)));
}

}  // namespace ez::log
