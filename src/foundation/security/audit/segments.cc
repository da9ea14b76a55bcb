#include "security/audit/segments.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <utility>

#include "base/input_file.h"
#include "security/audit/archive.h"
#include "security/audit/chain.h"
#include "security/crypto/private_file.h"

namespace ez::security {
namespace {

// Also of a file that was packed after it was listed.
std::optional<std::string> packed_audit_path(const std::string& path) {
  if (path.ends_with(kPackedAuditSuffix)) return path;
  if (is_absent(path) && !is_absent(path + kPackedAuditSuffix)) return path + kPackedAuditSuffix;
  return std::nullopt;
}

}  // namespace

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
    if (name.ends_with(kPackedAuditSuffix)) segment.path += kPackedAuditSuffix;
    std::error_code gone;
    segment.bytes = at->file_size(gone);
    if (!gone && segment.path == folder + "/" + name) segments.push_back(std::move(segment));
  }
  if (failed) return Error(Code::IoFailed, "cannot list " + folder + ": " + failed.message());
  std::ranges::sort(segments, {}, &AuditSegment::path);
  // A file that is being packed has both names for a moment.
  const auto same = [](const auto& a, const auto& b) { return a.first == b.first; };
  segments.erase(std::unique(segments.begin(), segments.end(), same), segments.end());
  return segments;
}

Result<AuditView> view_audit_folder(const std::string& folder) {
  AuditView view;
  if (!is_absent(audit_head_path(folder))) {
    EZ_ASSIGN(view.head, read_private_file(audit_head_path(folder)));
  }
  EZ_ASSIGN(view.segments, list_audit_segments(folder));
  return view;
}

Result<std::string> read_audit_segment(const AuditSegment& segment, std::uint64_t offset) {
  std::string bytes;
  if (segment.load) {
    EZ_ASSIGN(bytes, segment.load());
  } else if (const auto packed = packed_audit_path(segment.path)) {
    EZ_ASSIGN(bytes, read_packed_audit(*packed));
  } else {
    std::ifstream file(segment.path, std::ios::binary | std::ios::ate);
    const auto size = static_cast<std::uint64_t>(std::max<std::streamoff>(file.tellg(), 0));
    if (size > offset + kMaxAuditSegmentBytes) return Error(Code::IoFailed, segment.path + " is too large");
    bytes.resize(size - std::min(size, offset));
    if (!file.seekg(static_cast<std::streamoff>(offset)).read(bytes.data(), std::ssize(bytes)))
      return Error(Code::IoFailed, "cannot read " + segment.path);
    return bytes;
  }
  bytes.erase(0, offset);
  return bytes;
}

Result<std::size_t> read_audit_lines(const std::string& path,
                                     const std::function<bool(std::string_view)>& visit) {
  return read_audit_lines(AuditSegment{path}, visit);
}

Result<std::size_t> read_audit_lines(const AuditSegment& segment,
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
  if (segment.load || packed_audit_path(segment.path)) {
    EZ_ASSIGN(rest, read_audit_segment(segment));
    take("");
  } else {
    EZ_TRY(read_input_pieces(segment.path, UINT64_MAX, Code::IoFailed, take));
  }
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
