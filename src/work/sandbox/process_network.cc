#include "sandbox/process_network.h"

#include <fcntl.h>
#include <linux/nsfs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <string>

#include "config/sandbox_choice.h"
#include "sandbox/landlock_launch.h"

namespace ez::agents {

Result<ProcessNetwork> ProcessNetwork::of(pid_t process) {
  const std::string path = "/proc/" + std::to_string(process) + "/ns/net";
  ProcessNetwork out;
  if (config::uses_landlock()) {
    out.network_ = landlock::network_of(process);
    if (!out.network_.valid())
      return Error(Code::SandboxUnavailable, "the sandbox has no network of its own");
    return out;
  }
  out.network_ = UniqueFd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (out.network_.valid()) out.user_ = UniqueFd(::ioctl(out.network_.get(), NS_GET_USERNS));
  struct stat theirs {};
  struct stat ours {};
  if (!out.user_.valid() || ::fstat(out.user_.get(), &theirs) != 0 ||
      ::stat("/proc/self/ns/user", &ours) != 0)
    return Error(Code::SandboxUnavailable, "the sandbox's network " + path + ": " + std::strerror(errno));
  if (theirs.st_ino == ours.st_ino) out.user_.reset();
  return out;
}

}  // namespace ez::agents
