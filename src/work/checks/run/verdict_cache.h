// The verdicts that this process has seen, in memory (ADR 175).
// Checks use it through verdict_turn.h.
//
// Bounds: kMaxVerdicts, each with at most kMaxCheckText of output, and kMaxCachedTestBytes of test
// results in all; the oldest goes first.
// Threads: any number at once.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "checks/run/built_files.h"
#include "checks/run/run_check.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxVerdicts = 2'048;
inline constexpr std::size_t kMaxCachedTestBytes = 64 << 20;
// No key holds the date, or all that is installed on the machine.
inline constexpr std::chrono::hours kVerdictAge{1};

struct KnownVerdict {
  CheckRun run;         // without coverage and artifacts
  std::string by;       // "r12/build", for the log
  std::string attempt;  // the run and the attempt's number
  std::chrono::steady_clock::time_point made;
};

// The latest verdict under one key, and the checks that are running to get one.
class VerdictSlot {
 public:
  explicit VerdictSlot(std::string task) : task_(std::move(task)) {}

  // VerdictKey::task of the check that asked first.
  [[nodiscard]] const std::string& task() const { return task_; }
  // A verdict that `serves`. Waits for one check that is running, as long as `may_wait`. Nullopt: the caller
  // runs the check, and then calls end().
  [[nodiscard]] std::optional<CheckRun> begin(const std::function<bool(const KnownVerdict&)>& serves,
                                              const std::function<bool()>& may_wait, std::string& by);
  // `verdict` replaces the earlier one, also when there is none: then nobody waits for the next run.
  void end(std::optional<KnownVerdict> verdict);
  void forget();
  // For a slot that holds only the tests of a tree. Null: it has none.
  [[nodiscard]] std::shared_ptr<const TestResults> tests();
  void keep_tests(std::shared_ptr<const TestResults> tests);

 private:
  const std::string task_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<KnownVerdict> verdict_;
  std::size_t running_ = 0;
  std::uint64_t ended_ = 0;
};

class VerdictCache {
 public:
  VerdictCache();

  // Shared, because a slot may leave the cache while its check runs.
  [[nodiscard]] std::shared_ptr<VerdictSlot> slot(const std::string& key, const std::string& task);
  // Before that slot gets a verdict with test results of that size.
  void make_room(const std::shared_ptr<VerdictSlot>& slot, std::size_t bytes);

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
  std::map<std::string, std::shared_ptr<VerdictSlot>> slots_;
  std::deque<std::string> order_;  // of slots_, the oldest first
  std::deque<std::pair<std::weak_ptr<VerdictSlot>, std::size_t>> with_tests_;
  std::size_t test_bytes_ = 0;
  std::deque<std::pair<std::string, std::shared_ptr<const BuiltFiles>>> built_;  // the newest first
  std::set<std::string> flaky_;
  std::set<std::size_t> quick_;  // hashes of scripts
};

// Tells the job's run from all others.
[[nodiscard]] std::string run_key(const Job& job);
// Whether this worker has seen a check of the job's repository both fail and pass on one tree.
[[nodiscard]] bool has_been_flaky(const Job& job);
void note_flaky(const Job& job);

}  // namespace ez::agents::checks
