#include "environments/fuse_overlay.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>

namespace ez::environments {

Result<std::shared_ptr<FuseOverlay>> FuseOverlay::serve(UniqueFd device, const std::string& layers) {
  constexpr int kDeviceFd = 3;
  const std::string options = layers + ",fsync=0";
  // A mount point of this form tells libfuse that the mount is there already.
  const std::string mounted = "/dev/fd/" + std::to_string(kDeviceFd);
  const char* const words[] = {"fuse-overlayfs", "-f", "-o", options.c_str(), mounted.c_str(), nullptr};
  char* const no_variables[] = {nullptr};
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, device.get(), kDeviceFd);
  for (int fd = 0; fd < kDeviceFd; ++fd)
    ::posix_spawn_file_actions_addopen(&files, fd, "/dev/null", O_RDWR, 0);
  ::posix_spawn_file_actions_addclosefrom_np(&files, kDeviceFd + 1);
  posix_spawnattr_t settings;
  ::posix_spawnattr_init(&settings);
  ::posix_spawnattr_setflags(&settings,
                             POSIX_SPAWN_SETSID);  // after Ctrl-C the work is still to be committed
  pid_t process = 0;
  const int error =
      ::posix_spawnp(&process, words[0], &files, &settings, const_cast<char* const*>(words), no_variables);
  ::posix_spawnattr_destroy(&settings);
  ::posix_spawn_file_actions_destroy(&files);
  if (error == 0) return std::make_shared<FuseOverlay>(process);
  return Error(Code::SandboxUnavailable, error == ENOENT ? "it is not installed" : std::strerror(error));
}

FuseOverlay::~FuseOverlay() {
  ::kill(process_, SIGKILL);
  while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

}  // namespace ez::environments
