#include "log/replay.h"

#include <algorithm>

#include "log/format.h"

namespace ez::log {

Result<Replay> Replay::begin(Disk& disk, const std::string& directory, std::vector<KnownSegment> segments,
                             std::uint64_t applied, std::uint64_t end) {
  const std::uint64_t first = segments.front().first_index;
  if (applied + 1 < first) {
    return Error(Code::LogDamaged, directory + ": the log begins with record " + std::to_string(first) +
                                       ", but record " + std::to_string(applied + 1) + " is needed");
  }
  if (applied > end) {
    return Error(Code::LogDamaged, directory + ": the log ends with record " + std::to_string(end) +
                                       ", but the state is that of record " + std::to_string(applied));
  }
  Replay replay;
  replay.disk_ = &disk;
  replay.segments_ = std::move(segments);
  replay.delivered_ = applied;
  replay.end_ = end;
  const auto after =
      std::find_if(replay.segments_.begin(), replay.segments_.end(),
                   [&](const KnownSegment& segment) { return segment.first_index > applied + 1; });
  replay.segments_.erase(replay.segments_.begin(), after - 1);
  return replay;
}

Result<std::uint64_t> Replay::step(const std::function<bool(const Record&)>& deliver) {
  const std::string& path = segments_.front().path;
  if (reader_ == nullptr) {
    auto opened = SegmentReader::open(*disk_, path);
    if (!opened.ok()) return opened.error().in(path);
    reader_ = std::move(opened).value();
  }
  if (segments_.size() > 1 && reader_->position() >= segments_[1].previous_end) {
    reader_.reset();
    segments_.erase(segments_.begin());
    return std::uint64_t{0};
  }
  auto batch = reader_->next();
  if (!batch.ok()) return batch.error().in(path);
  if (!batch->has_value()) {
    return Error(Code::LogDamaged, path + " at byte " + std::to_string(reader_->position()) +
                                       ": a batch that was whole when the log was opened has changed");
  }
  bool wanted = true;
  const Status read = format::read_stream((*batch)->stream, [&](const format::RecordView& record) {
    if (record.kind != format::RecordKind::kData || record.index != delivered_ + 1 || !wanted) return;
    delivered_ = record.index;
    wanted = deliver({LogIndex{record.index}, Epoch{record.epoch}, record.body, Ticket{}});
  });
  if (!read.ok()) return read.error().in(path + " at byte " + std::to_string((*batch)->offset));
  return (*batch)->bytes;
}

}  // namespace ez::log
