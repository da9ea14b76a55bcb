// bench environment: how long an attempt waits for a workspace on a prepared environment, and what it costs
// on the disk.
#include "base/json.h"
#include "cli/commands/commands.h"
#include "loadgen/bench_workspaces.h"

namespace ez::cli {
namespace {

Result<int> run_bench_environment(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t files, arguments.number("files", 10'000, 1, 1'000'000));
  EZ_ASSIGN(const std::int64_t prepared, arguments.number("prepared", 70'000, 1, 5'000'000));
  EZ_ASSIGN(const std::int64_t rounds, arguments.number("rounds", 100, 1, 10'000));
  EZ_ASSIGN(const Value result, loadgen::bench_environment(files, prepared, rounds));
  session.out << (arguments.has("json") ? to_json(result) : to_pretty_json(result)) << "\n";
  return kExitOk;
}

}  // namespace

Command bench_environment_command() {
  return {"bench environment",
          "Measure how long an attempt waits for a workspace with prepared files",
          "  ez bench environment --json\n  ez bench environment --prepared 200000\n",
          {{"--files", "N", "of the repository (10000)"},
           {"--prepared", "N", "files that a setup has made (70000)"},
           {"--rounds", "N", "attempts, one after the other (100)"},
           {"--json", "", "one JSON object"}},
          {},
          false,
          run_bench_environment};
}

}  // namespace ez::cli
