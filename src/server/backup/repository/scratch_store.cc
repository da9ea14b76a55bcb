#include "backup/repository/scratch_store.h"

#include <mutex>

#include "storage/sqlite.h"

namespace ez::backup {
namespace {

constexpr std::size_t kEntriesPerPage = 32;

class ScratchStore final : public cluster::Store {
 public:
  explicit ScratchStore(std::unique_ptr<storage::Database> database) : database_(std::move(database)) {}

  Result<std::vector<cluster::Entry>> range(const cluster::KeyRange& keys, std::size_t limit) override {
    const std::lock_guard lock(mutex_);
    EZ_ASSIGN(auto select,
              database_->prepare("SELECT key, value FROM entries WHERE key >= ? AND key < ? ORDER BY key"));
    select.bind(1, keys.from).bind(2, keys.to);
    std::vector<cluster::Entry> entries;
    while (entries.size() < limit) {
      EZ_ASSIGN(const bool found, select.step());
      if (!found) break;
      entries.push_back({std::string(select.text(0)), std::string(select.blob(1))});
    }
    return entries;
  }

  Result<bool> commit(const cluster::Transaction& transaction) override {
    const std::lock_guard lock(mutex_);
    for (const cluster::Entry& condition : transaction.conditions) {
      EZ_ASSIGN(const std::string present, get(condition.key));
      if (present != condition.value) return false;
    }
    for (const cluster::KeyRange& keys : transaction.erases) {
      EZ_ASSIGN(auto erase, database_->prepare("DELETE FROM entries WHERE key >= ? AND key < ?"));
      EZ_TRY(erase.bind(1, keys.from).bind(2, keys.to).run());
    }
    EZ_ASSIGN(auto put, database_->prepare("INSERT OR REPLACE INTO entries VALUES(?, ?)"));
    for (const cluster::Entry& entry : transaction.puts)
      EZ_TRY(put.bind(1, entry.key).bind_blob(2, entry.value).run());
    return true;
  }

  Result<cluster::LeaseId> grant(std::chrono::seconds) override { return cluster::LeaseId{1}; }
  Result<bool> renew(cluster::LeaseId) override { return true; }
  Status revoke(cluster::LeaseId) override { return {}; }
  void watch(const std::string&, const std::function<void()>&, const Cancellation&) override {}
  Status compact() override { return {}; }

 private:
  std::recursive_mutex mutex_;
  const std::unique_ptr<storage::Database> database_;
};

}  // namespace

Result<std::unique_ptr<cluster::Store>> open_scratch_store(const std::string& path) {
  EZ_ASSIGN(auto database,
            storage::Database::open(path, storage::Database::Mode::kReadWrite, Code::IoFailed));
  EZ_TRY(database->execute("PRAGMA synchronous=OFF; CREATE TABLE entries(key TEXT PRIMARY KEY, value BLOB)"));
  return std::unique_ptr<cluster::Store>(std::make_unique<ScratchStore>(std::move(database)));
}

Status each_entry(cluster::Store& store, cluster::KeyRange keys,
                  const std::function<Status(const cluster::Entry&)>& visit) {
  while (keys.from < keys.to) {
    EZ_ASSIGN(const auto page, store.range(keys, kEntriesPerPage));
    if (page.empty()) break;
    for (const cluster::Entry& entry : page) EZ_TRY(visit(entry));
    keys.from = cluster::KeyRange::only(page.back().key).to;
  }
  return {};
}

}  // namespace ez::backup
