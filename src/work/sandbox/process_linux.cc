#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>
#include <string>

#include "environments/place.h"
#include "sandbox/process_system.h"

namespace ez::agents {

int enter_place_of_child(const PlaceDoor& place) { return environments::enter_place(place); }

bool die_with_parent() { return ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0; }

bool close_all_on_exec() { return ::syscall(SYS_close_range, 3U, ~0U, 4U /* CLOSE_RANGE_CLOEXEC */) == 0; }

UniqueFd nameless_file(std::string_view name) {
  return UniqueFd(::memfd_create(std::string(name).c_str(), MFD_CLOEXEC));
}

bool ExitWatch::watch(pid_t child) {
  ended_ = UniqueFd(static_cast<int>(::syscall(SYS_pidfd_open, child, 0)));
  return ended_.valid();
}

}  // namespace ez::agents
