#include "sandbox/landlock_launch.h"

#include <fcntl.h>

#include <filesystem>
#include <map>
#include <mutex>

#include "base/own_program.h"
#include "environments/loopback.h"
#include "sandbox/files.h"
#include "sandbox/landlock/rules.h"
#include "sandbox/landlock_supervisor.h"

namespace ez::agents::landlock {
namespace {

constexpr const char* kLaunchPrefix = "ez-sandbox-";
constexpr std::uint64_t kMaxMemoryFiles = 100'000;

struct RunningNetworks {
  std::mutex mutex;
  std::map<pid_t, int> of_tracer;
};
RunningNetworks& running_networks() {
  static RunningNetworks all;
  return all;
}

// Without links. Empty: it could not be made.
std::string make_launch_folder(const std::string& parent) {
  std::string name = parent + "/" + kLaunchPrefix + "XXXXXX";
  std::error_code failed;
  return ::mkdtemp(name.data()) == nullptr ? "" : std::filesystem::canonical(name, failed).string();
}

}  // namespace

bool is_launch_folder(const std::string& path) {
  return std::filesystem::path(path).filename().string().starts_with(kLaunchPrefix);
}

Result<std::unique_ptr<Launch>> Launch::prepare(const SandboxSpec& spec) {
  if (const int abi = kernel_abi(); abi < kOldestAbi) {
    return Error(Code::SandboxUnavailable,
                 abi < 1 ? "this kernel or container offers no Landlock"
                         : "this kernel's Landlock is too old to keep a task from truncating files",
                 "EZ_SANDBOX=landlock needs Linux 6.2 or newer with Landlock enabled. Otherwise allow user "
                 "namespaces, and unset it.");
  }
  std::unique_ptr<Launch> launch(new Launch());
  launch->folder_ = make_launch_folder("/tmp");  // TMPDIR may lie in a folder that tasks see
  launch->memory_folder_ = make_launch_folder("/dev/shm");
  if (launch->folder_.empty() || launch->memory_folder_.empty()) {
    return Error(Code::SandboxUnavailable, "the Landlock sandbox cannot make its folders",
                 "Give this user room in /tmp and /dev/shm.");
  }
  if (spec.limits.network) return launch;
  if (spec.place_network) {
    launch->network_ = UniqueFd(::fcntl(spec.place.network, F_DUPFD_CLOEXEC, 0));
    if (!launch->network_.valid()) return Error(Code::SandboxUnavailable, "the task's network is gone");
    return launch;
  }
  EZ_ASSIGN(launch->network_, environments::reserve_loopback());
  return launch;
}

Launch::~Launch() {
  for (const std::string& folder : {folder_, memory_folder_}) {
    if (!folder.empty()) (void)remove_tree(folder);
  }
  const std::lock_guard lock(running_networks().mutex);
  running_networks().of_tracer.erase(tracer_);
}

std::vector<std::string> Launch::arguments() const {
  return {own_executable(), std::string(kSupervisorFlag), folder_, memory_folder_,
          std::to_string(environments::loopback_of({-1, -1, network_.get()}).value_or(0))};
}

void Launch::started(pid_t tracer) {
  tracer_ = tracer;
  const std::lock_guard lock(running_networks().mutex);
  running_networks().of_tracer[tracer] = network_.get();
}

std::uint64_t Launch::memory_file_bytes() const { return tree_size(memory_folder_, kMaxMemoryFiles).bytes; }

UniqueFd network_of(pid_t tracer) {
  RunningNetworks& all = running_networks();
  const std::lock_guard lock(all.mutex);
  const auto found = all.of_tracer.find(tracer);
  return found == all.of_tracer.end() ? UniqueFd() : UniqueFd(::fcntl(found->second, F_DUPFD_CLOEXEC, 0));
}

}  // namespace ez::agents::landlock
