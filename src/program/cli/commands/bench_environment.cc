// bench environment: how long an attempt waits for a workspace on a prepared environment, and what it costs
// on the disk.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <vector>

#include "base/json.h"
#include "cli/commands/commands.h"
#include "git/workspace/workspace.h"
#include "sandbox/files.h"
#include "sandbox/sandbox.h"
#include "workplace/environment/environments.h"

namespace ez::cli {
namespace {

constexpr std::int64_t kFilesAFolder = 100;
constexpr int kCheckoutRounds = 5;
constexpr std::uint64_t kMaxEntries = 10'000'000;

Status make_files(const std::string& top, std::int64_t count) {
  for (std::int64_t i = 0; i < count; ++i) {
    const std::string folder = top + "/d" + std::to_string(i / kFilesAFolder);
    if (i % kFilesAFolder == 0) EZ_TRY(agents::make_folders(folder));
    std::ofstream(folder + "/f" + std::to_string(i)) << "file " << i << "\nsome text of an ordinary length\n";
  }
  return {};
}

Status shell_in(const std::string& folder, const std::string& script) {
  agents::ProcessSpec spec;
  spec.argv = {"/bin/sh", "-ec", script};
  spec.environment = {"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/nonexistent"};
  spec.directory = folder;
  EZ_ASSIGN(const agents::ProcessOutcome ran, agents::run_process(spec));
  return ran.succeeded() ? Status() : Status(Error(Code::GitFailed, script + ": " + ran.err));
}

// The branch `later` differs from `main` in one file, and has the same environment.
Status make_repository(const std::string& path, std::int64_t files, std::int64_t prepared) {
  EZ_TRY(make_files(path, files));
  EZ_TRY(agents::make_folders(path + "/.ez"));
  EZ_TRY(agents::write_file(path + "/lock", std::to_string(prepared) + "\n"));
  EZ_TRY(agents::write_file(path + "/.ez/environment.yaml", R"(key: [lock]
setup: |
  mkdir deps; cd deps; seq $(cat ../lock) | split -l 100 -a 4
  for list in *; do mkdir d$list; split -l 1 $list d$list/; rm $list; done
)"));
  return shell_in(path,
                  "echo /deps/ > .gitignore; git init -q -b main; git config gc.auto 0\n"
                  "git config user.name b; git config user.email b@localhost\n"
                  "git add -A; git commit -qm first; git checkout -qb later\n"
                  "echo later > d0/f0; git commit -qam later; git repack -qad");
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

class UnreadLog final : public agents::LogPort {
 public:
  Result<std::uint64_t> size() override { return std::uint64_t{0}; }
  Status append(std::uint64_t, std::string_view) override { return {}; }
};

// Its folder and git's record of it, without the files that it shares with its environment.
std::int64_t bytes_of_attempt(const agents::Workspace& workspace) {
  const std::string record = workspace.git_call().git_dir;
  std::uint64_t bytes =
      agents::tree_size(workspace.root(), kMaxEntries).bytes + agents::tree_size(record, kMaxEntries).bytes;
  std::error_code failed;
  for (const auto& entry : std::filesystem::directory_iterator(record, failed)) {
    if (entry.is_regular_file(failed) && entry.hard_link_count(failed) > 1)
      bytes -= std::min(bytes, entry.file_size(failed));
  }
  return static_cast<std::int64_t>(bytes);
}

class EnvironmentBench {
 public:
  EnvironmentBench(const std::string& folder, environments::Cloning cloning, agents::LogSpool& log)
      : repository_(folder + "/repository"),
        log_(log),
        manager_(options_for(folder, cloning)),
        environments_(sandbox_, manager_, folder + "/environments") {}

  // Ready: from the work item to a workspace, with the opening of the repository and the look at the key.
  Result<Times> attempts(const std::string& base, std::int64_t rounds) {
    Times times;
    protocol::WorkItem item;
    item.workspace.repository = repository_;
    const Cancellation never;
    for (std::int64_t round = 0; round < rounds; ++round) {
      agents::WorkspaceRequest request = next_request(base);
      auto began = std::chrono::steady_clock::now();
      EZ_ASSIGN(auto prepared, environments_.of(item, request, log_, never));
      if (!prepared) return Error(Code::Internal, "the repository asks for no environment");
      EZ_ASSIGN(auto workspace, manager_.create(request, std::move(prepared->ground)));
      times.ready.push_back(milliseconds_since(began));
      agents::SandboxSpec spec;
      workspace.show_in(spec);
      spec.argv = {"/bin/sh", "-c", "cat /workspace/deps/dxaaaa/aa > /workspace/d0/f0"};
      began = std::chrono::steady_clock::now();
      EZ_ASSIGN(const auto ran, sandbox_.run(spec, [](std::string_view) {}));
      if (!ran.process.succeeded()) return Error(Code::Internal, "the prepared files are not there");
      times.sandbox.push_back(milliseconds_since(began));
      times.bytes.push_back(bytes_of_attempt(workspace));
      began = std::chrono::steady_clock::now();
      EZ_TRY(manager_.remove(std::move(workspace)));
      times.removal.push_back(milliseconds_since(began));
    }
    return times;
  }

  // Ours and git's own, in turns. Nothing is removed in between: ext4 is slow to use fresh gaps again.
  Result<std::pair<double, double>> first_checkouts() {
    std::vector<double> ours, gits;
    for (int round = 0; round < kCheckoutRounds; ++round) {
      auto began = std::chrono::steady_clock::now();
      EZ_TRY(manager_.create(next_request("main")));
      ours.push_back(milliseconds_since(began));
      began = std::chrono::steady_clock::now();
      EZ_TRY(shell_in(repository_, "git worktree add -q --detach ../own" + std::to_string(round) + " main"));
      gits.push_back(milliseconds_since(began));
    }
    return std::pair(part_of(ours, 50), part_of(gits, 50));
  }

 private:
  static agents::WorkspaceManager::Options options_for(const std::string& folder,
                                                       environments::Cloning cloning) {
    agents::WorkspaceManager::Options options;
    options.root = folder + "/workspaces";
    options.cloning = cloning;
    return options;
  }

  agents::WorkspaceRequest next_request(const std::string& base) {
    const std::string task = "t" + std::to_string(++tasks_);
    return {agents::WorkspaceMode::kWrite, "r1", task, 1, repository_, base, "ez/r1",
            "ez/r1/" + task + ".1",        ""};
  }

  const std::string repository_;
  agents::LogSpool& log_;
  const agents::Sandbox sandbox_;
  agents::WorkspaceManager manager_;
  agents::Environments environments_;
  int tasks_ = 0;
};

Result<int> run_bench_environment(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t files, arguments.number("files", 10'000, 1, 1'000'000));
  EZ_ASSIGN(const std::int64_t prepared, arguments.number("prepared", 70'000, 1, 5'000'000));
  EZ_ASSIGN(const std::int64_t rounds, arguments.number("rounds", 100, 1, 10'000));
  const agents::TemporaryFolder folder("bench");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder can be made");
  EZ_TRY(make_repository(folder.path() + "/repository", files, prepared));
  const environments::Cloning cloning = environments::find_cloning(folder.path()).best;
  UnreadLog unread;
  EZ_ASSIGN(const auto log, agents::LogSpool::open(folder.path() + "/log", unread));
  EnvironmentBench bench(folder.path(), cloning, *log);
  EZ_ASSIGN(const Times first, bench.attempts("main", 1));
  EZ_ASSIGN(Times times, bench.attempts("main", rounds));
  EZ_ASSIGN(Times later, bench.attempts("later", rounds));
  EZ_ASSIGN(const auto checkouts, bench.first_checkouts());
  const Value result(Value::Map{{"files", Value(files)},
                                {"prepared", Value(prepared)},
                                {"rounds", Value(rounds)},
                                {"shared", Value(is_mounted(cloning))},
                                {"cloning", Value(to_text(cloning))},
                                {"preparation_ms", Value(first.ready[0])},
                                {"first_checkout_ms", Value(checkouts.first)},
                                {"git_checkout_ms", Value(checkouts.second)},
                                {"later_ready_p50_ms", Value(part_of(later.ready, 50))},
                                {"later_attempt_p50_bytes", Value(part_of(later.bytes, 50))},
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
