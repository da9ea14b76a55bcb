// The files of an audit folder, for reading. A server may append meanwhile. Errors: IO_FAILED.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::security {

struct AuditSegment {
  std::string path;
  std::uint64_t first = 0;  // the number of its first record
  std::uint64_t bytes = 0;  // when it was listed
};

[[nodiscard]] std::string audit_head_path(const std::string& folder);
[[nodiscard]] std::string audit_segment_path(const std::string& folder, std::uint64_t first);
// Oldest first.
[[nodiscard]] Result<std::vector<AuditSegment>> list_audit_segments(const std::string& folder);

// Each line without its end, until `visit` says false; a line that is too long comes in pieces. Gives the
// number of bytes behind the last line end.
[[nodiscard]] Result<std::size_t> read_audit_lines(const std::string& path,
                                                   const std::function<bool(std::string_view)>& visit);
// Empty when there is none.
[[nodiscard]] std::string first_audit_line(const std::string& path);

}  // namespace ez::security
