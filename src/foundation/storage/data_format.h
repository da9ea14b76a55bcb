// <data>/format.json: which ez took a data directory over, and the versions of the formats that it writes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::storage {

inline constexpr char kDataFormatFile[] = "format.json";
inline constexpr char kInventoryFile[] = "inventory.json";  // datadir/integrity/inventory.h

// Both are empty for a directory without the file.
struct DataFormat {
  std::string version;
  std::map<std::string, std::int64_t> parts;
};

struct FormatChange {
  std::string part;
  std::int64_t from = 0;  // 0: not recorded
  std::int64_t to = 0;    // 0: a part that this ez does not know
};

[[nodiscard]] std::vector<FormatChange> format_changes(const DataFormat& from, const DataFormat& to);
// Some part of `format` is beyond what `other` has.
[[nodiscard]] bool is_newer(const DataFormat& format, const DataFormat& other);
// "ez 0.2.0", or "an earlier ez".
[[nodiscard]] std::string writer_text(const DataFormat& format);

// DATA_DIR_UNUSABLE: the file is not understood. IO_FAILED.
[[nodiscard]] Result<DataFormat> read_data_format(const std::string& folder);
// Whole and durable. IO_FAILED, DISK_FULL.
[[nodiscard]] Status write_data_format(const std::string& folder, const DataFormat& format);

}  // namespace ez::storage
