// Snapshots of a whole data directory, in <data>/snapshots/NUMBER-REASON: what upgrades go back to.
//
// A snapshot holds the state: logs, databases, blobs, data keys. Settings, the token, certificates and the
// audit are not part of it, so going back leaves them as they are. Files that never change are shared by hard
// links. Whoever changes something here holds the lock of the directory's log.
//
// Errors: IO_FAILED, DISK_FULL, DATA_DIR_UNUSABLE.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "storage/data_format.h"

namespace ez::storage {

inline constexpr std::string_view kBeforeUpgrade = "before-upgrade";
inline constexpr std::string_view kBeforeDowngrade = "before-downgrade";

struct DataSnapshot {
  std::uint64_t number = 0;
  std::string name;
  std::string taken_at;  // RFC 3339
  DataFormat format;
};

// Oldest first.
[[nodiscard]] Result<std::vector<DataSnapshot>> list_data_snapshots(const std::string& data);
// What a snapshot would have to copy.
[[nodiscard]] Result<std::uint64_t> data_snapshot_bytes(const std::string& data);
// It has its name, which is returned, only when it is whole and durable.
[[nodiscard]] Result<std::string> take_data_snapshot(const std::string& data, std::string_view reason,
                                                     std::int64_t now_ms);
[[nodiscard]] Status remove_data_snapshot(const std::string& data, const std::string& name);

// Replaces the state by that of the snapshot. After a failure or a crash it has to be called again.
[[nodiscard]] Status restore_data_snapshot(const std::string& data, const std::string& name);
// The snapshot for which that is so; empty: none.
[[nodiscard]] Result<std::string> unfinished_restore(const std::string& data);

}  // namespace ez::storage
