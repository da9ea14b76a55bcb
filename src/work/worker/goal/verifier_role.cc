// Runs the checks of requirements on one commit, and finds the merge that broke one.
#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "checks/run/bisection.h"
#include "checks/run/recorded_commit.h"
#include "orchestration/goal/check_sequence.h"
#include "worker/goal/check_group.h"
#include "worker/goal/project_tests.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxVerdictText = 1'200;
constexpr std::chrono::seconds kTimeToReport{10};

// {commit, task}. Errors: GIT_FAILED, COMMAND_TIMEOUT; VERIFY_FAILED when no commit makes the difference.
Result<Value> find_breaking_merge(const Workplace& place, const GroupedCheck& check,
                                  const std::string& suspect) {
  const Job& job = place.job();
  EZ_ASSIGN(const Git git, Git::open(job.item.workspace.repository));
  const std::string named(check.asked.string_or("last_passed", ""));
  EZ_ASSIGN(const std::string green, git.start_of(named.empty() ? job.item.workspace.base : named));
  const auto fails_on = [&](const std::string& commit) -> Result<bool> {
    const auto time = job.time_left().value_or(kRequirementCheckTime) / 2;
    if (time < kTimeToReport) return job.timed_out();
    job.log.note("looking for the merge that broke " + check.id() + ": its check on " + commit.substr(0, 12));
    auto ran = run_on_commit(job, commit, check.script(), time);
    if (!ran.ok()) return ran.error();
    checks::demand_named_tests(*ran, member_at(check.asked, "test"));
    return !ran->passed();
  };
  EZ_ASSIGN(const std::string red,
            checks::first_failing_commit(git, green, goal_commit(place), fails_on, suspect));
  if (red == green) return Error(Code::VerifyFailed, "by itself, the check also fails where it last passed");
  EZ_ASSIGN(const std::string task, task_of_merge(git, red, job.item.run, job.item.workspace.run_created_ms));
  job.log.note((task.empty() ? "a commit" : "the merge of " + task) + " broke " + check.id() + ": " + red);
  return Value(Value::Map{{"commit", red}, {"task", task}});
}

// Nullopt: there is none, or nothing to read from it. A step without checks runs it for the merges to come.
Result<std::optional<checks::CheckRun>> run_suite_for_verdicts(const Workplace& place) {
  const Value::List& asked = place.item().goal->checks;
  EZ_ASSIGN(const std::string command, suite_command(place.item(), goal_commit(place)));
  const auto is_in_suite = [](const Value& one) { return one.bool_or("in_suite", false); };
  if (command.empty() || (!asked.empty() && std::ranges::none_of(asked, is_in_suite)))
    return std::optional<checks::CheckRun>();
  const std::string commit = checks::before_records(place.item(), goal_commit(place));
  EZ_ASSIGN(checks::CheckRun ran, run_on_commit(place.job(), commit, command, {}, checks::Reuse::kPassed));
  place.log().note(std::string("the project's tests ") + (ran.passed() ? "pass" : "fail") +
                   (ran.cached ? ", as stored" : ""));
  return std::optional(std::move(ran));
}

// Whatever the suite's report does not show to pass runs by itself, and so does not break by chance.
Result<std::vector<GroupedCheck>> run_requirement_checks(const Workplace& place,
                                                         const std::optional<checks::CheckRun>& suite) {
  std::vector<GroupedCheck> shown;
  Value::List rest;
  for (const Value& asked : place.item().goal->checks) {
    const Value& test = member_at(asked, "test");
    if (!suite || !asked.bool_or("in_suite", false) ||
        !(test.is_null() ? suite->passed() : checks::do_tests_pass(*suite, test) == true)) {
      rest.push_back(asked);
      continue;
    }
    checks::CheckRun& passed = shown.emplace_back(GroupedCheck{asked}).run.emplace();
    passed.process.exit_code = 0;
    passed.output_sha256 = suite->output_sha256;
  }
  EZ_ASSIGN(std::vector<GroupedCheck> all, run_check_group(place.job(), goal_commit(place), rest, {}));
  std::ranges::move(shown, std::back_inserter(all));
  return all;
}

class VerifierRole final : public Runner {
 public:
  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    Workplace& place = request.place;
    Value::Map verdicts;
    EZ_ASSIGN(const std::optional<checks::CheckRun> suite, run_suite_for_verdicts(place));
    EZ_ASSIGN(const std::vector<GroupedCheck> group, run_requirement_checks(place, suite));
    std::string suspect;                          // one merge often breaks many
    std::map<std::string, Result<Value>> causes;  // by script
    for (const GroupedCheck& check : group) {
      const std::string id = check.id();
      const checks::CheckRun& ran = *check.run;
      if (!ran.passed() && !check.repeats) place.log().append(ran.text);
      const bool early = ran.passed() && check.asked.bool_or("must_fail", false);
      place.log().note(id + (early          ? " passes its check, though no task has worked on it"
                             : ran.passed() ? " holds"
                                            : " does not hold"));
      verdicts.emplace_back(
          id, Value::Map{{"passed", ran.passed()},
                         {"took_ms", std::int64_t{ran.process.duration.count()}},
                         {"output_sha256", ran.output_sha256},
                         {"printed", ran.passed() ? "" : shortened(ran.text, kMaxVerdictText)}});
      if (early) verdicts.back().second.set("early", true);
      if (check.shared) verdicts.back().second.set("shared", true);
      if (ran.passed() || check.asked.find("last_passed") == nullptr) continue;
      const std::string script = orchestration::goals::without_check_label(check.script());
      if (!causes.contains(script)) causes.emplace(script, find_breaking_merge(place, check, suspect));
      const Result<Value>& cause = causes.at(script);
      if (!cause.ok()) {
        place.log().note("the cause is not known: " + cause.error().message());
        verdicts.back().second.set("printed", shortened(ran.text + cause.error().message(), kMaxVerdictText));
        continue;
      }
      suspect = cause->string_or("commit", "");
      verdicts.back().second.set("broken_by", *cause);
    }
    response.output = Value::Map{{"verdicts", std::move(verdicts)}};
    if (group.empty() && suite && !suite->passed())
      response.output->set("baseline_failure", shortened(suite->text, 2 * kMaxVerdictText));
    return {};
  }
};

}  // namespace

std::unique_ptr<Runner> verifier_role() { return std::make_unique<VerifierRole>(); }

}  // namespace ez::agents
