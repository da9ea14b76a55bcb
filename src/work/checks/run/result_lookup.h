// One command's use of the store: it takes a stored result, or runs and leaves its own.
//
// Threads: one at a time.
#pragma once

#include "checks/run/check_memory.h"
#include "checks/run/verdict_key.h"

namespace ez::agents::checks {

class ResultLookup {
 public:
  // Waits when the same command is running and its result might serve. Without a key, nothing is stored.
  ResultLookup(const Job& job, const CheckedTree& tree, const std::optional<VerdictKey>& key,
               ResultRequest request);
  ResultLookup(const Job& job, const CheckedTree& tree, const CheckCommand& command);
  ~ResultLookup() { unlock(); }
  ResultLookup(const ResultLookup&) = delete;
  ResultLookup& operator=(const ResultLookup&) = delete;

  // Null: the command has to run.
  [[nodiscard]] const StoredResult* known() const { return serves_ && !compares_ ? &*stored_ : nullptr; }
  // Where only that keeps a failure from being known(), has its failed tests run again.
  void repeat_failures(const std::function<CheckRun(const TestList&)>& run_only);
  // Tells the verdict, if it rests on what another run has stored.
  void report_reuse() const;

  // Calls `command`, which runs it in that place. True: it has called git, and so may depend on history,
  // which no key holds. Every git command reads HEAD; the sandbox gets a copy of that file, which is watched.
  bool observe(Workplace& place, const std::function<void()>& command);
  // The same for a check, whose result is then shared with nobody.
  [[nodiscard]] CheckRun run(Workplace& place, const RunInPlace& check);
  void narrow(ResultScope to, std::string why) { made_.narrow(to, std::move(why)); }
  // Once, after the last of those. It wakes the requests that wait.
  void keep(CheckRun ran, std::map<std::string, std::string> rewrites = {});
  // In the store; empty: it has none.
  [[nodiscard]] const std::string& key() const { return key_; }

 private:
  void choose_key(const CheckedTree& tree, const VerdictKey& key);
  void read_stored(const CheckedTree& tree);
  void compare_with_stored();
  void write(StoredResult result) const;
  void unlock();

  const Job job_;
  ResultRequest request_;
  const bool compares_;  // it runs in any case
  std::string key_;
  std::optional<FileLock> lock_;
  std::optional<StoredResult> stored_;
  bool serves_ = false;
  std::string why_missed_;  // empty: the command has not run on this tree
  StoredResult made_;
};

}  // namespace ez::agents::checks
