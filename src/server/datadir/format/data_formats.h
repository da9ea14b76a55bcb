// The formats that this ez writes, and the step that a data directory takes before it is opened.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/result.h"

namespace ez::datadir {

[[nodiscard]] std::map<std::string, std::int64_t> data_formats();

inline constexpr char kUnfinishedRestoreFile[] = "/restore-unfinished";
// DATA_DIR_UNUSABLE while `ez restore` has not finished there.
[[nodiscard]] Status check_restore_finished(const std::string& data);

// Before a server opens the directory: see storage/data_upgrade.h. Also DATA_DIR_LOCKED.
[[nodiscard]] Status prepare_data_directory(const std::string& data, const std::string& version);
// Before a command only looks at it. WRONG_STATE when even that would convert a database.
[[nodiscard]] Status check_data_readable(const std::string& data, const std::string& version);

}  // namespace ez::datadir
