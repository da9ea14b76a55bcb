#include "checks/old_failures.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/clock.h"
#include "base/re2_text.h"
#include "checks/clean_check.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"
#include "checks/test_calls.h"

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
  static const RE2 kMends(R"((?i)\b(?:fix|repair|correct|bugs?|implement|finish|complete)\b)");
  static const RE2 kSelects(R"(test\b[^;&|\n]*\s(?:-k|-run|--test-name-pattern|--testNamePattern)[ =](\S+))");
  std::string selection;
  RE2::PartialMatch(re2_text(item.verify), kSelects, &selection);
  for (const TestResult& test : old) {
    const std::string_view module = test_module_of(test);
    if (has_whole_word(item.verify, module) || shares_word(selection, test.name))
      return "`verify` selects " + test.id();
    if (RE2::PartialMatch(re2_text(item.prompt), kMends) && shares_word(item.prompt, module))
      return "the task is about " + std::string(module);
  }
  return "";
}

Result<std::string> why_calls_count(const Git& git, std::string_view task, const WorkChanges& changes,
                                    const TestList& old, const std::set<std::string>& of_green) {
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
      return "they call " + name + ", which the work has changed";
    if (has_whole_word(task, name) && shares_word(task, name) &&
        git.text({"grep", "-qIE", "-e", definition_pattern(name), changes.work(), "--"}).ok())
      return "they call " + name + ", which the task names";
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
    EZ_ASSIGN(then, run_clean_check(place.job(), first, options));
  }
  for (const TestResult& test : work.old_failures) {
    const TestResult* same = then.tests ? then.tests->find(test) : nullptr;
    if (same == nullptr || same->outcome != TestOutcome::kFailed)
      return test.id() + " did not fail when the run began";
  }
  return std::string();
}

}  // namespace

bool may_leave_failures(std::string_view task, const TestChanges& read, const CheckRun& work) {
  if (!work.tests) return false;
  // "Fix the failing test test_total" asks for that one.
  static const RE2 kIdentifier(R"(\b[Tt]est[_A-Z])");
  static const RE2 kMore(R"((?i)\b(?:all|every\w*|whole|suite|build|ci|others?|rest)"
                         R"(|such as|e\.g|example|etc|start\w*|includ\w*)\b)");
  const auto is_named = [&](const TestResult& test) {
    return test.outcome == TestOutcome::kPassed && RE2::PartialMatch(test.name, kIdentifier) &&
           names_test(task, test) && !is_among_titles(read.added, test);
  };
  return !asks_for_green(task) ||
         (!RE2::PartialMatch(re2_text(task), kMore) && std::ranges::any_of(work.tests->tests, is_named));
}

TestList turned_green(const CheckRun& without, const CheckRun& work, const TestChanges& read) {
  TestList green;
  if (!work.tests || without.passed()) return green;
  const bool not_built = (without.tests && without.tests->broken) || without.did_not_build();
  for (const TestResult& test : work.tests->tests) {
    if (test.outcome != TestOutcome::kPassed) continue;
    const TestResult* then = without.tests ? without.tests->find(test) : nullptr;
    if (then != nullptr ? then->outcome == TestOutcome::kFailed
                        : not_built && is_among_titles(read.added, test))
      green.push_back(test);
  }
  if (!work.tests->partial || !without.tests) return green;
  for (const TestResult& test : without.tests->with(TestOutcome::kFailed)) {
    if (work.tests->find(test) == nullptr) green.push_back(test);
  }
  return green;
}

Result<std::string> why_failures_count(const Workplace& place, const WorkChanges& changes,
                                       const CheckRun& work, const TestList& green) {
  const std::string& task = place.item().prompt;
  const Git& git = *place.workspace().git();
  const auto is_own = [&](const TestResult& test) { return is_among_titles(changes.tests().added, test); };
  const auto is_asked = [&](const TestResult& test) { return is_about_test(task, test); };
  constexpr std::string_view kNotShown = "no test shows that the task is done";
  // Work that has fixed just some other red tests may have been meant to fix all.
  if (green.empty() ||
      !std::ranges::all_of(green, [&](const TestResult& test) { return is_own(test) || is_asked(test); }))
    return std::string(kNotShown);
  const TestList read(green.begin(), green.begin() + std::min(std::ssize(green), kMaxReadGreenTests));
  EZ_ASSIGN(const std::set<std::string> calls, calls_of_tests(git, changes.work(), read));
  if (std::ranges::none_of(green, is_asked) &&
      std::ranges::none_of(calls, [&](const std::string& name) { return shares_word(task, name); }))
    return std::string(kNotShown);
  std::string why =
      std::ranges::all_of(green, is_own) ? why_files_count(place.item(), work.old_failures) : "";
  if (!why.empty()) return why;
  EZ_ASSIGN(why, why_calls_count(git, task, changes, work.old_failures, calls));
  if (!why.empty()) return why;
  return why_run_counts(place, changes.base(), work);
}

}  // namespace ez::agents::checks
