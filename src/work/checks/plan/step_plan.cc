#include "checks/plan/step_plan.h"

#include <algorithm>

#include <map>
#include "base/ascii.h"
#include "base/script_summary.h"
#include "base/shell_word.h"
#include "checks/plan/commit_files.h"
#include "checks/plan/git_hooks.h"
#include "checks/plan/step_sources.h"
#include "checks/reading/check_text.h"
#include "checks/reading/protected_paths.h"
#include "languages/ecosystem.h"
#include "languages/syntax/syntax.h"
#include "languages/text.h"
#include "project/ci/checks.h"
#include "project/commit_tree.h"
#include "project/description.h"
#include "project/runnable.h"
#include "workplace/environment/described.h"
#include "workplace/job/task_kinds.h"

namespace ez::checks {
std::string_view staging_script();  // staged.sh
}

namespace ez::agents::checks {
namespace {

bool lies_in_part(const orchestration::ProjectPart& part, std::string_view path) {
  return part.folder.empty() || path.starts_with(part.folder + "/");
}

bool belongs_to_part(const orchestration::ProjectPart& part, std::string_view path) {
  if (!lies_in_part(part, path)) return false;
  if (!part.folder.empty()) path.remove_prefix(part.folder.size() + 1);
  bool belongs = part.paths.empty() || part.paths.front().starts_with('!');
  for (const std::string_view pattern : part.paths) {
    const bool excludes = pattern.starts_with('!');
    if (matches_path(pattern.substr(excludes ? 1 : 0), path)) belongs = !excludes;
  }
  return belongs;
}

bool checks_code(const orchestration::ProjectPart& part) {
  return std::ranges::any_of(part.steps, [](const orchestration::PartStep& step) {
    return step.kind != orchestration::StepKind::kFormat && strip(step.command) != "true";
  });
}

ProjectStep step_of_part(const orchestration::ProjectPart& part, const orchestration::PartStep& step) {
  constexpr std::size_t kMaxShown = 60;
  return {
      step.kind,
      "`" + script_title(step.command, kMaxShown) + "`" + (part.folder.empty() ? "" : " in " + part.folder),
      step.command,
      project::step_script(part, step),
      {part.name, part.folder, part.paths, part.env}};
}

// CI installs packages outside the tree, so its linters need not exclude them. They pass over a folder that
// cannot be listed, whose files can still be opened by name.
Status hide_packages_from_linters(const Git& git, StepPlan& plan) {
  if (std::ranges::count(plan.steps, orchestration::StepKind::kLint, &ProjectStep::kind) == 0 ||
      plan.base.empty())
    return {};
  EZ_ASSIGN(const languages::FileTree files, files_in_commit(git, plan.base));
  for (ProjectStep& step : plan.steps) {
    if (step.kind != orchestration::StepKind::kLint) continue;
    const StepSources sources = sources_of_step(step, files);
    for (const auto& linters : languages::list_of_all(&languages::Ecosystem::entering_linters)) {
      if (std::ranges::none_of(sources.words, [&](const std::string& word) {
            return languages::is_listed(linters.first, word);
          }))
        continue;
      std::string hide =
          "ez_packages=$PWD/" + pasteable_word("./" + step.part.folder + "/" + std::string(linters.second));
      hide += R"sh(
if chmod u-r "$ez_packages" 2> /dev/null; then trap 'chmod u+r "$ez_packages"' EXIT; fi
)sh";
      step.script.insert(0, hide);
    }
  }
  return {};
}

Status add_lock_checks(const Git& git, StepPlan& plan) {
  std::map<std::string, ProjectStep> by_file;
  for (const orchestration::ProjectPart& part : *plan.project.parts) {
    for (const auto& [file, command] : languages::list_of_all(&languages::Ecosystem::lock_checks)) {
      for (const std::string& folder : {part.folder, std::string()}) {
        ProjectStep step =
            step_of_part({part.name, folder}, {orchestration::StepKind::kLint, std::string(command)});
        step.checks_lock = step.is_optional = true;
        by_file.try_emplace((folder.empty() ? "" : folder + "/") + std::string(file), std::move(step));
      }
    }
  }
  if (by_file.empty() || plan.base.empty()) return {};
  EZ_ASSIGN(const project::FileTree files, project::commit_tree(git, plan.base));
  for (const auto& [file, step] : by_file) {
    if (files.has(file)) plan.steps.push_back(step);
  }
  return {};
}

// The --verify of a job replaces the project's checks, but its commits still have to pass the hooks.
bool has_only_hooks(const protocol::WorkItem& item) {
  return item.environment.string_or("parts", "") == "none" && (item.job.is_change() || item.goal);
}

Result<StepPlan> plan_hooks(protocol::WorkItem item, const Git& git) {
  if (item.environment.find("from") == nullptr) return StepPlan();
  item.environment = Value::Map{{"from", "repository"}};
  EZ_ASSIGN(StepPlan plan, plan_steps(item, git));
  std::erase_if(plan.steps,
                [](const ProjectStep& step) { return step.kind != orchestration::StepKind::kHooks; });
  if (plan.steps.empty()) return StepPlan();
  plan.project.parts.emplace();
  plan.project.not_run.clear();
  return plan;
}

}  // namespace

bool may_have_steps(const protocol::WorkItem& item) {
  return item.environment.is_map() && !item.workspace.repository.empty() &&
         (item.environment.string_or("parts", "") != "none" || has_only_hooks(item)) &&
         (item.environment.find("from") != nullptr || item.environment.find("parts") != nullptr);
}

Result<StepPlan> plan_steps(const protocol::WorkItem& item, const Git& git) {
  using enum orchestration::StepKind;
  StepPlan plan;
  if (!may_have_steps(item)) return plan;
  if (has_only_hooks(item)) return plan_hooks(item, git);
  EZ_ASSIGN(orchestration::Environment described, described_for(item, git));
  if (!described.parts || (described.parts->empty() && !described.parts_learned)) return plan;
  plan.project = std::move(described);
  plan.base = item.workspace.base;
  if (!is_object_id(plan.base)) {
    EZ_ASSIGN(plan.base, git.start_of(item.workspace.base));
  }
  for (const orchestration::ProjectPart& part : *plan.project.parts) {
    for (const orchestration::PartStep& step : part.steps) {
      if (step.kind != kTest) plan.steps.push_back(step_of_part(part, step));
    }
  }
  if (item.environment.find("from") != nullptr &&
      std::ranges::count(plan.steps, kHooks, &ProjectStep::kind) == 0) {
    EZ_ASSIGN(const std::vector<ProjectStep> hooks, find_commit_hooks(git, plan.base, *plan.project.parts));
    plan.steps.insert(plan.steps.end(), hooks.begin(), hooks.end());
  }
  std::erase_if(plan.steps, [&](const ProjectStep& step) {
    return strip(step.command) == "true" || project::is_left_to_ci(plan.project, step.command);
  });
  for (ProjectStep& step : plan.steps) {
    if (step.kind == kHooks) step.script.insert(0, ez::checks::staging_script());
  }
  EZ_TRY(hide_packages_from_linters(git, plan));
  if (is_of_job(item) || item.goal) EZ_TRY(add_lock_checks(git, plan));
  std::ranges::stable_sort(plan.steps, {}, &ProjectStep::kind);
  return plan;
}

std::vector<ProjectStep> plan_suites(const orchestration::Environment& project) {
  std::vector<ProjectStep> suites;
  for (const project::Suite& suite : project::suites_of(project))
    suites.push_back(step_of_part(suite.part, suite.step));
  return suites;
}

std::vector<ProjectStep> plan_suites(const protocol::WorkItem& item, const Git& git,
                                     std::string_view script) {
  if (item.environment.find("found_check") == nullptr) return {};
  const auto described = described_for(item, git);
  if (!described.ok() || project::test_script(*described) != strip(script)) return {};
  return plan_suites(*described);
}

std::optional<ProjectStep> plan_guess(const protocol::WorkItem& item, const Git& git,
                                      const ProjectStep& suite) {
  const auto described = described_for(item, git);
  const auto base = git.start_of(item.workspace.base);
  if (!described.ok() || !described->parts_learned || !base.ok()) return std::nullopt;
  const auto tree = project::commit_tree(git, *base);
  const std::string guess = tree.ok() ? project::guess_in_place_of(*tree, suite.part, suite.command) : "";
  if (guess.empty()) return std::nullopt;
  ProjectStep step = step_of_part(suite.part, {orchestration::StepKind::kTest, guess});
  step.name += kGuessMark;
  return step;
}

bool may_prepare(const ProjectStep& suite) {
  if (languages::has_match(suite.command, R"(\Aexport TOXENV=\S+ && [^;&\n]*\z)")) return false;
  const project::TracedCalls calls =
      project::CommandTracer(project::FileTree({}, {})).trace(suite.command, "", {});
  return calls.size() != 1 || suite.command.starts_with("make ") ||
         calls[0].role != languages::ToolRole::kTest;
}

bool is_due(const ProjectStep& step, const std::vector<Change>& changed) {
  return !step.checks_lock || std::ranges::any_of(changed, [&](const Change& file) {
    const auto is_read_by = [&](const languages::Ecosystem& one) {
      return !one.lock_checks.empty() && (languages::is_listed(one.manifests, file_name(file.path)) ||
                                          languages::is_listed(one.lock_files, file_name(file.path)));
    };
    return lies_in_part(step.part, file.path) && std::ranges::any_of(languages::all_ecosystems(), is_read_by);
  });
}

std::string_view kind_name(const ProjectStep& step) {
  return orchestration::kStepKeys[static_cast<std::size_t>(step.kind)].second;
}

// Settings and data in its folder may matter to it, whatever its `paths` say.
bool touches_part(const orchestration::ProjectPart& part, std::string_view path) {
  return belongs_to_part(part, path) ||
         (lies_in_part(part, path) && !languages::is_program(path) && !languages::is_prose(path));
}

bool is_uncovered(const std::vector<orchestration::ProjectPart>& parts, std::string_view path) {
  if (parts.empty() || languages::is_prose(path) || path.starts_with('.') || path.starts_with("docs/") ||
      path.starts_with("doc/"))
    return false;
  const auto rank = [](const orchestration::ProjectPart& part) {
    return std::tuple(part.folder.size(), !part.paths.empty(), checks_code(part));
  };
  const orchestration::ProjectPart* nearest = nullptr;
  for (const orchestration::ProjectPart& part : parts) {
    if (belongs_to_part(part, path) && (nearest == nullptr || rank(part) > rank(*nearest))) nearest = &part;
  }
  return nearest == nullptr ? languages::is_program(path) : !checks_code(*nearest);
}

}  // namespace ez::agents::checks
