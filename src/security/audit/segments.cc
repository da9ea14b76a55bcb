#include "security/audit/segments.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <utility>

#include "base/input_file.h"
#include "security/audit/chain.h"

namespace ez::security {

std::string audit_head_path(const std::string& folder) { return folder + "/head"; }

std::string audit_segment_path(const std::string& folder, std::uint64_t first) {
  const std::string digits = std::to_string(first);
  return folder + "/" + std::string(20 - digits.size(), '0') + digits + ".jsonl";
}

Result<std::vector<AuditSegment>> list_audit_segments(const std::string& folder) {
  std::vector<AuditSegment> segments;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed)) {
    const std::string name = at->path().filename().string();
    AuditSegment segment;
    (void)std::from_chars(name.data(), name.data() + name.size(), segment.first);
    segment.path = audit_segment_path(folder, segment.first);
    std::error_code gone;
    segment.bytes = at->file_size(gone);
    if (!gone && segment.path == folder + "/" + name) segments.push_back(std::move(segment));
  }
  if (failed) return Error(Code::IoFailed, "cannot list " + folder + ": " + failed.message());
  std::sort(segments.begin(), segments.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  return segments;
}

Result<std::size_t> read_audit_lines(const std::string& path,
                                     const std::function<bool(std::string_view)>& visit) {
  std::string rest;
  bool wanted = true;
  const auto take = [&](std::string_view piece) {
    rest += piece;
    std::size_t begin = 0;
    for (std::size_t end = rest.find('\n'); wanted && end != std::string::npos;
         end = rest.find('\n', begin)) {
      wanted = visit(std::string_view(rest).substr(begin, end - begin));
      begin = end + 1;
    }
    rest.erase(0, begin);
    if (wanted && rest.size() > kMaxAuditLineBytes) wanted = visit(std::exchange(rest, {}));
    return wanted;
  };
  EZ_TRY(read_input_pieces(path, UINT64_MAX, Code::IoFailed, take));
  return wanted ? rest.size() : std::size_t{0};
}

std::string first_audit_line(const std::string& path) {
  std::string first;
  (void)read_audit_lines(path, [&](std::string_view line) {
    first = line;
    return false;
  });
  return first;
}

}  // namespace ez::security
