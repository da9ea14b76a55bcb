// What becomes of the closed files of an audit folder: they are packed, and later archived. Both are durable
// on return and may be repeated after a crash. Errors: IO_FAILED, DISK_FULL, AUDIT_DAMAGED.
#pragma once

#include "security/audit/chain.h"
#include "security/audit/segments.h"

namespace ez::security {

// Replaces the file by its zstd frame.
[[nodiscard]] Status pack_audit_segment(const AuditSegment& segment);
[[nodiscard]] Result<std::string> read_packed_audit(const std::string& path);

// The archive is an audit folder with a head of its own.
[[nodiscard]] std::string audit_archive_path(const std::string& folder);
// Copies the segment there. `end`: the checkpoint that the next segment begins with.
[[nodiscard]] Status archive_audit_segment(const std::string& folder, const AuditSegment& segment,
                                           const Seal& end, const Key& key);

// The record of an expiry. `first`: the oldest record that stays.
[[nodiscard]] AuditEvent expiry_event(std::uint64_t first, bool archived);

}  // namespace ez::security
