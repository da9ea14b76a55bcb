#include "worker/goal/sync_step.h"

#include "base/value_members.h"
#include "git/remote/repository_client.h"
#include "git/workspace/incoming.h"
#include "worker/calls/server_calls.h"
#include "workplace/steps/workspace.h"

namespace ez::agents {
namespace {

Result<Value> incoming_of(const Job& job, ServerCalls* server) {
  const protocol::WorkItem& item = job.item;
  if (server != nullptr && !item.workspace.key.empty()) {
    auto found = RepositoryClient(server->client(), item.workspace.key, job.cancel).incoming();
    if (!found.ok() || !found->bool_or("not_here", false)) return found;
  }
  EZ_ASSIGN(const Git git, Git::open(item.workspace.repository));
  return find_incoming(git, workspace_of(item).origin(), item.goal->sources,
                       std::bind_front(local_base, std::cref(git)));
}

}  // namespace

protocol::TaskResult run_sync_step(const Job& job, ServerCalls* server) {
  protocol::TaskResult result = unfinished_result(job);
  Result<Value> found = incoming_of(job, server);
  conclude(job, found.ok() ? Status() : Status(found.error()), result);
  if (!found.ok()) return result;
  result.base = found->string_or("head", "");
  result.commit = found->string_or("offered", found->string_or("commit", ""));
  result.branch = found->string_or("branch", "");
  if (const std::string problem(found->string_or("base_problem", "")); !problem.empty())
    job.log.note("the base cannot be read: " + problem);
  job.log.note(result.commit.empty() ? "there is nothing to merge"
                                     : std::string(found->string_or("name", "")) + " has new commits");
  result.output = std::move(*found);
  return result;
}

}  // namespace ez::agents
