#include "worker/goal/test_correction.h"

#include <algorithm>

#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "checks/reading/tree_edits.h"
#include "checks/run/clean_check.h"
#include "checks/trials/given_tests.h"
#include "orchestration/goal/access.h"
#include "worker/goal/roles.h"
#include "worker/goal/test_trials.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents {
namespace {

Result<std::string> arbiters_tree(const Workplace& place) {
  EZ_TRY(keep_secrets_out(place.workspace(), place.job().secrets));
  EZ_ASSIGN(const Commit now, place.job().host.workspaces.snapshot(place.workspace()));
  return now.id.empty() ? place.workspace().start() : now.id;
}

// Fixtures that another task has brought to the branch since `base` are no longer among the files to lay.
Result<std::string> with_landed_fixtures(const Git& git, const std::string& base,
                                         const protocol::GoalWork& goal) {
  const std::string head(goal.head);
  if (head.empty()) return base;
  const Value::List& fixtures = list_at(goal.test_files, "fixtures");
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, base, head));
  std::string entries;
  for (const Change& change : changes) {
    if (std::ranges::count(fixtures, Value(change.path)) != 0 ||
        orchestration::goals::is_access_file(change.path))
      entries += checks::index_entry(base, change.new_mode, change.new_blob, change.path);
  }
  return checks::edited_commit(git, base, base, std::move(entries));
}

class TestCorrection {
 public:
  TestCorrection(const Workplace& place, const DisputedTrees& trees)
      : place_(place), goal_(*place.item().goal), git_(*place.workspace().git()), trees_(trees) {}

  Result<Value> take() {
    EZ_ASSIGN(const std::string now, arbiters_tree(place_));
    EZ_ASSIGN(corrected_, with_test_changes(trees_.without_work, trees_.with_work, now));
    EZ_ASSIGN(const auto changes, checks::WorkChanges::read(git_, paths_, trees_.without_work, corrected_));
    if (changes.files().empty()) return Value();
    for (const checks::WorkFile& file : changes.files()) EZ_TRY(add_file(file.path, true));
    // A fixture lands only with a test.
    if (const std::string own(goal_.path); std::ranges::count(tests_, own, &WrittenTest::path) == 0)
      EZ_TRY(add_file(own, false));
    EZ_TRY(try_known_tests(place_, changes, corrected_, tests_));
    for (const WrittenTest& test : tests_) {
      for (const Value& asked : test.asked) EZ_TRY(take_verdict(test, asked));
    }
    EZ_ASSIGN(const std::string diff, git_.text({"diff-tree", "--patch", "--text", "--no-ext-diff",
                                                 "--no-textconv", trees_.without_work, corrected_}));
    return Value(
        Value::Map{{"files", files_}, {"verdicts", verdicts_}, {"diff", diff}, {"of_person", of_person_}});
  }

 private:
  [[nodiscard]] bool has_tests(const std::string& path) const {
    return std::ranges::count(list_at(goal_.test_files, "tests"), Value(path)) != 0;
  }

  [[nodiscard]] Result<std::string> with_test_changes(const std::string& commit, const std::string& from,
                                                      const std::string& to) const {
    EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git_, from, to));
    std::string entries;
    for (const Change& change : changes) {
      if (has_tests(change.path) || paths_.role_of(change.path) == checks::FileRole::kTest)
        entries += checks::index_entry(commit, change.new_mode, change.new_blob, change.path);
    }
    return checks::edited_commit(git_, commit, commit, std::move(entries));
  }

  Status add_file(const std::string& path, bool changed) {
    EZ_ASSIGN(Value file, checks::test_file_value(git_, trees_.base, corrected_, path));
    WrittenTest test{path, std::string(file.string_or("text", "")), "", {}};
    for (const Value& trial : goal_.trials) {
      if (trial.string_or("path", "") != path) continue;
      test.command = trial.string_or("script", "");
      test.asked.push_back(trial);
    }
    if (test.asked.empty() && has_tests(path))
      return Error(Code::CheckRefused, path + " belongs to another task; leave it as it was");
    if (!test.asked.empty()) tests_.push_back(std::move(test));
    file.set("changed", changed);
    files_.push_back(std::move(file));
    EZ_ASSIGN(const std::string by_person,
              git_.text({"--literal-pathspecs", "rev-list", "--max-count=1", "--no-merges", "--invert-grep",
                         "--grep=^Ez-Run: ", trees_.base, "--", path}));
    const bool is_approved =
        orchestration::goals::is_access_file(path) && path != orchestration::goals::kAccessFixture;
    of_person_ = of_person_ || (changed && (is_approved || !by_person.empty()));
    return {};
  }

  Status take_verdict(const WrittenTest& test, const Value& asked) {
    const std::string id(asked.string_or("requirement", "")), red(asked.string_or("failed_on", ""));
    Value verdict = member_at(test.verdicts, id);
    if (verdict.find("refused") != nullptr)
      return Error(Code::CheckRefused, "the correction is refused for " + id + ": " +
                                           std::string(verdict.string_or("refused", "")) + "\n" +
                                           shortened(test.printed, 2'000));
    if (verdict.bool_or("passes", false) && !red.empty()) {
      EZ_TRY(fails_on(red, test, asked));
      verdict.set("failed_on", red);
    }
    verdict.set("commit", trees_.base);
    verdict.set("check", member_at(asked, "check"));
    verdicts_.set(id, std::move(verdict));
    return {};
  }

  Status fails_on(const std::string& red, const WrittenTest& test, const Value& asked) {
    const std::string key = red + test.command;
    if (!earlier_runs_.contains(key)) {
      EZ_ASSIGN(const std::string commit, with_test_changes(red, red, corrected_));
      EZ_ASSIGN(earlier_runs_[key], run_on_commit(place_.job(), commit, test.command, kRequirementCheckTime));
    }
    const checks::CheckRun& ran = earlier_runs_[key];
    const checks::TestResults own{checks::tests_of_requirement(ran, asked)};
    if (own.tests.empty() ? !ran.passed() : own.count(checks::TestOutcome::kFailed) != 0) return {};
    return Error(Code::CheckRefused, "the corrected tests of " +
                                         std::string(asked.string_or("requirement", "")) +
                                         " pass before any work for it, on commit " + red.substr(0, 12));
  }

  const Workplace& place_;
  const protocol::GoalWork& goal_;
  const Git& git_;
  const DisputedTrees& trees_;
  const checks::ProtectedPaths paths_ = checks::protected_paths_of(place_.item());
  std::string corrected_;  // without the work
  std::vector<WrittenTest> tests_;
  std::map<std::string, checks::CheckRun> earlier_runs_;
  Value::List files_;
  Value verdicts_;
  bool of_person_ = false;
};

}  // namespace

Result<DisputedTrees> lay_disputed_tests(const Workplace& place) {
  const protocol::GoalWork& goal = *place.item().goal;
  DisputedTrees trees;
  trees.base = goal.base;
  if (trees.base.empty()) trees.base = place.workspace().start();
  const Git& git = *place.workspace().git();
  EZ_ASSIGN(const std::string landed, with_landed_fixtures(git, trees.base, goal));
  EZ_ASSIGN(trees.without_work, checks::with_given_tests(git, landed, goal));
  EZ_TRY(checks::restore_given_tests(place, trees.without_work));
  EZ_ASSIGN(trees.with_work, arbiters_tree(place));
  return trees;
}

Result<Value> take_test_correction(const Workplace& place, const DisputedTrees& trees) {
  return TestCorrection(place, trees).take();
}

}  // namespace ez::agents
