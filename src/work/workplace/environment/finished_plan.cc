#include "workplace/environment/finished_plan.h"

#include <algorithm>

#include "project/commit_tree.h"
#include "sandbox/tool_files.h"
#include "workplace/environment/own_change.h"

namespace ez::agents {

void plan_finished_work(const PlanSources& from, project::GuessSources& guess, EnvironmentPlan& plan) {
  if (!from.has_layers || from.borrowing == Borrowing::kNone || plan.image) return;
  std::string commands = guess.commands;
  for (const orchestration::ProjectPart& part : guess.parts) {
    for (const orchestration::PartStep& step : part.steps) commands += "\n" + step.command;
  }
  languages::FinishedWork& work = plan.finished;
  const bool is_probe =
      std::ranges::any_of(from.item.env, [](const auto& one) { return one.first == kCheckOfProbes; });
  const bool is_closed = !from.is_written_in && !is_probe && is_offline(from.item);
  for (const std::string& folder : plan.own->folders) {
    const auto base = [&] {
      const auto tree = project::commit_tree(from.git, plan.base);
      return tree.ok() ? tree->in(folder) : guess.tree.in(folder);
    };
    languages::find_finished_work(
        {{plan.own->top, folder}, guess.tree.in(folder), commands, is_closed, base, guess.tree}, work);
  }
  guess.shorten = [&work](const std::string& folder, languages::Installer& installer) {
    for (auto [at, end] = work.shortcuts.equal_range(folder); at != end; ++at) at->second(installer);
  };
  for (const languages::FinishedFolder& folder : work.folders) plan.lent_stamp += folder.target + "\n";
  plan.lent_stamp += work.stamp;
  if (work.interpreters.empty()) return;
  auto tools = std::make_shared<ToolView>(*plan.tools);
  for (const std::filesystem::path& interpreter : work.interpreters) show_tool_files(interpreter, *tools);
  plan.tools = std::move(tools);
}

void plan_own_change(const PlanSources& from, const Lender& lender, EnvironmentPlan& plan) {
  if (!is_offline(from.item) || !is_written_by_person(from.item, from.git, plan.base)) return;
  if (lender.lends(LentKind::kUnnamedTool, Recipient::kOwnChange))
    plan.all_tools = with_other_programs(from.tools, *plan.tools, plan.own->top);
  if (from.report != nullptr) plan.extras = from.report->extras();
  if (plan.all_tools) plan.lent_stamp += plan.all_tools->stamp;
  if (plan.extras) plan.lent_stamp += plan.extras->stamp;
}

bool has_downloads(const EnvironmentPlan& plan) {
  return std::ranges::count(plan.finished.folders, languages::FolderKind::kDownloads,
                            &languages::FinishedFolder::kind) > 0;
}

std::string stamp_of_downloads(const EnvironmentPlan& plan) {
  if (!has_downloads(plan)) return "";
  std::string stamp = plan.finished.stamp;
  for (const languages::FinishedFolder& folder : plan.finished.folders) {
    if (folder.kind == languages::FolderKind::kDownloads)
      stamp += folder.source.string() + " " + folder.target + "\n";
  }
  for (const auto& file : plan.own->downloads()) stamp += languages::is_present(file.first) ? '+' : '-';
  return stamp;
}

}  // namespace ez::agents
