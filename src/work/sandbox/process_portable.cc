#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "base/descriptors.h"
#include "sandbox/process_system.h"

namespace ez::agents {

int enter_place_of_child(const PlaceDoor&) { return ENOSYS; }

// The command line starts only git, whose calls end by themselves.
bool die_with_parent() { return true; }

bool close_all_on_exec() { return false; }

UniqueFd nameless_file(std::string_view name) {
  std::error_code failed;
  std::string path = std::filesystem::temp_directory_path(failed) / ("ez-" + std::string(name) + "-XXXXXX");
  UniqueFd file(::mkostemp(path.data(), O_CLOEXEC));
  if (file.valid()) ::unlink(path.c_str());
  return file;
}

bool ExitWatch::watch(pid_t child) {
  Pipe pipe = open_pipe();
  if (!pipe.valid()) return false;
  ended_ = std::move(pipe.read);
  waiter_ = std::thread([child, end = std::move(pipe.write)]() mutable {
    siginfo_t info{};
    while (::waitid(P_PID, static_cast<id_t>(child), &info, WEXITED | WNOWAIT) != 0 && errno == EINTR) {
    }
    end.reset();
  });
  return true;
}

}  // namespace ez::agents
