#include "checks/judge/merged_check.h"

#include "base/name_list.h"
#include "base/sha256.h"
#include "checks/judge/kept_tests.h"
#include "checks/run/excuses.h"
#include "checks/run/hidden_failures.h"
#include "checks/run/sandbox_runs.h"
#include "orchestration/each_job.h"
#include "orchestration/publishing.h"

namespace ez::agents::checks {
namespace {

// Null unless the task's own commit fails without them too, so they never cover what a merge has broken.
std::shared_ptr<const BuiltFiles> needed_built_files(const Job& job, const std::string& script) {
  if (job.host.memory == nullptr || script != std::string_view(job.item.verify)) return nullptr;
  auto built = job.host.memory->built_by(job);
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

void MergedCheck::add_facts(Value& evidence) const {
  evidence.set("clean", run.clean && evidence.bool_or("clean", true));
  if (!lost.empty()) evidence.set("lost_tests", name_values(ids_of(lost)));
  if (!compared) evidence.set("tests_compared", false);
  std::optional<verdict::CheckCounts> own = check_record(run, more_suites).tests,
                                      other = verdict::read_check(evidence).tests;
  if (!own) return;
  // A task's check and the gate mostly share tests, so the counts are those of the worse or the larger one.
  const bool is_less = other && std::pair(other->failed, other->passed) > std::pair(own->failed, own->passed);
  if (is_less) std::swap(own, other);
  if (other && own->suites.empty()) own->suites = other->suites;
  evidence.set("tests", evidence_value(*own));
  if (is_less) return;
  evidence.set("old_failures", std::int64_t{std::ssize(run.old_failures)});
}

MergedCheck check_merged(const Job& job, const MergedRequest& request) {
  const verdict::TestTerms agreed = agreed_terms(job);
  Terms terms{.occasion = Occasion::kMerge, .with_steps = false};
  terms.excuses = {.has_before = !request.before.empty(),
                   .of_change = request.of_change,
                   .may_stay = request.may_stay,
                   .may_change = agreed.may_change,
                   .agreed = agreed};
  if (!request.may_stay && !agreed.old_failures.empty())
    terms.excuses.may_stay = [&job](const TestResult& test) { return is_agreed_failure(job, test); };
  // No attempt of such a job has run the suite. Its list, not a red test, says what was to be done.
  const bool has_items = !orchestration::each::command_of(job.item.job, job.item.inputs).empty() &&
                         !job.item.task.starts_with(orchestration::kPublishingPrefix);
  // Nor has an attempt seen what others have pushed to a job's pull request.
  const bool takes_push = job.item.job.is_change() && job.item.prompt.empty() &&
                          job.item.task.starts_with(orchestration::kPublishingPrefix);
  if (has_items || takes_push) terms.excuses.may_stay = [](const TestResult&) { return true; };
  terms.foreseen = foreseen_failures(job, request.script);
  const auto run = [&](const TestRequest& asked) -> Result<CheckRun> {
    // A run with a suite that is left out has failed as a whole.
    const bool takes_failure = request.of_change && !agreed.left_out.empty() && !asked.suite;
    const CheckCommand command =
        command_for(request.script, asked, takes_failure ? Reuse::kAny : request.reuse);
    const std::string& commit = asked.on_base ? request.before : request.commit;
    if (commit == request.commit && asked.only.empty()) return run_on_merged(job, request, command);
    return check_tree(job, {view_of(job.item, commit), request.certain}, command);
  };
  Result<Judgement> judgement =
      judge_commits(job, request.before, request.commit, terms, request.script, run);
  MergedCheck check;
  if (!judgement.ok()) {
    check.run.ran = judgement.error();
    return check;
  }
  check.run = std::move(judgement->tests).value_or(CheckRun());
  check.more_suites = std::move(judgement->more_suites);
  if (agreed.ran && request.script == std::string_view(job.item.verify)) check.run.demand_tests();
  // The last task of such a job compares the tests of the whole change.
  if (check.run.passed() && !judgement->needs_own_settings && !has_items)
    compare_kept_tests(job, request, check);
  if (!check.run.refused || check.run.clean || !request.with_outputs) return check;
  // A build tool may have taken tests for up to date.
  MergedRequest clean = request;
  clean.with_outputs = false;
  return check_merged(job, clean);
}

}  // namespace ez::agents::checks
