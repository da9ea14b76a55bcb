// A log directory that is looked at and not changed: for the commands that read while no server runs.
//
// It replays what is there and then says that it leads, so that an engine above it answers; every append is
// refused with NOT_LEADER, and it has no snapshots to write. Threads as log.h says.
#pragma once

#include <memory>
#include <string>

#include "base/result.h"
#include "log/disk.h"
#include "log/log.h"

namespace ez::log {

// DATA_DIR_LOCKED: another process writes it. DATA_DIR_UNUSABLE, LOG_DAMAGED, LOG_FORMAT_NEWER, IO_FAILED.
// The disk outlives the log. Nothing is locked afterwards: a server may start on the directory at any time.
[[nodiscard]] Result<std::unique_ptr<Log>> open_read_only_log(Disk& disk, const std::string& directory);

}  // namespace ez::log
