#include "cli/background_child.h"

#include <fcntl.h>
#include <unistd.h>

#include <csignal>

namespace ez::cli {

void leave_terminal() {
  ::setsid();
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  const int null = ::open("/dev/null", O_RDWR);
  for (int fd = 0; fd <= 2 && null >= 0; ++fd) ::dup2(null, fd);
}

}  // namespace ez::cli
