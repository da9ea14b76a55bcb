#include "verdict/steps.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/name_list.h"
#include "base/value_members.h"

namespace ez::verdict {
namespace {

constexpr std::size_t kMaxNamesInSummary = 3;
constexpr std::size_t kMaxNameCharacters = 80;
constexpr std::size_t kCommitDigits = 12;

std::string counts_text(const std::optional<TestCounts>& tests) {
  if (!tests) return "";
  std::string out =
      " (" + std::to_string(tests->passed) + (tests->passed == 1 ? " test passes" : " tests pass");
  if (tests->failed > 0)
    out += ", " + std::to_string(tests->failed) + (tests->failed == 1 ? " fails" : " fail");
  if (tests->skipped > 0) out += ", " + std::to_string(tests->skipped) + " skipped";
  return out + ")";
}

std::string why_not_tried(const Step& step, const std::string& commit, const Value& ran,
                          const Value& evidence) {
  if (const std::string by(ran.string_or("superseded_by", "")); !by.empty()) return by + " supersedes it";
  if (!member_at(ran, "passed").is_bool()) return "it did not run on the final tree";
  if (step.commit != commit) return "it ran on another tree, " + step.commit.substr(0, kCommitDigits);
  if (ran.bool_or("failed_before", false)) return "it fails without the change, too";
  if (ran.find("error") != nullptr) return "it could not be run";
  const std::optional<TestCounts> tests = step.tests ? step.tests : test_counts_in(evidence);
  if (!ran.bool_or("passed", false) || !tests || tests->passed > 0) return "";
  return tests->failed == 0 ? "it ran no tests" : "none of its tests passes";
}

std::string reservation_about(const Value& ran, const Value& evidence) {
  if (const std::string by(ran.string_or("waived_by", "")); !by.empty()) return by + " waived it";
  if (!ran.bool_or("passed", false)) return "";
  const Value& own = member_at(evidence, "tests");
  if (!list_at(own, "setup_failures").empty()) return "some tests failed in their set-up";
  if (!list_at(own, "changed_failures").empty()) return "old failures now fail in another way";
  // Records of earlier releases have counts only in the evidence.
  const bool hides_failures =
      ran.find("tests") != nullptr
          ? member_at(ran, "tests").int_or("failed", 0) > ran.int_or("old_failures", 0)
          : own.int_or("failed", 0) > 0 && list_at(own, "old_failures").empty() &&
                list_at(own, "flaky").empty();
  if (hides_failures) return "it reports failed tests";
  if (const auto lost = texts_at(own.find("lost_tests") != nullptr ? own : ran, "lost_tests"); !lost.empty())
    return "tests no longer run, such as " + lost[0];
  if (!ran.bool_or("tests_compared", true)) return "its tests were not compared with the earlier ones";
  return ran.bool_or("clean", true) ? "" : "it had no clean checkout";
}

}  // namespace

bool is_check(std::string_view script) {
  constexpr std::string_view kNoChecks[] = {"", "true", ":", "exit 0", "/bin/true", "/usr/bin/true"};
  return std::ranges::count(kNoChecks, strip(script)) == 0;
}

std::string name_of(const CheckFacts& check) {
  return check.name.empty() ? "`" + clipped(printable(check.command), kMaxNameCharacters) + "`" : check.name;
}

std::string first_names(std::vector<std::string> names) {
  const bool has_more = names.size() > kMaxNamesInSummary;
  if (has_more) names.resize(kMaxNamesInSummary);
  return name_list(names) + (has_more ? " and others" : "");
}

Step step_on(const std::string& commit, const CheckFacts& check, const Value& evidence) {
  const Value& ran = check.last_run;
  Step step{check.kind, StepResult::kNotTried, name_of(check), check.command};
  step.commit = ran.string_or("commit", "");
  step.tests = test_counts_in(ran);
  step.reason = why_not_tried(step, commit, ran, evidence);
  if (step.reason.empty()) {
    step.result = ran.bool_or("passed", false) ? StepResult::kPassed : StepResult::kFailed;
    step.reason = reservation_about(ran, evidence);
    step.text += (ran.bool_or("clean", false) ? " on a clean checkout of " : " on ") +
                 commit.substr(0, kCommitDigits) + counts_text(step.tests);
  }
  if (!step.reason.empty()) step.text += "; " + step.reason;
  return step;
}

std::optional<Step> step_before_merge(const TaskFacts& task) {
  if (task.progress != Progress::kFlagged || task.checks.empty() || list_at(task.evidence, "runs").empty())
    return std::nullopt;
  const CheckFacts& check = task.checks[0];
  Step step{check.kind, StepResult::kPassed, name_of(check) + " with the work of " + task.id, check.command};
  step.tasks = {task.id};
  step.commit = task.evidence.string_or("commit", "");
  step.tests = test_counts_in(task.evidence);
  step.reason = "it is not merged";
  step.text += counts_text(step.tests) + "; " + step.reason;
  return step;
}

std::optional<Origin> origin_of(const TaskFacts& task) {
  if (task.checks.empty() || list_at(task.evidence, "runs").empty()) return std::nullopt;
  if (task.evidence.bool_or("red_before", false)) return origin_named(task.evidence.string_or("red_by", ""));
  return list_at(task.evidence, "new_tests").empty() ? Origin::kRepository : Origin::kAuthor;
}

std::optional<Step> red_before_step(const TaskFacts& task) {
  if (task.checks.empty()) return std::nullopt;
  Step step{StepKind::kRedBefore};
  step.command = task.checks[0].command;
  step.tasks = {task.id};
  if (task.evidence.bool_or("red_before", false)) {
    const std::optional<Origin> origin = origin_of(task);
    step.result = StepResult::kPassed;
    step.commit = task.evidence.string_or("checks_as_of", "");
    step.text = task.id + " turns " +
                (origin == Origin::kAuthor  ? "its author's own tests"
                 : origin == Origin::kAgent ? "another agent's tests"
                                            : "the check") +
                " from red to green";
    return step;
  }
  step.reason = task.evidence.string_or("red_before_skipped", "");
  step.text = "whether a test fails without " + task.id + "; " + step.reason;
  return step.reason.empty() ? std::nullopt : std::optional(step);
}

}  // namespace ez::verdict
