#include "checks/plain_check.h"

#include "environments/key.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents::checks {

PlainCheck::Verdict PlainCheck::run() {
  const std::string& verify = place_.item().verify;
  place_.log().note("verify: " + check_name(verify));
  CheckRun first = run_check_with_cache(place_, verify, repeated_);
  Verdict verdict{first.verdict(), std::move(first.text), first.failed_with};
  if ((first.passed() || first.failed_with) && may_need_new_environment()) {
    if (const Status checked = check_in_new_environment(verdict); !checked.ok()) verdict.status = checked;
  }
  return verdict;
}

std::string PlainCheck::key_stamps() const {
  std::string stamps;
  if (place_.plan() == nullptr) return stamps;
  for (const std::string& path : place_.plan()->files)
    stamps += environments::file_stamp(place_.workspace().tree() + "/" + path) + "\n";
  return stamps;
}

bool PlainCheck::may_need_new_environment() const {
  const Workspace& workspace = place_.workspace();
  if (place_.plan() == nullptr || workspace.request().mode != WorkspaceMode::kWrite) return false;
  if (place_.plan()->fit == EnvironmentFit::kStale || key_stamps() != key_stamps_) return true;
  const std::string& folder = workspace.ground()->folder();
  const std::optional<SetupInputs> inputs = SetupInputs::load(folder);
  return !inputs || inputs->may_be_stale(workspace.tree(), folder + "/tree", place_.ez_dir() + "/input.json");
}

Status PlainCheck::check_in_new_environment(Verdict& verdict) {
  const Job& job = place_.job();
  const Workspace& workspace = place_.workspace();
  // No process may be alive in the tree while secrets are cut out.
  const bool paused = job.secrets.any() && place_.pause_services();
  EZ_TRY(keep_secrets_out(workspace, job.secrets));
  EZ_ASSIGN(const Commit work, job.host.workspaces.snapshot(workspace));
  const bool failed_before = !verdict.status.ok();
  std::string no_environment;
  if (work.in_modules.empty())  // otherwise it is refused when it is committed
    no_environment = check_commit(work.id.empty() ? workspace.start() : work.id, verdict);
  if (verdict.status.ok()) {
    if (failed_before) verdict.exit_code = 0;
    return {};
  }
  if (!no_environment.empty())
    verdict.text += "\nThe check ran without an environment for this work: " + no_environment;
  const Code code = verdict.status.error().code();
  if (code == Code::EnvironmentFailed || code == Code::RequestInvalid) {  // for the author to fix
    verdict.text = verdict.status.error().message();
    verdict.status =
        Error(Code::VerifyFailed, "the check failed, and what the work asks for cannot be installed");
  }
  return paused && !job.item.prompt.empty() ? place_.resume_services() : Status();  // an agent may go on
}

std::string PlainCheck::check_commit(const std::string& commit, Verdict& verdict) const {
  const Job& job = place_.job();
  const std::string present = place_.workspace().ground()->key();
  VisitRequest tree{view_of(job.item, commit)};
  EnvironmentResponse& environment = tree.environment.emplace();
  const Status provided = provide_environment(job, {tree.tree, false, present}, environment);
  std::string failure = environment.failure;
  if (!provided.ok()) {
    verdict.status = provided;
  } else if (environment.ground ? environment.ground->key() != present : verdict.status.ok()) {
    job.log.note("the work has changed what is to be installed; the check once more, with that");
    for (const std::string name : {"/out", "/artifacts"})
      tree.mounts.push_back({place_.ez_dir() + name, "/ez" + name, true});
    CheckRun again = check_tree(job, std::move(tree), {job.item.verify});
    verdict = {again.verdict(), std::move(again.text),
               again.failed_with ? again.failed_with : verdict.exit_code};
  }
  return failure;
}

}  // namespace ez::agents::checks
