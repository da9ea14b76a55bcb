// What a worker knows of earlier checks: the machine's store of results, which commands use through
// result_lookup.h, and a few bounded hints of its own.
//
// Threads: any number at once.
#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <set>

#include "checks/run/built_files.h"
#include "checks/run/check_queue.h"
#include "checks/run/result_store.h"
#include "checks/run/run_check.h"

namespace ez::agents::checks {

class CheckMemory {
 public:
  // `environments`: the root of the worker's prepared environments.
  CheckMemory(const std::string& environments, decltype(MergeRequest::settle) merge_rules);

  ResultStore results;
  CheckQueue queue;
  const decltype(MergeRequest::settle) settle;  // for the tree of a joint check

  // Starts to watch a file; negative: that is not possible.
  [[nodiscard]] int watch_reads(const std::string& path) const;
  // Ends a watch. True also when it cannot be told.
  [[nodiscard]] bool was_read(int watch) const;

  // Of the job's task; null: nothing. The oldest go first.
  [[nodiscard]] std::shared_ptr<const BuiltFiles> built_by(const Job& job);
  void keep_built(const Job& job, std::shared_ptr<const BuiltFiles> built);

  [[nodiscard]] bool is_flaky(const std::string& repository);
  void add_flaky(const std::string& repository);
  // Whether the script was quick when it last ran.
  [[nodiscard]] bool is_quick(std::string_view script);
  void set_quick(std::string_view script, bool quick);

 private:
  const UniqueFd inotify_;  // one for all checks, because a user may have only a few
  std::mutex mutex_;
  std::deque<std::pair<std::string, std::shared_ptr<const BuiltFiles>>> built_;  // the newest first
  std::set<std::string> flaky_;
  std::set<std::size_t> quick_;  // hashes of scripts
};

// Tells builds of ez apart, whose hooks, readers and stored bytes may differ.
[[nodiscard]] const std::string& build_stamp();
// Tells the job's run, under this build, from all others.
[[nodiscard]] std::string run_key(const Job& job);
// Whether this worker has seen a check of the job's repository both fail and pass on one tree.
[[nodiscard]] bool has_been_flaky(const Job& job);
void note_flaky(const Job& job);

}  // namespace ez::agents::checks
