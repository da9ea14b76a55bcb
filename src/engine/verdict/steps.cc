#include "verdict/steps.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/name_list.h"
#include "base/script_summary.h"
#include "verdict/brief.h"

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

std::optional<TestCounts> whole_counts(const auto& tests) {
  if (!tests || tests->partial) return std::nullopt;
  return TestCounts{tests->passed, tests->failed, tests->skipped};
}

std::string why_not_tried(const Step& step, const std::string& commit, const CheckRecord& ran,
                          const Evidence& evidence) {
  if (!ran.superseded_by.empty()) return ran.superseded_by + " supersedes it";
  if (!ran.passed) return "it did not run on the final tree";
  if (step.commit != commit) return "it ran on another tree, " + step.commit.substr(0, kCommitDigits);
  if (ran.failed_before) return "it fails without the change, too";
  if (ran.error) return "it could not be run";
  const std::optional<TestCounts> tests = step.tests ? step.tests : whole_counts(evidence.tests);
  if (!*ran.passed || !tests || tests->passed > 0) return "";
  return tests->failed == 0 ? "it ran no tests" : "none of its tests passes";
}

std::string reservation_about(const CheckRecord& ran, const Evidence& evidence) {
  if (!ran.waived_by.empty()) return ran.waived_by + " waived it";
  if (!ran.passed.value_or(false)) return "";
  const TestsEvidence own = evidence.tests.value_or(TestsEvidence());
  if (!own.setup_failures.empty()) return "some tests failed in their set-up";
  if (!own.changed_failures.empty()) return "old failures now fail in another way";
  // Records of earlier releases have counts only in the evidence.
  const bool hides_failures = ran.tests ? ran.tests->failed > ran.old_failures
                                        : own.failed > 0 && own.old_failures.empty() && own.flaky.empty();
  if (hides_failures) return "it reports failed tests";
  if (const auto& lost = own.lost_tests.empty() ? ran.lost_tests : own.lost_tests; !lost.empty())
    return "tests no longer run, such as " + lost[0];
  if (!ran.tests_compared.value_or(true)) return "its tests were not compared with the earlier ones";
  return ran.clean.value_or(true) ? "" : "it had no clean checkout";
}

std::string joint_reservation(const JointRecord& joint) {
  return "it ran together with the work of " + first_names(joint.jobs) + " (" +
         count_of(joint.affected, "affected test") + " passed alone; `ez apply` checks what you take)";
}

}  // namespace

bool is_check(std::string_view script) {
  constexpr std::string_view kNoChecks[] = {"", "true", ":", "exit 0", "/bin/true", "/usr/bin/true"};
  return std::ranges::count(kNoChecks, strip(script)) == 0;
}

std::string name_of(const CheckFacts& check) {
  return check.name.empty() ? "`" + script_title(check.command, kMaxNameCharacters) + "`" : check.name;
}

std::string first_names(std::vector<std::string> names) {
  const bool has_more = names.size() > kMaxNamesInSummary;
  if (has_more) names.resize(kMaxNamesInSummary);
  return name_list(names) + (has_more ? " and others" : "");
}

Step step_on(const std::string& commit, const CheckFacts& check, const Evidence& evidence) {
  const CheckRecord& ran = check.last_run;
  Step step{check.kind, StepResult::kNotTried, name_of(check), check.command};
  step.commit = ran.commit;
  step.tests = whole_counts(ran.tests);
  step.reason = why_not_tried(step, commit, ran, evidence);
  if (step.reason.empty()) {
    step.result = ran.passed.value_or(false) ? StepResult::kPassed : StepResult::kFailed;
    step.reason = reservation_about(ran, evidence);
    if (step.reason.empty() && step.result == StepResult::kPassed && check.name.ends_with(kGuessMark))
      step.reason = "CI's own command could not start";
    if (ran.tests && ran.tests->joint) {
      step.commit = ran.tests->joint->commit;
      step.reason = join_present({step.reason, joint_reservation(*ran.tests->joint)}, "; ");
    }
    step.text += (ran.clean.value_or(false) ? " on a clean checkout of " : " on ") +
                 step.commit.substr(0, kCommitDigits) + counts_text(step.tests);
  }
  if (!step.reason.empty()) step.text += "; " + step.reason;
  return step;
}

std::optional<Step> step_before_merge(const TaskFacts& task) {
  if (task.progress != Progress::kFlagged || task.checks.empty() || task.evidence.runs.empty())
    return std::nullopt;
  // It may pass only with its own settings.
  const auto has_passed = [](const RunRecord& run) { return run.tree == "work" && run.passed; };
  if (std::ranges::count(task.evidence.flags, "step_changed", &Finding::kind) > 0 &&
      std::ranges::none_of(task.evidence.runs, has_passed))
    return std::nullopt;
  const CheckFacts& check = task.checks[0];
  Step step{check.kind, StepResult::kPassed,
            name_of(check) + " with the work" + (task.is_whole_job ? "" : " of " + task.id), check.command};
  step.tasks = {task.id};
  step.commit = task.evidence.commit;
  step.tests = whole_counts(task.evidence.tests);
  step.reason = "it is not merged";
  if (std::ranges::count(task.evidence.runs, "joint", &RunRecord::tree) > 0) {
    step.commit.clear();
    step.reason += ", and was checked together with other jobs";
  }
  step.text += counts_text(step.tests) + "; " + step.reason;
  return step;
}

std::optional<Origin> origin_of(const TaskFacts& task) {
  if (task.checks.empty() || task.evidence.runs.empty()) return std::nullopt;
  if (task.evidence.red_before) return origin_named(task.evidence.red_by);
  return task.evidence.new_tests.empty() ? Origin::kRepository : Origin::kAuthor;
}

std::optional<Step> red_before_step(const TaskFacts& task) {
  if (task.checks.empty()) return std::nullopt;
  Step step{StepKind::kRedBefore};
  step.command = task.checks[0].command;
  step.tasks = {task.id};
  if (task.evidence.red_before) {
    const std::optional<Origin> origin = origin_of(task);
    step.result = StepResult::kPassed;
    step.commit = task.evidence.checks_as_of;
    step.text = task.id + " turns " +
                (origin == Origin::kAuthor  ? "its author's own tests"
                 : origin == Origin::kAgent ? "another agent's tests"
                                            : "the check") +
                " from red to green";
    return step;
  }
  step.reason = task.evidence.red_before_skipped;
  step.text = "whether a test fails without " + task.id + "; " + step.reason;
  return step.reason.empty() ? std::nullopt : std::optional(step);
}

}  // namespace ez::verdict
