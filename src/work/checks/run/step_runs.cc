#include "checks/run/step_runs.h"

#include <algorithm>

#include "base/plain_output.h"
#include "base/sha256.h"
#include "checks/plan/colleagues.h"
#include "checks/run/build_cache.h"
#include "checks/run/verdict_key.h"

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

// The cache holds a CheckRun; its notes are each rewritten path and its diff.
void remember_step(const Job& job, const std::shared_ptr<VerdictSlot>& slot, const StepRun& run) {
  if (!slot || run.is_cut) return;
  CheckRun kept;
  kept.process.exit_code = run.status;
  kept.text = run.output;
  kept.shortfall = run.stopped;
  std::size_t bytes = run.output.size();
  for (const auto& [path, diff] : run.rewrites) {
    kept.report_notes.insert(kept.report_notes.end(), {path, diff});
    bytes += path.size() + diff.size();
  }
  job.host.verdicts->make_room(slot, bytes);
  std::string by;
  (void)slot->begin([](const KnownVerdict&) { return false; }, [] { return false; }, by);
  slot->end(KnownVerdict{std::move(kept), "", "", std::chrono::steady_clock::now()});
}

bool recall_step(const std::shared_ptr<VerdictSlot>& slot, StepRun& run) {
  if (!slot) return false;
  std::string by;
  std::optional<CheckRun> kept =
      slot->begin([](const KnownVerdict&) { return true; }, [] { return false; }, by);
  if (!kept) {
    slot->end(std::nullopt);
    return false;
  }
  run.status = kept->process.exit_code;
  run.output = std::move(kept->text);
  run.stopped = std::move(kept->shortfall);
  for (std::size_t i = 0; i + 1 < kept->report_notes.size(); i += 2)
    run.rewrites[kept->report_notes[i]] = kept->report_notes[i + 1];
  return true;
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
      for (const std::size_t index : due) {
        for (bool runs = true; runs;) {
          EZ_TRY(run_step(place, plan_.steps[index], runs_[index]));
          EZ_TRY(undo_rewrites(place.workspace(), plan_.steps[index], runs_[index]));
          if (runs_[index].status == 0) break;
          EZ_ASSIGN(runs, place.start_deferred_services());  // it may have failed for lack of them
        }
        remember_step(job_, slots_[index], runs_[index]);
      }
      return {};
    };
    return visit_tree(job_, std::move(request), run_due).status;
  }

  // Returns those that have to run.
  std::set<std::size_t> recall(const std::set<std::size_t>& wanted, const EnvironmentResponse& environment) {
    std::string commands;
    for (const ProjectStep& step : plan_.steps) commands += step.command + "\n";
    const auto key = verdict_key(job_,
                                 {git_, tree_.commit, environment.ground ? &*environment.ground : nullptr,
                                  environment.plan.get(), !environment.failure.empty()},
                                 {commands});
    std::set<std::size_t> due;
    for (const std::size_t index : wanted) {
      const ProjectStep& step = plan_.steps[index];
      const std::string staged =
          step.kind == orchestration::StepKind::kHooks ? tree_.staged_from + entries_ : "";
      if (key) {
        slots_[index] =
            job_.host.verdicts->slot(sha256_hex(key->content + run_key(job_) + step.script + staged), "");
        runs_[index].forget = [slot = slots_[index]] { slot->forget(); };
      }
      if (recall_step(slots_[index], runs_[index])) continue;
      due.insert(index);
      for (std::size_t i = 0; i < index; ++i) {
        if (prepares_step(plan_.steps[i], step)) due.insert(i);
      }
    }
    return due;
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
  std::map<std::size_t, std::shared_ptr<VerdictSlot>> slots_;
};

}  // namespace

Result<StepRuns> run_steps(const Job& job, const Git& git, const StepPlan& plan,
                           const std::set<std::size_t>& wanted, const StepTree& tree) {
  if (wanted.empty()) return StepRuns();
  protocol::WorkItem item = side_item(job.item);
  // The task's commands decide what is installed.
  item.run_command = job.item.run_command;
  item.verify = job.item.verify;
  return StepRunner(job.of(item), git, plan, tree).run(wanted);
}

}  // namespace ez::agents::checks
