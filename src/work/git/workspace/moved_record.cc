#include "git/workspace/moved_record.h"

#include <climits>
#include <filesystem>

#include "sandbox/files.h"

namespace ez::agents {

void follow_moved_record(const std::string& folder, std::string& repository, std::string& git_dir) {
  using std::filesystem::path;
  if (repository.empty()) return;
  const path id = path(folder).filename(), own = path(repository);
  std::error_code failed;
  // The folder of workspaces is DATA/workspaces or DATA/agents/NAME.
  const path root = path(folder).parent_path(), tail = own.parent_path().filename() / own.filename();
  for (const path& above : {root, root.parent_path(), root.parent_path().parent_path()}) {
    const path here = std::filesystem::canonical(above / tail, failed);
    if (failed || !std::filesystem::exists(here / "worktrees" / id, failed)) continue;
    repository = here.string();
    git_dir = (here / "worktrees" / id).string();
    return;
  }
  const auto pointer = read_file(git_dir + "/gitdir", PATH_MAX + 16);
  if (!pointer.ok()) return;
  const path recorded = path(*pointer).parent_path().parent_path();
  if (std::filesystem::exists(recorded, failed) && !std::filesystem::equivalent(recorded, folder, failed) &&
      !failed)
    repository.clear();
}

}  // namespace ez::agents
