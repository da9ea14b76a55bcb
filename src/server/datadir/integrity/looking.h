// Looks at the files of a data directory that leave no trace in it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "storage/sqlite.h"

namespace ez::datadir {

// Null when the file is absent or has no tables.
[[nodiscard]] Result<std::unique_ptr<storage::Database>> look_into_database(const std::string& data,
                                                                            std::string_view name,
                                                                            bool server_runs);
[[nodiscard]] Status each_database_row(storage::Database& database, std::string_view sql,
                                       const std::function<void(const storage::Statement&)>& visit);
// The first column of the last row; 0 without rows.
[[nodiscard]] Result<std::int64_t> database_number(storage::Database& database, std::string_view sql);

// Sorted; none when the folder cannot be read.
[[nodiscard]] std::vector<std::string> folder_entries(const std::string& folder);
// The runs that have logs of attempts, each with its folder below `data`.
[[nodiscard]] std::map<RunId, std::string> attempt_log_folders(const std::string& data);
// Below the data directory.
[[nodiscard]] std::string blob_file_name(std::string_view sha256);
// The index of the oldest snapshot of the log; 0 without one.
[[nodiscard]] std::int64_t oldest_log_snapshot(const std::string& data);

}  // namespace ez::datadir
