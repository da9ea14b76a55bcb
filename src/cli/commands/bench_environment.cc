// bench environment: how long an attempt waits for a workspace on a prepared environment, and what it costs
// on the disk.
#include <algorithm>
#include <chrono>
#include <fstream>
#include <vector>

#include "agents/sandbox/files.h"
#include "agents/sandbox/sandbox.h"
#include "agents/workspace/workspace.h"
#include "base/json.h"
#include "cli/commands/commands.h"
#include "environments/store.h"

namespace ez::cli {
namespace {

constexpr std::int64_t kFilesAFolder = 100;
constexpr std::uint64_t kMaxEntries = 10'000'000;

Status make_files(const std::string& top, std::int64_t count) {
  for (std::int64_t i = 0; i < count; ++i) {
    const std::string folder = top + "/d" + std::to_string(i / kFilesAFolder);
    if (i % kFilesAFolder == 0) EZ_TRY(agents::make_folders(folder));
    std::ofstream(folder + "/f" + std::to_string(i)) << "file " << i << "\nsome text of an ordinary length\n";
  }
  return {};
}

Status make_repository(const std::string& path, std::int64_t files) {
  EZ_TRY(make_files(path, files));
  agents::ProcessSpec spec;
  spec.argv = {"/bin/sh", "-ec",
               "echo /deps/ > .gitignore; git init -q -b main; git add -A; "
               "git -c user.name=b -c user.email=b@localhost commit -qm first"};
  spec.environment = {"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/nonexistent"};
  spec.directory = path;
  EZ_ASSIGN(const agents::ProcessOutcome made, agents::run_process(spec));
  if (!made.succeeded()) return Error(Code::GitFailed, "the repository cannot be made: " + made.err);
  return {};
}

double milliseconds_since(std::chrono::steady_clock::time_point began) {
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - began).count();
}

template <typename T>
T part_of(std::vector<T>& values, std::size_t percent) {
  std::sort(values.begin(), values.end());
  return values[(values.size() - 1) * percent / 100];
}

struct Times {
  std::vector<double> ready, sandbox, removal;  // milliseconds
  std::vector<std::int64_t> bytes;              // on the disk, of an attempt that changes one file
};

Result<Times> measure(agents::WorkspaceManager& manager, environments::EnvironmentStore& store,
                      const std::string& repository, std::int64_t rounds) {
  Times times;
  const agents::Sandbox sandbox;
  for (std::int64_t round = 0; round < rounds; ++round) {
    const std::string task = "t" + std::to_string(round);
    auto began = std::chrono::steady_clock::now();
    EZ_ASSIGN(auto workspace, manager.create({agents::WorkspaceMode::kWrite, "r1", task, 1, repository,
                                              "main", "ez/r1", "ez/r1/" + task + ".1", ""},
                                             store.find("bench")));
    times.ready.push_back(milliseconds_since(began));
    agents::SandboxSpec spec;
    workspace.show_in(spec);
    spec.argv = {"/bin/sh", "-c", "echo changed > /workspace/d0/f0"};
    began = std::chrono::steady_clock::now();
    EZ_ASSIGN([[maybe_unused]] const auto ran, sandbox.run(spec, [](std::string_view) {}));
    times.sandbox.push_back(milliseconds_since(began));
    std::uint64_t bytes = 0;
    for (const std::string& folder : workspace.written())
      bytes += agents::tree_size(folder, kMaxEntries).bytes;
    times.bytes.push_back(static_cast<std::int64_t>(bytes));
    began = std::chrono::steady_clock::now();
    EZ_TRY(manager.remove(std::move(workspace)));
    times.removal.push_back(milliseconds_since(began));
  }
  return times;
}

Result<int> run_bench_environment(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t files, arguments.number("files", 10'000, 1, 1'000'000));
  EZ_ASSIGN(const std::int64_t prepared, arguments.number("prepared", 70'000, 1, 5'000'000));
  EZ_ASSIGN(const std::int64_t rounds, arguments.number("rounds", 100, 1, 10'000));
  const agents::TemporaryFolder folder("bench");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder can be made");
  const std::string repository = folder.path() + "/repository";
  EZ_TRY(make_repository(repository, files));
  agents::WorkspaceManager::Options options;
  options.root = folder.path() + "/workspaces";
  const Status shared = environments::Place::probe(folder.path());
  options.cloning = environments::find_cloning(folder.path()).best;
  agents::WorkspaceManager manager(std::move(options));
  environments::EnvironmentStore store(
      {folder.path() + "/environments", UINT64_MAX, agents::remove_tree,
       [](const std::string& made) { return agents::tree_size(made, kMaxEntries).bytes; }});
  environments::EnvironmentStore::Request request;
  request.key = "bench";
  request.make = [&](const std::string& ground) -> Status {
    EZ_ASSIGN(auto workspace, manager.create({agents::WorkspaceMode::kRead, "r1", "setup", 1, repository, "",
                                              "", "", "main"}));
    EZ_TRY(make_files(workspace.tree() + "/deps", prepared));
    EZ_ASSIGN([[maybe_unused]] const auto notes, manager.become_ground(std::move(workspace), ground));
    return {};
  };
  { EZ_ASSIGN([[maybe_unused]] const auto made, store.get(request)); }
  EZ_ASSIGN(Times times, measure(manager, store, repository, rounds));
  const Value result(Value::Map{{"files", Value(files)},
                                {"prepared", Value(prepared)},
                                {"rounds", Value(rounds)},
                                {"shared", Value(shared.ok())},
                                {"ready_p50_ms", Value(part_of(times.ready, 50))},
                                {"ready_p99_ms", Value(part_of(times.ready, 99))},
                                {"sandbox_p50_ms", Value(part_of(times.sandbox, 50))},
                                {"removal_p50_ms", Value(part_of(times.removal, 50))},
                                {"attempt_p50_bytes", Value(part_of(times.bytes, 50))}});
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
