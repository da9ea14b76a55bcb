#include "security/audit/search.h"

#include <algorithm>

#include "base/json.h"
#include "security/audit/chain.h"
#include "security/audit/segments.h"

namespace ez::security {
namespace {

constexpr std::uint64_t kSearchedBytesOfPage = 64 * 1024 * 1024;

// What can be told without parsing the line.
bool may_match(const AuditFilter& filter, std::string_view line) {
  const auto record = parse_record_line(line);
  if (!record || record->seq <= filter.after || record->seq >= filter.before) return false;
  const std::int64_t at_ms = record->at_ms();
  return at_ms >= filter.from_ms && at_ms < filter.to_ms &&
         record->fields.find(filter.text) != std::string_view::npos;
}

std::optional<Value> matching_record(const AuditFilter& filter, std::string_view line) {
  Result<Value> record = parse_json(line);
  if (!record.ok()) return std::nullopt;
  const auto fits = [&](std::string_view field, std::string_view wanted) {
    const std::string_view text = record->string_or(field, "");
    if (wanted.ends_with('*')) return text.starts_with(wanted.substr(0, wanted.size() - 1));
    return wanted.empty() || text == wanted;
  };
  if (fits("principal", filter.principal) && fits("action", filter.action) &&
      fits("resource", filter.resource) && fits("namespace", filter.name_space) &&
      fits("decision", filter.decision) && fits("address", filter.address) &&
      fits("request_id", filter.request_id))
    return std::move(record).value();
  return std::nullopt;
}

Status read_undamaged(const AuditSegment& segment, const std::function<bool(std::string_view)>& visit) {
  const auto read = read_audit_lines(segment, visit);
  return read.ok() || read.error().code() == Code::AuditDamaged ? Status() : read.error();
}

}  // namespace

Status scan_audit(const AuditView& view, const AuditFilter& filter,
                  const std::function<void(const Value&)>& visit) {
  const auto take = [&](std::string_view line) {
    if (!may_match(filter, line)) return true;
    if (const auto record = matching_record(filter, line)) visit(*record);
    return true;
  };
  for (const AuditSegment& segment : view.segments) EZ_TRY(read_undamaged(segment, take));
  return {};
}

Result<AuditPage> search_audit(const AuditView& view, const AuditFilter& filter, std::size_t limit) {
  AuditPage page;
  std::uint64_t searched = 0;
  std::vector<std::string> lines;
  const auto collect = [&](std::string_view line) {
    searched += line.size();
    if (may_match(filter, line)) lines.emplace_back(line);
    return true;
  };
  for (auto segment = view.segments.rbegin(); segment != view.segments.rend(); ++segment) {
    if (segment->first >= filter.before) continue;
    EZ_TRY(read_undamaged(*segment, collect));
    for (; !lines.empty(); lines.pop_back()) {
      auto record = matching_record(filter, lines.back());
      if (!record) continue;
      if (page.records.size() == limit) {
        page.next_before = static_cast<std::uint64_t>(record->int_or("seq", 0)) + 1;
        return page;
      }
      page.records.push_back(std::move(*record));
    }
    if (segment->first <= filter.after + 1) break;
    if (searched < kSearchedBytesOfPage) continue;
    page.next_before = segment->first;
    break;
  }
  return page;
}

}  // namespace ez::security
