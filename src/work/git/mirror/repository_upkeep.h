// RepositoryUpkeep: the thread that removes old branches of runs and packs references and objects, so that no
// attempt or merge does. docs/operate/deploy.md states the rules.
//
// Threads: any.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "git/workspace/packed_refs.h"

namespace ez::agents {

// All functions may be empty; a worker knows nothing of runs.
struct UpkeepOptions {
  std::string root;  // of ez's own repositories; any other is a person's, and keeps all unmerged work
  std::function<Result<RepositoryUse>(const std::string& repository)> use;
  std::function<bool(const std::string& run)> is_kept;  // live, or in the history
  std::chrono::milliseconds keep_unmerged{};            // of the other runs
  std::function<void()> before_packing;
  std::function<void(const std::string& repository, const Error&)> failed;
};

class RepositoryUpkeep {
 public:
  ~RepositoryUpkeep() { stop(); }
  // Only the first call counts.
  void start(UpkeepOptions options);
  void stop();
  // A run has used it: the next pass looks at its branches.
  void note(const std::string& repository);

 private:
  using Time = std::chrono::steady_clock::time_point;
  struct Watched {
    Time used;
    Time clean_at;
  };
  void work();
  [[nodiscard]] std::map<std::string, Watched> wait_for_pass();
  [[nodiscard]] Status tend_branches(const std::string& repository, bool cleans);
  [[nodiscard]] Status clean(const Git& git, bool is_own, const AskUse& ask) const;
  void pack_all(bool idle_too) const;
  void report(const std::string& repository, const Status& status) const;

  UpkeepOptions options_;
  Cancellation stopping_;
  std::mutex mutex_;  // for what follows
  std::condition_variable changed_;
  std::map<std::string, Watched> watched_;
  bool has_new_ = true;
  std::thread thread_;
};

}  // namespace ez::agents
