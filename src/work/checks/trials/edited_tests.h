// The earlier tests that a piece of work edits or deletes: their places, their results in a run, and whether
// an earlier round of the job has had them accepted.
//
// Threads: one at a time.
#pragma once

#include <optional>

#include "checks/compare/findings.h"
#include "checks/reading/work_changes.h"
#include "checks/run/run_check.h"

namespace ez::agents::checks {

class EditedTests {
 public:
  using Edits = std::vector<const TestEdit*>;

  // Both outlive it.
  EditedTests(const Workplace& place, const WorkChanges& changes);
  EditedTests(const EditedTests&) = delete;
  EditedTests& operator=(const EditedTests&) = delete;

  [[nodiscard]] const std::vector<TestEdit>& all() const { return edits_; }
  // Null: the work has left it alone. `test` is one of `results`.
  [[nodiscard]] const TestEdit* edit_of(const TestResult& test, const TestResults& results) const;
  // With the place and the lines of the test of that title.
  [[nodiscard]] Finding at(Finding finding, const std::string& title) const;
  // With the place at which a test file has its name, if that is clear. It searches the whole tree.
  [[nodiscard]] Finding at_unedited(Finding finding, const TestResult& test) const;

  // Of a follow-up: the merged work that it continues. Nullopt: none.
  [[nodiscard]] const std::optional<WorkChanges>& accepted() const { return accepted_; }
  // Whether it is just as that work has left it.
  [[nodiscard]] bool is_accepted(const WorkFile& file) const;
  // Likewise for a test that would be a flag otherwise; noted() has these.
  [[nodiscard]] bool note_if_accepted(const std::string& title);
  [[nodiscard]] std::vector<std::string> noted() const { return {noted_.begin(), noted_.end()}; }

  // Of a revision of a pull request: whether the request's own agents added that test, so that its base loses
  // nothing by the edit. A written workflow may only delete such a test. noted_own() has these.
  [[nodiscard]] bool note_if_own(const std::string& title);
  [[nodiscard]] std::vector<std::string> noted_own() const { return {noted_own_.begin(), noted_own_.end()}; }
  // Whether there are such tests, and their earlier forms need not pass.
  [[nodiscard]] bool may_rewrite_own() const { return is_of_job_ && !own_.empty(); }

  // Of a goal's job: its edits of tests count as its own, and the goal's judge settles them. That leaves out
  // files in which it edits a person's tests, or one that fails in `before`.
  [[nodiscard]] Status leave_to_judge(const CheckRun& before);
  [[nodiscard]] bool is_left_to_judge(const WorkFile& file) const {
    return judged_files_.contains(file.path);
  }

  // The edits that can account for the failure of `earlier`, a run of the work with the earlier tests. Empty:
  // a test fails that the work has left alone.
  [[nodiscard]] Edits causes_of(const CheckRun& earlier, const CheckRun& work) const;
  // The titles of the edits that a reviewer may settle. What failed before the work is not among them.
  [[nodiscard]] std::set<std::string> open_to_review(const CheckRun& before, const CheckRun& work) const;

 private:
  void find_own_edits(const Value::List& request_work);
  [[nodiscard]] Edits titled(const std::string& title) const;
  [[nodiscard]] bool is_accepted(const std::string& title) const;

  const std::string verify_;
  const bool is_of_job_;
  const Git& git_;
  const ProtectedPaths paths_;
  const WorkChanges& changes_;
  const std::vector<TestEdit> edits_;
  std::map<std::string, Edits> by_title_;
  std::multimap<std::string_view, const TestEdit*> by_name_;
  std::optional<WorkChanges> accepted_;
  std::map<std::string, std::vector<std::string>> accepted_bodies_;  // by title
  std::map<std::string, std::string> accepted_files_;                // mode and blob, by path
  std::set<std::string> noted_;
  std::set<std::string> own_;  // titles of edits
  std::set<std::string> noted_own_;
  std::set<std::string> judged_files_;
};

}  // namespace ez::agents::checks
