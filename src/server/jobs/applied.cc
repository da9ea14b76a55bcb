#include "jobs/applied.h"

#include "git/workspace/git.h"

namespace ez::jobs {

bool is_applied(const std::string& repository, const std::string& head) {
  if (!repository.starts_with('/') || !agents::is_object_id(head)) return false;
  const auto applied = [&]() -> Result<bool> {
    EZ_ASSIGN(const agents::Git git, agents::Git::open(repository));

    if (git.text({"merge-base", "--is-ancestor", head, "HEAD"}).ok()) return true;
    EZ_ASSIGN(const std::string merged, git.text({"merge-tree", "--write-tree", "HEAD", head}));
    EZ_ASSIGN(const std::string present, git.text({"rev-parse", "HEAD^{tree}"}));
    return merged == present;
  }();
  return applied.ok() && *applied;
}

}  // namespace ez::jobs
