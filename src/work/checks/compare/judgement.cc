#include "checks/compare/judgement.h"

#include <algorithm>
#include <span>
#include "base/display_text.h"
#include "base/name_list.h"
#include "base/split.h"
#include "checks/compare/added_tests.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"
#include "languages/syntax/syntax.h"
#include "languages/text.h"
#include "project/description.h"

namespace ez::agents::checks {

namespace {

std::span<const CheckRun> suites_in(const CheckRun& run) {
  return run.suites.empty() ? std::span(&run, 1) : std::span(run.suites);
}

bool has_no_result(const Judgement& judgement) {
  return judgement.tests && (!judgement.tests->ran.ok() || judgement.tests->process.stopped);
}

// Of `own` those that `into` lacks, or that say less.
void add_own_steps(const std::optional<verdict::StepsEvidence>& own,
                   std::optional<verdict::StepsEvidence>& into) {
  if (!own) {
    if (into) into->uncovered.clear();
    return;
  }
  if (!into) into.emplace();
  for (const verdict::StepRecord& step : own->ran) {
    const auto same = std::ranges::find(into->ran, step.name, &verdict::StepRecord::name);
    if (same == into->ran.end()) {
      into->ran.push_back(step);
    } else if (step.result < same->result) {
      *same = step;
    }
  }
  std::erase_if(into->uncovered,
                [&](const std::string& file) { return std::ranges::count(own->uncovered, file) == 0; });
  for (const verdict::SkippedCommand& skipped : own->not_run) {
    if (std::ranges::count(into->not_run, skipped.command, &verdict::SkippedCommand::command) == 0)
      into->not_run.push_back(skipped);
  }
}

std::multiset<std::string_view> names_that_ran(const TestResults& results) {
  std::multiset<std::string_view> names;
  for (const TestResult& test : results.tests) {
    if (test.outcome != TestOutcome::kSkipped) names.insert(bare_test_name(test.name));
  }
  return names;
}

bool removes_word(const Changes& changes, std::string_view word) {
  std::int64_t balance = 0;
  for (const FileChange& file : changes.files) {
    if (!file.patch || !languages::is_program(file.path) || !contains(*file.patch, word)) continue;
    for (const std::string_view line : words_of(*file.patch, "\n")) {
      if (has_whole_word(line, word)) balance += line[0] == '+' ? 1 : line[0] == '-' ? -1 : 0;
    }
  }
  return balance < 0;
}

// Before the base has said whose fault a failure is. Empty: there is nothing to tell.
std::string first_result_text(const Judgement& judgement) {
  const CheckRun& run = judgement.first;
  if (!run.ran.ok() || run.process.stopped) return "";
  std::string text = run.passed() ? "the check passes" : run.verdict().error().message();
  if (run.passed() && !run.shortfall.empty()) text += ", but " + run.shortfall;
  return judgement.steps.failure.empty() ? text : judgement.steps.failure + "; " + text;
}

class ChangeJudge {
 public:
  ChangeJudge(const std::string& base, const std::string& tip, const Terms& terms, Runs& runs,
              const Trees& trees)
      : base_(base), tip_(tip), terms_(terms), runs_(runs), trees_(trees) {}

  Result<Judgement> judge() {
    EZ_ASSIGN(out_, run_all(runs_, terms_));
    if (has_no_result(out_)) return std::move(out_);
    EZ_ASSIGN(const std::unique_ptr<Runs> own, runs_.with_own_settings(base_, tip_));
    if (own) {
      runs_.note("the change names other steps or variables; once more with those");
      EZ_TRY(out_.passed() ? also_pass(*own) : pass_instead(*own));
    }
    if (terms_.follows_added_tests && out_.passed()) EZ_TRY(follow_added_tests());
    return std::move(out_);
  }

 private:
  Result<Judgement> run_all(Runs& runs, const Terms& terms, RunTests again = {}) const {
    Judgement out;
    if (terms.with_steps) {
      EZ_ASSIGN(out.steps, compare_project_steps(runs, trees_, base_, tip_, terms.occasion));
    }
    if (!terms.with_tests || (!out.passed() && terms.occasion != Occasion::kReview)) return out;
    EZ_ASSIGN(out.first, runs.run_tests({.excused = terms.foreseen}));
    if (const std::string text = terms.tells_first_result ? first_result_text(out) : ""; !text.empty())
      runs.note("first result: " + printable(text));
    Excuses excuses = terms.excuses;
    excuses.foreseen = true;
    out.tests = settle_tests(runs, out.first, excuses, std::move(again));
    return out;
  }

  // What the change adds to the project's checks has to pass as well.
  Status also_pass(Runs& own) {
    Terms terms = terms_;
    terms.foreseen.clear();
    terms.excuses.agreed = {};
    terms.excuses.may_stay = [](const TestResult&) { return true; };
    terms.excuses.blames = true;
    EZ_ASSIGN(Judgement second, run_all(own, terms));
    EZ_ASSIGN(const StepPlan plan, runs_.plan());
    const std::vector<ProjectStep> known = plan_suites(plan.project);
    if (second.tests) EZ_TRY(blame_new_files(*second.tests, known));
    if (!second.steps.failure.empty() || (!second.passed() && !second.tests->failed_before)) {
      out_ = std::move(second);
      return {};
    }
    add_own_steps(second.steps.evidence, out_.steps.evidence);
    EZ_ASSIGN(const StepPlan changed, own.plan());
    flag_dropped(plan.steps, changed.steps);
    const bool drops_suite = flag_dropped(known, plan_suites(changed.project));
    if (!second.tests || !out_.tests) return {};
    if (!drops_suite) flag_left_out(*out_.tests, *second.tests);
    for (const CheckRun& suite : suites_in(*second.tests)) {
      if (!suite.script.empty() &&
          (!suite.passed() || std::ranges::count(known, suite.script, &ProjectStep::script) == 0))
        out_.more_suites.push_back(suite);
    }
    return {};
  }

  // A new suite fails on the base for lack of its files, which excuses no failure in them.
  Status blame_new_files(CheckRun& run, const std::vector<ProjectStep>& known) const {
    EZ_ASSIGN(const std::vector<Change> changed, trees_.diff(base_, tip_));
    for (CheckRun& suite : run.suites) {
      const auto is_named = [&](const Change& file) {
        return file.old_mode.empty() && languages::is_program(file.path) &&
               has_whole_word(suite.text, file_name(file.path));
      };
      const auto needs_server = [](const TestResult& test) { return test.kind == FailureKind::kNoServer; };
      if (!suite.failed_before || !suite.tests ||
          std::ranges::count(known, suite.script, &ProjectStep::script) > 0 ||
          std::ranges::none_of(changed, is_named) || std::ranges::any_of(suite.failures(), needs_server))
        continue;
      suite.failed_before = suite.left_out = false;
      suite.new_failures = suite.failures();
      run.add_up_suites();
    }
    return {};
  }

  void flag_narrowed(const std::vector<std::string>& names) {
    out_.steps.flags.push_back(
        flag_at("step_changed", "its settings leave these out of later checks: " + name_list(names)));
  }

  bool flag_dropped(const std::vector<ProjectStep>& had, const std::vector<ProjectStep>& has) {
    std::vector<std::string> names;
    for (const ProjectStep& step : had) {
      if (std::ranges::count(has, step.script, &ProjectStep::script) == 0) names.push_back(step.name);
    }
    const bool drops = has.size() < had.size() && !names.empty();
    if (drops) flag_narrowed(names);
    return drops;
  }

  // Both ran on the tip, so only the settings can have taken a test away.
  void flag_left_out(const CheckRun& usual, const CheckRun& own) {
    const auto is_whole = [](const CheckRun& suite) { return suite.passed() && suite.lists_all_tests(); };
    if (!usual.tests || !std::ranges::all_of(suites_in(own), is_whole)) return;
    std::multiset<std::string_view> ran = names_that_ran(*own.tests);
    std::set<std::string> ids;  // two suites may run one test
    std::vector<std::string> missing;
    for (const TestResult& test : usual.tests->tests) {
      if (test.outcome != TestOutcome::kSkipped && ids.insert(test.id()).second &&
          ran.extract(bare_test_name(test.name)).empty())
        missing.push_back(test.id());
    }
    if (!missing.empty()) flag_narrowed(missing);
  }

  // It may have moved a part, or brought a variable that its code needs.
  Status pass_instead(Runs& own) {
    EZ_ASSIGN(const StepPlan before, runs_.plan());
    EZ_ASSIGN(const StepPlan plan, own.plan());
    const auto is_kept = [&](const std::string& command) {
      return std::ranges::count(plan.steps, command, &ProjectStep::command) > 0;
    };
    if (!std::ranges::all_of(out_.steps.failed_commands, is_kept)) return {};
    const std::vector<ProjectStep> had = plan_suites(before.project), has = plan_suites(plan.project);
    Terms terms = terms_;
    terms.foreseen.clear();
    const RunTests again = [&](const TestRequest& request) {
      return (request.on_base && had.size() == has.size() ? runs_ : own).run_tests(request);
    };
    EZ_ASSIGN(Judgement second, run_all(own, terms, again));
    if (!second.passed()) return {};
    if (second.tests) {
      const bool has_same_commands =
          std::ranges::is_permutation(had, has, {}, &ProjectStep::command, &ProjectStep::command);
      EZ_ASSIGN(const bool keeps, keeps_tests(*second.tests, has_same_commands));
      if (!keeps) return {};
    }
    out_ = std::move(second);
    out_.needs_own_settings = true;
    return {};
  }

  // Settings that leave a test out repair nothing.
  Result<bool> keeps_tests(const CheckRun& own, bool has_same_commands) {
    if (!own.lists_all_tests() || own.tests->ran_none()) return has_same_commands && own.shortfall.empty();
    if (!terms_.excuses.has_before) return true;
    EZ_ASSIGN(const CheckRun base, run_base(own));
    if (!base.tests) return true;
    std::multiset<std::string_view> ran = names_that_ran(*own.tests);
    EZ_ASSIGN(const Changes changes, trees_.patches(base_, tip_));
    const TestList failing = out_.tests ? out_.tests->failures() : TestList();
    return std::ranges::all_of(base.tests->tests, [&](const TestResult& test) {
      const std::string_view name = bare_test_name(test.name);
      // A test that is deleted or renamed is for those who read the tests' text.
      return test.outcome == TestOutcome::kSkipped || !ran.extract(name).empty() ||
             (!lists_test(failing, test) && removes_word(changes, name));
    });
  }

  Result<CheckRun> run_base(const CheckRun& tip) {
    return runs_.run_tests({.on_base = true, .usual = tip.process.duration});
  }

  Status follow_added_tests() {
    std::vector<std::string> added = terms_.excuses.added_tests;
    // A program without cases has no name that a runner could list.
    std::erase_if(added, [](const std::string& title) { return !contains(title, "::"); });
    if (added.empty() || !out_.tests) return {};
    TestList listed;
    bool lists_all = true;
    for (const auto suites : {suites_in(*out_.tests), std::span<const CheckRun>(out_.more_suites)}) {
      for (const CheckRun& suite : suites) {
        if (suite.tests) listed.insert(listed.end(), suite.tests->tests.begin(), suite.tests->tests.end());
        lists_all = lists_all && (!suite.passed() || suite.lists_all_tests());
      }
    }
    if (!listed.empty()) {
      if (terms_.search_base && all_have_own_results(added, listed, terms_.search_base)) return {};
      const bool can_decide = lists_all || !terms_.search_base;
      EZ_ASSIGN(const CheckRun base, can_decide&& runs_.has_time_for(3 * out_.tests->process.duration)
                                         ? run_base(*out_.tests)
                                         : CheckRun());
      added = tests_without_result(std::move(added), base, listed);
    }
    out_.lists_no_tests = !lists_all && !added.empty();
    if (lists_all) out_.tests_not_run = std::move(added);
    return {};
  }

  const std::string& base_;
  const std::string& tip_;
  const Terms& terms_;
  Runs& runs_;
  const Trees& trees_;
  Judgement out_;
};

}  // namespace

Result<Judgement> judge(const std::string& base, const std::string& tip, const Terms& terms, Runs& runs,
                        const Trees& trees) {
  return ChangeJudge(base, tip, terms, runs, trees).judge();
}

}  // namespace ez::agents::checks
