// A command inside bubblewrap: what it sees, what it may call, what it may use. Where the kernel refuses,
// the answer is SANDBOX_UNAVAILABLE, unless the weaker sandbox of landlock_launch.h was chosen.
//
// Inside: own user, pid, ipc, uts, cgroup and (without limits.network) network namespaces; user ez (1000)
// without capabilities; /usr and its links, a short list from /etc, a private /dev, a read-only /proc, and
// the mounts that the caller lists. Nothing else of the machine: no home, no data directory, no sockets. The
// root is read-only. What is private (private_paths.h) is covered wherever it lies in a folder that is shown.
//
// Limits are held by a watchdog in the thread of run(), which samples the pid namespace every kWatchTick:
// processes, memory (anonymous and shared, divided fairly when it matters), CPU time, and the disk use of the
// listed folders, deleted-but-open files included. Between two samples a command can overshoot; the bound on
// one file (RLIMIT_FSIZE) and on processes (RLIMIT_NPROC, for a root worker a pids cgroup) hold in the
// kernel. The processes of a sandbox are the kernel's first choice when the machine runs out of memory. When
// run() returns, every process of the sandbox is dead.
//
// Threads: run() may be called from any number of threads at once. kill -9 of ez ends all its sandboxes
// (parent-death signal).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "protocol/work_item.h"
#include "sandbox/core_queue.h"
#include "sandbox/process.h"

namespace ez::agents {

inline constexpr std::chrono::milliseconds kWatchTick{50};

struct SandboxMount {
  std::string source;  // on the machine, absolute
  std::string target;  // in the sandbox
  bool writable = false;
};

// The files of an image, in place of the machine's programs (sandbox_image.h).
struct SandboxImage {
  std::string folder;    // what is mounted, writable; empty: there is no image
  std::string original;  // the same as it was before the attempt, where this process can read it
};

struct ToolView;
class ToolChains;

struct SandboxSpec {
  std::vector<std::string> argv;                                 // argv[0] absolute, as the sandbox sees it
  std::vector<std::pair<std::string, std::string>> environment;  // complete
  std::string directory = "/";
  PlaceDoor place;             // where the mounts' sources are seen
  bool place_network = false;  // without limits.network: the loopback of the place, not one of its own
  int services_process = 0;    // with limits.network: what is served in its network is served inside too
  SandboxImage image;
  std::shared_ptr<const ToolView> tools;  // whose files it sees; may be null
  bool as_root = false;              // the user inside has the number 0, and no more rights than otherwise
  bool may_trace = false;            // ptrace is allowed, for the launcher of second_sandbox.h
  std::vector<SandboxMount> mounts;  // in order: a parent comes before what lies in it
  std::vector<std::pair<std::string, std::string>> links;  // {what it says, where it is}: after the mounts
  std::vector<std::pair<std::string, std::string>>
      files;                          // {target, bytes}: read-only files, after the mounts
  std::vector<std::string> measured;  // folders on the machine that count for disk_mb
  protocol::SandboxLimits limits;
  std::chrono::milliseconds timeout{0};
  std::chrono::milliseconds grace{2000};         // after SIGTERM to all processes inside
  int input = -1;                                // descriptor that becomes standard input; -1: empty
  std::function<void(std::string_view)> errors;  // standard error apart from the sink; empty: joined
  // Both are called on the thread of run(); either may be empty.
  // Once, when the namespaces are there and before the command starts: process 1 of them, by its number here.
  std::function<Status(int init)> prepared;
  // Every kWatchTick. An error ends the command politely (SIGTERM to all processes inside, after `grace`
  // SIGKILL) and becomes ProcessOutcome::stopped, also when the command ends by itself meanwhile.
  std::function<Status()> watch;
  // On that thread too, after a cancel or a timeout; may be empty. True: the command has been asked to end in
  // its own protocol, and gets no SIGTERM before the SIGKILL.
  std::function<bool()> ask_to_end;
  CoreWait core_wait = CoreWait::kNone;  // its `timeout` begins afterwards
  // On that thread too, with the moment at which the wait began; may be empty.
  std::function<void(CoreQueue::Clock::time_point)> waited;
};

struct SandboxOutcome {
  ProcessOutcome
      process;  // stopped also: MEMORY_LIMIT, PROCESS_LIMIT, DISK_LIMIT, CPU_LIMIT; output went to the sink
  std::uint64_t peak_memory_bytes = 0;  // as sampled
  std::size_t peak_processes = 0;
  std::uint64_t cpu_ms = 0;
  std::uint64_t disk_bytes = 0;
  bool over_disk = false;  // more is on the disk than allowed, whatever else the command was stopped for
};

class PrivatePaths;

// The folders in which the programs of `shown` lie, each after a colon, to be appended to PATH.
[[nodiscard]] std::string shown_search_path(const std::vector<std::string>& shown);

class Sandbox {
 public:
  struct Options {
    std::string bwrap;  // path of the program; empty: looked for in /usr/bin:/bin:/usr/local/bin
    std::vector<std::string>
        read_only;       // more folders or programs of the machine to show, at the same path (tool chains)
    std::string data{};  // the data directory of this process, which is never shown
    std::vector<std::string> hidden{};  // likewise: its key files and working folders elsewhere
    bool path_tools = false;            // tools() has the tool chains on the PATH of this process
    std::size_t cores = 0;              // that its commands share; 0: none waits
  };
  using Sink = std::function<void(std::string_view)>;  // standard output and error, at most 64 KiB a call

  Sandbox();
  explicit Sandbox(Options options);

  // Errors: SANDBOX_UNAVAILABLE (with what bwrap said), INVALID_ARGUMENT.
  [[nodiscard]] Result<SandboxOutcome> run(const SandboxSpec& spec, const Sink& sink,
                                           const Cancellation* cancel = nullptr) const;

  // Whether a sandbox works here, by running one: for `ez doctor` and the start of a worker.
  // SANDBOX_UNAVAILABLE.
  [[nodiscard]] Status probe() const;
  // INVALID_ARGUMENT when one of read_only() is private or lies in a data directory; run() leaves those out.
  [[nodiscard]] Status check_shown() const;
  [[nodiscard]] const std::vector<std::string>& read_only() const { return options_.read_only; }
  [[nodiscard]] const ToolChains& tools() const { return *tools_; }

 private:
  [[nodiscard]] Result<SandboxOutcome> run_in_turn(const SandboxSpec& spec, const Sink& sink,
                                                   const Cancellation* cancel, CoreQueue::Turn& turn) const;

  Options options_;
  std::shared_ptr<PrivatePaths> private_;    // copies share what it has found
  std::shared_ptr<const ToolChains> tools_;  // likewise
  std::shared_ptr<CoreQueue> cores_;         // likewise
};

}  // namespace ez::agents
