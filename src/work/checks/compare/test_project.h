// For tests: a project whose steps are tables, on the trees "base" and "tip".
#pragma once

#include "checks/compare/judgement.h"
#include "checks/compare/test_report.h"
#include "checks/reading/check_text.h"
#include "verdict/derive.h"

namespace ez::agents::checks {

enum class TableRunner { kUsual, kStopsAtFailure, kCannotGoOn, kListsNothing };

// A letter for each test: p passes, s is skipped, and f and g fail in two ways. After them, ! says that the
// suite cannot start, # that a file does not load, and & that a command after the runner fails.
struct TableSuite {
  std::string base;
  std::string tip;
  TableRunner runner = TableRunner::kUsual;
  std::string output{};
};

// A letter for each complaint; ! says that the linter is not installed.
struct TableLinter {
  std::string base;
  std::string tip;
};

class TableProject : public Runs, public Trees {
 public:
  std::vector<TableSuite> suites;
  std::vector<TableLinter> linters;  // the others are type checks of a part that is not touched
  std::vector<std::string> added_tests;
  std::string patch;  // of the tests
  std::shared_ptr<TableProject> own_settings;
  int test_runs = 0;

  [[nodiscard]] Judgement judged(Occasion occasion) {
    Terms terms{.occasion = occasion, .follows_added_tests = true};
    terms.excuses = {.has_before = true,
                     .of_change = true,
                     .may_stay = [](const TestResult&) { return true; },
                     .added_tests = added_tests,
                     .blames = true};
    return judge("base", "tip", terms, *this, *this).value();
  }

  // As the server derives it from the evidence of a review.
  [[nodiscard]] verdict::Outcome outcome() {
    const Judgement judgement = judged(Occasion::kReview);
    verdict::TaskFacts task{.id = "change", .progress = verdict::Progress::kMerged, .only_reviews = true};
    task.checks = {{"check", check_record(judgement.tests.value_or(CheckRun()), judgement.more_suites)}};
    task.checks[0].last_run.commit = "tip";
    task.evidence.tests_not_run = judgement.tests_not_run;
    task.evidence.flags = judgement.steps.flags;
    if (!judgement.steps.failure.empty()) task.evidence.flags.push_back(flag_at("step_failed", ""));
    if (judgement.needs_own_settings) task.evidence.flags.push_back(flag_at("step_changed", ""));
    return verdict::derive({.commit = "tip", .tasks = {task}, .steps = judgement.steps.evidence}).outcome;
  }

  Result<StepPlan> plan() override {
    StepPlan plan{"base", {}, {}};
    std::vector<orchestration::ProjectPart> parts;
    for (std::size_t i = 0; i < suites.size(); ++i) {
      const std::string name = "suite" + std::to_string(i);
      parts.push_back({.name = name, .folder = name, .steps = {{orchestration::StepKind::kTest, name}}});
    }
    plan.project.parts = parts;
    for (std::size_t i = 0; i < linters.size(); ++i) {
      const std::string name = "lint" + std::to_string(i);
      plan.steps.push_back({i == 0 ? orchestration::StepKind::kLint : orchestration::StepKind::kTypes,
                            name,
                            name,
                            name,
                            {name, i == 0 ? "" : "other"}});
    }
    return plan;
  }

  Result<StepRuns> run_steps(const StepPlan&, const std::set<std::size_t>& wanted,
                             const StepTree& tree) override {
    StepRuns runs;
    for (const std::size_t index : wanted) {
      const std::string& said = tree.commit == "base" ? linters[index].base : linters[index].tip;
      StepRun& run = runs[index];
      run.status = said == "!" ? 127 : said.empty() ? 0 : 1;
      for (const char letter : said)
        run.output += letter == '!' ? "bash: lint: command not found\n"
                                    : std::string("other/b.py:1:1: unused ") + letter + "\n";
      if (run.status == 1) run.output += "Found " + std::to_string(said.size()) + " errors.\n";
    }
    return runs;
  }

  Result<CheckRun> run_tests(const TestRequest& request) override {
    ++test_runs;
    if (suites.size() == 1) return run_suite(0, request);
    CheckRun all;
    for (std::size_t step = 0; step < suites.size(); ++step) {
      if (request.suite.value_or(step) == step) all.suites.push_back(run_suite(step, request));
    }
    all.add_up_suites();
    return all;
  }

  Result<std::unique_ptr<Runs>> with_own_settings(const std::string&, const std::string&) override {
    return std::unique_ptr<Runs>(own_settings ? std::make_unique<TableProject>(*own_settings) : nullptr);
  }
  [[nodiscard]] bool has_time_for(std::chrono::milliseconds) const override { return true; }
  [[nodiscard]] bool is_known_flaky(const TestResult&) const override { return false; }
  void remember_flaky(const TestResult&) override {}
  void note(const std::string&) override {}
  void print(const std::string&) override {}

  [[nodiscard]] Result<std::vector<Change>> diff(const std::string&, const std::string&) const override {
    return std::vector<Change>{{"suite0/a.py", "100644", "100644", "1", "2"},
                               {"suite0/new.py", "", "100644", "", "3"}};
  }
  [[nodiscard]] Result<Changes> patches(const std::string&, const std::string&) const override {
    Changes changes;
    changes.files.push_back({.path = "suite0/test_a.py", .old_path = "", .patch = patch});
    return changes;
  }
  [[nodiscard]] Result<languages::FileTree> files(const std::string&) const override {
    return languages::FileTree({"a.py", "other/b.py"}, [](const std::string&) { return std::string(); });
  }
  [[nodiscard]] bool is_lock_file(const std::string&) const override { return false; }
  [[nodiscard]] Result<EarlierSettings> with_earlier_settings(const std::string&, const std::string&,
                                                              const std::set<std::string>&) const override {
    return EarlierSettings();
  }

 private:
  [[nodiscard]] CheckRun run_suite(std::size_t step, const TestRequest& request) const {
    const TableRunner runner = suites[step].runner;
    const std::string& letters = request.on_base ? suites[step].base : suites[step].tip;
    TestResults results;
    results.broken = contains(letters, "#");
    bool fails = letters.find_first_of("!#&") != std::string::npos;
    for (std::size_t i = 0; i < std::min(letters.size(), letters.find_first_of("!#&")); ++i) {
      TestResult test{.suite = "test_a.py", .name = "test_" + std::to_string(i), .step = step};
      if (!request.only.empty() && !lists_test(request.only, test)) continue;
      if (letters[i] != 'p') test.outcome = letters[i] == 's' ? TestOutcome::kSkipped : TestOutcome::kFailed;
      test.message = letters.substr(i, 1);
      results.tests.push_back(test);
      if (test.outcome != TestOutcome::kFailed ||
          (runner != TableRunner::kCannotGoOn && lists_test(request.excused, test)))
        continue;
      fails = true;
      if (runner == TableRunner::kStopsAtFailure) break;
    }
    CheckRun run;
    run.step = step;
    run.name = run.script = "suite" + std::to_string(step);
    run.excused = request.excused;
    run.text = suites[step].output;
    run.process.exit_code = fails ? 1 : 0;
    if (fails) run.failed_with = 1;
    if (runner != TableRunner::kListsNothing && !contains(letters, "!"))
      run.tests = std::make_shared<const TestResults>(std::move(results));
    run.name_failures();
    return run;
  }
};

}  // namespace ez::agents::checks
