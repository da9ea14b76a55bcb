#include "datadir/integrity/inventory_keeper.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/clock.h"
#include "base/shell_word.h"
#include "base/thread_name.h"
#include "datadir/integrity/mismatches.h"
#include "log/disk_posix.h"
#include "security/crypto/private_file.h"
#include "storage/data_format.h"
#include "storage/files.h"
#include "telemetry/log.h"

namespace ez::datadir {
namespace {

constexpr std::chrono::seconds kInventoryPause{1};

}  // namespace

InventoryKeeper::~InventoryKeeper() {
  if (!thread_.joinable()) return;
  stop_.cancel();
  thread_.join();
  const auto lock = log::posix_disk().lock_existing(data_ + "/log/LOCK");
  if (!lock.ok()) return;  // the next server has begun
  Inventory last = take_inventory(data_, usual_, Look::kAll);
  last.stopped = true;
  if (const Status written = note(std::move(last)); !written.ok())
    EZ_LOG(kWarning, "up", "the inventory is not written", {"error", written.error().to_string()});
}

Result<std::unique_ptr<log::Log>> InventoryKeeper::open_log(const std::string& name,
                                                            log::LocalLogOptions options) {
  FollowedLog& followed = logs_[name == logs_[0].name ? 0 : 1];
  options.durable_index = &followed.last;
  log::OpenReport report;
  EZ_ASSIGN(auto opened, log::open_local_log(log::posix_disk(), data_ + "/" + name, options, &report));
  if (report.torn_bytes > 0) {
    EZ_LOG(kWarning, "up",
           name == "log" ? "the log ended in an unfinished write, which was never acknowledged"
                         : "the queue's log ended in an unfinished write, which was never acknowledged",
           {"file", report.torn_file}, {"offset", report.torn_offset}, {"bytes", report.torn_bytes});
  }
  followed.last = report.last_index.value;
  followed.id = report.log_id;
  return opened;
}

void InventoryKeeper::add_logs(Inventory& inventory) const {
  for (const FollowedLog& followed : logs_) {
    if (followed.id != 0)
      inventory.stores[followed.name] = {std::to_string(followed.id),
                                         static_cast<std::int64_t>(followed.last)};
  }
}

Status InventoryKeeper::admit() {
  const auto noted = read_inventory(data_);
  Inventory found = take_inventory(data_, usual_, Look::kStart);
  add_logs(found);
  std::string refusal, only_way;
  for (const Fault& fault : find_mismatches(data_, noted, found)) {
    if (fault.weight != Fault::Weight::kBlocks) continue;
    refusal += (refusal.empty() ? "" : "; ") + fault.text;
    if (!fault.only_way.empty()) only_way = fault.only_way;
  }
  if (!refusal.empty()) {
    // Another server may just be making the directory.
    if (logs_[0].id == 0) EZ_TRY(log::posix_disk().lock_existing(data_ + "/log/LOCK"));
    return Error(Code::DataMismatch, data_ + " is not whole: " + refusal,
                 !only_way.empty()
                     ? only_way
                     : "Restore the whole directory from one backup. To go on with what is there, see "
                       "what is lost: ez recover --data " +
                           pasteable_word(data_));
  }
  const bool had_one = noted.ok() && noted->has_value();
  found.since_ms = had_one ? (*noted)->since_ms : system_clock().now_ms();
  if (const StoreMark* lessons = had_one ? (*noted)->find("knowledge.db") : nullptr;
      lessons != nullptr && found.find("knowledge.db") != nullptr)
    found.stores["knowledge.db"] = *lessons;  // not read at a start
  noted_ = std::move(found);
  // From here on the stores may be ahead of it. A full disk must not keep the server from making room.
  if (!had_one || write_inventory(data_, noted_).ok()) return {};
  const std::string path = data_ + "/" + storage::kInventoryFile;
  return ::unlink(path.c_str()) == 0 ? Status() : Status(storage::file_error("remove", path, errno));
}

void InventoryKeeper::begin() {
  // One that lags says nothing wrong, and the next round tries again.
  (void)note_running().ok();
  thread_ = std::jthread([this] {
    name_thread("ez-inventory");
    while (!stop_.wait_for(kInventoryPause)) (void)note_running().ok();
  });
}

Status InventoryKeeper::note_running() {
  Inventory next = noted_;
  for (const auto& [name, mark] : take_inventory(data_, usual_, Look::kGlance).stores) {
    std::int64_t& position = next.stores[name].position;
    // The head of the audit record may not be synced yet: it counts a round later.
    if (name == "audit") position = std::max(position, std::exchange(audit_seen_, mark.position));
  }
  return note(std::move(next));
}

Status InventoryKeeper::note(Inventory next) {
  next.since_ms = noted_.since_ms;
  add_logs(next);
  // What vanishes or breaks under a running server is still missed at the next start.
  for (const StoreKind& kind : store_kinds()) {
    const StoreMark* before = noted_.find(kind.name);
    const StoreMark* now = next.find(kind.name);
    if (before != nullptr && kind.weight == Fault::Weight::kBlocks &&
        (now == nullptr || !now->unreadable.empty()))
      next.stores[std::string(kind.name)] = *before;
  }
  // A directory that was removed or moved meanwhile is not made again.
  if (next == noted_ || security::is_absent(data_ + "/log/LOCK")) return {};
  EZ_TRY(write_inventory(data_, next));
  noted_ = std::move(next);
  return {};
}

}  // namespace ez::datadir
