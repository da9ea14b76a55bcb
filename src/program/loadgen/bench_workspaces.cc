#include "loadgen/bench_workspaces.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <thread>
#include <vector>

#include "git/workspace/workspace.h"
#include "loadgen/percentile.h"
#include "sandbox/files.h"
#include "sandbox/sandbox.h"
#include "workplace/environment/environments.h"
#include "workplace/job/no_ports.h"

namespace ez::loadgen {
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

struct Times {
  std::vector<double> ready, sandbox, removal;  // milliseconds
  std::vector<std::int64_t> bytes;              // on the disk, of an attempt that changes one file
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
    return std::pair(percentile(ours, 50), percentile(gits, 50));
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

struct WorkspaceTimes {
  // The first workspaces of a repository are checked out, later ones are put back to their commit.
  std::vector<double> fresh, ready, sandbox, commit, removal, merge;  // milliseconds
};

// One attempt after the other, as a worker does them.
class WorkspaceBench {
 public:
  WorkspaceBench(const std::string& root, const WorkspacePlan& plan)
      : repository_(root + "/repository"), plan_(plan), manager_(options(root)) {}

  Status run() {
    EZ_TRY(make_files(repository_, plan_.files));
    EZ_TRY(shell_in(repository_,
                    "git init -q -b main; git add -A\n"
                    "git -c user.name=b -c user.email=b@localhost commit -qm first"));
    std::vector<std::thread> threads;
    for (std::int64_t worker = 0; worker < plan_.workers; ++worker) {
      threads.emplace_back([this, worker] {
        const Status status = work(worker);
        const std::lock_guard lock(mutex_);
        if (!status.ok() && failure_.ok()) failure_ = status;
      });
    }
    for (std::thread& thread : threads) thread.join();
    return failure_;
  }
  [[nodiscard]] WorkspaceTimes& times() { return times_; }

 private:
  static agents::WorkspaceManager::Options options(const std::string& root) {
    agents::WorkspaceManager::Options out;
    out.root = root + "/workspaces";
    return out;
  }
  template <typename Step>
  auto timed(std::vector<double>& into, const Step& step) {
    const auto began = std::chrono::steady_clock::now();
    auto result = step();
    const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began;
    const std::lock_guard lock(mutex_);
    into.push_back(took.count());
    return result;
  }
  Status work(std::int64_t worker) {
    const agents::Sandbox sandbox;
    for (std::int64_t round = 0; round <= plan_.rounds; ++round) {
      const std::string task = "t" + std::to_string(worker) + "-" + std::to_string(round);
      EZ_ASSIGN(auto workspace, timed(round == 0 ? times_.fresh : times_.ready, [&] {
                  return manager_.create({agents::WorkspaceMode::kWrite, "r1", task, 1, repository_, "main",
                                          "ez/r1", "ez/r1/" + task + ".1", ""});
                }));
      agents::SandboxSpec spec;
      workspace.show_in(spec);
      spec.argv = {"/bin/true"};
      EZ_ASSIGN([[maybe_unused]] const auto ran,
                timed(times_.sandbox, [&] { return sandbox.run(spec, [](std::string_view) {}); }));
      std::ofstream(workspace.tree() + "/" + task) << task;
      EZ_ASSIGN(const auto done, timed(times_.commit, [&] { return manager_.commit(workspace, task); }));
      const std::string branch = workspace.branch();
      EZ_TRY(timed(times_.removal, [&] { return manager_.remove(std::move(workspace)); }));
      EZ_ASSIGN([[maybe_unused]] const auto merged, timed(times_.merge, [&] {
                  return manager_.merge({"r1", task, 1, repository_, "ez/r1", done.id, branch, ""}, nullptr);
                }));
    }
    return {};
  }

  const std::string repository_;
  const WorkspacePlan plan_;
  agents::WorkspaceManager manager_;
  std::mutex mutex_;  // guards the two below
  WorkspaceTimes times_;
  Status failure_;
};

}  // namespace

Result<Value> bench_workspace(const WorkspacePlan& plan) {
  const agents::TemporaryFolder folder("bench");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder can be made");
  WorkspaceBench bench(folder.path(), plan);
  EZ_TRY(bench.run());
  WorkspaceTimes& times = bench.times();
  return Value(Value::Map{{"files", Value(plan.files)},
                          {"workers", Value(plan.workers)},
                          {"rounds", Value(plan.rounds)},
                          {"ready_p50_ms", Value(percentile(times.ready, 50))},
                          {"ready_p99_ms", Value(percentile(times.ready, 99))},
                          {"fresh_p50_ms", Value(percentile(times.fresh, 50))},
                          {"sandbox_p50_ms", Value(percentile(times.sandbox, 50))},
                          {"commit_p50_ms", Value(percentile(times.commit, 50))},
                          {"removal_p50_ms", Value(percentile(times.removal, 50))},
                          {"merge_p50_ms", Value(percentile(times.merge, 50))}});
}

Result<Value> bench_environment(std::int64_t files, std::int64_t prepared, std::int64_t rounds) {
  const agents::TemporaryFolder folder("bench");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder can be made");
  EZ_TRY(make_repository(folder.path() + "/repository", files, prepared));
  const environments::Cloning cloning = environments::find_cloning(folder.path()).best;
  agents::UnreadLog unread;
  EZ_ASSIGN(const auto log, agents::LogSpool::open(folder.path() + "/log", unread));
  EnvironmentBench bench(folder.path(), cloning, *log);
  EZ_ASSIGN(const Times first, bench.attempts("main", 1));
  EZ_ASSIGN(Times times, bench.attempts("main", rounds));
  EZ_ASSIGN(Times later, bench.attempts("later", rounds));
  EZ_ASSIGN(const auto checkouts, bench.first_checkouts());
  return Value(Value::Map{{"files", Value(files)},
                          {"prepared", Value(prepared)},
                          {"rounds", Value(rounds)},
                          {"shared", Value(is_mounted(cloning))},
                          {"cloning", Value(to_text(cloning))},
                          {"preparation_ms", Value(first.ready[0])},
                          {"first_checkout_ms", Value(checkouts.first)},
                          {"git_checkout_ms", Value(checkouts.second)},
                          {"later_ready_p50_ms", Value(percentile(later.ready, 50))},
                          {"later_attempt_p50_bytes", Value(percentile(later.bytes, 50))},
                          {"ready_p50_ms", Value(percentile(times.ready, 50))},
                          {"ready_p99_ms", Value(percentile(times.ready, 99))},
                          {"sandbox_p50_ms", Value(percentile(times.sandbox, 50))},
                          {"removal_p50_ms", Value(percentile(times.removal, 50))},
                          {"attempt_p50_bytes", Value(percentile(times.bytes, 50))}});
}

}  // namespace ez::loadgen
