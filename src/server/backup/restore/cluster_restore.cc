#include "backup/restore/cluster_restore.h"

#include <unistd.h>

#include "backup/repository/folders.h"
#include "backup/repository/scratch_store.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/sha256.h"
#include "cluster/objects/store_objects.h"
#include "core/state.h"
#include "datadir/integrity/fault.h"
#include "security/crypto/primitives.h"

namespace ez::backup {
namespace {

constexpr char kCharterEntry[] = "cluster";

}  // namespace

Result<std::string> ClusterTarget::contents(const Item& item) const {
  std::string bytes;
  EZ_TRY(work_.read(item, [&bytes](std::string_view piece) {
    bytes += piece;
    return Status();
  }));
  return bytes;
}

Status ClusterTarget::read_charter() {
  const auto entries = work_.manifest.parts.find(kEntriesPart);
  for (std::size_t i = 0; entries != work_.manifest.parts.end() && i < entries->second.size(); ++i) {
    EZ_ASSIGN(const auto items, work_.repository.read_page(entries->second[i]));
    const auto found = std::ranges::find(items, kCharterEntry, &Item::name);
    if (found == items.end()) continue;
    EZ_ASSIGN(backing_.charter.value, contents(*found));
    EZ_ASSIGN(charter_, parse_json(backing_.charter.value));
    const std::string& key_file = work_.command.cluster_key_file;
    EZ_ASSIGN(backing_.secret, cluster::secret_of_cluster(key_file, charter_.string_or("salt", "")));
    if (sha256_hex(backing_.secret) == charter_.string_or("key_check", "")) return {};
    return Error(Code::ClusterMismatch,
                 key_file.empty() ? "the backup needs the key of its cluster"
                                  : "--cluster-key is not what the cluster was founded with",
                 "Give the same --cluster-key as the members had.");
  }
  return Error(Code::BackupDamaged, "the backup lacks the entry `cluster` of the store");
}

Result<bool> ClusterTarget::claim(bool was_filled) {
  const config::BackupCommand& command = work_.command;
  EZ_ASSIGN(backing_, cluster::Backing::connect({command.cluster_url, command.blobs_url,
                                                 command.cluster_key_file, command.data, core::kSemantics}));
  EZ_TRY(read_charter());
  const cluster::Entry mark{cluster::kRestoringEntry, work_.manifest.id + " " + backing_.blobs_shown};
  EZ_ASSIGN(const std::string unfinished, backing_.store->get(mark.key));
  if (unfinished == mark.value) return true;
  if (!unfinished.empty()) {
    return Error(Code::ClusterMismatch,
                 backing_.store_shown + " holds an unfinished restore of " + printable(unfinished),
                 "Repeat it with that --id and the same --blobs, or restore into a new schema or name.");
  }
  EZ_ASSIGN(const std::string present, backing_.store->get(kCharterEntry));
  if (const auto opened = parse_json(present);
      was_filled && opened.ok() && opened->string_or("restored_from", "") == work_.manifest.id)
    return false;
  const auto occupied = [](const std::string& place) {
    return Error(Code::ClusterMismatch, place + " is not empty",
                 "Restore into a new schema, name or prefix. Nothing was changed.");
  };
  EZ_ASSIGN(const auto entries, backing_.store->range(cluster::KeyRange::below(""), 1));
  if (!entries.empty()) return occupied(backing_.store_shown);
  EZ_ASSIGN(const auto objects, backing_.objects->list("", ""));
  if (!objects.empty()) return occupied(backing_.blobs_shown);
  EZ_ASSIGN(const bool claimed,
            backing_.store->commit({.conditions = {{kCharterEntry, ""}, {mark.key, ""}}, .puts = {mark}}));
  if (!claimed) return occupied(backing_.store_shown);
  return true;
}

Status ClusterTarget::put_entry(const Item& item) {
  if (item.name == kCharterEntry) return {};
  EZ_ASSIGN(const std::string value, contents(item));
  EZ_TRY(backing_.store->commit({.conditions = {{kCharterEntry, ""}}, .puts = {{item.name, value}}}));
  EZ_ASSIGN(const std::string stored, backing_.store->get(item.name));
  return stored == value ? Status() : Error(Code::ClusterMismatch, "something else writes to the store");
}

Status ClusterTarget::put_object(const Item& item, const std::string& file) {
  EZ_TRY(work_.write_file(item, file));
  EZ_TRY(backing_.objects->put_file(item.name, file));
  ::unlink(file.c_str());
  EZ_TRY(backing_.objects->get_file(item.name, file));
  return work_.compare_file(item, file);
}

Status ClusterTarget::fill(const std::string& data) {
  EZ_ASSIGN(const ScratchFolder scratch, ScratchFolder::create(data));
  return work_.unpack([&](const std::string& part, const Item& item) {
    if (part == kEntriesPart) return put_entry(item);
    if (part == kObjectsPart || part == kSnapshotsPart || part == kRemovedPart)
      return put_object(item, scratch.path() + "/object");
    return work_.put_below(data, item);
  });
}

Status ClusterTarget::open_for_members() {
  charter_.set("id", sha256_hex(security::random_bytes(32)).substr(0, 16));
  charter_.set("restored_from", work_.manifest.id);
  charter_.set("blobs", backing_.blobs_shown);
  EZ_ASSIGN(const bool opened,
            backing_.store->commit({.conditions = {{kCharterEntry, ""}},
                                    .puts = {{kCharterEntry, to_json(charter_)}},
                                    .erases = {cluster::KeyRange::only(cluster::kRestoringEntry)}}));
  return opened ? Status() : Error(Code::ClusterMismatch, "something else writes to the store");
}

Status ClusterTarget::rehearse(const std::string& data) {
  EZ_ASSIGN(backing_.store, open_scratch_store(data + "/store"));
  backing_.objects = cluster::objects_in(*backing_.store, system_clock(), system_random());
  EZ_TRY(fill(data));
  if (work_.damaged > 0) return {};
  EZ_TRY(read_charter());
  Status examined = examine_cluster(work_, backing_, data);
  if (examined.ok()) return examined;
  for (const Code code :
       {Code::MasterKeyInvalid, Code::SecurityConfigInvalid, Code::DiskFull, Code::CallCancelled}) {
    if (examined.error().code() == code) return examined;
  }
  work_.say(storage::DataVerdict::kBad, "cluster", datadir::named_message(examined.error()));
  return {};
}

}  // namespace ez::backup
