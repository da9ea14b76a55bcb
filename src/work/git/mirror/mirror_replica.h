// MirrorReplica: all mirrors of a cluster's leader, for one term. A folder that is no mirror is left alone.
//
// Threads and errors: as in replicated_mirror.h, whose calls these are.
#pragma once

#include <memory>

#include "git/mirror/replicated_mirror.h"

namespace ez::agents {

class MirrorReplica {
 public:
  // Store and cancellation outlive it.
  MirrorReplica(MirrorStore& store, std::string root, const Cancellation& stopping)
      : store_(store), root_(std::move(root)), stopping_(stopping) {}

  [[nodiscard]] Status restore(const std::string& folder);
  [[nodiscard]] Status keep(const std::string& folder, const std::vector<std::string>& commits,
                            MirrorScope scope);
  [[nodiscard]] Status forget(const std::string& folder);
  // These two go on after an error, and give the first one.
  // Restores and keeps every mirror that is stored or here.
  [[nodiscard]] Status synchronize();
  [[nodiscard]] Status compact(std::int64_t oldest_run_ms);
  // The mirrors whose last restore failed, by name. Does not block.
  [[nodiscard]] std::map<std::string, Error> unrestored();

 private:
  // Null: it is no mirror. Shared, because compact() drops those that nobody uses and nothing is stored for.
  [[nodiscard]] std::shared_ptr<ReplicatedMirror> find(const std::string& folder);

  MirrorStore& store_;
  const std::string root_;
  const Cancellation& stopping_;
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<ReplicatedMirror>> mirrors_;  // by name
  std::map<std::string, Error> unrestored_;
};

}  // namespace ez::agents
