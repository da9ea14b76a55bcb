// Which hunks to undo next. One passing run shows a whole group to be untested, so hunks that are likely to
// be are undone together. A hunk counts as tested only by a run of its own, and so does a linked hunk as
// untested: a function that is undone with its caller is not missed. Pure.
#pragma once

#include <deque>
#include <optional>
#include <vector>

namespace ez::agents::checks {

enum class HunkVerdict { kUntried, kTested, kUntested, kUnknown };

struct HunkTrial {
  std::vector<std::size_t> hunks;
  bool narrow = false;  // only the tests that failed before the work are run
};

class HunkSearch {
 public:
  // `suspect`: for each hunk, whether it is likely to be untested.
  // `linked`: as HunkSet::linked().
  HunkSearch(const std::vector<bool>& suspect, std::vector<bool> linked, bool narrow);

  // Before any trial: the check is known to pass with all hunks undone.
  void record_pass_without_all();

  // Nullopt: there is none until a running trial is recorded. `full`: a narrow one is not worth its time.
  [[nodiscard]] std::optional<HunkTrial> next(bool full);
  void record(const HunkTrial& trial, HunkVerdict verdict);
  [[nodiscard]] const std::vector<HunkVerdict>& verdicts() const { return verdicts_; }

 private:
  bool narrow_;
  std::vector<bool> linked_;
  std::vector<HunkVerdict> verdicts_;
  std::deque<std::size_t> singles_;
  std::vector<std::size_t> suspects_;            // the first group
  std::vector<std::size_t> pool_;                // that no narrow trial has noticed
  std::vector<std::vector<std::size_t>> parts_;  // of groups that failed; the last one is next
};

}  // namespace ez::agents::checks
