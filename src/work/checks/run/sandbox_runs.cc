#include "checks/run/sandbox_runs.h"

#include <algorithm>
#include "base/ascii.h"
#include "checks/plan/colleagues.h"
#include "checks/plan/commit_files.h"
#include "checks/plan/step_sources.h"
#include "checks/run/clean_check.h"
#include "checks/run/excuses.h"
#include "checks/run/step_runs.h"
#include "languages/syntax/syntax.h"
#include "project/description.h"
#include "workplace/environment/described.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {

namespace {

class GitTrees : public Trees {
 public:
  GitTrees(const Git& git, const protocol::WorkItem& item) : git_(git), paths_(protected_paths_of(item)) {}

  [[nodiscard]] Result<std::vector<Change>> diff(const std::string& from,
                                                 const std::string& to) const override {
    return diff_trees(git_, from, to);
  }
  [[nodiscard]] Result<Changes> patches(const std::string& from, const std::string& to) const override {
    return read_changes(git_, from, to);
  }
  [[nodiscard]] Result<languages::FileTree> files(const std::string& commit) const override {
    return files_in_commit(git_, commit);
  }
  [[nodiscard]] bool is_lock_file(const std::string& path) const override {
    return paths_.role_of(path) == FileRole::kLock;
  }

  [[nodiscard]] Result<EarlierSettings> with_earlier_settings(
      const std::string& base, const std::string& tip, const std::set<std::string>& scripts) const override {
    const auto is_setting = [&](const WorkFile& file) {
      if (paths_.is_freed(file.path) || file.path.starts_with(".ez/") || is_pipeline_file(file.path))
        return false;
      return scripts.contains(file.path) || is_tool_setting(file.path) ||
             (file.guarded && file.role != FileRole::kSource && file.role != FileRole::kTest);
    };
    EZ_ASSIGN(const WorkChanges changes, WorkChanges::read(git_, paths_, base, tip));
    EarlierSettings out{changes.paths(is_setting)};
    if (out.files.empty()) return out;
    out.line = changes.first_changed_line(out.files.front());
    EZ_ASSIGN(out.commit, changes.onto(base, std::not_fn(is_setting)));
    return out;
  }

 private:
  const Git& git_;
  const ProtectedPaths paths_;
};

bool is_code_or_text(const Change& file) {
  return languages::is_program(file.path) || languages::is_prose(file.path);
}

std::vector<ProjectStep> all_steps_of(const StepPlan& plan) {
  std::vector<ProjectStep> steps = plan_suites(plan.project);
  steps.insert(steps.end(), plan.steps.begin(), plan.steps.end());
  return steps;
}

// What decides the runs. Which files a part covers does not.
Value settings_of_runs(orchestration::Environment project) {
  if (project.parts) {
    std::erase_if(*project.parts, [](const auto& part) { return part.steps.empty(); });
    for (orchestration::ProjectPart& part : *project.parts) part.paths.clear();
  }
  std::erase_if(project.not_run, [](const auto& skipped) { return !skipped.decides; });
  return orchestration::environment_value(project);
}

// What a step finds when it runs.
Value settings_around_steps(orchestration::Environment project) {
  project.parts.reset();
  project.not_run.clear();
  return orchestration::environment_value(project);
}

// With settings that differ from those of `usual` only in steps. The first steps, which both have, go to
// `usual`, whose results are stored.
class RunsOfOtherSteps : public SandboxRuns {
 public:
  RunsOfOtherSteps(const Job& job, std::string script, RunTests run_tests, SandboxRuns& usual)
      : SandboxRuns(job, std::move(script), std::move(run_tests)), usual_(usual) {}

  Result<StepRuns> run_steps(const StepPlan& plan, const std::set<std::size_t>& wanted,
                             const StepTree& tree) override {
    EZ_ASSIGN(const StepPlan known, usual_.plan());
    const auto other =
        std::ranges::mismatch(plan.steps, known.steps, {}, &ProjectStep::script, &ProjectStep::script).in1;
    const auto rest = wanted.lower_bound(static_cast<std::size_t>(other - plan.steps.begin()));
    EZ_ASSIGN(StepRuns same, usual_.run_steps(known, {wanted.begin(), rest}, tree));
    EZ_ASSIGN(StepRuns runs, SandboxRuns::run_steps(plan, {rest, wanted.end()}, tree));
    runs.merge(same);
    return runs;
  }

 private:
  SandboxRuns& usual_;
};

}  // namespace

Result<StepPlan> SandboxRuns::plan() {
  if (!may_have_steps(job_.item)) return StepPlan();
  EZ_ASSIGN(const Git git, Git::open(job_.item.workspace.repository));
  return plan_steps(job_.item, git);
}

Result<StepRuns> SandboxRuns::run_steps(const StepPlan& plan, const std::set<std::size_t>& wanted,
                                        const StepTree& tree) {
  EZ_ASSIGN(const Git git, Git::open(job_.item.workspace.repository));
  return checks::run_steps(job_, git, plan, wanted, tree);
}

Result<CheckRun> SandboxRuns::run_tests(const TestRequest& request) {
  if (job_.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during the check");
  return run_tests_(request);
}

Result<std::unique_ptr<Runs>> SandboxRuns::with_own_settings(const std::string& base,
                                                             const std::string& tip) {
  const protocol::WorkItem& item = job_.item;
  std::unique_ptr<Runs> runs;
  if (!is_of_job(item) || is_of_stranger(item) || !learns_from_repository(item)) return runs;
  EZ_ASSIGN(const Git git, Git::open(item.workspace.repository));
  EZ_ASSIGN(const std::string start, git.start_of(item.workspace.base));
  EZ_ASSIGN(const std::vector<Change> changed, diff_trees(git, start.empty() ? tip : start, tip));
  if (std::ranges::all_of(changed, is_code_or_text)) return runs;

  const auto own = std::make_shared<protocol::WorkItem>(item);
  own->settings_from = tip;
  EZ_ASSIGN(const orchestration::Environment before, described_for(item, git));
  const Result<orchestration::Environment> after = described_for(*own, git);
  if (!after.ok() || settings_of_runs(before) == settings_of_runs(*after)) return runs;
  const bool is_of_project =
      project::test_script(before) == strip(script_) && !project::suites_of(*after).empty();
  const std::string script = is_of_project ? project::test_script(*after) : script_;
  if (is_of_project) own->verify = script;
  const Job job = job_.of(*own);
  const auto run = [own, job, script, is_of_project, base,
                    tip](const TestRequest& request) -> Result<CheckRun> {
    CheckRun ran = check_tree(job, {view_of(*own, request.on_base ? base : tip)},
                              command_for(script, request, Reuse::kPassed));
    if (is_of_project) ran.script = script;
    EZ_TRY(ran.ran);
    return ran;
  };
  runs = settings_around_steps(before) == settings_around_steps(*after)
             ? std::make_unique<RunsOfOtherSteps>(job, script, run, *this)
             : std::make_unique<SandboxRuns>(job, script, run);
  return runs;
}

bool SandboxRuns::has_time_for(std::chrono::milliseconds time) const {
  const auto left = job_.time_left();
  return !left || *left >= time;
}

bool SandboxRuns::is_known_flaky(const TestResult& test) const { return checks::is_known_flaky(job_, test); }

void SandboxRuns::remember_flaky(const TestResult& test) { checks::remember_flaky(job_, test); }

CheckCommand command_for(std::string_view script, const TestRequest& request, Reuse reuse) {
  const bool decides = !request.on_base && request.repetition == 0;
  return {.script = script,
          .logged = decides,
          .reuse = decides           ? reuse
                   : request.on_base ? Reuse::kAny
                                     : Reuse::kNever,
          .repetition = request.repetition,
          .only = request.only,
          .excused = request.excused,
          .suite = request.suite};
}

Result<Judgement> judge_commits(const Job& job, const std::string& base, const std::string& tip,
                                const Terms& terms, const std::string& script, RunTests run_tests) {
  EZ_ASSIGN(const Git git, Git::open(job.item.workspace.repository));
  SandboxRuns runs(job, script, std::move(run_tests));
  return judge(base, tip, terms, runs, GitTrees(git, job.item));
}

Result<std::optional<Finding>> flag_settings_of_stranger(const Job& job, const WorkChanges& changes) {
  std::optional<Finding> flag;
  std::vector<std::string> files = changes.paths(std::not_fn(is_code_or_text));
  if (!is_of_stranger(job.item) || files.empty() || !learns_from_repository(job.item)) return flag;
  EZ_ASSIGN(const Git git, Git::open(job.item.workspace.repository));
  protocol::WorkItem own = job.item;
  own.settings_from = changes.work();
  EZ_ASSIGN(const StepPlan before, plan_steps(job.item, git));
  const Result<StepPlan> after = plan_steps(own, git);
  const std::vector<ProjectStep> kept = after.ok() ? all_steps_of(*after) : std::vector<ProjectStep>();
  std::vector<std::string> lost;
  for (const ProjectStep& step : all_steps_of(before)) {
    if (std::ranges::count(kept, step.script, &ProjectStep::script) == 0) lost.push_back(step.command);
  }
  const bool describes = std::ranges::count(files, orchestration::kEnvironmentFile) > 0;
  const bool is_same = after.ok() && (describes ? orchestration::environment_value(before.project) ==
                                                      orchestration::environment_value(after->project)
                                                : before.project.env == after->project.env);
  if (lost.empty() && is_same) return flag;
  std::ranges::stable_partition(files, [](const std::string& path) { return path.starts_with('.'); });
  if (describes) files = {std::string(orchestration::kEnvironmentFile)};
  flag = flag_at(
      "step_changed",
      "after this change to " + name_list(files) + ", later reviews " +
          (lost.empty() ? "run their checks with other settings" : "no longer run " + name_list(lost)),
      files.front(), changes.first_changed_line(files.front()));
  return flag;
}

Result<StepReport> judge_steps(const Job& job, const std::string& base, const std::string& tip,
                               Occasion occasion) {
  if (!may_have_steps(job.item)) return StepReport();
  EZ_ASSIGN(Judgement judgement,
            judge_commits(job, base, tip, {.occasion = occasion, .with_tests = false}, job.item.verify, {}));
  return std::move(judgement.steps);
}

}  // namespace ez::agents::checks
