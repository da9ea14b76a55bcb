#include "checks/run_check.h"

#include <algorithm>

#include "base/sha256.h"
#include "checks/verdict_turn.h"
#include "sandbox/timed_step.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxNamedPaths = 5;

std::string names_of(const std::vector<std::string>& paths) {
  std::string out;
  for (std::size_t i = 0; i < paths.size() && i < kMaxNamedPaths; ++i) out += (i == 0 ? "" : ", ") + paths[i];
  if (paths.size() > kMaxNamedPaths) out += " and " + std::to_string(paths.size() - kMaxNamedPaths) + " more";
  return out;
}

}  // namespace

Status CheckRun::verdict(const std::string& what) const {
  return ran.ok() ? end_of(process, Code::VerifyFailed, what).status : ran;
}

CheckRun run_check(Workplace& place, const CheckCommand& command) {
  CheckRun run;
  Sha256 digest;
  const auto keep_end = [&run](std::size_t slack) {
    if (run.text.size() > kMaxCheckText + slack) run.text.erase(0, run.text.size() - kMaxCheckText);
  };
  auto outcome = place.run_shell(std::string(command.script), command.timeout, [&](std::string_view bytes) {
    if (command.logged) place.log().append(bytes);
    digest.update(bytes);
    run.text.append(bytes);
    keep_end(kMaxCheckText);
  });
  keep_end(0);
  run.output_sha256 = digest.finish_hex();
  if (const WorkspaceGround* ground = place.workspace().ground()) run.environment = ground->key();
  if (!outcome.ok()) {
    run.ran = outcome.error();
    return run;
  }
  run.process = std::move(outcome->process);
  if (!run.process.stopped && run.process.exit_code != 0) run.failed_with = run.process.exit_code;
  return run;
}

CheckRun check_tree(const Job& job, VisitRequest tree, const CheckCommand& command, const RunInPlace& check) {
  CheckRun run;
  if (!tree.environment)
    run.ran = provide_environment(job, {tree.tree, tree.certain}, tree.environment.emplace());
  if (run.ran.ok() && !tree.tree.git) {
    Result<Git> git = Git::open(tree.tree.repository);
    if (git.ok()) tree.tree.git = std::move(*git);
    if (!git.ok()) run.ran = git.error();
  }
  const EnvironmentResponse& environment = *tree.environment;
  run.tree_breaks_setup = environment.tree_breaks_setup;
  if (!run.ran.ok()) return run;
  const bool provisional = environment.plan && environment.plan->fit != EnvironmentFit::kHolds;
  VerdictTurn turn(job,
                   {*tree.tree.git, tree.tree.commit, environment.ground ? &*environment.ground : nullptr,
                    environment.plan.get(), !environment.failure.empty()},
                   command, tree.quiet);
  if (turn.known()) {
    run = *turn.known();
  } else {
    const RunInPlace plain = [&](Workplace& place) { return run_check(place, command); };
    VisitResponse visit = visit_tree(job, std::move(tree), [&](Workplace& place) {
      run = turn.run(place, check ? check : plain);
      return run.ran;
    });
    run.ran = visit.status;
    run.environment = std::move(visit.environment);
    if (visit.exit_code) run.failed_with = visit.exit_code;
  }
  run.provisional = provisional;
  return run;
}

CheckRun run_check_with_outputs(Workplace& place, std::string_view script, const std::string& commit,
                                bool& repeated) {
  const WorkspaceManager& workspaces = place.job().host.workspaces;
  const std::vector<std::string> brought =
      repeated ? std::vector<std::string>() : workspaces.bring_ignored(place.workspace(), commit);
  if (!brought.empty()) place.log().note("left by an earlier check of this run: " + names_of(brought));
  TimedStep step("verify");
  CheckRun run = run_check(place, {script});
  (void)step.ends_with(run.verdict());
  if (run.failed_with && !brought.empty()) {
    repeated = true;
    place.log().note("the check failed; once more without what the earlier one had left");
    workspaces.put_ignored_back(place.workspace());
    if (CheckRun clean = run_check(place, {script}); !clean.failed_with) run = std::move(clean);
  }
  return run;
}

std::string check_name(std::string_view script) {
  return std::string(script.substr(0, std::min<std::size_t>(script.find('\n'), 200)));
}

}  // namespace ez::agents::checks
