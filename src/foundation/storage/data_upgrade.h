// What happens to a data directory before an ez with other formats writes into it. The stores convert their
// own files when they are opened; this keeps the way back.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "storage/data_format.h"

namespace ez::storage {

struct UpgradePlan {
  DataFormat found;
  DataFormat wanted;
  std::vector<FormatChange> changes;  // none for a directory without a log
};

// Changes nothing. VERSION_BARRIER: a newer ez has written there. DATA_DIR_UNUSABLE: a downgrade was
// interrupted.
[[nodiscard]] Result<UpgradePlan> plan_upgrade(const std::string& data, const DataFormat& wanted);

// Takes a snapshot if a format changes, and records the new ones. The name of that snapshot, or empty. The
// caller has held the lock of the log since before the plan. DISK_FULL, IO_FAILED: the state is as it was.
[[nodiscard]] Result<std::string> upgrade_data(const std::string& data, const UpgradePlan& plan,
                                               std::int64_t now_ms);

}  // namespace ez::storage
