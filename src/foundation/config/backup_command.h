// What `ez backup` and `ez restore` do without a server. The command line fills it in; paths are absolute.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"

namespace ez::config {

inline constexpr std::int64_t kMaxKeptBackups = 1000;
inline constexpr std::size_t kShortestBackupKey = 32;

// Empty for an empty path. INVALID_ARGUMENT.
[[nodiscard]] Result<std::string> read_backup_key(const std::string& file);

struct BackupCommand {
  enum class Action : std::uint8_t { kTake, kList, kVerify, kRestore, kCopyKeys };
  Action action = Action::kTake;
  std::string location, data, key_file;
  std::string id;           // empty: the newest
  std::string keys_folder;  // with the files that an unencrypted backup leaves out
  std::string security_file, scratch;
  std::string cluster_url, blobs_url, cluster_key_file;
  std::int64_t keep = 0;  // 0: nothing is pruned
  bool full = false, before_upgrade = false, without_keys = false, partial = false;
};

}  // namespace ez::config
