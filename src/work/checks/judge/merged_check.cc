#include "checks/judge/merged_check.h"

#include "base/name_list.h"
#include "base/sha256.h"
#include "checks/compare/project_steps.h"
#include "checks/judge/kept_tests.h"
#include "checks/run/excuses.h"
#include "checks/run/hidden_failures.h"

namespace ez::agents::checks {
namespace {

// Null unless the task's own commit fails without them too, so they never cover what a merge has broken.
std::shared_ptr<const BuiltFiles> needed_built_files(const Job& job, const std::string& script) {
  if (job.host.verdicts == nullptr || script != std::string_view(job.item.verify)) return nullptr;
  auto built = job.host.verdicts->built_by(job);
  if (!built) return nullptr;
  const std::string work(job.item.checks.string_or("work", job.item.merge.commit));
  return check_tree(job, {view_of(job.item, work)}, {script, {}, false, Reuse::kAny}).failed_with ? built
                                                                                                  : nullptr;
}

CheckRun run_on_merged(const Job& job, const MergedRequest& request, CheckCommand command) {
  WorkspaceRequest tree = workspace_of(job.item, request.commit);  // its branch tells what has landed
  tree.mode = WorkspaceMode::kRead;
  if (!request.with_outputs) tree = view_of(job.item, request.commit);
  std::shared_ptr<const BuiltFiles> built;
  bool brings = request.with_outputs;
  const RunInPlace check = [&](Workplace& place) {
    Workspace& workspace = place.workspace();
    std::vector<std::string> brought;
    if (built) {
      built->put_into(workspace.tree());
    } else if (brings) {
      brought = job.host.workspaces.bring_ignored(workspace, request.commit);
    }
    CheckRun run = run_check_beside(place, command, brought);
    if (built) run.clean = false;
    // What a task with secrets has built may hold them.
    if (run.passed() && request.with_outputs && !(built && job.secrets.any()))
      WorkspaceManager::keep_ignored(workspace, request.commit, true);
    return run;
  };
  command.needs_clean = !request.with_outputs;
  CheckRun run = check_tree(job, {tree, request.certain}, command, check);
  if (run.failed_with && !run.clean) {
    // In a new workplace, since the check may also have written outside of its tree.
    job.log.note(kWithoutOutputsNote);
    brings = false;
    if (CheckRun clean = check_tree(job, {tree, request.certain}, command, check); !clean.failed_with)
      run = std::move(clean);
  }
  if (run.failed_with && !run.hides_failure) built = needed_built_files(job, request.script);
  if (built) {
    job.log.note("the check needs the ignored files that its task built; once more with them");
    run = check_tree(job, {tree, request.certain}, command, check);
  }
  const Value* terms = job.item.checks.find("test_terms");
  if (terms == nullptr || terms->find("old_failures") == nullptr)
    tolerate_hidden_failures(job, request.script, request.before.empty() ? request.commit : request.before,
                             run);
  return run;
}

}  // namespace

Value test_counts(const TestResults& tests) {
  const auto count = [&](TestOutcome outcome) { return static_cast<std::int64_t>(tests.count(outcome)); };
  return Value::Map{{"passed", count(TestOutcome::kPassed)},
                    {"failed", count(TestOutcome::kFailed)},
                    {"skipped", count(TestOutcome::kSkipped)},
                    {"partial", tests.partial}};
}

void MergedCheck::add_facts(Value& evidence) const {
  evidence.set("clean", run.clean && evidence.bool_or("clean", true));
  if (!lost.empty()) evidence.set("lost_tests", name_values(ids_of(lost)));
  if (!compared) evidence.set("tests_compared", false);
  if (!run.tests) return;
  Value counts = test_counts(*run.tests);
  const auto weight = [](const Value& one) {
    return std::pair(one.int_or("failed", 0), one.int_or("passed", 0));
  };
  // A task's check and the gate mostly share tests, so the counts are those of the worse or the larger one.
  const Value* other = evidence.find("tests");
  if (other != nullptr && weight(*other) > weight(counts)) return;
  evidence.set("tests", std::move(counts));
  evidence.set("old_failures", std::int64_t{std::ssize(run.old_failures)});
}

MergedCheck check_merged(const Job& job, const MergedRequest& request) {
  const CheckOnCommit run_on = [&](const std::string& at, const CheckCommand& what) {
    if (at == request.commit && what.only.empty()) return run_on_merged(job, request, what);
    return check_tree(job, {view_of(job.item, at), request.certain}, what);
  };
  CheckCommand command{request.script};
  command.reuse = request.reuse;
  MergedCheck check;
  check.run = check_as_agreed(job, command, request.commit, request.before, request.of_change, run_on);
  if (check.run.passed()) compare_kept_tests(job, request, check);
  if (!check.run.refused || check.run.clean || !request.with_outputs) return check;
  // A build tool may have taken tests for up to date.
  MergedRequest clean = request;
  clean.with_outputs = false;
  return check_merged(job, clean);
}

Result<CheckRun> check_applied(const Job& job, const Git& git, const std::string& commit) {
  const std::string& script = job.item.verify;
  EZ_ASSIGN(const std::string ours, git.text({"rev-parse", commit + "^1"}));
  EZ_ASSIGN(const std::string work, git.text({"rev-parse", commit + "^2"}));
  protocol::WorkItem from_ours = job.item;
  from_ours.workspace.base = ours;
  EZ_ASSIGN(const StepReport steps, judge_merged_steps(job.of(from_ours), ours, commit));
  if (!steps.failure.empty()) return steps.as_failed_run();
  MergedCheck check;
  check.run = check_tree(job, {view_of(job.item, commit), true}, {script});
  if (!check.run.passed()) return std::move(check.run);
  const Value agent_work(Value::Map{{work, Value::Map{{"protected", true}, {"check", sha256_hex(script)}}}});
  MergedRequest request{commit, ours, script};
  request.agent_work = &agent_work;
  compare_kept_tests(job, request, check);
  if (check.run.tests && check.run.tests->unfinished) check.run.demand_tests();
  return std::move(check.run);
}

}  // namespace ez::agents::checks
