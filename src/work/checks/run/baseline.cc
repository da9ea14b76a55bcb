#include "checks/run/baseline.h"

#include <algorithm>

#include "base/sha256.h"
#include "checks/plan/colleagues.h"
#include "checks/run/baseline_store.h"
#include "checks/run/build_cache.h"
#include "checks/run/excuses.h"
#include "checks/run/test_watch.h"
#include "checks/run/verdict_cache.h"
#include "orchestration/baseline.h"

namespace ez::checks {
std::string_view baseline_script();  // baseline.sh
}

namespace ez::agents::checks {
namespace {

struct BaselineRun {
  Result<SandboxOutcome> outcome;
  std::shared_ptr<const TestResults> tests = nullptr;
  bool failed_without_tests = false;
};

// $REACHED of baseline.sh.
const char* tests_reached(const TestResults* results) {
  if (results == nullptr) return "none";
  const TestList failed = results->with(TestOutcome::kFailed);
  if (!std::ranges::all_of(failed, &TestResult::checked_nothing)) return "all";
  if (results->count(TestOutcome::kPassed) == 0) return "none";
  return failed.empty() || results->broken ? "some" : "all";
}

std::string baseline_subject(std::string_view check, const std::string& commit) {
  return sha256_hex(commit + "\n" + std::string(check));
}

// A failure may have been chance, or due to the machine.
bool still_fails(const Job& job, const std::string& commit, const CheckRun& stored) {
  if (!stored.tests || stored.tests->count(TestOutcome::kFailed) == 0) return false;
  CheckCommand command{job.item.verify, {}, false};
  command.only = stored.tests->with(TestOutcome::kFailed);
  job.log.note("checking that its failed tests still fail");
  const CheckRun again = check_tree(job, {workspace_of(job.item, commit)}, command);
  return again.tests && std::ranges::all_of(command.only, [&](const TestResult& test) {
           const TestResult* same = again.tests->find(test);
           return same != nullptr && same->outcome == TestOutcome::kFailed && fails_alike(test, *same) &&
                  !is_known_flaky(job, test);
         });
}

CheckRun check_untouched(const Job& job, const std::string& commit) {
  const CheckCommand command{
      job.item.verify, {}, true, job.item.attempt > 1 ? Reuse::kNever : Reuse::kBaseline};
  const auto check = [&] {
    VisitRequest tree{workspace_of(job.item, commit)};
    tree.quiet = true;
    return check_tree(job, std::move(tree), command, [&](Workplace& place) {
      CheckRun ran = run_check(place, command);
      if (ran.is_slow() && !ran.process.stopped) keep_build_cache(place, command.script);
      return ran;
    });
  };
  CheckRun known = check();
  if (!known.cached) return known;
  job.log.note(std::string("verdict reused: the check ") + (known.passed() ? "passed" : "failed") +
               " on the same tree in an earlier run");
  if (known.passed() || still_fails(job, commit, known)) return known;
  job.log.note("that verdict does not hold; the whole check runs");
  if (const auto store = BaselineStore::of(job)) store->forget(known.store_key);
  return check();
}

// For the tasks of this run. Later runs get a failure only if it can be tried again by its tests.
void store_baseline(const Job& job, const CheckRun& ran) {
  const std::optional<BaselineStore> store = BaselineStore::of(job);
  if (!store || ran.store_key.empty()) return;
  Status kept = store->keep(ran.store_key + run_key(job), ran);
  if (kept.ok() && !ran.cached && (ran.passed() || (!ran.first_failure.empty() && ran.lists_all_tests())))
    kept = store->keep(ran.store_key, ran);
  if (!kept.ok()) job.log.note("the verdict is not kept: " + kept.error().message());
}

// Failed tests of one part end the script, which would hide a later part that cannot start.
std::optional<CheckRun> failure_of_later_part(const Job& job, const std::string& commit,
                                              const CheckRun& first) {
  if (first.cached || first.passed() || !first.tests || job.item.verify.find(") && (") == std::string::npos)
    return std::nullopt;
  CheckCommand command{job.item.verify};
  command.excused = first.tests->with(TestOutcome::kFailed);
  if (command.excused.size() > kMaxExcusedTests ||
      std::ranges::all_of(command.excused, &TestResult::checked_nothing))
    return std::nullopt;
  job.log.note("checking the other parts, past the tests that failed");
  CheckRun rest = check_tree(job, {workspace_of(job.item, commit)}, command);
  return rest.failed_with ? std::optional(std::move(rest)) : std::nullopt;
}

// The check runs just as a task would run it on the tree before its work, which then takes this verdict.
BaselineRun check_and_diagnose(Workplace& place, const std::string& check) {
  protocol::WorkItem item = side_item(place.item());
  std::erase_if(item.env, [](const auto& one) { return one.first == "CHECK" || one.first == "ASKED"; });
  item.verify = check;
  const std::string& commit = place.workspace().start();
  const CheckRun ran = check_untouched(place.job().of(item), commit);
  if (!ran.ran.ok()) return {ran.ran.error()};
  if (ran.process.stopped) return {*ran.process.stopped};
  const std::optional<CheckRun> later = failure_of_later_part(place.job().of(item), commit, ran);
  const CheckRun& last = later ? *later : ran;
  const auto show_result = [&](SandboxSpec& spec) {
    spec.files.emplace_back("/ez/check.log", last.text);
    spec.environment.emplace_back("REACHED", later ? "some" : tests_reached(ran.tests.get()));
    spec.environment.emplace_back("STATUS", std::to_string(last.process.exit_code));
    spec.environment.emplace_back("SUBJECT", ran.hides_failure ? "" : baseline_subject(check, commit));
  };
  const auto print = [&](std::string_view bytes) { place.log().append(bytes); };
  auto outcome =
      place.run_shell(std::string(ez::checks::baseline_script()), {}, print, true, nullptr, show_result);
  // What is missing may be installed next.
  if (outcome.ok() && outcome->process.succeeded() && place.absent_services().empty())
    store_baseline(place.job(), ran);
  return {std::move(outcome), ran.tests, !ran.passed() && (!ran.tests || ran.tests->tests.empty())};
}

// A workflow of an older version has a script that runs the check.
BaselineRun run_written_baseline(Workplace& place, const std::string& check) {
  const TestList none;
  TestWatch watch(place, check, none, none);
  const auto show = [&](const std::string& text) {
    if (!text.empty()) place.log().append(text);
  };
  BaselineRun ran{place.run_shell(
      place.item().run_command, {}, [&](std::string_view bytes) { show(watch.read(bytes)); }, true, nullptr,
      [&](SandboxSpec& spec) {
        watch.show_in(spec);
        spec.environment.emplace_back("CHECK", watch.script());
      })};
  show(watch.end_output());
  if (ran.outcome.ok() && ran.outcome->process.succeeded()) ran.tests = watch.finish().tests;
  return ran;
}

}  // namespace

std::optional<bool> baseline_verdict(const protocol::WorkItem& item, const std::string& commit) {
  for (const auto& [name, task] : item.dependencies) {
    if (name == orchestration::kBaselineTask &&
        task.output.string_or("subject", "") == baseline_subject(item.verify, commit))
      return task.output.bool_or("passed", false);
  }
  return std::nullopt;
}

ScriptEnd run_baseline(Workplace& place, std::vector<protocol::Remark>& remarks) {
  std::string check;
  for (const auto& [name, value] : place.item().env) {
    if (name == "CHECK") check = value;
  }
  place.log().note("checking the untouched tree: " + check_name(check));
  const bool is_written = std::string_view(place.item().run_command) != orchestration::kBaselineMark;
  const auto [outcome, tests, failed_without_tests] =
      is_written ? run_written_baseline(place, check) : check_and_diagnose(place, check);
  if (!outcome.ok()) return {outcome.error()};
  ScriptEnd end = end_of(outcome->process, Code::CommandFailed, "the command failed");
  if (end.status.ok() && failed_without_tests && place.item().environment.find("found_check") != nullptr) {
    remarks.push_back({"setup_failures",
                       "on the untouched tree, the check fails and reports no test. If your request is not "
                       "about that, stop the run and use `ez env setup`",
                       {}});
  }
  if (!end.status.ok() || !tests) return end;
  TestList failed = tests->with(TestOutcome::kFailed);
  const bool all_lack_server =
      !tests->partial && tests->count(TestOutcome::kPassed) == 0 &&
      std::ranges::count(failed, FailureKind::kNoServer, &TestResult::kind) == std::ssize(failed);
  std::erase_if(failed, [](const TestResult& test) { return !test.checked_nothing(); });
  if (failed.empty()) return end;
  const protocol::Remark remark = setup_remark(failed);
  if (all_lack_server) return {Error(Code::CommandFailed, remark.text)};
  remarks.push_back({remark.kind, "on the untouched tree, " + remark.text, {}});
  return end;
}

}  // namespace ez::agents::checks
