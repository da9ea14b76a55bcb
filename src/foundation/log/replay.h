// Replay: the committed records of a log directory, in order, from one index to another. For a log that
// starts (local_log.cc) and for one that is only looked at (read_only_log.cc).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "log/disk.h"
#include "log/log.h"
#include "log/segment_reader.h"

namespace ez::log {

struct KnownSegment {
  std::string path;
  std::uint64_t first_index = 0;
  std::uint64_t previous_end = 0;
};

class Replay {
 public:
  // Nothing to deliver.
  Replay() = default;
  // Of the records after `applied` up to `end`. `segments` holds all of the log, in order; LOG_DAMAGED when
  // it does not reach from `applied` to `end`. The disk outlives this.
  [[nodiscard]] static Result<Replay> begin(Disk& disk, const std::string& directory,
                                            std::vector<KnownSegment> segments, std::uint64_t applied,
                                            std::uint64_t end);

  [[nodiscard]] bool done() const { return delivered_ >= end_; }
  // Gives the records of the next batch to `deliver`, until that says false; the size of the batch (0 when
  // only the segment changed). Not when done().
  [[nodiscard]] Result<std::uint64_t> step(const std::function<bool(const Record&)>& deliver);

 private:
  Disk* disk_ = nullptr;
  std::vector<KnownSegment> segments_;  // what is still to be read, the present one first
  std::unique_ptr<SegmentReader> reader_;
  std::uint64_t delivered_ = 0;
  std::uint64_t end_ = 0;
};

}  // namespace ez::log
