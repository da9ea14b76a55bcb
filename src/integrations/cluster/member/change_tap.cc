#include "cluster/member/change_tap.h"

namespace ez::cluster {

class ChangeTap::TappedStore final : public Store {
 public:
  TappedStore(std::unique_ptr<Store> inner, std::shared_ptr<ChangeTap> tap)
      : inner_(std::move(inner)), tap_(std::move(tap)) {}

  Result<bool> commit(const Transaction& transaction) override {
    // Leased keys are signs of life, not data, and must not wait.
    if (transaction.lease != 0) return inner_->commit(transaction);
    const auto change = tap_->commits_.begin_change();
    if (tap_->commits_.watcher != nullptr) tap_->commits_.watcher->before_commit(transaction);
    return inner_->commit(transaction);
  }
  Result<std::vector<Entry>> range(const KeyRange& keys, std::size_t limit) override {
    return inner_->range(keys, limit);
  }
  Result<LeaseId> grant(std::chrono::seconds life) override { return inner_->grant(life); }
  Result<bool> renew(LeaseId lease) override { return inner_->renew(lease); }
  Status revoke(LeaseId lease) override { return inner_->revoke(lease); }
  void watch(const std::string& key, const std::function<void()>& changed,
             const Cancellation& stop) override {
    inner_->watch(key, changed, stop);
  }
  Status compact() override { return inner_->compact(); }

 private:
  const std::unique_ptr<Store> inner_;
  const std::shared_ptr<ChangeTap> tap_;
};

class ChangeTap::TappedObjects final : public storage::ObjectStore {
 public:
  TappedObjects(std::unique_ptr<storage::ObjectStore> inner, std::shared_ptr<ChangeTap> tap)
      : inner_(std::move(inner)), tap_(std::move(tap)) {}

  // A removal that began before the watch concerns an object that nothing names any more.
  Status remove(const std::string& name) override {
    if (const auto change = tap_->removals_.begin_change(); tap_->removals_.watcher != nullptr)
      tap_->removals_.watcher->before_remove(name);
    return inner_->remove(name);
  }
  Status put(const std::string& name, std::string_view bytes) override { return inner_->put(name, bytes); }
  Status put_file(const std::string& name, const std::string& path) override {
    return inner_->put_file(name, path);
  }
  Result<std::string> get(const std::string& name) override { return inner_->get(name); }
  Status get_file(const std::string& name, const std::string& path) override {
    return inner_->get_file(name, path);
  }
  Result<std::vector<storage::ObjectInfo>> list(const std::string& prefix,
                                                const std::string& after) override {
    return inner_->list(prefix, after);
  }

 private:
  const std::unique_ptr<storage::ObjectStore> inner_;
  const std::shared_ptr<ChangeTap> tap_;
};

std::shared_ptr<ChangeTap> ChangeTap::attach(std::unique_ptr<Store>& store,
                                             std::unique_ptr<storage::ObjectStore>& objects) {
  auto tap = std::make_shared<ChangeTap>();
  store = std::make_unique<TappedStore>(std::move(store), tap);
  objects = std::make_unique<TappedObjects>(std::move(objects), tap);
  return tap;
}

void ChangeTap::watch(ChangeWatcher* watcher) {
  // Removals first: an object that a watched commit gives up must not go unseen.
  for (Lane* lane : {&removals_, &commits_}) {
    const std::lock_guard gate(lane->gate);
    const std::lock_guard alone(lane->changing);
    lane->watcher = watcher;
  }
}

std::shared_lock<std::shared_mutex> ChangeTap::Lane::begin_change() {
  const std::lock_guard turn(gate);
  return std::shared_lock(changing);
}

}  // namespace ez::cluster
