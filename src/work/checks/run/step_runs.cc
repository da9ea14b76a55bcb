#include "checks/run/step_runs.h"

#include <algorithm>

#include "base/plain_output.h"
#include "base/sha256.h"
#include "checks/plan/colleagues.h"
#include "checks/run/build_cache.h"
#include "checks/run/result_lookup.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxStepOutput = 4 << 20;
constexpr std::size_t kMaxDiffedRewrites = 100;
constexpr std::size_t kMaxRewriteDiff = 128 << 10;
constexpr std::chrono::minutes kUsualStepLimit{15};

// A build may need the outputs of earlier builds, and a type check those of a generator before it.
bool prepares_step(const ProjectStep& earlier, const ProjectStep& step) {
  using enum orchestration::StepKind;
  return earlier.kind == step.kind &&
         (step.kind == kBuild || (step.kind == kTypes && earlier.part.name == step.part.name));
}

// For `git update-index --index-info`: with the other mode in HEAD, a file is staged and its diff is empty.
std::string restaged_entries(const StepTree& tree) {
  std::string entries;
  for (const Change& file : tree.restaged) {
    if (!is_file_mode(file.old_mode)) continue;
    entries.append(file.old_mode == kRegularMode ? kProgramMode : kRegularMode);
    entries += " " + file.old_blob + "\t" + file.path + '\0';
  }
  return entries;
}

Result<std::set<std::string>> rewritten_files(const Workspace& workspace) {
  EZ_ASSIGN(const std::string listed,
            workspace.git()->text(workspace.git_call(
                {"status", "--porcelain", "-z", "--no-renames", "-uno", "--ignore-submodules"})));
  std::set<std::string> paths;
  for (const std::string& line : split_zero(listed)) paths.insert(line.substr(3));
  return paths;
}

class StepRunner {
 public:
  StepRunner(const Job& job, const Git& git, const StepPlan& plan, const StepTree& tree)
      : job_(job), git_(git), plan_(plan), tree_(tree), entries_(restaged_entries(tree)) {}

  Result<StepRuns> run(const std::set<std::size_t>& wanted) {
    const Status status = visit(wanted);
    if (status.ok()) return std::move(runs_);
    const Code code = status.error().code();
    if (code != Code::EnvironmentFailed && code != Code::RequestInvalid && code != Code::VerifyFailed)
      return status.error();
    // The tests report that.
    for (const std::size_t index : wanted) runs_[index].stopped = "the environment cannot be prepared";
    return std::move(runs_);
  }

 private:
  Status visit(const std::set<std::size_t>& wanted) {
    VisitRequest request{view_of(job_.item, tree_.commit)};
    request.quiet = request.is_check = true;
    request.tree.git = git_;
    EZ_TRY(provide_environment(job_, {request.tree}, request.environment.emplace()));
    const std::set<std::size_t> due = recall(wanted, *request.environment);
    if (due.empty()) return {};
    // A build or a hook may take long, and may well use a database.
    request.defers_services = std::ranges::none_of(due, [&](std::size_t index) {
      return plan_.steps[index].kind == orchestration::StepKind::kBuild ||
             plan_.steps[index].kind == orchestration::StepKind::kHooks;
    });
    const auto run_due = [&](Workplace& place) -> Status {
      bring_build_cache(place, job_.item.verify);
      EZ_ASSIGN(of_setup_, rewritten_files(place.workspace()));
      for (const std::size_t index : due) EZ_TRY(run_and_store(place, index));
      return {};
    };
    return visit_tree(job_, std::move(request), run_due).status;
  }

  // Returns those that have to run. The store has no files that a step builds, so a step without a result
  // takes all before it along. Only hooks need nothing of them.
  std::set<std::size_t> recall(const std::set<std::size_t>& wanted, const EnvironmentResponse& environment) {
    std::set<std::size_t> needed = wanted, due;
    std::string commands, before;
    for (std::size_t i = 0; i < plan_.steps.size(); ++i) {
      commands += plan_.steps[i].command + "\n";
      for (const std::size_t index : wanted) {
        if (i < index && prepares_step(plan_.steps[i], plan_.steps[index])) needed.insert(i);
      }
    }
    const CheckedTree tree{git_, tree_.commit, environment.ground ? &*environment.ground : nullptr,
                           environment.plan.get(), !environment.failure.empty()};
    const std::optional<VerdictKey> of_plan = verdict_key(job_, tree, {commands});
    const ResultRequest request{.reuse = Reuse::kAny,
                                .scope = is_of_job(job_.item) ? ResultScope::kMachine : ResultScope::kRun,
                                .judges_work = true};
    for (const std::size_t index : needed) {
      const ProjectStep& step = plan_.steps[index];
      const bool is_hook = step.kind == orchestration::StepKind::kHooks;
      std::optional<VerdictKey> key = of_plan;
      if (key) {
        key->subject =
            sha256_hex(key->subject + std::to_string(index) + " " + step.hook_file + " " + step.script);
        key->parts[is_hook ? "the staged files" : "the steps before it"] =
            sha256_hex(is_hook ? plan_.base + tree_.staged_from + entries_ : before);
      }
      before += sha256_hex(step.script);
      const ResultLookup& lookup = lookups_.try_emplace(index, job_, tree, key, request).first->second;
      if (const StoredResult* known = lookup.known()) {
        runs_[index] = {known->run.process.exit_code, known->run.text, false,
                        known->run.shortfall,         known->rewrites, {}};
      } else {
        due.insert(is_hook ? needed.find(index) : needed.begin(), needed.upper_bound(index));
      }
      if (key)
        runs_[index].forget = [memory = job_.host.memory, name = lookup.key()] {
          memory->results.forget(name);
        };
    }
    for (const auto& [index, lookup] : lookups_) {
      if (!due.contains(index) && tree_.commit != tree_.staged_from) lookup.report_reuse();
    }
    return due;
  }

  Status run_and_store(Workplace& place, std::size_t index) {
    const ProjectStep& step = plan_.steps[index];
    ResultLookup& lookup = lookups_.at(index);
    StepRun& run = runs_[index];
    run.rewrites.clear();
    for (bool runs = true; runs;) {
      Status ran;
      if (lookup.observe(place, [&] { ran = run_step(place, step, run); })) {
        for (auto& [later, of_later] : lookups_) {
          if (later == index || (later > index && step.kind != orchestration::StepKind::kHooks))
            of_later.narrow(ResultScope::kRun, step.name + " calls git");
        }
      }
      EZ_TRY(ran);
      EZ_TRY(undo_rewrites(place.workspace(), step, run));
      if (run.status == 0) break;
      EZ_ASSIGN(runs, place.start_deferred_services());  // it may have failed for lack of them
    }
    if (run.is_cut) lookup.narrow(ResultScope::kNobody, "its output is too long");
    CheckRun result;
    result.process.exit_code = run.status;
    result.text = run.output;
    result.shortfall = run.stopped;
    result.refused = !run.stopped.empty();
    lookup.keep(std::move(result), run.rewrites);
    return {};
  }

  // One that hangs leaves time for the tests.
  [[nodiscard]] std::chrono::milliseconds time_limit() const {
    using std::chrono::milliseconds;
    const milliseconds given(plan_.project.limits.check_timeout_ms);
    const milliseconds limit = given.count() > 0 ? given : kUsualStepLimit;
    const auto left = job_.time_left();
    return left ? std::clamp<milliseconds>(*left / 3, milliseconds(1), limit) : limit;
  }

  Status run_step(Workplace& place, const ProjectStep& step, StepRun& run) const {
    job_.log.note("checking " + std::string(kind_name(step)) +
                  (tree_.commit == tree_.staged_from ? " before the change: " : ": ") + step.name);
    std::string printed;
    const auto keep = [&](std::string_view bytes) {
      printed += bytes.substr(0, kMaxStepOutput - printed.size());
    };
    const auto stage = [&](SandboxSpec& spec) {
      if (step.kind != orchestration::StepKind::kHooks) return;
      spec.environment.insert(spec.environment.end(), {{"EZ_STAGED_FROM", tree_.staged_from},
                                                       {"EZ_HOOK_FILE", step.hook_file},
                                                       {"EZ_HOOK_COMMIT", plan_.base}});
      spec.files.emplace_back("/ez/staged-entries", entries_);
    };
    EZ_ASSIGN(const SandboxOutcome outcome,
              place.run_shell(step.script, time_limit(), keep, true, nullptr, stage));
    if (job_.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during the check");
    const std::optional<Error>& stopped = outcome.process.stopped;
    run.status = outcome.process.exit_code;
    run.output = job_.secrets.masked(plain_output(printed));
    run.is_cut = printed.size() == kMaxStepOutput;
    run.stopped = stopped ? "it ended with " + std::string(info(stopped->code()).name) : "";
    return {};
  }

  Status undo_rewrites(const Workspace& workspace, const ProjectStep& step, StepRun& run) const {
    EZ_ASSIGN(const std::set<std::string> rewritten, rewritten_files(workspace));
    GitCall restore = workspace.git_call({"checkout-index", "-f", "-z", "--stdin"});
    for (const std::string& path : rewritten) {
      if (of_setup_.contains(path)) continue;
      restore.input += path + '\0';
      if (path == step.hook_file) continue;
      std::string& diff = run.rewrites[path];
      if (run.rewrites.size() > kMaxDiffedRewrites) continue;
      GitCall call =
          workspace.git_call({"--literal-pathspecs", "diff-files", "-U0", "--no-prefix", "--", path});
      call.max_output_bytes = kMaxRewriteDiff;
      if (const auto text = git_.text(call); text.ok()) diff = job_.secrets.masked(*text);
    }
    if (!restore.input.empty()) EZ_TRY(git_.text(restore));
    return {};
  }

  const Job job_;
  const Git& git_;
  const StepPlan& plan_;
  const StepTree& tree_;
  const std::string entries_;
  std::set<std::string> of_setup_;  // tracked files that differed before any step
  StepRuns runs_;
  std::map<std::size_t, ResultLookup> lookups_;
};

}  // namespace

Result<StepRuns> run_steps(const Job& job, const Git& git, const StepPlan& plan,
                           const std::set<std::size_t>& wanted, const StepTree& tree) {
  if (wanted.empty()) return StepRuns();
  protocol::WorkItem item = without_job_variables(side_item(job.item));
  // The task's commands decide what is installed.
  item.run_command = job.item.run_command;
  item.verify = job.item.verify;
  return StepRunner(job.of(item), git, plan, tree).run(wanted);
}

}  // namespace ez::agents::checks
