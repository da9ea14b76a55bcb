#include "checks/trials/earlier_forms.h"

#include <algorithm>

#include "checks/results/test_comparison.h"

namespace ez::agents::checks {
namespace {

Finding finding_of_earlier_form(const EditedTests& edited, const TestEdit& edit, bool was_green,
                                const std::string& failure) {
  const std::string what = edit.title + (edit.body.empty() ? " is deleted" : " is edited");
  const std::string text = was_green
                               ? what + ", and its earlier form fails on the new code"
                               : what + ", but it failed before the change and its earlier form still does";
  return edited.at(flag_at(was_green ? "behaviour_changed" : "protected_changed",
                           text + (failure.empty() ? "" : ": " + failure)),
                   edit.title);
}

}  // namespace

std::set<std::string> harmless_edits(const EditedTests& edited, const CheckRun& earlier,
                                     const std::vector<std::string>& reverted) {
  if (!earlier.tests || earlier.tests->broken || earlier.tests->unfinished) return {};
  std::set<std::string> passing, others;
  for (const TestResult& test : earlier.tests->tests) {
    if (const TestEdit* edit = edited.edit_of(test, *earlier.tests))
      (test.outcome == TestOutcome::kPassed ? passing : others).insert(edit->title);
  }
  const bool all_pass =
      earlier.passed() && earlier.excused.empty() && earlier.tests->count(TestOutcome::kPassed) > 0;
  const std::set<std::string> files(reverted.begin(), reverted.end());
  for (const TestEdit& edit : edited.all()) {
    if (all_pass && (edit.kind == TestEdit::Kind::kHelper || edit.kind == TestEdit::Kind::kData))
      passing.insert(edit.title);
    if (edit.body.empty() || edit.loses_assertion || edit.has_namesake || !files.contains(edit.old_file))
      others.insert(edit.title);
  }
  std::erase_if(passing, [&](const std::string& title) { return others.contains(title); });
  return passing;
}

std::vector<Finding> failing_earlier_forms(const EditedTests& edited, const CheckRun& earlier,
                                           const CheckRun* before, const CheckRun& work) {
  std::vector<Finding> found;
  std::set<std::string> titles;
  const auto add = [&](const TestEdit& edit, const TestResult& test) {
    const TestResult* then = before != nullptr && before->tests ? before->tests->find(test) : nullptr;
    const bool was_green =
        then != nullptr ? then->outcome != TestOutcome::kFailed : before == nullptr || before->passed();
    if (!titles.insert(edit.title).second) return;
    found.push_back(finding_of_earlier_form(edited, edit, was_green, test.message));
    if (before == nullptr) found.back().text += " (whether it passed before the change is not known)";
  };
  // A snapshot is the expectation of a test whose text stays the same.
  const auto data = std::ranges::find(edited.all(), TestEdit::Kind::kData, &TestEdit::kind);
  for (const TestResult& test : earlier.failures()) {
    if (lists_test(work.old_failures, test) || lists_test(work.flaky, test)) continue;
    if (const TestEdit* edit = edited.edit_of(test, *earlier.tests)) {
      add(*edit, test);
    } else if (data != edited.all().end()) {
      add(*data, test);
    }
  }
  return found;
}

}  // namespace ez::agents::checks
