#include "verdict/brief.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "verdict/review.h"
#include "verdict/steps.h"

namespace ez::verdict {
namespace {

std::string as_sentence(const std::string& text) {
  return text.empty() ? "" : upper(text.substr(0, 1)) + text.substr(1) + (text.ends_with('.') ? "" : ".");
}

std::string brief_name_of(const Step& step) {
  return step.text.substr(0, step.text.rfind("; " + step.reason));
}

std::string brief_of_tests(const Step& step, bool is_only, std::int64_t new_tests) {
  const bool passed = step.result == StepResult::kPassed;
  const std::string name = step.command.empty() ? "The check" : name_of({step.command});
  if (!step.tests || (!passed && step.tests->failed == 0)) return name + (passed ? " passes." : " fails.");
  const TestCounts& tests = *step.tests;
  std::string text = count_of(tests.passed, "test") + (tests.passed == 1 ? " passes" : " pass");
  if (!is_only) text += " in " + name;
  if (tests.failed > 0)
    text += ", " + std::to_string(tests.failed) + (tests.failed == 1 ? " fails" : " fail");
  if (tests.skipped > 0) text += ", " + std::to_string(tests.skipped) + " skipped";
  if (is_only && new_tests > 0)
    text += "; " + std::to_string(new_tests) + (new_tests == 1 ? " is new" : " are new");
  return text + ".";
}

std::string brief_of_review(const Verdict& verdict, const Step& step) {
  if (step.result == StepResult::kNotTried)
    return as_sentence(join_present({"not reviewed", step.reason}, ": "));
  if (!step.reason.empty()) return "Partly reviewed: " + step.reason + ".";
  const auto has_probe = [](const Finding& finding) { return finding.kind.starts_with("probe_"); };
  return step.examples.failed > 0 || std::ranges::any_of(verdict.findings, has_probe)
             ? ""
             : "The reviewer found no bug.";
}

}  // namespace

std::string count_of(std::int64_t count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

std::string join_present(std::vector<std::string> parts, std::string_view separator) {
  std::erase(parts, "");
  return join_texts(parts, separator);
}

bool is_bug(const Finding& finding) {
  return finding.severity == Severity::kReview && (finding.probe || finding.kind.ends_with("_failed"));
}

bool wants_look(const Finding& finding) {
  return finding.severity == Severity::kReview ||
         (finding.kind == "probe_refused" && finding.severity == Severity::kWarning);
}

std::string FindingTally::text() const {
  return join_present({bugs > 0 ? count_of(bugs, "bug") : "",
                       others > 0 ? count_of(others, bugs > 0 ? "other finding" : "finding") : "",
                       fixed > 0 ? std::to_string(fixed) + " fixed" : "",
                       dismissed > 0 ? std::to_string(dismissed) + " dismissed" : ""},
                      ", ");
}

std::vector<std::string> brief_of(const Verdict& verdict, std::int64_t new_tests) {
  const auto has_run_tests = [](const Step& step) {
    return step.kind == StepKind::kCheck && step.result != StepResult::kNotTried;
  };
  const bool has_one_suite = std::ranges::count_if(verdict.steps, has_run_tests) == 1;
  std::vector<std::string> results, passing, not_run;
  std::string review;
  for (const Step& step : verdict.steps) {
    if (step.kind == StepKind::kRedBefore) continue;
    if (step.kind == StepKind::kReview) {
      review = join_present({brief_of_review(verdict, step), as_sentence(examples_text(step.examples))}, " ");
    } else if (step.result == StepResult::kNotTried) {
      not_run.push_back(brief_name_of(step) + (step.reason.empty() ? "" : " (" + step.reason + ")"));
    } else if (has_run_tests(step)) {
      results.push_back(brief_of_tests(step, has_one_suite, new_tests));
    } else if (step.kind == StepKind::kRequirements) {
      results.push_back(as_sentence(step.text));
    } else if (step.result == StepResult::kFailed) {
      results.push_back("Fails: " + step.text + ".");
    } else {
      passing.push_back(step.text);
    }
  }
  if (!passing.empty()) results.push_back("Passed: " + join_texts(passing, "; ") + ".");
  // Otherwise the steps and the findings say all of it.
  const bool needs_reason = verdict.outcome != Outcome::kChecked &&
                            std::ranges::count(verdict.findings, Severity::kReview, &Finding::severity) == 0;
  std::vector<std::string> lines{needs_reason ? as_sentence(verdict.summary) : "", join_texts(results, " "),
                                 review,
                                 not_run.empty() ? "" : "No result: " + join_texts(not_run, "; ") + "."};
  std::erase(lines, "");
  return lines;
}

}  // namespace ez::verdict
