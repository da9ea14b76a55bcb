#include "sandbox/bubblewrap.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <map>
#include <mutex>

#include "base/ascii.h"
#include "sandbox/machine.h"
#include "sandbox/process.h"

namespace ez::agents {

Result<bool> bubblewrap_limits_tmpfs(const std::string& program) {
  static std::mutex mutex;
  static std::map<std::string, bool> known;
  std::lock_guard lock(mutex);
  if (const auto found = known.find(program); found != known.end()) return found->second;
  ProcessSpec spec;
  spec.argv = {program, "--version"};
  spec.timeout = std::chrono::seconds(20);
  spec.max_capture_bytes = 100;
  const auto asked = run_process(spec);
  if (!asked.ok()) return Error(Code::SandboxUnavailable, asked.error().message());
  if (!asked->out.starts_with("bubblewrap ")) return true;  // the sandbox itself will tell what is wrong
  const std::string version(strip(asked->out));
  if (!is_version_at_least(version, kOldestBubblewrap)) {
    return Error(Code::SandboxUnavailable, version + " is too old",
                 "Install bubblewrap " + std::string(kOldestBubblewrap) + " or newer.");
  }
  return known.emplace(program, is_version_at_least(version, "0.7")).first->second;
}

std::uint64_t shared_memory_bytes(pid_t init) {
  constexpr const char* kShared = "/dev/shm";
  const std::string path = "/proc/" + std::to_string(init) + "/root" + kShared;
  const UniqueFd folder(::open(path.c_str(), O_PATH | O_CLOEXEC));
  struct stat inside {};
  struct stat outside {};
  struct statvfs usage {};
  if (!folder.valid() || ::fstat(folder.get(), &inside) != 0 || ::fstatvfs(folder.get(), &usage) != 0)
    return 0;
  // Until bubblewrap has changed its root, the path leads to the machine's.
  if (::stat(kShared, &outside) == 0 && outside.st_dev == inside.st_dev) return 0;
  return static_cast<std::uint64_t>(usage.f_blocks - usage.f_bfree) * usage.f_frsize;
}

}  // namespace ez::agents
