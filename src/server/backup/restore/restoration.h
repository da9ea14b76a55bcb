// One restore or verification: what it reads from, and what it has found.
#pragma once

#include "backup/repository/repository.h"
#include "config/backup_command.h"
#include "storage/data_finding.h"

namespace ez::backup {

inline constexpr char kRestoredFromFile[] = "/restored-from";  // until the next start has audited it

struct Restoration {
  const config::BackupCommand& command;
  const Repository& repository;
  const Manifest& manifest;
  Pace pace;
  std::vector<storage::DataFinding> findings{};
  std::int64_t damaged = 0;  // items and pages of the index

  using Put = std::function<Status(const std::string& part, const Item& item)>;
  // Calls `put` for every item. BACKUP_DAMAGED becomes a finding, and the other items follow.
  [[nodiscard]] Status unpack(const Put& put);
  [[nodiscard]] Status read(const Item& item, const std::function<Status(std::string_view)>& take) const;
  // Not synced. After an error there is no such file.
  [[nodiscard]] Status write_file(const Item& item, const std::string& path) const;
  // Reads the file back. IO_FAILED when it differs.
  [[nodiscard]] Status compare_file(const Item& item, const std::string& path) const;
  // Both, below `root`.
  [[nodiscard]] Status put_below(const std::string& root, const Item& item) const;

  // The files that the backup left out, from the command's folder. INVALID_ARGUMENT: a key is another one.
  [[nodiscard]] Result<std::map<std::string, std::string>> supplied_files() const;

  void say(storage::DataVerdict verdict, std::string subject, std::string text, std::string advice = "");
  [[nodiscard]] bool is_sound() const;
};

// Into the command's empty data directory, and for a cluster its empty stores. False: damage was found, and
// no server can start on what was written.
[[nodiscard]] Result<bool> restore_backup(Restoration& work);
// Restores into a temporary folder, and examines the result.
[[nodiscard]] Status verify_backup(Restoration& work);

}  // namespace ez::backup
