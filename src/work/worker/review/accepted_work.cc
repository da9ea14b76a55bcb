#include "worker/review/accepted_work.h"

#include <algorithm>

#include "base/sha256.h"
#include "checks/compare/added_tests.h"
#include "checks/judge/kept_tests.h"
#include "checks/results/test_comparison.h"

namespace ez::agents {

const checks::CheckRun& AcceptedWork::run_on(const std::string& commit) {
  if (!runs_.contains(commit)) {
    runs_.emplace(commit, checks::check_tree(job_, {view_of(job_.item, commit)},
                                             {job_.item.verify, {}, false, checks::Reuse::kAny}));
  }
  return runs_.at(commit);
}

std::string AcceptedWork::start_of(const std::string& work) const {
  const Result<std::string> fork = git_.text({"merge-base", subject_.base, work});
  return fork.ok() ? *fork : subject_.base;
}

bool AcceptedWork::has_fixed(const checks::TestResult& test) {
  const auto passes_on = [&](const std::string& commit) {
    const checks::CheckRun& run = run_on(commit);
    const checks::TestResult* there = run.tests ? run.tests->find(test) : nullptr;
    return there != nullptr && there->outcome == checks::TestOutcome::kPassed;
  };
  return std::ranges::any_of(subject_.works, [&](const std::string& work) {
    return passes_on(work) ? !passes_on(start_of(work)) : !run_on(work).ran.ok();
  });
}

bool AcceptedWork::has_fixed_check() {
  return std::ranges::any_of(subject_.works, [&](const std::string& work) {
    return run_on(start_of(work)).failed_with.has_value();
  });
}

// Not if nothing is skipped, no side has changed earlier tests or their settings, and all new tests have run.
bool AcceptedWork::may_have_lost_tests(const checks::CheckRun& merged) const {
  if (!merged.lists_all_tests() || merged.tests->ran_none() ||
      merged.tests->count(checks::TestOutcome::kSkipped) > 0)
    return true;
  std::set<std::pair<std::string, std::string>> sides;
  for (const std::string& work : subject_.works) {
    const std::string start = start_of(work);
    sides.emplace(start, work);
    sides.emplace(start, subject_.base);
  }
  const auto is_setting = [](const checks::WorkFile& file) {
    return file.guarded && file.role != checks::FileRole::kTest;
  };
  const auto has_run = [&](const std::string& title) {
    return std::ranges::any_of(merged.tests->tests, [&](const checks::TestResult& test) {
      return checks::names_test(title, test) && checks::may_share_file(title, test);
    });
  };
  const checks::ProtectedPaths paths = checks::protected_paths_of(job_.item);
  // In a file that two sides have written to, a definition of one may hide tests of the other.
  std::set<std::string> test_files;
  const auto is_shared = [&](const checks::WorkFile& file) {
    return file.role == checks::FileRole::kTest && !test_files.insert(file.path).second;
  };
  return std::ranges::any_of(sides, [&](const auto& side) {
    const auto changes = checks::WorkChanges::read(git_, paths, side.first, side.second);
    return !changes.ok() || !changes->test_edits().empty() || !changes->paths(is_setting).empty() ||
           !changes->paths(is_shared).empty() || !std::ranges::all_of(changes->tests().added, has_run);
  });
}

void AcceptedWork::demand_kept_tests(checks::JudgedWork& merged) const {
  if (merged.failure || !may_have_lost_tests(merged.work)) return;
  const std::string& script = job_.item.verify;
  Value judged;
  for (const std::string& work : subject_.works)
    judged.set(work, Value::Map{{"protected", true}, {"check", sha256_hex(script)}});
  checks::MergedCheck check;
  check.run = std::move(merged.work);
  if (!merged.needs_own_settings) {
    checks::compare_kept_tests(
        job_, {.commit = subject_.tip, .before = subject_.base, .script = script, .agent_work = &judged},
        check);
  }
  merged.work = std::move(check.run);
  if (!check.compared)
    merged.remarks.push_back(
        {"tests_not_compared", "it is not known whether all earlier tests still run", {}});
  if (merged.work.tests && merged.work.tests->unfinished) merged.work.demand_tests();
  if (merged.work.passed()) return;
  merged.failure = merged.work.verdict().error();
  merged.details = merged.work.text;
}

}  // namespace ez::agents
