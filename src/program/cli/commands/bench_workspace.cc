// bench workspace: how long an attempt waits for its workspace, a command for its sandbox, a run for a merge.
#include "base/json.h"
#include "cli/commands/commands.h"
#include "loadgen/bench_workspaces.h"

namespace ez::cli {
namespace {

Result<int> run_bench_workspace(Session& session, const Arguments& arguments) {
  loadgen::WorkspacePlan plan;
  EZ_ASSIGN(plan.files, arguments.number("files", 10'000, 1, 1'000'000));
  EZ_ASSIGN(plan.workers, arguments.number("workers", 1, 1, 64));
  EZ_ASSIGN(plan.rounds, arguments.number("rounds", 50, 1, 10'000));
  EZ_ASSIGN(const Value result, loadgen::bench_workspace(plan));
  session.out << (arguments.has("json") ? to_json(result) : to_pretty_json(result)) << "\n";
  return kExitOk;
}

}  // namespace

Command bench_workspace_command() {
  return {"bench workspace",
          "Measure how long an attempt waits for its workspace, in a repository made for it",
          "  ez bench workspace --json\n  ez bench workspace --files 50000 --workers 4\n",
          {{"--files", "N", "of the repository (10000)"},
           {"--workers", "N", "side by side (1)"},
           {"--rounds", "N", "attempts of each after its first, which is counted apart (50)"},
           {"--json", "", "one JSON object"}},
          {},
          false,
          run_bench_workspace};
}

}  // namespace ez::cli
