#include "checks/trials/old_failures.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/clock.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "checks/plan/request.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"
#include "checks/trials/narrow_trials.h"
#include "checks/trials/red_before.h"
#include "checks/trials/test_calls.h"
#include "languages/syntax/syntax.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr std::ptrdiff_t kMaxReadGreenTests = 200;
constexpr std::size_t kMaxChangedFunctionsBytes = 64 << 20;

// "tests/test_cart.py" and "tests.test_cart.Totals" give test_cart; empty: the runner names no file.
std::string_view test_module_of(const TestResult& test) {
  const std::string_view file = file_name(test.suite);
  if (contains(file, ".test.") || contains(file, ".spec.")) return file_stem(file);
  for (const std::string_view part : words_of(file, ".")) {
    if (contains_ignoring_case(part, "test") && part != "test" && part != "tests") return part;
  }
  return {};
}

std::string why_files_count(const protocol::WorkItem& item, const TestList& old) {
  static const RE2 kSelects(R"(test\b[^;&|\n]*\s(?:-k|-run|--test-name-pattern|--testNamePattern)[ =](\S+))");
  std::string selection;
  RE2::PartialMatch(re2_text(item.verify), kSelects, &selection);
  const std::vector<std::string_view> parts = words_of(selection, "'\"^$|().*");
  for (const TestResult& test : old) {
    const auto selects = [&](std::string_view part) {
      return part != "not" && contains(lower(test.name), lower(part));
    };
    if (has_whole_word(item.verify, test_module_of(test)) || std::ranges::any_of(parts, selects))
      return "`verify` selects " + test.id();
  }
  return "";
}

Result<std::string> why_calls_count(const Git& git, const WorkChanges& changes, const TestList& old,
                                    const TestList& green) {
  const TestList read(green.begin(), green.begin() + std::min(std::ssize(green), kMaxReadGreenTests));
  EZ_ASSIGN(const std::set<std::string> of_green, calls_of_tests(git, changes.work(), read));
  EZ_ASSIGN(const std::set<std::string> calls, calls_of_tests(git, changes.work(), old));
  GitCall diff;
  diff.arguments = {"diff-tree", "-r", "-U0", "--function-context", changes.base(), changes.work()};
  diff.max_output_bytes = kMaxChangedFunctionsBytes;
  EZ_ASSIGN(const std::string all, git.text(diff));
  const std::vector<std::string> sources =
      changes.paths([](const WorkFile& file) { return file.role == FileRole::kSource; });
  std::string changed;
  bool in_source = false;
  for (const std::string_view line : lines_of(all)) {
    if (line.starts_with("+++ "))
      in_source = line.starts_with("+++ b/") && std::ranges::count(sources, strip(line.substr(6))) > 0;
    if (in_source && !line.starts_with("@@") && !contains(line, "class ")) changed.append(line) += '\n';
  }
  for (const std::string& name : calls) {
    if (of_green.contains(name) && RE2::PartialMatch(changed, RE2(definition_pattern(name))))
      return "the test code calls " + name + ", which the work has changed";
  }
  return std::string();
}

// Red tests that an earlier task has written are there to be made green.
Result<std::string> why_run_counts(const Workplace& place, const std::string& base, const CheckRun& work) {
  const std::string trailer = "Ez-Run-Created: " + format_time(place.item().workspace.run_created_ms);
  EZ_ASSIGN(const std::string first,
            place.workspace().git()->text({"rev-list", "--first-parent", "--max-count=1", "--invert-grep",
                                           "--fixed-strings", "--grep=" + trailer, base, "--"}));
  if (first == base) return std::string();
  CheckOptions options = limited_by(work.process.duration);
  options.excused = work.excused;
  CheckRun then;
  if (!first.empty()) {
    if (work.is_slow()) options.only = work.old_failures;
    EZ_ASSIGN(then, run_clean_check(place.job(), first, options));
    if (!options.only.empty() && !std::ranges::all_of(options.only, [&](const TestResult& test) {
          const TestResult* same = then.tests ? then.tests->find(test) : nullptr;
          return same != nullptr && fails_alike(test, *same);
        })) {
      options.only.clear();
      EZ_ASSIGN(then, run_clean_check(place.job(), first, options));
    }
  }
  for (const TestResult& test : work.old_failures) {
    const TestResult* same = then.tests ? then.tests->find(test) : nullptr;
    if (same == nullptr || same->outcome != TestOutcome::kFailed)
      return test.id() + " did not fail when the run began";
  }
  return std::string();
}

// Of work that turns no test green: it may be a failed attempt at any test that can depend on it.
Result<std::string> why_reach_counts(const Git& git, const WorkChanges& changes, const TestList& old) {
  const std::vector<std::string> changed = changes.paths([](const WorkFile& file) {
    return file.role != FileRole::kTest && (!languages::is_prose(file.path) || file.path.ends_with(".txt"));
  });
  EZ_ASSIGN(const bool reaches, may_depend_on(git, changes.work(), old, changed));
  return std::string(
      reaches ? "the test code may depend on the changed files, and no test shows that the change works"
              : "");
}

// Why old failures may be what the task was meant to fix.
struct CountedFailures {
  std::string why;        // empty: nothing says so
  bool is_guess = false;  // they are only near the changed code
};

Result<CountedFailures> why_failures_count(TreeRuns& trees, const CheckRun& work) {
  const Workplace& place = trees.place();
  const WorkChanges& changes = trees.changes();
  const Git& git = *place.workspace().git();
  if (changes.paths([](const WorkFile&) { return true; }).empty())
    return CountedFailures{"nothing was changed"};
  EZ_ASSIGN(const std::string commit, changes.base_with_new_tests());
  EZ_ASSIGN(const CheckRun without,
            commit == changes.base() ? trees.list_earlier_tests() : run_new_tests(trees, commit));
  TestList green = turned_green(without, work, changes.tests());
  std::erase_if(green, [&](const TestResult& test) { return is_known_flaky(place.job(), test); });
  const auto is_own = [&](const TestResult& test) { return is_among_titles(changes.tests().added, test); };
  std::string why =
      std::ranges::all_of(green, is_own) ? why_files_count(place.item(), work.old_failures) : "";
  if (why.empty()) {
    EZ_ASSIGN(why, why_run_counts(place, changes.base(), work));
  }
  if (!why.empty()) return CountedFailures{why};
  // An author cannot provide a server. A fixture may be what it was to fix, unless a test shows other work.
  TestList old = work.old_failures;
  std::erase_if(old, [&](const TestResult& test) {
    return test.kind == FailureKind::kNoServer || (test.kind == FailureKind::kSetup && !green.empty());
  });
  if (old.empty()) return CountedFailures();
  EZ_ASSIGN(why,
            green.empty() ? why_reach_counts(git, changes, old) : why_calls_count(git, changes, old, green));
  return CountedFailures{why, true};
}

Finding flag_of_old_failures(const TestList& old, const std::string& why) {
  const std::string count = std::to_string(old.size());
  Finding flag = flag_at(std::string(kStillFailingFlag),
                         (old.size() == 1 ? "1 test fails" : count + " tests fail") +
                             " as before the change, and may be what it was meant to fix: " + why);
  flag.tests = listed_names(ids_of(old));
  return flag;
}

TestList changed_failures(TreeRuns& trees, TestList old) {
  const Result<CheckRun> earlier = trees.list_earlier_tests();
  if (!earlier.ok() || !earlier->tests) return old;
  std::erase_if(old, [&](const TestResult& test) {
    const TestResult* before = earlier->tests->find(test);
    return before != nullptr && fails_alike(test, *before);
  });
  return old;
}

}  // namespace

bool may_go_on_failing(const TreeRuns& trees, const TestResult& test) {
  const Workplace& place = trees.place();
  const protocol::WorkItem& item = place.item();

  // The suite is judged as at a goal's merge, and the job's own tests are demanded by name.
  if (item.goal->job && item.goal->job->runs_suite) return true;
  // A written test and a goal's requirement are red before the work on purpose, and so is a tree to repair.
  const bool repairs = item.checks.find("test_terms") != nullptr;
  // Nobody was told to fix the old failures of a reviewed commit.
  const bool is_review = item.is<protocol::ReviewTask>();
  const bool may = !repairs && trees.changes().base() == place.workspace().start() && !item.goal &&
                   trees.rules().old_failures != orchestration::OldFailures::kRefuse &&
                   (trees.accepts_changes() || !item.prompt.empty() || is_review);

  return is_agreed_failure(place.job(), test) || (may && !names_test(item.verify, test));
}

ConfirmedFailures confirm_old_failures(TreeRuns& trees, const CheckOptions& options, const CheckRun& first,
                                       CheckRun& work) {
  const Workplace& place = trees.place();
  if (!work.passed() || work.old_failures.empty() || place.item().goal->job) return {};
  if (trees.accepts_changes()) return {.changed = changed_failures(trees, work.old_failures)};
  if (place.item().checks.find("test_terms") != nullptr || place.item().is<protocol::ReviewTask>()) return {};
  // They have come with the person's newer code.
  if (only_resolves(member_at(place.item().conversation, "follow_up"))) return {};
  const Result<CountedFailures> counted = why_failures_count(trees, work);
  if (counted.ok() && counted->why.empty()) return {};
  // A job has no `old_failures` to set, so the person who asked for it decides.
  if (counted.ok() && counted->is_guess && place.item().is<protocol::ChangeTask>() &&
      list_command_of(place.item()).empty())
    return {.flag = flag_of_old_failures(work.old_failures, counted->why)};
  const std::string note =
      "the old failures count: " + (counted.ok() ? counted->why : counted.error().message());
  place.log().note(note + " (`old_failures: accept` allows them)");
  work = trees.settle("work", trees.changes().work(), options, first, {});
  if (!work.passed()) work.text.insert(work.named_bytes, note + "\n\n");
  return {};
}

}  // namespace ez::agents::checks
