#include "storage/data_upgrade.h"

#include "security/crypto/private_file.h"
#include "storage/data_snapshots.h"

namespace ez::storage {
namespace {

constexpr std::size_t kUpgradeSnapshotsKept = 2;

// Those of downgrades stay: they hold the only copy of what was undone.
Status prune_upgrade_snapshots(const std::string& data) {
  EZ_ASSIGN(auto snapshots, list_data_snapshots(data));
  std::erase_if(snapshots,
                [](const DataSnapshot& snapshot) { return !snapshot.name.ends_with(kBeforeUpgrade); });
  for (std::size_t i = 0; i + kUpgradeSnapshotsKept < snapshots.size(); ++i)
    EZ_TRY(remove_data_snapshot(data, snapshots[i].name));
  return {};
}

}  // namespace

Result<UpgradePlan> plan_upgrade(const std::string& data, const DataFormat& wanted) {
  EZ_ASSIGN(const std::string restoring, unfinished_restore(data));
  if (!restoring.empty()) {
    return Error(Code::DataDirUnusable, "the downgrade of " + data + " to " + restoring + " was interrupted",
                 "Finish it: ez downgrade --yes");
  }
  UpgradePlan plan;
  plan.wanted = wanted;
  EZ_ASSIGN(plan.found, read_data_format(data));
  if (is_newer(plan.found, wanted)) {
    return Error(
        Code::VersionBarrier,
        data + " was written by " + writer_text(plan.found) + ", in formats that this ez does not know",
        "Use that ez, or go back to the snapshot from before it: ez downgrade");
  }
  if (!security::is_absent(data + "/log")) plan.changes = format_changes(plan.found, wanted);
  return plan;
}

Result<std::string> upgrade_data(const std::string& data, const UpgradePlan& plan, std::int64_t now_ms) {
  std::string name;
  if (!plan.changes.empty()) {
    const Result<std::string> taken = take_data_snapshot(data, kBeforeUpgrade, now_ms);
    if (!taken.ok()) {
      return Error(taken.error().code(),
                   "no snapshot before the upgrade: " + std::string(taken.error().message()),
                   "Mend that, or make a backup of your own and run: ez upgrade --no-snapshot");
    }
    name = *taken;
    EZ_TRY(prune_upgrade_snapshots(data));
  }
  if (plan.found.version != plan.wanted.version || plan.found.parts != plan.wanted.parts)
    EZ_TRY(write_data_format(data, plan.wanted));
  return name;
}

}  // namespace ez::storage
