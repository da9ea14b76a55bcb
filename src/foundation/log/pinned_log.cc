#include "log/pinned_log.h"

#include <fcntl.h>

#include <cerrno>

#include "log/disk_posix.h"
#include "log/segment_reader.h"
#include "log/snapshot_file.h"

namespace ez::log {

Status PinnedLog::pin(const std::string& name) {
  const std::string path = directory_ + "/" + name;
  UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return system_error(Code::IoFailed, Code::IoFailed, "open " + path, errno);
  files_.emplace(name, std::move(file));
  return {};
}

Status PinnedLog::advance() {
  EZ_ASSIGN(const auto names, posix_disk().list(directory_));
  for (const std::string& name : names) {
    if (end_.segment.empty() && parse_snapshot_name(name)) EZ_TRY(pin(name));
    const std::uint64_t sequence = format::parse_segment_name(name).value_or(0);
    if (last_sequence_ == 0 && sequence > 0) last_sequence_ = sequence - 1;
    while (last_sequence_ < sequence) EZ_TRY(pin(format::segment_name(++last_sequence_)));
  }
  return last_sequence_ == 0 ? Status() : find_end(format::segment_name(last_sequence_));
}

Status PinnedLog::find_end(const std::string& segment) {
  EZ_ASSIGN(const auto reader, SegmentReader::open(posix_disk(), directory_ + "/" + segment));
  if (const format::SegmentHeader& header = reader->header(); segment != end_.segment) {
    end_ = {segment, format::kSectorBytes, header.allocated_bytes, header.first_batch,
            header.first_index - 1};
  }
  reader->seek(end_.bytes / format::kSectorBytes, end_.next_batch);
  while (true) {
    EZ_ASSIGN(const auto batch, reader->next());
    if (!batch) return {};
    bool sealed = false;
    EZ_TRY(format::read_stream(batch->stream, [&](const format::RecordView& record) {
      sealed = record.kind == format::RecordKind::kSealed;
      if (record.kind == format::RecordKind::kData) end_.last_index = record.index;
    }));
    if (sealed) return {};  // it names a segment that is not pinned
    end_.bytes = batch->offset + batch->bytes;
    end_.next_batch = batch->number + 1;
  }
}

}  // namespace ez::log
