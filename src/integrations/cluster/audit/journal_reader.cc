#include "cluster/audit/journal_reader.h"

#include <algorithm>

#include "base/clock.h"
#include "cluster/store/store.h"

namespace ez::cluster {

std::string JournalReader::cursor() const {
  return security::link_text(last_.value_or(security::ChainLink{})) + " " + std::to_string(last_ms_);
}

Status JournalReader::seek(const std::string& position) {
  file_ = offset_ = taken_ = 0;
  lines_.clear();
  last_.reset();
  const std::size_t blank = position.find(' ');
  const auto link = security::parse_link(position.substr(0, blank));
  if (!link) return {};
  last_ms_ = static_cast<std::int64_t>(leading_number(position.substr(blank + 1)));
  EZ_ASSIGN(const auto segments, security::list_audit_segments(folder_));
  for (auto segment = segments.rbegin(); segment != segments.rend() && !last_; ++segment) {
    if (segment->first > link->seq) continue;
    std::uint64_t offset = 0;
    EZ_TRY(security::read_audit_lines(*segment, [&](std::string_view line) {
      offset += line.size() + 1;
      const auto record = security::parse_record_line(line);
      if (!record || record->seq > link->seq || record->at_ms() > last_ms_) return true;
      last_ = {record->seq, std::string(record->hash)};
      file_ = segment->first;
      offset_ = offset;
      return last_ != link;
    }));
  }
  return {};
}

Result<bool> JournalReader::fill() {
  lines_.clear();
  taken_ = 0;
  while (true) {
    if (file_ != 0) {
      auto rest = security::read_audit_segment({security::audit_segment_path(folder_, file_)}, offset_);
      if (rest.ok()) {
        lines_ = std::move(*rest);
      } else if (rest.error().code() != Code::AuditDamaged) {  // that shows as a gap in the chain
        return rest.error();
      }
      lines_.erase(lines_.rfind('\n') + 1);
      offset_ += lines_.size();
      if (!lines_.empty()) return true;
    }
    EZ_ASSIGN(const auto segments, security::list_audit_segments(folder_));
    const auto later = std::ranges::upper_bound(segments, file_, {}, &security::AuditSegment::first);
    if (later == segments.end()) return false;
    file_ = later->first;
    offset_ = 0;
  }
}

bool JournalReader::take(std::string_view line, std::vector<std::string>& records) {
  if (const auto record = security::parse_record_line(line)) {
    const bool fits = last_ && security::next_link(*last_, record->fields).hash == record->hash;
    last_ = {record->seq, std::string(record->hash)};
    last_ms_ = record->at_ms();
    records.emplace_back(record->fields);
    return fits;
  }
  const auto seal = security::signed_seal(line, security::SealKind::kCheckpoint, key_);
  if (!seal) return false;
  if (last_) return *last_ == seal->link;
  last_ = seal->link;
  // Only what has expired may be missing before the first line.
  const auto head = security::signed_seal(security::first_audit_line(security::audit_head_path(folder_)),
                                          security::SealKind::kHead, key_);
  return seal->link.seq < (head ? head->first : 1);
}

Result<std::vector<std::string>> JournalReader::next() {
  std::vector<std::string> records;
  std::optional<std::uint64_t> broken;
  for (std::size_t bytes = 0;
       records.empty() || (bytes < kMaxTransactionBytes / 2 && taken_ < lines_.size());) {
    if (taken_ == lines_.size()) {
      EZ_ASSIGN(const bool more, fill());
      if (!more) return Error(Code::IoFailed, folder_ + " lacks records that were written to it");
    }
    const std::string_view line = std::string_view(lines_).substr(taken_, lines_.find('\n', taken_) - taken_);
    taken_ += line.size() + 1;
    bytes += line.size();
    if (!take(line, records) && !broken) broken = last();
  }
  if (broken) {
    records.push_back(security::record_fields(
        {.principal = "ez",
         .action = "audit.damaged",
         .resource = "member/" + member_,
         .reason = "the chain in " + folder_ + " is broken at its record " + std::to_string(*broken)},
        system_clock().now_ms(), member_));
  }
  return records;
}

}  // namespace ez::cluster
