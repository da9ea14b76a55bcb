#include "checks/compare/project_steps.h"

#include <algorithm>

#include "base/display_text.h"
#include "base/field_rules.h"
#include "base/json.h"
#include "base/shortened.h"
#include "checks/compare/step_comparison.h"
#include "checks/plan/step_sources.h"
#include "checks/reading/check_text.h"
#include "git/workspace/changes.h"
#include "languages/syntax/syntax.h"
#include "protocol/task_result.h"

namespace ez::agents::checks {
namespace {

// Evidence has little room, that of an attempt least. The worst steps come first.
constexpr std::size_t kStepBytesOfWork = 1'200;
constexpr std::size_t kStepBytesOfMerge = 5'000;
constexpr std::size_t kMaxStepText = 200;
constexpr std::size_t kMaxListedGaps = 4;

std::string step_text(std::string_view text) {
  return std::string(utf8_prefix(printable(text), kMaxStepText));
}

class ProjectSteps {
 public:
  ProjectSteps(Runs& runs, const Trees& trees, const StepPlan& plan, const std::string& before,
               const std::string& commit)
      : runs_(runs), trees_(trees), plan_(plan), before_(before), commit_(commit) {}

  Result<StepReport> of_work(std::size_t room) {
    EZ_TRY(judge_since(before_));
    EZ_TRY(try_earlier_settings(true));
    if (!results_.empty()) EZ_TRY(remark_on_silencing());
    return report(room);
  }

  Result<StepReport> of_merge() {
    EZ_TRY(judge_since(plan_.base));
    if (before_ != plan_.base) EZ_TRY(judge_last_merge());
    EZ_TRY(try_earlier_settings(false));
    return report(kStepBytesOfMerge);
  }

 private:
  [[nodiscard]] bool is_touched(const ProjectStep& step) const {
    return std::ranges::any_of(changed_,
                               [&](const Change& file) { return touches_part(step.part, file.path); });
  }

  [[nodiscard]] std::set<std::size_t> with(StepState state) const {
    std::set<std::size_t> places;
    for (const auto& [index, result] : results_) {
      if (result.state == state) places.insert(index);
    }
    return places;
  }

  Status judge_since(const std::string& start) {
    EZ_ASSIGN(changed_, trees_.diff(start, commit_));
    std::set<std::size_t> wanted;
    for (std::size_t i = 0; i < plan_.steps.size(); ++i) {
      if (is_due(plan_.steps[i], changed_)) wanted.insert(i);
    }
    EZ_ASSIGN(results_, compare_steps(runs_, trees_, plan_, wanted, {start, commit_, start}));
    return {};
  }

  void remark(const char* kind, const std::string& text, std::vector<std::string> files) {
    const std::string names = step_text(name_list(files));
    files.resize(std::min(files.size(), protocol::kMaxRemarkFiles));
    out_.remarks.push_back({kind, text + names, std::move(files)});
  }

  Status remark_on_silencing() {
    EZ_ASSIGN(const Changes changes, trees_.patches(before_, commit_));
    std::vector<std::string> files;
    for (const FileChange& file : changes.files) {
      if (!file.patch || !languages::is_program(file.path)) continue;
      const std::vector<int> lines = silencing_lines(*file.patch);
      if (!lines.empty()) files.push_back(file.path);
      for (const int line : lines) {
        if (silenced_.size() < kMaxListedGaps) silenced_.push_back({step_text(file.path), line});
      }
    }
    if (!files.empty())
      remark("step_silenced", "it added comments that silence a checker: ", std::move(files));
    return {};
  }

  Status judge_last_merge() {
    std::set<std::size_t> red = with(StepState::kWorse);
    red.merge(with(StepState::kUndecided));
    EZ_ASSIGN(const StepResults since,
              compare_steps(runs_, trees_, plan_, red, {before_, commit_, plan_.base}));
    for (const auto& [index, result] : since) {
      StepResult& whole = results_[index];
      // A hook may see other files staged on the two trees.
      if (result.state == StepState::kWorse) {
        if (plan_.steps[index].kind != orchestration::StepKind::kHooks) whole = result;
      } else if (whole.state == StepState::kWorse) {
        whole.state = StepState::kTolerated;
        whole.reason = "it did before the last merge, too";
      }
    }
    return {};
  }

  // Finds steps that pass only by a change of their scripts or settings, and those that such a change, which
  // the task may have asked for, keeps from running at all.
  Status try_earlier_settings(bool also_passed) {
    std::set<std::size_t> wanted;
    for (const auto& [index, result] : results_) {
      if (result.state == StepState::kWorse && result.names_files) return {};  // the author fixes that first
      if (plan_.steps[index].checks_lock) continue;
      if (also_passed || result.state == StepState::kWorse) wanted.insert(index);
    }
    if (wanted.empty()) return {};
    EZ_ASSIGN(const languages::FileTree files, trees_.files(before_));
    std::set<std::string> scripts;
    for (const std::size_t index : wanted) scripts.merge(sources_of_step(plan_.steps[index], files).files);
    EZ_ASSIGN(const EarlierSettings trial, trees_.with_earlier_settings(before_, commit_, scripts));
    const std::vector<std::string>& settings = trial.files;
    if (settings.empty()) return {};
    runs_.note("the steps once more, with these files as they were: " + name_list(settings));

    EZ_ASSIGN(const StepResults earlier,
              compare_steps(runs_, trees_, plan_, wanted, {before_, trial.commit, before_}));
    for (const auto& [index, result] : earlier) flag_settings(index, result, settings);
    for (Finding& flag : out_.flags) flag.locations[0].line = trial.line;
    if (out_.flags.empty())
      remark("step_settings_changed", "it changed files that may configure steps: ", settings);
    return {};
  }

  void flag_settings(std::size_t index, const StepResult& earlier, const std::vector<std::string>& settings) {
    StepResult& now = results_[index];
    const std::string& name = plan_.steps[index].name;
    const bool fails = now.state == StepState::kWorse;
    const bool got_worse = earlier.state == StepState::kWorse;
    const bool may_be_silenced = earlier.state == StepState::kUndecided && now.state >= StepState::kAsBefore;
    if (fails ? got_worse : !got_worse && !may_be_silenced) return;
    out_.flags.push_back(flag_at(
        "step_changed",
        name + (fails ? " no longer works" : " passes only") + " with its changes to " + name_list(settings),
        settings.front()));
    out_.details += (fails ? "" : "With these files as they were, ") + name + " prints:\n" +
                    shortened((fails ? now : earlier).text, kMaxCheckText / 4 / results_.size()) + "\n";
    if (!fails) return;
    now.state = StepState::kTolerated;
    now.reason = "its script or settings were changed";
  }

  [[nodiscard]] verdict::StepRecord entry_of(const ProjectStep& step, const StepResult& result) const {
    using enum verdict::StepResult;
    const bool passed = result.state >= StepState::kAsBefore, failed = result.state <= StepState::kTolerated;
    return {verdict::step_kind_named(kind_name(step)),
            step_text(step.name),
            step_text(step.command),
            passed   ? kPassed
            : failed ? kFailed
                     : kNotTried,
            decides(step, result),
            step_text(result.reason),
            result.state == StepState::kAsBefore,
            step_text(name_list(result.rewritten))};
  }

  [[nodiscard]] bool decides(const ProjectStep& step, const StepResult& result) const {
    if (result.state <= StepState::kTolerated) return true;
    const bool passed = result.state >= StepState::kAsBefore;
    if (passed ? step.checks_lock : step.is_optional && result.state == StepState::kNotTried) return false;
    // A compiler also reads the code of other parts.
    const bool compiles =
        step.kind == orchestration::StepKind::kTypes || step.kind == orchestration::StepKind::kBuild;
    return is_touched(step) ||
           (compiles && !passed && std::ranges::any_of(changed_, languages::is_program, &Change::path));
  }

  [[nodiscard]] std::optional<verdict::StepsEvidence> evidence(std::size_t room) const {
    std::multimap<std::pair<bool, StepState>, verdict::StepRecord> ranked;
    for (const auto& [index, result] : results_) {
      const ProjectStep& step = plan_.steps[index];
      ranked.emplace(std::pair(!decides(step, result), result.state), entry_of(step, result));
    }
    verdict::StepsEvidence out;
    auto& [ran, uncovered, not_run, silenced] = out;
    for (const auto& [rank, entry] : ranked) {
      if (to_json(evidence_value(out)).size() < room) ran.push_back(entry);
    }
    for (const Change& file : changed_) {
      if (uncovered.size() < kMaxListedGaps && is_uncovered(*plan_.project.parts, file.path))
        uncovered.emplace_back(step_text(file.path));
    }
    std::vector<orchestration::SkippedStep> skipped = plan_.project.not_run;
    std::ranges::stable_partition(skipped, &orchestration::SkippedStep::decides);
    for (const orchestration::SkippedStep& step : skipped) {
      if (room == kStepBytesOfMerge && not_run.size() < kMaxListedGaps)
        not_run.push_back({step_text(step.command), step_text(step.reason), step.decides});
    }
    if (const std::size_t more = plan_.project.not_run.size() - not_run.size(); more > 0 && !not_run.empty())
      not_run.back().reason += " (`ez env show` lists " + std::to_string(more) + " more)";
    if (ran.empty() && uncovered.empty() && not_run.empty()) return {};
    silenced = silenced_;
    return out;
  }

  StepReport report(std::size_t room) {
    const std::set<std::size_t> failed = with(StepState::kWorse);
    std::vector<std::string> names;
    for (const auto& [index, result] : results_) {
      const std::string& name = plan_.steps[index].name;
      if (!result.reason.empty()) runs_.note(name + ": " + result.reason);
      if (!failed.contains(index)) continue;
      out_.failed_commands.push_back(plan_.steps[index].command);
      if (result.forget) result.forget();  // it may be flaky
      names.push_back(name);
      out_.details += name + " fails:\n" + shortened(result.text, kMaxCheckText / 2 / failed.size()) + "\n";
    }
    if (!names.empty()) out_.failure = name_list(names) + (names.size() == 1 ? " fails" : " fail");
    if (!out_.details.empty()) runs_.print(out_.details);
    out_.evidence = evidence(room);

    return std::move(out_);
  }

  Runs& runs_;
  const Trees& trees_;
  const StepPlan& plan_;
  const std::string& before_;
  const std::string& commit_;
  std::vector<Change> changed_;
  std::vector<verdict::Location> silenced_;
  StepResults results_;
  StepReport out_;
};

}  // namespace

CheckRun StepReport::as_failed_run() const {
  CheckRun run;
  run.failed_with = run.process.exit_code = 1;
  run.refused = true;
  run.shortfall = failure;
  run.text = details;
  return run;
}

Result<StepReport> compare_project_steps(Runs& runs, const Trees& trees, const std::string& base,
                                         const std::string& tip, Occasion occasion) {
  EZ_ASSIGN(const StepPlan plan, runs.plan());
  if (!plan.project.parts) return StepReport();
  ProjectSteps steps(runs, trees, plan, base, tip);
  // No merge follows a review, so its own evidence has to hold all.
  return occasion == Occasion::kMerge
             ? steps.of_merge()
             : steps.of_work(occasion == Occasion::kReview ? kStepBytesOfMerge : kStepBytesOfWork);
}

}  // namespace ez::agents::checks
