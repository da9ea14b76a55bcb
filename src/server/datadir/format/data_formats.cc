#include "datadir/format/data_formats.h"

#include <filesystem>

#include "base/clock.h"
#include "core/state.h"
#include "log/disk_posix.h"
#include "log/format.h"
#include "queue/embedded/record.h"
#include "storage/data_upgrade.h"
#include "telemetry/log.h"

namespace ez::datadir {

// A database is listed from its second schema on; tests/e2e/test_upgrade.py compares this with the files.
std::map<std::string, std::int64_t> data_formats() {
  return {{"commands", core::kSemantics},
          {"log", log::format::kVersion},
          {"queue", queue::kRecordFormat},
          {"forge-tokens", 2},
          {"history.db", 2}};
}

Status check_restore_finished(const std::string& data) {
  std::error_code failed;
  if (!std::filesystem::exists(data + kUnfinishedRestoreFile, failed)) return {};
  return Error(Code::DataDirUnusable, "the restore into " + data + " has not finished",
               "Run the same `ez restore` again.");
}

Status prepare_data_directory(const std::string& data, const std::string& version) {
  std::error_code failed;
  std::filesystem::create_directories(data, failed);
  if (failed) return Error(Code::DataDirUnusable, "create " + data + ": " + failed.message());
  EZ_ASSIGN(const auto lock, log::posix_disk().lock_existing(data + "/log/LOCK"));
  EZ_ASSIGN(const storage::UpgradePlan plan, storage::plan_upgrade(data, {version, data_formats()}));
  EZ_ASSIGN(const std::string snapshot, storage::upgrade_data(data, plan, system_clock().now_ms()));
  if (!snapshot.empty())
    EZ_LOG(kInfo, "up", "formats change; ez downgrade goes back", {"snapshot", snapshot});
  return {};
}

Status check_data_readable(const std::string& data, const std::string& version) {
  EZ_TRY(check_restore_finished(data));
  EZ_ASSIGN(const storage::UpgradePlan plan, storage::plan_upgrade(data, {version, data_formats()}));
  for (const storage::FormatChange& change : plan.changes) {
    if (!plan.found.parts.empty() && change.part.ends_with(".db"))
      return Error(Code::WrongState, change.part + " of " + data + " has an older format", "Run: ez upgrade");
  }
  return {};
}

}  // namespace ez::datadir
