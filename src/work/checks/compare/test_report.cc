#include "checks/compare/test_report.h"

#include <algorithm>
#include "base/ascii.h"
#include "base/name_list.h"
#include "base/script_summary.h"
#include "base/shortened.h"
#include "checks/compare/diagnostics.h"
#include "checks/compare/suite_kinds.h"
#include "checks/reading/check_text.h"
#include "project/ci/checks.h"

namespace ez::agents::checks {

namespace {

constexpr std::size_t kTestNamesRoom = 1'500;  // in evidence
constexpr std::size_t kMaxRecordedSuites = 10;
constexpr std::size_t kMaxSuiteCommand = 300;
constexpr std::size_t kMaxFailureWords = 250;

TestList old_failures_of(const CheckRun& run, bool in_setup) {
  TestList tests = run.old_failures;
  std::erase_if(tests, [&](const TestResult& test) { return test.checked_nothing() != in_setup; });
  return tests;
}

// `others_have_tests`: then one that has none is no reservation.
verdict::SuiteRecord suite_record(const CheckRun& suite, bool others_have_tests) {
  verdict::SuiteRecord record{suite.name, shortened(suite.script, kMaxSuiteCommand), suite.passed(),
                              suite.failed_before || suite.left_out};
  if (suite.tests && !(others_have_tests && suite.tests->ran_none())) record.tests = counts_of(*suite.tests);
  record.old_failures = std::ssize(suite.old_failures);
  return record;
}

// Each suite that was left out has a guess in its place, or is an unknown command that could not start.
bool has_result_of_all_runners(const CheckRun& run) {
  project::CommandTracer tracer(languages::FileTree({}, {}));
  std::ptrdiff_t missing = 0;
  for (const CheckRun& suite : run.suites) {
    if (suite.passed() && is_guess(suite)) --missing;
    if (!suite.left_out) continue;
    const project::TracedCalls calls = tracer.trace(suite.script, "", {});
    if (suite.tests || obstacle_in(suite.text, suite.process.exit_code).empty() ||
        project::has_role(calls, languages::ToolRole::kTest) ||
        !project::has_role(calls, languages::ToolRole::kUnknown))
      ++missing;
  }
  return missing <= 0;
}

}  // namespace

verdict::Counts counts_of(const TestResults& tests) {
  const auto count = [&](TestOutcome outcome) { return static_cast<std::int64_t>(tests.count(outcome)); };
  return {count(TestOutcome::kPassed), count(TestOutcome::kFailed), count(TestOutcome::kSkipped),
          tests.partial};
}

verdict::CheckRecord check_record(const CheckRun& run, const std::vector<CheckRun>& more) {
  verdict::CheckRecord record{.passed = run.passed(), .clean = run.clean, .failed_before = run.failed_before};
  record.old_failures = std::ssize(run.old_failures);
  const bool has_tests = run.tests && !run.tests->ran_none();
  std::vector<verdict::SuiteRecord> suites;
  if (run.suites.empty() && (!more.empty() || !run.script.empty()))
    suites.push_back(suite_record(run, false));
  for (const std::vector<CheckRun>* list : {&run.suites, &more}) {
    for (const CheckRun& suite : *list) {
      // It has no result, and its guess lowers the verdict.
      if (!suite.left_out || !could_not_install(suite) || std::ranges::none_of(*list, is_guess))
        suites.push_back(suite_record(suite, has_tests));
    }
  }
  std::ranges::stable_sort(suites, {}, [](const verdict::SuiteRecord& one) {
    return std::tuple(one.passed, one.failed_before, one.passed && !one.name.ends_with(kGuessMark),
                      !one.tests || one.tests->failed == 0);
  });
  suites.resize(run.refused ? 0 : std::min(suites.size(), kMaxRecordedSuites));
  if (run.tests || !suites.empty())
    record.tests = {run.tests ? counts_of(*run.tests) : verdict::Counts{.partial = true}, std::move(suites)};
  return record;
}

verdict::TestsEvidence test_evidence(const CheckRun& run, const TestList& red_before, const LostTests& lost,
                                     const TestList& changed) {
  const auto digests = [](const TestList& tests) {
    std::string all;
    for (const TestResult& test : tests) all += (all.empty() ? "" : " ") + test.digest();
    return all;
  };
  const TestList old = old_failures_of(run, false), of_setup = old_failures_of(run, true);

  std::size_t room = kTestNamesRoom;
  const auto names = [&room](const TestList& tests) {
    std::vector<std::string> list;
    for (std::size_t i = 0; i < std::min(tests.size(), kMaxListedNames); ++i) {
      const std::string id = shortened(tests[i].id(), 200);
      if (i > 0 && id.size() > room) break;
      room -= std::min(room, id.size());
      list.emplace_back(id);
    }
    return list;
  };
  verdict::TestsEvidence out{counts_of(*run.tests)};
  out.flaky = names(run.flaky);
  out.old_failures = names(old);
  out.old_failure_count = std::ssize(old);
  out.setup_failures = names(of_setup);
  out.setup_failure_count = std::ssize(of_setup);
  out.changed_failures = names(changed);
  out.vanished = names(lost.vanished);
  out.newly_skipped = names(lost.skipped);
  out.red_before = names(red_before);
  out.terms = {!run.tests->ran_none(), digests(run.old_failures), digests(run.flaky), !changed.empty()};
  for (const CheckRun& suite : run.suites) {
    if (suite.left_out) out.terms.left_out.push_back(static_cast<std::int64_t>(suite.step));
  }
  return out;
}

Remark setup_remark(const TestList& tests) {
  const TestResult& first = *std::ranges::max_element(tests, {}, &TestResult::kind);
  std::string text =
      tests.size() == 1
          ? "1 test fails before its assertions, and checks nothing: "
          : std::to_string(tests.size()) + " tests fail before their assertions, and check nothing, such as ";
  text += shortened(first.id(), 200) + (first.message.empty() ? "" : " (" + first.message + ")");
  text += first.kind == FailureKind::kNoServer ? ". Checks reach only the `services` of .ez/environment.yaml"
                                               : ". Checks get no variable of your shell and no ignored "
                                                 "file; .ez/environment.yaml can provide them";
  return {"setup_failures", text, {}};
}

Remark broken_suite_remark(const CheckRun& suite) {
  return {"check_broken",
          suite.name + " cannot pass here: " +
              last_words_of(suite.first_failure.empty() ? suite.text : suite.first_failure),
          {}};
}

std::vector<Remark> test_remarks(const CheckRun& run) {
  std::vector<Remark> remarks;
  if (const TestList tests = old_failures_of(run, true); !tests.empty())
    remarks.push_back(setup_remark(tests));
  if (const TestList tests = old_failures_of(run, false); !tests.empty()) {
    remarks.push_back({"old_failures",
                       "its check passes except for tests that failed before it began, and still fail: " +
                           name_list(ids_of(tests)),
                       {}});
  }
  if (const auto suite = std::ranges::find_if(run.suites, &CheckRun::left_out); suite != run.suites.end()) {
    remarks.push_back(broken_suite_remark(*suite));
    if (has_result_of_all_runners(run)) remarks.back().kind = "steps_not_tried";
  }
  if (!run.flaky.empty())
    remarks.push_back(
        {"tests_flaky", "flaky tests failed, and passed when retried: " + name_list(ids_of(run.flaky)), {}});
  if (run.passed() && run.tests && run.tests->ran_none())
    remarks.push_back({"no_tests", "its check ran no tests", {}});
  if (!run.report_notes.empty()) remarks.push_back({"report_ignored", run.report_notes.front(), {}});
  return remarks;
}

std::string last_words_of(std::string_view output) {
  std::string_view end = strip(output);
  while (end.size() > kMaxFailureWords && contains(end, "\n")) end.remove_prefix(end.find('\n') + 1);
  return shortened(end, kMaxFailureWords);
}

}  // namespace ez::agents::checks
