// For tests: a project whose steps are tables, on the trees "base" and "tip".
#pragma once

#include <algorithm>

#include "checks/compare/judgement.h"
#include "checks/compare/test_report.h"
#include "checks/reading/check_text.h"
#include "verdict/derive.h"

namespace ez::agents::checks {

enum class TableRunner { kUsual, kStopsAtFailure, kCannotGoOn, kListsNothing };

// A letter for each test: p passes, s is skipped, and f and g fail in two ways. v fails with a message that
// varies, and w adds a word to it. l takes its result from TableProject::luck, and so does n, which fails in
// another way when it runs alone. After them, ! says that the suite cannot start, # that a file does not
// load, and & that a command after the runner fails.
struct TableSuite {
  std::string base;
  std::string tip;
  TableRunner runner = TableRunner::kUsual;
  std::string output{};
};

// A letter for each complaint; ! says that the linter is not installed, ? that it fails without naming a
// file, and ~ that it rewrites a file of the change.
struct TableLinter {
  std::string base;
  std::string tip;
  std::optional<std::string> with_earlier_settings{};  // nullopt: the change leaves its settings alone
  std::string before_merge{};                          // on the tree "merged", between the two
};

class TableProject : public Runs, public Trees {
 public:
  std::vector<TableSuite> suites;
  std::vector<TableLinter> linters;  // the others are type checks of a part that is not touched
  std::vector<std::string> added_tests;
  std::string patch;  // of the tests
  std::shared_ptr<TableProject> own_settings;
  std::string luck;       // an F for each draw that fails; it is used up, and later draws pass
  bool is_flaky = false;  // as it was remembered
  bool has_time = true;
  bool may_change = false;  // as in Excuses
  int test_runs = 0;
  bool of_person = false;  // as in Excuses
  bool can_select = true;
  std::chrono::seconds test_time{0};  // of each test
  std::chrono::seconds spent{0};

  [[nodiscard]] Judgement judged(Occasion occasion, const std::string& base = "base") {
    Terms terms{.occasion = occasion, .follows_added_tests = true};
    terms.excuses = {.has_before = true,
                     .of_change = true,
                     .may_stay = [](const TestResult&) { return true; },
                     .may_change = may_change,
                     .added_tests = added_tests,
                     .blames = true,
                     .of_person = of_person};
    return judge(base, "tip", terms, *this, *this).value();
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
      const TableLinter& linter = linters[index];
      const std::string said = tree.commit == "base"      ? linter.base
                               : tree.commit == "merged"  ? linter.before_merge
                               : tree.commit == "earlier" ? linter.with_earlier_settings.value_or(linter.tip)
                                                          : linter.tip;
      StepRun& run = runs[index];
      if (said == "~") {
        run.rewrites["suite0/a.py"] = "--- a/suite0/a.py\n+++ b/suite0/a.py\n@@ -1 +1 @@\n-a=1\n+a = 1\n";
      } else if (said == "!" || said == "?") {
        run.status = said == "!" ? 127 : 2;
        run.output = said == "!" ? "bash: lint: command not found\n" : "bad settings\n";
      } else if (!said.empty()) {
        run.status = 1;
        for (const char letter : said) run.output += std::string("other/b.py:1:1: unused ") + letter + "\n";
      }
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
  [[nodiscard]] bool has_time_for(std::chrono::milliseconds) const override { return has_time; }
  [[nodiscard]] bool is_known_flaky(const TestResult&) const override { return is_flaky; }
  void remember_flaky(const TestResult&) override { is_flaky = true; }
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
    return languages::FileTree({"suite0/a.py", "other/b.py"},
                               [](const std::string&) { return std::string(); });
  }
  [[nodiscard]] bool is_lock_file(const std::string&) const override { return false; }
  [[nodiscard]] Result<EarlierSettings> with_earlier_settings(const std::string&, const std::string&,
                                                              const std::set<std::string>&) const override {
    const auto has_others = [](const TableLinter& one) { return one.with_earlier_settings.has_value(); };
    return std::ranges::any_of(linters, has_others) ? EarlierSettings{{"lint.toml"}, 1, "earlier"}
                                                    : EarlierSettings();
  }

 private:
  // Empty: it passes.
  std::string failure_of(char letter, bool is_alone) {
    if (letter == 'n' && is_alone) return "not ready";
    if (letter == 'v' || letter == 'w')
      return "lacks a in try" + std::to_string(test_runs) + (letter == 'w' ? " b" : "");
    if (letter != 'l' && letter != 'n') return letter == 'p' || letter == 's' ? "" : std::string(1, letter);
    const bool fails = luck.starts_with('F');
    luck.erase(0, 1);
    return fails ? "unlucky" : "";
  }

  [[nodiscard]] CheckRun run_suite(std::size_t step, const TestRequest& request) {
    const TableRunner runner = suites[step].runner;
    const std::string& letters = request.on_base ? suites[step].base : suites[step].tip;
    TestResults results;
    results.broken = contains(letters, "#");
    bool fails = letters.find_first_of("!#&") != std::string::npos;
    for (std::size_t i = 0; i < std::min(letters.size(), letters.find_first_of("!#&")); ++i) {
      TestResult test{.suite = "test_a.py", .name = "test_" + std::to_string(i), .step = step};
      if (can_select && !request.only.empty() && !lists_test(request.only, test)) continue;
      test.message = failure_of(letters[i], !request.only.empty());
      if (letters[i] == 's') test.outcome = TestOutcome::kSkipped;
      if (!test.message.empty()) test.outcome = TestOutcome::kFailed;
      results.tests.push_back(test);
      if (test.outcome != TestOutcome::kFailed ||
          (runner != TableRunner::kCannotGoOn && lists_test(request.excused, test)))
        continue;
      fails = true;
      if (runner == TableRunner::kStopsAtFailure) break;
    }
    CheckRun run;
    run.step = step;
    run.process.duration = test_time * std::ssize(results.tests);
    spent += test_time * std::ssize(results.tests);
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

inline TableProject project_of(std::vector<TableSuite> suites, std::vector<TableLinter> linters = {}) {
  TableProject project;
  project.suites = std::move(suites);
  project.linters = std::move(linters);
  return project;
}

inline std::string table_text(const TableProject& project) {
  std::string text;
  for (const TableSuite& one : project.suites)
    text += one.base + ">" + one.tip + "/" + std::to_string(static_cast<int>(one.runner)) + " ";
  for (const TableLinter& one : project.linters) text += "lint:" + one.base + ">" + one.tip + " ";
  return text;
}

}  // namespace ez::agents::checks
