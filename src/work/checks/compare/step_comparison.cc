#include "checks/compare/step_comparison.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "checks/compare/diagnostics.h"
#include "checks/plan/pre_commit.h"
#include "checks/plan/step_sources.h"
#include "git/workspace/changes.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/goal.h"

namespace ez::agents::checks {
namespace {

bool is_about_file_of_ez(const Diagnostic& one) {
  return one.file.starts_with(orchestration::kScriptFolder) ||
         one.file == orchestration::goals::kRequirementsPath;
}

class StepComparison {
 public:
  StepComparison(Runs& runs, const Trees& trees, const StepPlan& plan, const ComparedCommits& commits)
      : runs_(runs), trees_(trees), plan_(plan), commits_(commits) {}

  Result<StepResults> compare(const std::set<std::size_t>& wanted) {
    EZ_ASSIGN(StepRuns now, runs_.run_steps(plan_, wanted, {commits_.after, commits_.staged_from}));
    EZ_ASSIGN(std::vector<Change> changes, trees_.diff(commits_.before, commits_.after));
    for (const Change& file : changes) changed_.insert(file.path);
    StepResults results;
    std::set<std::size_t> red;
    for (const std::size_t index : wanted) {
      const StepRun& run = now[index];
      if (run.status == 0 && strip(run.output).ends_with(kHookHasNoFiles)) continue;
      StepResult& result = results[index];
      result.forget = run.forget;
      for (const auto& [path, diff] : run.rewrites) result.rewritten.push_back(path);
      result.text = complaint(plan_.steps[index], run);
      result.reason = run.stopped;
      if (plan_.steps[index].kind == orchestration::StepKind::kHooks && run.status == 127)
        result.reason = obstacle_in(run.output, run.status);
      if (!result.reason.empty()) result.state = StepState::kNotTried;
      if (result.reason.empty() && !result.text.empty()) red.insert(index);
    }
    if (red.empty()) return results;
    EZ_TRY(read_trees());
    std::erase_if(
        red, [&](std::size_t index) { return cannot_start(plan_.steps[index], now[index], results[index]); });
    if (red.empty()) return results;
    if (commits_.before != commits_.staged_from) changes.clear();
    EZ_ASSIGN(StepRuns then, runs_.run_steps(plan_, red, {commits_.before, commits_.staged_from, changes}));
    for (const std::size_t index : red) judge(plan_.steps[index], then[index], now[index], results[index]);
    return results;
  }

 private:
  // Empty: it has passed. A formatter that writes has failed if it rewrites a file of the change.
  [[nodiscard]] std::string complaint(const ProjectStep& step, const StepRun& run) const {
    std::string diffs;
    for (const auto& [path, diff] : run.rewrites) {
      if (step.kind < orchestration::StepKind::kTypes && changed_.contains(path) &&
          !trees_.is_lock_file(path))
        diffs += (diff.empty() ? path : diff) + "\n";
    }
    return (run.status == 0 ? "" : run.output + "\n") + (diffs.empty() ? "" : "It rewrites files:\n" + diffs);
  }

  Status read_trees() {
    EZ_ASSIGN(files_, trees_.files(commits_.after));
    EZ_ASSIGN(earlier_files_, trees_.files(commits_.before));
    EZ_ASSIGN(const Changes changes, trees_.patches(commits_.before, commits_.after));
    std::map<std::string, std::string> renamed;
    for (const FileChange& file : changes.files) {
      if (file.status == 'R') renamed[file.old_path] = file.path;
    }
    paths_before_.emplace(earlier_files_->files(), std::move(renamed));
    paths_after_.emplace(files_->files());
    return {};
  }

  [[nodiscard]] Diagnostics read(const ProjectStep& step, const StepRun& run,
                                 const PrintedPaths& paths) const {
    Diagnostics out = read_diagnostics(complaint(step, run), paths, step.part.folder);
    const bool may_stop =
        step.kind == orchestration::StepKind::kBuild || sources_of_step(step, *files_).commands > 1;
    if (run.status != 0 && may_stop) out.is_complete = false;
    return out;
  }

  [[nodiscard]] Diagnostics with_sources(Diagnostics all, const languages::FileTree& tree) const {
    std::map<std::string, std::vector<Diagnostic*>> by_file;
    for (Diagnostic& one : all.found) {
      if (one.line > 0 && changed_.contains(one.file)) by_file[one.file].push_back(&one);
    }
    for (const auto& [file, found] : by_file) {
      const std::string text = tree.text(file);
      const auto lines = split_ended<std::string_view>(text, '\n');
      for (Diagnostic* one : found) {
        if (one->line <= lines.size()) one->source = strip(lines[one->line - 1]);
      }
    }
    return all;
  }

  // Whatever the step did before the change. A hook may have had no file then for which to start its program,
  // and a lock file that fits its manifest is checked without the network.
  static bool is_excused(const ProjectStep& step, const std::string& obstacle) {
    if (step.checks_lock) return false;
    return step.kind == orchestration::StepKind::kHooks ? !obstacle.empty() : obstacle == kNeedsNetwork;
  }

  // The earlier tree, which may need an installation of its own, could decide nothing.
  bool cannot_start(const ProjectStep& step, const StepRun& now, StepResult& result) const {
    const std::string obstacle = now.status == 0 ? "" : obstacle_in(now.output, now.status);
    if (!is_excused(step, obstacle) || !read(step, now, *paths_after_).found.empty()) return false;
    result.state = StepState::kNotTried;
    result.reason = obstacle;
    return true;
  }

  void judge(const ProjectStep& step, const StepRun& then, const StepRun& now, StepResult& result) const {
    const auto conclude = [&](StepState state, std::string_view reason = "") {
      result.state = state;
      result.reason = reason;
    };
    if (!step.part.folder.empty() && files_->in(step.part.folder + "/").files().empty())
      return conclude(StepState::kNotTried, "its folder is gone");
    if (!then.stopped.empty() || (then.status != 0 && (then.is_cut || now.is_cut)))
      return conclude(StepState::kUndecided,
                      "it fails, and there is no complete result from before the change");
    const DiagnosticChange change =
        compare_diagnostics(with_sources(read(step, then, *paths_before_), *earlier_files_),
                            with_sources(read(step, now, *paths_after_), *files_), changed_);
    const bool was_green = complaint(step, then).empty() || (then.status == 0 && now.status != 0);
    const std::string obstacle = now.status == 0 ? "" : obstacle_in(now.output, now.status);
    result.names_files = std::ranges::any_of(
        change.added, [&](const Diagnostic& one) { return obstacle != kNeedsNetwork || !one.of_whole_file; });
    if (result.names_files && std::ranges::all_of(change.added, is_about_file_of_ez))
      return conclude(StepState::kTolerated, "it objects to files that ez writes, so let it ignore .ez/");
    if (result.names_files && !was_green) {
      result.text = "It failed before your change, too. Fix only what is new:\n";
      for (const Diagnostic& one : change.added) result.text += one.text + "\n";
    }
    if (result.names_files || (was_green && !is_excused(step, obstacle))) return conclude(StepState::kWorse);
    if (!obstacle.empty()) return conclude(StepState::kNotTried, obstacle);
    if (change.is_certain) return conclude(StepState::kAsBefore);
    conclude(StepState::kUndecided, "it also fails without the change, which may hide new failures");
  }

  Runs& runs_;
  const Trees& trees_;
  const StepPlan& plan_;
  const ComparedCommits& commits_;

  std::set<std::string> changed_;
  std::optional<languages::FileTree> files_;  // these four are read when a step fails
  std::optional<languages::FileTree> earlier_files_;
  std::optional<PrintedPaths> paths_before_;
  std::optional<PrintedPaths> paths_after_;
};

}  // namespace

Result<StepResults> compare_steps(Runs& runs, const Trees& trees, const StepPlan& plan,
                                  const std::set<std::size_t>& wanted, const ComparedCommits& commits) {
  return wanted.empty() ? StepResults() : StepComparison(runs, trees, plan, commits).compare(wanted);
}

}  // namespace ez::agents::checks
