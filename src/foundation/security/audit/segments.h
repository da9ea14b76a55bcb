// The files of an audit folder, for reading. A server may append meanwhile.
// Errors: IO_FAILED; AUDIT_DAMAGED for a packed file that does not unpack.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "security/crypto/key.h"

namespace ez::security {

inline constexpr char kPackedAuditSuffix[] = ".zst";
inline constexpr std::size_t kMaxAuditSegmentBytes = 256 * 1024 * 1024;  // that is packed or read whole

struct AuditSegment {
  std::string path;
  std::uint64_t first = 0;                      // the number of its first record
  std::uint64_t bytes = 0;                      // when it was listed
  std::function<Result<std::string>()> load{};  // of one that is no file; `path` then only names it
};

// One chain, wherever it is kept, as far as it went at one moment.
struct AuditView {
  std::string head{};                          // with its line end; empty: there is none
  std::vector<AuditSegment> segments{};        // oldest first
  std::optional<Key> key{};                    // that signs it, when a server made the view
  std::vector<std::string> missing_members{};  // of a cluster: they have records that it lacks
};
[[nodiscard]] Result<AuditView> view_audit_folder(const std::string& folder);

[[nodiscard]] std::string audit_head_path(const std::string& folder);
[[nodiscard]] std::string audit_segment_path(const std::string& folder, std::uint64_t first);
// Oldest first.
[[nodiscard]] Result<std::vector<AuditSegment>> list_audit_segments(const std::string& folder);

// Each line without its end, until `visit` says false; a line that is too long comes in pieces. Gives the
// number of bytes behind the last line end.
[[nodiscard]] Result<std::size_t> read_audit_lines(const std::string& path,
                                                   const std::function<bool(std::string_view)>& visit);
[[nodiscard]] Result<std::size_t> read_audit_lines(const AuditSegment& segment,
                                                   const std::function<bool(std::string_view)>& visit);
// Its unpacked bytes from that offset on.
[[nodiscard]] Result<std::string> read_audit_segment(const AuditSegment& segment, std::uint64_t offset = 0);
// Empty when there is none.
[[nodiscard]] std::string first_audit_line(const std::string& path);

}  // namespace ez::security
