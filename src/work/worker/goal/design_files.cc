#include "worker/goal/design_files.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/name_list.h"
#include "checks/reading/tree_edits.h"
#include "orchestration/goal/design.h"
#include "worker/goal/own_files.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

// Git may check a file out with other line ends.
std::string comparable_design(const FileText& file) {
  std::string text(strip(file.value_or("")));
  std::erase(text, '\r');
  return text;
}

// What a new file begins with, unless the planned text has a title.
std::string design_heading(const protocol::GoalWork& goal) {
  const std::string stack(goal.stack);
  if (stack.empty() || goal.design.starts_with("# ")) return "";
  return "# Design\n\nStack: " + stack + "\n";
}

Status write_planned_file(const Workplace& place, const std::string& path, const std::string& text) {
  EZ_ASSIGN(const bool written, write_tracked(place.workspace(), path, text));
  if (!written) place.log().note(path + " is not written, because a link or another file is in its way");
  return {};
}

Status keeps_earlier_design(const Workspace& workspace) {
  const std::string path(goals::kDesignPath);
  EZ_ASSIGN(const FileText before, text_at_start(workspace, path));
  EZ_ASSIGN(const FileText now, text_in_tree(workspace, path));
  if (!now || comparable_design(now).find(comparable_design(before)) != std::string::npos) return {};
  return Error(Code::CheckRefused,
               "keep the text that `git show HEAD:" + path + "` prints, and add yours below");
}

Status keeps_planned_environment(const Workplace& place) {
  const std::string path(orchestration::kEnvironmentFile);
  EZ_ASSIGN(const auto planned, orchestration::parse_environment_file(place.item().goal->environment));
  EZ_ASSIGN(const FileText text, text_in_tree(place.workspace(), path));
  const auto now = orchestration::parse_environment_file(text.value_or(""));
  if (!now.ok()) return Error(Code::CheckRefused, now.error().message());
  std::vector<std::string> lost;
  if (planned.product && !now->product) lost.emplace_back("`product`");
  for (const orchestration::Service& service : planned.services) {
    if (std::ranges::count(now->services, service.name, &orchestration::Service::name) == 0)
      lost.push_back("the service " + service.name);
  }
  if (lost.empty()) return {};
  return Error(Code::CheckRefused, path + " lacks what the design has: " + name_list(lost));
}

}  // namespace

Status write_design_files(const Workplace& place) {
  const Workspace& workspace = place.workspace();
  if (const std::string_view planned = place.item().goal->design; !planned.empty()) {
    const std::string path(goals::kDesignPath);
    EZ_ASSIGN(const FileText before, text_at_start(workspace, path));
    EZ_ASSIGN(const FileText now, text_in_tree(workspace, path));
    const bool is_edited = now && comparable_design(now) != comparable_design(before);
    const std::string start = before.value_or(design_heading(*place.item().goal));
    EZ_TRY(write_planned_file(place, path, is_edited ? *now : goals::extended_design_file(start, planned)));
  }
  const std::string environment(place.item().goal->environment);
  if (environment.empty()) return {};
  const std::string file(orchestration::kEnvironmentFile);
  EZ_ASSIGN(const FileText present, text_in_tree(workspace, file));
  return write_planned_file(place, file, present.value_or(environment));
}

Status write_starter_files(const Workplace& place) {
  const protocol::GoalWork& goal = *place.item().goal;
  if (!goal.files.is_list()) return {};
  const Workspace& workspace = place.workspace();
  const Git& git = *workspace.git();
  std::string entries;
  for (const Value& file : goal.files.as_list()) {
    const std::string path(file.string_or("path", ""));
    std::string text(file.string_or("text", ""));
    if (path == goals::kDesignPath) text = goals::extended_design_file(std::move(text), goal.design);
    EZ_ASSIGN(const std::string blob, checks::stored_blob(git, std::move(text)));
    entries += checks::index_entry(workspace.start(), std::string(file.string_or("mode", "")), blob, path);
  }
  EZ_ASSIGN(const std::string commit,
            checks::edited_commit(git, workspace.start(), workspace.start(), std::move(entries)));
  EZ_TRY(git.text(workspace.git_call({"read-tree", "--reset", "-u", commit})));
  return {};
}

void format_work(Workplace& place) {
  constexpr std::chrono::minutes kFormatTime{2};
  // What it cannot mend is left to the linters.
  if (const std::string& command = place.item().goal->format; !command.empty())
    std::ignore = place.run_shell(
        command, kFormatTime, [](std::string_view) {}, false);
}

Status keep_design_files(const Workplace& place) {
  EZ_TRY(write_design_files(place));
  if (!place.item().goal->skeleton) return {};
  EZ_TRY(keeps_earlier_design(place.workspace()));
  return keeps_planned_environment(place);
}

}  // namespace ez::agents
