#include "worker/merge/lock_tools.h"

#include <algorithm>

#include "checks/plan/colleagues.h"
#include "checks/reading/check_text.h"
#include "git/workspace/merge_problem.h"
#include "languages/ecosystem.h"
#include "sandbox/files.h"
#include "workplace/visit.h"

namespace ez::agents {
namespace {

constexpr std::chrono::minutes kLockToolTime{2};  // the merge queue waits meanwhile

}  // namespace

Result<std::string> regenerate_lock_file(const Job& job, const Git& git, const std::string& ours,
                                         const std::string& tree, const std::string& path) {
  const languages::TextPairs tools = languages::list_of_all(&languages::Ecosystem::lock_tools);
  const auto tool =
      std::ranges::find_if(tools, [&](const auto& one) { return one.first == checks::file_name(path); });
  if (tool == tools.end()) return Error(Code::MergeConflict, "no tool is known for " + path);
  const std::string command(tool->second);
  job.log.note("regenerating " + path + ": " + command);
  EZ_ASSIGN(const std::string commit, git.text({"commit-tree", tree, "-p", ours, "-m", "Merged manifests"}));
  VisitRequest visit{view_of(job.item, commit)};
  // The setup would refuse the merged tree, whose lock file is out of date.
  WorkspaceRequest landed = view_of(job.item, ours);
  EZ_TRY(provide_environment(job, {landed}, visit.environment.emplace()));
  protocol::WorkItem item = checks::side_item(job.item);
  item.run_command = "cd \"./$EZ_LOCK_FOLDER\"\n" + command;
  item.env.emplace_back("EZ_LOCK_FOLDER", path.substr(0, path.size() - tool->first.size()));
  item.secrets.clear();
  if (const auto& plan = visit.environment->plan; plan && !item.sandbox.network && item.sandbox.hosts.empty())
    item.sandbox.hosts = plan->wish.network;
  std::string text;
  const auto run_tool = [&](Workplace& place) -> Status {
    const auto print = [&](std::string_view printed) { job.log.append(printed); };
    EZ_ASSIGN(const SandboxOutcome ran, place.run_shell(item.run_command, kLockToolTime, print));
    EZ_TRY(end_of(ran.process, Code::MergeConflict, "the tool of " + path + " failed").status);
    EZ_ASSIGN(const UniqueFd file, open_beneath(place.workspace().tree(), path));
    EZ_ASSIGN(text, read_all(file.get(), kMaxSettledBytes));
    return {};
  };
  const VisitResponse visited = visit_tree(job.of(item), std::move(visit), run_tool);
  EZ_TRY(visited.status);
  return text;
}

}  // namespace ez::agents
