// ChangeTap: tells a watcher what this process is about to overwrite or remove in the cluster's stores. Only
// the leader writes, so a backup that saves the former contents sees the stores as of one moment.
// Thread-safe.
#pragma once

#include <memory>
#include <mutex>
#include <shared_mutex>

#include "cluster/store/store.h"
#include "storage/object_store.h"

namespace ez::cluster {

// Called on the writer's thread. It may read the stores, but not change them.
class ChangeWatcher {
 public:
  virtual ~ChangeWatcher() = default;
  virtual void before_commit(const Transaction& transaction) = 0;
  virtual void before_remove(const std::string& object) = 0;
};

class ChangeTap {
 public:
  // Replaces both stores by wrappers, which share the tap.
  [[nodiscard]] static std::shared_ptr<ChangeTap> attach(std::unique_ptr<Store>& store,
                                                         std::unique_ptr<storage::ObjectStore>& objects);
  // Waits for the changes in progress. Null: nobody watches.
  void watch(ChangeWatcher* watcher);

 private:
  class TappedStore;
  class TappedObjects;
  struct Lane {
    [[nodiscard]] std::shared_lock<std::shared_mutex> begin_change();

    std::mutex gate;  // keeps overlapping changes from starving watch()
    std::shared_mutex changing;
    ChangeWatcher* watcher = nullptr;
  };

  // Apart, so that no commit waits for a watcher that reads from a slow bucket.
  Lane commits_, removals_;
};

}  // namespace ez::cluster
