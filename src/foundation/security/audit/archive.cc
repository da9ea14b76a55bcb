#include "security/audit/archive.h"

#include <unistd.h>
#include <zstd.h>

#include "security/crypto/private_file.h"

namespace ez::security {
namespace {

Status write_packed_audit(const std::string& path, std::string_view lines) {
  std::string frame(ZSTD_compressBound(lines.size()), '\0');
  const std::size_t size =
      ZSTD_compress(frame.data(), frame.size(), lines.data(), lines.size(), ZSTD_CLEVEL_DEFAULT);
  if (ZSTD_isError(size) != 0) return Error(Code::IoFailed, "cannot pack " + path);
  frame.resize(size);
  return replace_private_file(path + kPackedAuditSuffix, frame);
}

}  // namespace

Status pack_audit_segment(const AuditSegment& segment) {
  EZ_ASSIGN(const std::string lines, read_audit_segment(segment));
  EZ_TRY(write_packed_audit(segment.path, lines));
  if (::unlink(segment.path.c_str()) != 0) return Error(Code::IoFailed, "cannot remove " + segment.path);
  return {};
}

Result<std::string> read_packed_audit(const std::string& path) {
  EZ_ASSIGN(const std::string frame, read_private_file(path, kMaxAuditSegmentBytes));
  const auto size = ZSTD_getFrameContentSize(frame.data(), frame.size());  // its errors are huge numbers
  if (size <= kMaxAuditSegmentBytes) {
    std::string lines(size, '\0');
    if (ZSTD_decompress(lines.data(), lines.size(), frame.data(), frame.size()) == size) return lines;
  }
  return Error(Code::AuditDamaged, path + " does not unpack");
}

std::string audit_archive_path(const std::string& folder) { return folder + "/archive"; }

Status archive_audit_segment(const std::string& folder, const AuditSegment& segment, const Seal& end,
                             const Key& key) {
  const std::string archive = audit_archive_path(folder);
  EZ_ASSIGN(const std::string lines, read_audit_segment(segment));
  EZ_TRY(write_packed_audit(audit_segment_path(archive, segment.first), lines + seal_line(end, key)));
  const auto head = signed_seal(first_audit_line(audit_head_path(archive)), SealKind::kHead, key);
  return replace_private_file(
      audit_head_path(archive),
      seal_line({SealKind::kHead, end.link, head ? head->first : segment.first, end.at_ms}, key));
}

AuditEvent expiry_event(std::uint64_t first, bool archived) {
  return {.principal = "ez",
          .action = "audit.expire",
          .reason = "the records before " + std::to_string(first) + " are older than audit.keep, and are " +
                    (archived ? "archived" : "deleted")};
}

}  // namespace ez::security
