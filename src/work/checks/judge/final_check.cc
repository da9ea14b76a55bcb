#include "checks/judge/final_check.h"

#include <algorithm>

#include "base/shortened.h"
#include "checks/judge/merged_check.h"
#include "checks/run/bisection.h"
#include "checks/run/excuses.h"
#include "checks/run/sandbox_runs.h"
#include "git/workspace/run_merges.h"

namespace ez::agents {
namespace {

// A red check that takes less is repeated once before anybody is blamed.
constexpr std::chrono::seconds kRepeatedCheck{20};

protocol::TaskResult result_of_check(const Job& job, const std::string& commit, checks::Reuse reuse) {
  protocol::TaskResult result = unfinished_result(job);
  if (job.cancel.cancelled()) {
    conclude(job, Error(Code::TaskCancelled, "cancelled before the check"), result);
    return result;
  }
  const protocol::WorkItem& item = job.item;
  checks::MergedRequest request{commit, std::string(item.checks.string_or("checked", item.merge.green_at)),
                                ""};
  request.certain = true;
  request.reuse = reuse;
  request.agent_work = item.checks.find("agent_work");
  std::vector<std::string> scripts;
  for (const protocol::MergeCheck& check : item.merge.checks) scripts.push_back(check.script);
  if (scripts.empty()) scripts.push_back(item.merge.verify);
  checks::CheckRun run;
  for (const std::string& script : scripts) {
    request.script = script;
    checks::MergedCheck check = checks::check_merged(job, request);
    check.add_facts(result.evidence);
    run = std::move(check.run);
    if (!run.passed()) break;
  }
  result.remarks = checks::test_remarks(run);
  conclude(job, run.verdict(), result);
  result.exit_code = run.failed_with;
  if (!run.environment.empty()) result.evidence.set("environment", run.environment);
  if (run.retried) result.evidence.set("retried", true);
  if (!run.passed()) result.findings = std::move(run.text);
  return result;
}

class FinalTree {
 public:
  explicit FinalTree(const Job& job) : job_(job), item_(job.item) {}

  protocol::TaskResult check() {
    auto git = Git::open(item_.workspace.repository);
    const auto commit = git.ok() ? git->start_of(item_.merge.commit) : Result<std::string>(git.error());
    if (!commit.ok() || commit->empty()) {
      const Error none(Code::GitFailed,
                       "no commit " + item_.merge.commit + " in " + item_.workspace.repository);
      return protocol::failure_of(item_, protocol::Outcome::kFailed, commit.ok() ? none : commit.error());
    }
    const auto began = std::chrono::steady_clock::now();
    protocol::TaskResult result = run_on(*commit, "verify on the final tree");
    if (is_red(result) && !result.evidence.bool_or("retried", false) &&
        std::chrono::steady_clock::now() - began < kRepeatedCheck) {
      result = run_on(*commit, "the check once more, in case it is flaky, on");
      if (result.outcome == protocol::Outcome::kSucceeded) checks::note_flaky(job_);
    }
    if (result.outcome == protocol::Outcome::kSucceeded) add_steps(*commit, result);
    if (!is_red(result)) return result;
    result.findings = shortened("It ended so: " + result.error_message + ".\n" + result.findings,
                                protocol::kMaxFindings / 2);
    result.error_code = info(Code::VerifyFailed).name;
    if (item_.merge.green_at.empty()) return result;
    const auto cause = find_cause(*git, *commit);
    if (job_.cancel.cancelled()) {
      return protocol::failure_of(item_, protocol::Outcome::kCancelled,
                                  Error(Code::TaskCancelled, "cancelled during the final check"));
    }
    if (!cause.ok()) job_.log.note("the cause is not known: " + cause.error().to_string());
    if (cause.ok() && !cause->is_null()) result.evidence.set("broken_by", *cause);
    return result;
  }

 private:
  // A setup that fails for a tree is a failure of that tree.
  static bool is_red(const protocol::TaskResult& result) {
    return is_check_verdict(result.error_code) || result.error_code == info(Code::EnvironmentFailed).name;
  }

  protocol::TaskResult run_on(const std::string& commit, const std::string& why) {
    job_.log.note(why + " " + commit.substr(0, 12));
    return result_of_check(job_.restarted(), commit, checks::Reuse::kPassed);
  }

  // A run that has merged anything has their results from its last merge.
  void add_steps(const std::string& commit, protocol::TaskResult& result) const {
    if (!item_.workspace.run_head.empty()) return;
    const auto steps = checks::judge_steps(job_.restarted(), commit, commit, checks::Occasion::kMerge);
    if (!steps.ok()) return conclude(job_, steps.error(), result);
    if (steps->evidence) result.evidence.set("steps", evidence_value(*steps->evidence));
  }

  Result<bool> fails_on(const std::string& commit) {
    const protocol::TaskResult result = run_on(commit, "looking for the merge that broke it: verify on");
    if (result.outcome == protocol::Outcome::kSucceeded || is_red(result)) return is_red(result);
    return Error(Code::GitFailed, result.error_message);
  }

  // {commit, task} of the first merge with which the check is red. Null: it is red where it once was green,
  // or the cause is no merge of this run.
  Result<Value> find_cause(const Git& git, const std::string& head) {
    EZ_ASSIGN(const std::string green, git.start_of(item_.merge.green_at));
    if (green.empty() || green == head) return Value();
    const auto fails = [this](const std::string& commit) { return fails_on(commit); };
    EZ_ASSIGN(const std::string red, checks::first_failing_commit(git, green, head, fails));
    if (red == green) return Value();
    EZ_ASSIGN(const std::string task, task_of_merge(git, red, item_.run, item_.workspace.run_created_ms));
    job_.log.note(task.empty() ? "the check is red since " + red + ", which this run did not merge"
                               : "the merge of " + task + " broke the check: " + red);
    return task.empty() ? Value() : Value(Value::Map{{"commit", red}, {"task", task}});
  }

  const Job& job_;
  const protocol::WorkItem& item_;
};

}  // namespace

bool is_check_verdict(std::string_view code) {
  constexpr std::string_view kVerdicts[] = {"VERIFY_FAILED", "COMMAND_TIMEOUT", "OUTPUT_LIMIT",
                                            "MEMORY_LIMIT",  "PROCESS_LIMIT",   "DISK_LIMIT",
                                            "CPU_LIMIT"};
  return std::find(std::begin(kVerdicts), std::end(kVerdicts), code) != std::end(kVerdicts);
}

protocol::TaskResult recheck(const Job& job, const std::string& commit) {
  return result_of_check(job, commit, checks::Reuse::kNever);
}

protocol::TaskResult check_final_tree(const Job& job) { return FinalTree(job).check(); }

}  // namespace ez::agents
