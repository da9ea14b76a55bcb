#include "api/goal_commits.h"

#include "api/repositories.h"
#include "git/workspace/incoming.h"
#include "orchestration/goal/sync.h"
#include "teamwork/publishing/target.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

namespace goals = orchestration::goals;

Result<agents::SourceTip> base_in_part(const Services& services, const core::Run& run,
                                       const agents::RepositoryPart& part, const std::string& name) {
  // Commits that the person has not pushed do not belong in a pull request.
  if (run.goal->publishes && services.teamwork != nullptr) {
    EZ_ASSIGN(const teamwork::Target target,
              teamwork::find_target(services.teamwork->ports(), run,
                                    run.workflow->registered->definition->publish, {}, 0, part));
    return agents::source_tip(part.git, target.base.branch, target.base.commit, part.head);
  }
  const std::string& ref = part.source.ref.empty() ? name : part.source.ref;
  if (agents::is_object_id(ref)) return agents::SourceTip();
  if (!part.source.is_address()) return agents::local_base(part.git, ref, part.head);
  EZ_ASSIGN(const agents::RemoteHead there,
            services.repositories->mirrors.fetch(run.workflow->namespace_name, part.git, part.source, ref));
  if (there.commit.empty()) return Error(Code::RepositoryInvalid, "the remote has no branch " + ref);
  return agents::source_tip(part.git, there.branch, there.branch.empty() ? "" : there.commit, part.head);
}

}  // namespace

Result<Value> incoming_commits(const Services& services, const core::Run& run,
                               const agents::RunRepository& repository, const agents::Git& git,
                               const std::string& task_branch) {
  const agents::Mirrors& mirrors = services.repositories->mirrors;
  const bool mirrored = config::is_mirrored(run.repository);
  std::vector<agents::RepositoryPart> parts;
  const auto find_base = [&](const std::string& name, const std::string& head) -> Result<agents::SourceTip> {
    if (!mirrored && !run.goal->publishes) return agents::local_base(git, name, head);
    EZ_ASSIGN(parts, mirrors.parts(repository, head));
    return base_in_part(services, run, parts.front(), name);
  };
  EZ_ASSIGN(Value found,
            agents::find_incoming(git, repository.origin, goals::sync_request(*run.goal), find_base));
  if (!mirrored || found.string_or("kind", "") != "base") return found;
  EZ_ASSIGN(const agents::RunBranch own, agents::find_run_branch(git, repository.origin));
  const std::string branch = agents::attempt_branch_name(repository.origin, own, task_branch);
  EZ_ASSIGN(const std::string offered,
            mirrors.offer(repository, parts.front(), std::string(found.string_or("commit", "")), branch));
  found.set("offered", offered);
  found.set("branch", branch);
  return found;
}

}  // namespace ez::api
