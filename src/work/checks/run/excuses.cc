#include "checks/run/excuses.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "checks/run/check_memory.h"
#include "checks/run/clean_check.h"
#include "checks/run/flaky_store.h"
#include "checks/run/test_watch.h"
#include "workplace/environment/environments.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

FlakyTest flaky_record(const Job& job, const TestResult& test) {
  const protocol::WorkItem& item = job.item;
  return {item.namespace_name, item.workspace.repository, test.id(), test.message,
          item.run + "/" + item.task};
}

std::string name_of_foreseen(const Job& job, std::string_view script) {
  return "foreseen " + run_key(job) + " " + std::string(strip(script));
}

}  // namespace

TestList foreseen_failures(const Job& job, std::string_view script) {
  if (job.host.memory == nullptr) return {};
  const auto known = decode_result(job.host.memory->results.find(name_of_foreseen(job, script)));
  return known ? known->run.excused : TestList();
}

void foresee_failures(const Job& job, std::string_view script, const CheckRun& before) {
  if (!before.is_large() || !before.lists_all_tests() || before.hides_failure ||
      before.tests->count(TestOutcome::kFailed) > kMaxExcusedTests)
    return;
  StoredResult failed;
  for (const TestResult& test : before.tests->with(TestOutcome::kFailed))
    failed.run.excused.push_back({.suite = test.suite, .name = test.name, .step = test.step});
  if (job.host.memory != nullptr)
    std::ignore =
        job.host.memory->results.keep(name_of_foreseen(job, script), encode_result(std::move(failed)));
}

void allow_mere_build(const Workplace& place, CheckRun& run) {
  if (!run.passed() || run.shortfall.empty() || !run.tests->ran_none() || run.tests->unfinished) return;
  if (run.shortfall != kOnlyBuilt) {
    if (place.item().checks.bool_or("gated", false)) return;
    if (place.workspace().request().mode == WorkspaceMode::kWrite) {
      const auto before =
          run_clean_check(place.job(), place.workspace().start(), limited_by(run.process.duration));
      if (!before.ok() || (before->tests && !before->tests->ran_none())) return;
    }
    return run.shortfall.clear();
  }
  if (const Git* git = place.workspace().git(); git != nullptr && !place.workspace().start().empty()) {
    GitCall search;
    search.arguments = {"grep",
                        "-qIE",
                        "-e",
                        R"(^func (Test|Example|Fuzz)|#\[[a-z_:]*test|//[/!] ```|@Test|junit|scalatest|spock)",
                        place.workspace().start(),
                        "--",
                        "*_test.go",
                        "*.rs",
                        "*src/test/*"};
    if (const auto found = git->run(search); !found.ok() || found->exit_code != 1) {
      // Those tests may belong to another module, or need a tag.
      const auto before =
          run_clean_check(place.job(), place.workspace().start(), limited_by(run.process.duration));
      if (!before.ok() || before->process.stopped || (before->tests && before->shortfall != kOnlyBuilt))
        return;
    }
  }
  run.shortfall.clear();
}

bool is_agreed_failure(const Job& job, const TestResult& test) {
  return contains(agreed_terms(job).old_failures, test.digest());
}

verdict::TestTerms agreed_terms(const Job& job) {
  return verdict::read_terms(member_at(job.item.checks, "test_terms"));
}

bool is_known_flaky(const Job& job, const TestResult& test) {
  return contains(agreed_terms(job).flaky, test.digest()) ||
         (job.host.environments != nullptr &&
          FlakyStore(job.host.environments->store().root()).has(flaky_record(job, test)));
}

void remember_flaky(const Job& job, const TestResult& test) {
  job.log.note("flaky: " + test.id());
  if (job.host.environments == nullptr || is_of_stranger(job.item)) return;
  const Status added = FlakyStore(job.host.environments->store().root()).add(flaky_record(job, test));
  if (!added.ok()) job.log.note("it is not remembered: " + added.error().to_string());
}

}  // namespace ez::agents::checks
