// Is the audit record as it was written? Needs the public key only.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "security/audit/chain.h"
#include "security/audit/segments.h"

namespace ez::security {

struct AuditFinding {
  std::string file;
  std::uint64_t line = 0;  // from 1
  std::uint64_t seq = 0;   // the first record that may be concerned
  std::string what;
};

struct AuditVerdict {
  std::uint64_t records = 0;
  ChainLink signed_up_to;
  std::vector<AuditFinding> findings;  // the first 100
};

// `path`: an audit folder, or an export. `noted`: where the chain stood at an earlier time, from a note that
// was kept elsewhere; it shows a folder that was put back as a whole. Errors: IO_FAILED.
[[nodiscard]] Result<AuditVerdict> verify_audit(const std::string& path, const Key& key,
                                                const std::optional<ChainLink>& noted = {});
[[nodiscard]] Result<AuditVerdict> verify_audit(const AuditView& view, const Key& key,
                                                const std::optional<ChainLink>& noted = {});
[[nodiscard]] Value verdict_view(const AuditVerdict& verdict, const Key& key);

}  // namespace ez::security
