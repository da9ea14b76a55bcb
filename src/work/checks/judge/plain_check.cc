#include "checks/judge/plain_check.h"

#include <algorithm>
#include <filesystem>

#include "checks/run/excuses.h"
#include "checks/run/hidden_failures.h"
#include "checks/run/result_lookup.h"
#include "checks/run/sandbox_runs.h"
#include "checks/run/workspace_state.h"
#include "environments/key.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxStampedEntries = 500'000;
constexpr std::chrono::milliseconds kQuickCheck{300};
constexpr std::uintmax_t kLargeIndexBytes = 256 * 1024;  // about 3,000 files

// Then it takes longer to prove that the workspace equals its commit than to run the check again.
bool is_quick_in_large_tree(const Workplace& place, std::string_view script) {
  CheckMemory* memory = place.job().host.memory;
  if (memory == nullptr || !memory->is_quick(script)) return false;
  std::error_code failed;
  const auto bytes = std::filesystem::file_size(place.workspace().git_call().git_dir + "/index", failed);
  return !failed && bytes > kLargeIndexBytes;
}

// Only then can the merge have the tree of this work.
bool began_at_run_head(const Workspace& workspace) {
  WorkspaceRequest request = workspace.request();
  if (request.mode != WorkspaceMode::kWrite) return false;
  request.commit.clear();
  const auto head = WorkspaceManager::start_of(*workspace.git(), request);
  return head.ok() && *head == workspace.start();
}

}  // namespace

PlainCheck::Verdict PlainCheck::run() {
  if (failed_in_ && failed_in_ == state_stamp()) {
    place_.log().note(kUnchangedNote);
    return last_;
  }
  place_.log().note("verify: " + check_name(place_.item().verify));
  const Workspace& workspace = place_.workspace();
  // There is no tree to compare with, so only tests that are known as flaky are retried.
  const auto again = [this](const TestRequest& extra) -> Result<CheckRun> {
    CheckCommand command{place_.item().verify};
    command.only = extra.only;
    command.excused = extra.excused;
    return run_check(place_, command);
  };
  CheckRun first = run_in_place();
  tolerate_hidden_failures(place_.job(), place_.item().verify, workspace.start(), first);
  SandboxRuns runs(place_.job(), place_.item().verify, again);
  first = settle_tests(runs, std::move(first), {.of_change = true});
  allow_mere_build(place_, first);
  first.demand_tests();
  if (CheckMemory* memory = place_.job().host.memory)
    memory->set_quick(place_.item().verify, first.process.duration < kQuickCheck);
  last_ = {first.verdict(), std::move(first.text), first.failed_with, first.process.duration,
           test_remarks(first)};
  const bool runs_elsewhere =
      (first.passed() || first.failed_with || first.refused) && may_need_new_environment();
  if (runs_elsewhere) {
    if (const Status checked = check_in_new_environment(last_); !checked.ok()) last_.status = checked;
  }
  // A setup has a network, so its failure may pass by itself.
  const bool stands = first.failed_with && !first.retried && !runs_elsewhere && !place_.item().prompt.empty();
  failed_in_ = stands ? state_stamp() : std::nullopt;
  return last_;
}

CheckRun PlainCheck::run_in_place() {
  const Job& job = place_.job();
  Workspace& workspace = place_.workspace();
  CheckCommand command{job.item.verify};
  const bool may_serve = !is_quick_in_large_tree(place_, command.script) &&
                         outside_stamp(job, command.script) && began_at_run_head(workspace);
  std::string commit = may_serve ? commit_equal_to(place_) : "";
  const bool has_built = keep_built_files(commit.empty());
  std::vector<std::string> brought;
  if (!repeated_ && !commit.empty()) brought = job.host.workspaces.bring_ignored(workspace, commit);
  if (!repeated_ && brought.empty()) {
    brought = job.host.workspaces.bring_ignored(workspace, "");
    if (!brought.empty()) commit.clear();  // they may never land, so this verdict serves no merge
  }
  const RunInPlace check = [&](Workplace& place) {
    return run_check_with_outputs(place, command, brought, repeated_);
  };
  if (commit.empty()) {
    CheckRun ran = check(place_);
    if (!has_built || !ran.passed() || job.secrets.any()) return ran;
    // A script that only builds has no merge whose check would hand its outputs on.
    const auto changed =
        workspace.git()->text(workspace.git_call({"status", "--porcelain", "--ignore-submodules"}));
    if (changed.ok() && changed->empty()) WorkspaceManager::keep_ignored(workspace, workspace.start(), false);
    return ran;
  }
  command.results = place_.ez_dir();
  const SandboxSpec spec = place_.sandbox_spec();
  const bool setup_failed =
      std::ranges::any_of(spec.environment, [](const auto& one) { return one.first == "EZ_SETUP_FAILED"; });
  ResultLookup lookup(
      job, {*workspace.git(), commit, workspace.ground(), place_.plan(), setup_failed, spec.tools}, command);
  CheckRun ran = lookup.run(place_, check);
  lookup.keep(ran);
  if (ran.passed() && job.item.prompt.empty()) WorkspaceManager::keep_ignored(workspace, commit, false);
  return ran;
}

bool PlainCheck::keep_built_files(bool may_have_any) const {
  const Job& job = place_.job();
  const Workspace& workspace = place_.workspace();
  if (job.host.memory == nullptr || !job.item.prompt.empty() || workspace.ground() != nullptr ||
      workspace.request().mode != WorkspaceMode::kWrite)
    return false;
  const auto built = may_have_any ? BuiltFiles::take(workspace) : nullptr;
  job.host.memory->keep_built(job, built);
  return built != nullptr;
}

std::optional<std::string> PlainCheck::state_stamp() const {
  const Job& job = place_.job();
  if (has_been_flaky(job) || (place_.plan() != nullptr && !place_.plan()->wish.services.empty()))
    return std::nullopt;
  const auto outside = outside_stamp(job, job.item.verify);
  const auto results = stamp_of_results(place_.ez_dir());
  if (!outside || !results) return std::nullopt;
  const auto written = stamp_of_files(place_.workspace().written(), kMaxStampedEntries);
  return written ? std::optional(*outside + " " + *results + " " + *written) : std::nullopt;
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
  const bool paused = job.secrets.guarded() && place_.pause_services();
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
    CheckCommand command{job.item.verify};
    command.results = place_.ez_dir();
    CheckRun again = check_tree(job, std::move(tree), command);
    tolerate_hidden_failures(job, command.script, place_.workspace().start(), again);
    allow_mere_build(place_, again);
    again.demand_tests();
    verdict = {again.verdict(), std::move(again.text),
               again.failed_with ? again.failed_with : verdict.exit_code, again.process.duration,
               test_remarks(again)};
  }
  return failure;
}

}  // namespace ez::agents::checks
