#include "worker/attempt/draft.h"

#include "git/mirror/bare.h"
#include "git/remote/repository_client.h"
#include "git/workspace/changes.h"
#include "git/workspace/spool.h"
#include "worker/calls/server_calls.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents {

Result<Commit> snapshot_of_work(const Workplace& place) {
  const Workspace& workspace = place.workspace();
  const Job& job = place.job();
  return retry_on_full_disk<Commit>(job, [&]() -> Result<Commit> {
    EZ_TRY(keep_secrets_out(workspace, job.secrets));
    EZ_ASSIGN(Commit work, job.host.workspaces.snapshot(workspace));
    EZ_TRY(refuse_secrets_in(workspace, job.secrets, work.id));
    return work;
  });
}

Result<protocol::Draft> share_draft(const Workplace& place, const std::string& commit, ServerCalls& server) {
  const Git& git = *place.workspace().git();
  const std::string& base = place.workspace().start();
  // A worker's cache has no working tree.
  if (git.top().empty()) {
    EZ_ASSIGN(const UniqueFd pack, open_spool(git.common_dir()));
    EZ_TRY(write_pack(git, {commit, "^" + base}, true, pack.get()));
    EZ_TRY(RepositoryClient(server.client(), place.item().workspace.key, place.cancel()).put_objects(pack));
  }
  EZ_ASSIGN(const Changes changes, read_changes(git, base, commit));
  return protocol::Draft{base, commit, static_cast<std::int64_t>(changes.files.size() + changes.more),
                         changes.added, changes.removed};
}

}  // namespace ez::agents
