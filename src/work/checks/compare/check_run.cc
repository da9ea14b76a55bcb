#include "checks/compare/check_run.h"

#include <algorithm>
#include "base/sha256.h"
#include "base/shortened.h"
#include "checks/compare/check_times.h"

namespace ez::agents::checks {

namespace {

constexpr std::size_t kLargeCheckTests = 50;

// A suite that is left out adds only the tests that it has passed.
std::shared_ptr<const TestResults> tests_of_suites(const std::vector<CheckRun>& suites) {
  std::shared_ptr<TestResults> all;
  for (const CheckRun& suite : suites) {
    if (!suite.tests) continue;
    const TestList listed = suite.left_out ? suite.tests->with(TestOutcome::kPassed) : suite.tests->tests;
    if (suite.left_out && listed.empty()) continue;
    if (!all) all = std::make_shared<TestResults>();
    all->tests.insert(all->tests.end(), listed.begin(), listed.end());
    all->bytes += 2 * suite.tests->bytes;  // the suite keeps its own
    if (suite.left_out) continue;
    all->broken = all->broken || suite.tests->broken;
    all->unfinished = all->unfinished || suite.tests->unfinished;
    all->partial = all->partial || suite.tests->partial;
  }
  return all;
}

// One suite may well have no tests, if another has some.
std::string shortfall_of_suites(const std::vector<CheckRun>& suites) {
  std::string shortfall;
  bool any_counts = false;
  for (const CheckRun& suite : suites) {
    if (suite.left_out) continue;
    if (!suite.shortfall.empty() && suite.tests && suite.tests->unfinished) return suite.shortfall;
    any_counts = any_counts || suite.shortfall.empty();
    shortfall = suite.shortfall;
  }
  return any_counts ? "" : shortfall;
}

}  // namespace

Status CheckRun::verdict(const std::string& what) const {
  if (!ran.ok()) return ran;
  if (refused) return Error(Code::VerifyFailed, what + ": " + shortfall);
  if (hides_failure) {
    return Error(Code::VerifyFailed,
                 what + ", although its status is 0: " +
                     (first_failure.empty() ? "tests did not build or load" : first_failure));
  }
  if (process.stopped) return *process.stopped;
  if (process.exit_code == 0) return {};
  return Error(Code::VerifyFailed, what + " with status " + std::to_string(process.exit_code) +
                                       (first_failure.empty() ? "" : ": " + first_failure));
}

bool CheckRun::is_slow() const { return process.duration >= slow_check_time(); }

bool CheckRun::did_not_build() const {
  return failed_with && first_failure.empty() && ((tests && tests->broken) || tells_of_build_failure(text));
}

void CheckRun::demand_tests() {
  if (!passed() || shortfall.empty()) return;
  refused = true;
  text.insert(0,
              "The check ended with status 0, but " + shortfall + ". It passes only if its tests run.\n\n");
}

void CheckRun::name_failures(const TestList& old) {
  if (!tests || !failed_with) return;
  TestList failed = tests->with(TestOutcome::kFailed);
  std::erase_if(failed, [this](const TestResult& test) { return lists_test(excused, test); });
  if (failed.empty()) return;
  for (TestResult& test :
       std::ranges::stable_partition(failed, [&](const TestResult& one) { return !lists_test(old, one); }))
    test.message += " (it failed before the change, too)";
  first_failure = failed.front().id() + (failed.front().message.empty() ? "" : ": ") + failed.front().message;
  const std::string named = failures_text(failed) + "\n";
  const std::size_t kept = std::min(text.size() - named_bytes, kMaxCheckText - named.size());
  text.replace(0, text.size() - kept, named);
  named_bytes = named.size();
}

bool fails_beyond(CheckRun run, const CheckRun& work) {
  run.leave_out_like(work);
  if (run.passed()) return false;
  if (!run.tests || run.tests->broken || run.first_failure.empty()) return true;
  return std::ranges::any_of(run.tests->with(TestOutcome::kFailed), [&](const TestResult& test) {
    const TestResult* same = work.tests ? work.tests->find(test) : nullptr;
    return !lists_test(work.excused, test) && (same == nullptr || same->outcome != TestOutcome::kFailed);
  });
}

bool CheckRun::is_large() const { return is_slow() || (tests && tests->tests.size() >= kLargeCheckTests); }

const CheckRun* CheckRun::suite(std::size_t place) const {
  const auto found = std::ranges::find(suites, place, &CheckRun::step);
  return found == suites.end() ? nullptr : &*found;
}

bool CheckRun::leaves_out(std::size_t place) const {
  const CheckRun* one = suite(place);
  return one != nullptr && one->left_out;
}

void CheckRun::add_up_suites() {
  const auto fails = [](const CheckRun& one) { return !one.left_out && !one.passed(); };
  const auto failing = static_cast<std::size_t>(std::ranges::count_if(suites, fails));
  process = {};
  process.exit_code = 0;
  text = first_failure = regression = output_sha256 = "";
  named_bytes = 0;
  report_notes.clear();
  excused = old_failures = flaky = new_failures = {};
  failed_before = failing > 0;
  for (const CheckRun& one : suites) {
    process.duration += one.process.duration;
    output_sha256 = sha256_hex(output_sha256 + one.output_sha256);
    if (one.left_out) continue;
    if (!one.ran.ok()) ran = one.ran;
    if (one.process.stopped) process.stopped = one.process.stopped;
    if (process.exit_code == 0) process.exit_code = one.process.exit_code;
    if (first_failure.empty()) first_failure = one.first_failure;
    if (regression.empty()) regression = one.regression;
    if (fails(one) && !one.failed_before) failed_before = false;
    if (fails(one) || failing == 0)
      text += one.name + ":\n" +
              shortened(one.text, kMaxCheckText / (failing > 0 ? failing : suites.size())) + "\n";
    retried = retried || one.retried;
    report_notes.insert(report_notes.end(), one.report_notes.begin(), one.report_notes.end());
    for (const auto list :
         {&CheckRun::excused, &CheckRun::old_failures, &CheckRun::flaky, &CheckRun::new_failures})
      std::ranges::copy(one.*list, std::back_inserter(this->*list));
  }
  tests = tests_of_suites(suites);
  shortfall = shortfall_of_suites(suites);
  hides_failure = failing > 0 && process.succeeded();
  failed_with.reset();
  if (failing > 0 && ran.ok() && !process.stopped) failed_with = process.exit_code;
}

void CheckRun::leave_out_like(const CheckRun& work) {
  for (CheckRun& one : suites) one.left_out = work.leaves_out(one.step) && !one.process.stopped;
  if (std::ranges::any_of(suites, &CheckRun::left_out)) add_up_suites();
}

}  // namespace ez::agents::checks
