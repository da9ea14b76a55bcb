// The lines of the audit record (docs/formats/audit.md): records, each with a hash over the one before it,
// and signed statements of where the chain stood. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "security/audit.h"
#include "security/crypto/key.h"

namespace ez::security {

inline constexpr std::size_t kMaxAuditLineBytes = 2 * 1024 * 1024;

// A place in the chain: after that record.
struct ChainLink {
  std::uint64_t seq = 0;
  std::string hash = std::string(64, '0');
  friend bool operator==(const ChainLink&, const ChainLink&) = default;
};
// "17:9f2c…".
[[nodiscard]] std::string link_text(const ChainLink& link);
[[nodiscard]] std::optional<ChainLink> parse_link(std::string_view text);

// What stands between a record's number and its hash. `member`: of a cluster, the one that records it.
[[nodiscard]] std::string record_fields(const AuditEvent& event, std::int64_t at_ms,
                                        std::string_view member = {});
[[nodiscard]] ChainLink next_link(const ChainLink& last, std::string_view fields);
// Lines are made with their line end and parsed without it.
[[nodiscard]] std::string record_line(const ChainLink& link, std::string_view fields);

struct RecordLine {
  std::uint64_t seq = 0;
  std::string_view fields;
  std::string_view hash;

  [[nodiscard]] std::int64_t at_ms() const;  // 0: it has no time
};
[[nodiscard]] std::optional<RecordLine> parse_record_line(std::string_view line);

// A head says "it does not end before here". It is signed under another name than a checkpoint, so that an
// earlier checkpoint cannot stand in for it.
enum class SealKind : std::uint8_t { kCheckpoint, kHead };
struct Seal {
  SealKind kind = SealKind::kCheckpoint;
  ChainLink link;
  std::uint64_t first = 1;  // the oldest record that is kept
  std::int64_t at_ms = 0;
};
// `key` is a private Ed25519 key.
[[nodiscard]] std::string seal_line(const Seal& seal, const Key& key);
// Does not look at the signature.
[[nodiscard]] std::optional<Seal> parse_seal_line(std::string_view line);
[[nodiscard]] bool is_signed_by(std::string_view line, const Key& key);
// Empty unless the line is a seal of that kind with that key's signature.
[[nodiscard]] std::optional<Seal> signed_seal(std::string_view line, SealKind kind, const Key& key);

}  // namespace ez::security
