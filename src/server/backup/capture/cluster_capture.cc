// The stores of a cluster as of one moment. What the leader overwrites or removes later is saved first.
#include <unistd.h>

#include <algorithm>
#include <atomic>

#include "backup/capture/capture.h"
#include "backup/capture/small_files.h"
#include "backup/repository/folders.h"
#include "backup/repository/scratch_store.h"
#include "cluster/member/backing.h"
#include "cluster/member/change_tap.h"
#include "storage/shared_logs.h"

namespace ez::backup {
namespace {

constexpr int kObjectReadTries = 3;

// The parts of `keys` without leases, members, and the objects that the store may hold.
std::vector<cluster::KeyRange> lasting_ranges(cluster::KeyRange keys) {
  using cluster::KeyRange;
  std::vector<KeyRange> ranges;
  for (const KeyRange& gap : {KeyRange::below("alive/"), KeyRange::only("leader"), KeyRange::only("marked"),
                              KeyRange::below("member/"), KeyRange::below("object/"),
                              KeyRange::below("piece/"), KeyRange::only("pulse")}) {
    ranges.push_back({keys.from, std::min(keys.to, gap.from)});
    keys.from = std::max(keys.from, gap.to);
  }
  ranges.push_back(std::move(keys));
  std::erase_if(ranges, [](const KeyRange& range) { return range.from >= range.to; });
  return ranges;
}

// Followers write these too. They are consistent when they are read in the order of their keys.
bool has_many_writers(std::string_view key) {
  return key.starts_with("audit/") || key.starts_with("served/");
}

class ClusterCapture final : public cluster::ChangeWatcher {
 public:
  ClusterCapture(const Source& source, const std::string& scratch, cluster::Store& saved, Writer& writer)
      : source_(source), backing_(*source.cluster), scratch_(scratch), saved_(saved), writer_(writer) {}
  ~ClusterCapture() override { backing_.tap->watch(nullptr); }

  Status run() {
    EZ_ASSIGN(moment_, Moment::take(source_, [this] {
                backing_.tap->watch(this);
                return Status();
              }));
    // Not paced: each commit costs a read more until this is done.
    EZ_TRY(save_range(cluster::KeyRange::below("")));
    EZ_TRY(add_entries());
    // Snapshots first: they are replaced often.
    EZ_TRY(writer_.begin_part(kSnapshotsPart));
    EZ_TRY(add_objects("log/"));
    has_snapshots_ = true;
    EZ_TRY(writer_.begin_part(kObjectsPart));
    EZ_TRY(add_objects(""));
    backing_.tap->watch(nullptr);
    EZ_TRY(failure_);
    if (!source_.still_leads())
      return Error(Code::NotLeader, "this server cannot confirm that it still leads");
    EZ_TRY(writer_.begin_part(kRemovedPart));
    for (const auto& [name, file] : removed_) {
      if (is_wanted(name)) EZ_TRY(add_download({name}, file));
    }
    moment_.note_local_repositories(writer_.manifest().notes);
    return {};
  }

  void before_commit(const cluster::Transaction& transaction) override {
    if (has_entries_) return;
    for (const cluster::Entry& entry : transaction.puts) {
      if (!has_many_writers(entry.key)) remember(save_key(entry.key));
    }
    for (const cluster::KeyRange& keys : transaction.erases) {
      if (!has_many_writers(keys.from)) remember(save_range(keys));
    }
  }

  void before_remove(const std::string& object) override {
    if (is_done(object)) return;
    const std::string file = scratch_ + "/removed-" + std::to_string(++downloads_);
    const Result<bool> found = download(object, file);
    if (!found.ok()) return remember(found.error());
    const std::lock_guard lock(mutex_);
    if (*found) removed_.emplace(object, file);
  }

 private:
  // A failure ends the backup, never the change.
  void remember(const Status& status) {
    const std::lock_guard lock(mutex_);
    if (failure_.ok()) failure_ = status;
  }

  Status may_go_on() {
    if (source_.stopping()) return Error(Code::ShuttingDown, "the server stops");
    EZ_TRY(check_scratch_room(scratch_));
    const std::lock_guard lock(mutex_);
    return failure_;
  }

  // The first value that is saved counts. It follows one byte, so that "absent" can be saved too.
  Status save(const cluster::Entry& entry) {
    const std::lock_guard lock(saving_);
    if (has_entries_) return {};
    EZ_TRY(may_go_on());
    EZ_TRY(saved_.commit({.conditions = {{entry.key, ""}}, .puts = {{entry.key, "=" + entry.value}}}));
    return {};
  }

  Status save_key(const std::string& key) {
    EZ_ASSIGN(const std::string saved, saved_.get(key));
    if (!saved.empty() || lasting_ranges(cluster::KeyRange::only(key)).empty()) return {};
    EZ_ASSIGN(const std::string value, backing_.store->get(key));
    return save({key, value});
  }

  Status save_range(const cluster::KeyRange& keys) {
    for (const cluster::KeyRange& range : lasting_ranges(keys))
      EZ_TRY(each_entry(*backing_.store, range, [this](const cluster::Entry& entry) { return save(entry); }));
    return {};
  }

  Status add_entries() {
    {
      const std::lock_guard lock(saving_);
      has_entries_ = true;
    }
    EZ_TRY(writer_.begin_part(kEntriesPart));
    return each_entry(saved_, cluster::KeyRange::below(""), [this](const cluster::Entry& entry) {
      const std::string_view value = std::string_view(entry.value).substr(1);
      return value.empty() ? Status() : writer_.add_bytes(entry.key, value);
    });
  }

  [[nodiscard]] bool is_done(const std::string& object) const {
    return has_snapshots_ && object.starts_with("log/");
  }

  // The object "cluster" ties a bucket to its cluster; a restored one gets its own.
  [[nodiscard]] bool is_wanted(std::string_view name) const {
    if (name == "cluster" || name.starts_with("trial/") || name.ends_with('/')) return false;
    if (!name.starts_with(storage::kSharedLogs)) return true;
    name.remove_prefix(sizeof storage::kSharedLogs - 1);
    return moment_.knows_attempt(name.substr(0, name.rfind('/')));
  }

  // False: it is gone.
  Result<bool> download(const std::string& object, const std::string& file) {
    for (int tries = 1;; ++tries) {
      EZ_TRY(may_go_on());
      const Status got = backing_.objects->get_file(object, file);
      if (got.ok() || got.error().code() == Code::BlobNotFound) return got.ok();
      if (!got.error().retry() || tries == kObjectReadTries) return got.error();
    }
  }

  Status add_download(Item item, const std::string& path) {
    EZ_ASSIGN(const UniqueFd file, open_if_present(path));
    ::unlink(path.c_str());
    item.bytes = static_cast<std::uint64_t>(::lseek(file.get(), 0, SEEK_END));
    return writer_.add_contents(std::move(item), file.get());
  }

  Status add_objects(const std::string& prefix) {
    const std::string file = scratch_ + "/object";
    return each_object(*backing_.objects, prefix, [&](const storage::ObjectInfo& object) -> Status {
      if (is_done(object.name) || !is_wanted(object.name)) return writer_.pace()();
      const Item item{object.name, object.bytes, static_cast<std::uint64_t>(object.put_ms)};
      EZ_ASSIGN(const bool unchanged, writer_.add_unchanged(item));
      if (unchanged) return {};
      EZ_ASSIGN(const bool found, download(object.name, file));
      return found ? add_download(item, file) : Status();
    });
  }

  const Source& source_;
  cluster::Backing& backing_;
  const std::string& scratch_;
  cluster::Store& saved_;
  Writer& writer_;
  Moment moment_;
  std::atomic<bool> has_entries_{false}, has_snapshots_{false};
  std::atomic<std::uint64_t> downloads_{0};
  std::mutex saving_;
  std::mutex mutex_;  // guards the next two while the tap calls
  Status failure_;
  std::map<std::string, std::string> removed_;  // the file with each object
};

}  // namespace

Status capture_cluster(const Source& source, const std::string& scratch, Writer& writer) {
  EZ_ASSIGN(const auto saved, open_scratch_store(scratch + "/entries"));
  EZ_TRY(ClusterCapture(source, scratch, *saved, writer).run());
  if (source.has_cluster_key)
    writer.manifest().notes.emplace_back("Not included: the cluster key, which a restore needs.");
  std::vector<std::string> skipped;
  EZ_ASSIGN(SmallFiles settings, read_small_files(source.data, skipped));
  std::erase_if(settings, [](const auto& file) { return !file.first.ends_with(".yaml"); });
  return add_small_files(writer, settings);
}

}  // namespace ez::backup
