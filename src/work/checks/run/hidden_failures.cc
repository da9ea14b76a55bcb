#include "checks/run/hidden_failures.h"

#include <algorithm>

#include "languages/shell/ignored_failure.h"

namespace ez::agents::checks {
namespace {

// Without those that passed when the script ran them again, as in `pytest || pytest --last-failed`.
TestList lasting_failures(const TestResults& results, std::string_view script) {
  TestList failed = results.with(TestOutcome::kFailed);
  if (script.find("||") == std::string_view::npos) return failed;
  std::erase_if(failed, [&](const TestResult& test) {
    const TestResult* second =
        results.find({.suite = test.suite, .name = test.name + " (2)", .step = test.step});
    return second != nullptr && second->outcome == TestOutcome::kPassed;
  });
  return failed;
}

bool is_worse_than(const Job& job, std::string_view script, const std::string& before,
                   const TestResults& now) {
  const TestList failed = lasting_failures(now, script);
  if (failed.empty() && !now.broken) return false;
  const auto git = Git::open(job.item.workspace.repository);
  const auto commit = git.ok() ? git->start_of(before) : Result<std::string>(git.error());
  if (!commit.ok() || commit->empty()) return true;
  const CheckRun then = check_tree(job, {view_of(job.item, *commit)}, {script, {}, false, Reuse::kAny});
  if (!then.tests || (now.broken && !then.tests->broken)) return true;
  return std::ranges::any_of(failed, [&](const TestResult& test) {
    const TestResult* same = then.tests->find(test);
    // A suite that runs failing inner tests may get more of them.
    return same == nullptr ? !then.hides_failure || then.tests->partial
                           : same->outcome == TestOutcome::kPassed;
  });
}

}  // namespace

void tolerate_hidden_failures(const Job& job, std::string_view script, const std::string& before,
                              CheckRun& run) {
  if (!run.hides_failure) return;
  const bool has_tree = !job.item.workspace.repository.empty() && job.item.workspace.mode != "none";
  if (has_tree && !languages::shell::expects_failure(script) &&
      is_worse_than(job, script, before, *run.tests))
    return;
  job.log.note("the check ended with status 0, and tolerates its failed tests");
  const auto tolerate = [](CheckRun& one) {
    one.hides_failure = false;
    one.failed_with.reset();
    one.first_failure.clear();
  };
  tolerate(run);
  std::ranges::for_each(run.suites, tolerate);
}

}  // namespace ez::agents::checks
