#include "worker/review/accepted_work.h"

#include <algorithm>

#include "base/name_list.h"
#include "base/sha256.h"
#include "checks/judge/kept_tests.h"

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

Result<std::vector<checks::Finding>> AcceptedWork::taken_tests() const {
  const checks::ProtectedPaths paths = checks::protected_paths_of(job_.item);
  std::vector<checks::Finding> flags;
  for (const std::string& work : subject_.works) {
    EZ_ASSIGN(const checks::WorkChanges of_job, checks::WorkChanges::read(git_, paths, start_of(work), work));
    EZ_ASSIGN(const checks::WorkChanges since, checks::WorkChanges::read(git_, paths, work, subject_.tip));
    const auto flag = [&](std::vector<std::string> titles, const std::string& kind, const std::string& how) {
      std::erase_if(titles,
                    [&](const auto& one) { return std::ranges::count(of_job.tests().added, one) == 0; });
      if (titles.empty()) return;
      flags.push_back(
          checks::flag_at(kind, "tests that the job had added " + how + ": " + name_list(titles), titles[0]));
    };
    flag(since.tests().deleted, "tests_removed", "are deleted");
    flag(since.tests().skipped, "tests_skipped", "are skipped");
    flag(since.tests().weakened, "expectation_changed", "have lost or changed an assertion");
  }
  return flags;
}

void AcceptedWork::demand_kept_tests(checks::JudgedWork& merged) const {
  if (merged.failure) return;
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
