#include "checks/run/baseline.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "checks/plan/colleagues.h"
#include "checks/run/build_cache.h"
#include "checks/run/excuses.h"
#include "checks/run/test_watch.h"
#include "orchestration/baseline.h"

namespace ez::checks {
std::string_view baseline_script();  // baseline.sh
}

namespace ez::agents::checks {
namespace {

constexpr const char* kFailsBeforeNote =
    "The check fails before your change, too. Failures that your task is not about may stay as they are. "
    "Give a change of code its own test. ";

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

CheckRun check_untouched(const Job& job, const std::string& commit,
                         const std::function<void(const Workplace&)>& on_start) {
  const CheckCommand command{job.item.verify, {}, true, Reuse::kAny};
  VisitRequest tree{workspace_of(job.item, commit)};
  tree.quiet = true;
  CheckRun run = check_tree(job, std::move(tree), command, [&](Workplace& place) {
    on_start(place);
    CheckRun ran = run_check(place, command);
    if (ran.is_slow() && !ran.process.stopped) keep_build_cache(place, command.script);
    return ran;
  });
  if (run.cached)
    job.log.note(std::string("verdict reused: the check ") + (run.passed() ? "passed" : "failed") +
                 " on the same tree");
  return run;
}

// COMMAND_FAILED when every test lacks a server, which no work can change.
Status name_setup_failures(const TestResults* tests, std::vector<Remark>& remarks) {
  if (tests == nullptr) return {};
  TestList failed = tests->with(TestOutcome::kFailed);
  const bool all_lack_server =
      !tests->partial && tests->count(TestOutcome::kPassed) == 0 &&
      std::ranges::count(failed, FailureKind::kNoServer, &TestResult::kind) == std::ssize(failed);
  std::erase_if(failed, [](const TestResult& test) { return !test.checked_nothing(); });
  if (failed.empty()) return {};
  const Remark remark = setup_remark(failed);
  if (all_lack_server) return Error(Code::CommandFailed, remark.text);
  remarks.push_back({remark.kind, "on the untouched tree, " + remark.text, {}});
  return {};
}

// Fails if the output shows that the suite cannot start here. The log gets the cause and the way out.
ScriptEnd diagnose(Workplace& place, const CheckRun& suite, const std::string& asked, std::string& said) {
  const auto show_result = [&](SandboxSpec& spec) {
    spec.files.emplace_back("/ez/check.log", suite.text);
    spec.environment.insert(spec.environment.end(), {{"ASKED", asked},
                                                     {"REACHED", tests_reached(suite.tests.get())},
                                                     {"STATUS", std::to_string(suite.process.exit_code)}});
  };
  const auto outcome = place.run_shell(
      std::string(ez::checks::baseline_script()), {}, [&](std::string_view bytes) { said += bytes; }, true,
      nullptr, show_result);
  place.log().append(said);
  return outcome.ok() ? end_of(outcome->process, Code::CommandFailed, "the command failed")
                      : ScriptEnd{outcome.error()};
}

std::string trouble_of(const Job& job) { return job.host.setup == nullptr ? "" : job.host.setup->trouble(); }

// One suite that works is enough.
void diagnose_suites(Workplace& place, const CheckRun& ran, const std::string& asked, Baseline& out) {
  const std::vector<CheckRun> suites = ran.suites.empty() ? std::vector{ran} : ran.suites;
  std::vector<Remark> broken;
  ScriptEnd last;
  bool any_works = false;
  for (const CheckRun& suite : suites) {
    std::string said;
    const ScriptEnd end = suite.process.exit_code == 0 ? ScriptEnd() : diagnose(place, suite, asked, said);
    if (end.status.ok()) {
      any_works =
          any_works || suite.passed() || (suite.tests && suite.tests->count(TestOutcome::kPassed) > 0);
      continue;
    }
    last = end;
    out.cause = shortened(strip(said), protocol::kMaxRemarkBytes / 2);
    if (const std::string first = trouble_of(place.job()); !first.empty()) {
      out.cause = shortened(out.cause, protocol::kMaxRemarkBytes / 4) + "\n" + first;
      place.log().append(first + "\n");
    }
    broken.push_back({"setup_failures", suite.name + " is left out. " + out.cause, {}});
    if (end.status.error().code() != Code::CommandFailed) out.end = end;
  }
  if (!any_works && !broken.empty() && out.end.status.ok()) {
    out.end = last;
    // `ez do` offers the cure that the error's last line names.
    if (const std::string first = trouble_of(place.job()); !first.empty())
      out.end.status = Error(last.status.error().code(), last.status.error().message() + "\n" + first);
  }
  if (out.end.status.ok() && !broken.empty()) out.remarks.push_back(broken.front());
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

bool is_baseline_running(const protocol::WorkItem& item) {
  const auto found = item.dependencies.find(std::string(orchestration::kBaselineTask));
  return item.is<protocol::ChangeTask>() && found != item.dependencies.end() &&
         found->second.output == running_baseline_output();
}

Value running_baseline_output() { return Value::Map{{"passed", Value()}, {"note", ""}, {"subject", ""}}; }

// The check runs just as a task would run it on the tree before its work, which then takes this verdict.
Baseline run_baseline(const Job& of_task, const protocol::BaselineTask& task, const std::string& commit,
                      const std::function<void()>& on_start) {
  protocol::WorkItem item = side_item(of_task.item);
  std::erase_if(item.env, [](const auto& one) { return one.first == "CHECK" || one.first == "ASKED"; });
  item.verify = task.check;
  const Job job = of_task.of(item);
  job.log.note("checking the untouched tree: " + check_name(task.check));
  std::string absent;
  const CheckRun ran = check_untouched(job, commit, [&](const Workplace& place) {
    absent = place.absent_services();
    if (!absent.empty()) job.log.note(absent);
    if (on_start) on_start();
  });
  if (!ran.ran.ok()) return {{ran.ran.error()}};
  if (ran.process.stopped) return {{*ran.process.stopped}};

  Baseline out{{{}, 0}};
  const bool passed = ran.process.exit_code == 0;
  if (!passed) {
    foresee_failures(job, task.check, ran);
    const VisitResponse visit = visit_tree(
        job, {.tree = workspace_of(item, commit), .quiet = true, .defers_services = absent.empty()},
        [&](Workplace& place) {
          diagnose_suites(place, ran, task.asked, out);
          return Status();
        });
    if (!visit.status.ok()) out.end = {visit.status};
  }
  if (!out.end.status.ok()) return out;
  out.output = Value::Map{{"passed", passed},
                          {"note", passed ? "" : kFailsBeforeNote},
                          {"subject", ran.hides_failure ? "" : baseline_subject(task.check, commit)},
                          {"check_ms", std::int64_t{ran.process.duration.count()}}};
  if (!ran.passed() && (!ran.tests || ran.tests->tests.empty()) &&
      item.environment.find("found_check") != nullptr) {
    out.remarks.push_back(
        {"setup_failures",
         "on the untouched tree, the check fails and reports no test. If your request is not "
         "about that, stop the run and use `ez env setup`",
         {}});
  }
  if (const Status named = name_setup_failures(ran.tests.get(), out.remarks); !named.ok()) out.end = {named};
  return out;
}

Baseline run_written_baseline(Workplace& place, const std::string& check) {
  place.log().note("checking the untouched tree: " + check_name(check));
  const TestList none;
  const WatchedLines unwatched;
  TestWatch watch(place, check, none, none, unwatched);
  const auto show = [&](const std::string& text) {
    if (!text.empty()) place.log().append(text);
  };
  const auto outcome = place.run_shell(
      place.item().run_command, {}, [&](std::string_view bytes) { show(watch.read(bytes)); }, true, nullptr,
      [&](SandboxSpec& spec) {
        watch.show_in(spec);
        spec.environment.emplace_back("CHECK", watch.script());
      });
  show(watch.end_output());
  if (!outcome.ok()) return {{outcome.error()}};
  Baseline out{end_of(outcome->process, Code::CommandFailed, "the command failed")};
  if (!out.end.status.ok()) return out;
  if (const Status named = name_setup_failures(watch.finish().tests.get(), out.remarks); !named.ok())
    out.end = {named};
  return out;
}

}  // namespace ez::agents::checks
