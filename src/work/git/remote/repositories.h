// Repositories: gives each item of a worker a repository on this machine.
//
// Where the server's own folder is here, the item works in it. Otherwise it works in a cache (cache.h), and
// its result is not given before the server has the commits that it names. Threads: any number at once.
#pragma once

#include <map>
#include <mutex>
#include <optional>

#include "git/mirror/repository_upkeep.h"
#include "git/remote/repository_client.h"
#include "protocol/task_result.h"

namespace ez::agents {

class Repositories {
 public:
  using Work = std::function<protocol::TaskResult(const protocol::WorkItem&)>;

  // `root`: the folder of the caches.
  Repositories(std::unique_ptr<http::Client> client, std::string root);

  // Calls `work` with the item as it reads here; for a merge again when the branch has moved meanwhile.
  [[nodiscard]] protocol::TaskResult run(const protocol::WorkItem& item, const Cancellation& cancel,
                                         const Work& work);

 private:
  [[nodiscard]] Result<protocol::TaskResult> run_anywhere(protocol::WorkItem item,
                                                          const RepositoryClient& server, const Work& work);
  [[nodiscard]] std::optional<bool> is_shared(const std::string& key);
  void note_shared(const std::string& key, bool shared);

  const std::unique_ptr<http::Client> client_;
  const std::string root_;
  std::mutex mutex_;
  std::map<std::string, bool> shared_;  // by repository: the server's folder is here
  RepositoryUpkeep upkeep_;
};

}  // namespace ez::agents
