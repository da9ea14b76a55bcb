// What the three roles of the exec relay share of the system.
#pragma once

#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <string>

namespace ez::exec_relay {

using PathBuffer = std::array<char, PATH_MAX>;

// With the status that a shell gives to a command that it cannot start.
[[noreturn]] inline void fail(const std::string& what) {
  const int number = errno;
  const std::string line = "ez: " + what + ": " + ::strerrordesc_np(number) + "\n";
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, line.data(), line.size());
  ::_exit(number == ENOENT ? 127 : 126);
}

inline std::string link_target(const std::string& path) {
  PathBuffer target{};
  return ::readlink(path.c_str(), target.data(), target.size() - 1) < 0 ? "" : target.data();
}

inline sigset_t block_signals() {
  sigset_t all;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, nullptr);
  return all;
}

inline void reset_signals() {
  for (int number = 1; number < NSIG; ++number) static_cast<void>(std::signal(number, SIG_DFL));
  sigset_t none;
  ::sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
}

inline int next_signal(int signals) {
  signalfd_siginfo info{};
  return ::read(signals, &info, sizeof info) == sizeof info ? static_cast<int>(info.ssi_signo) : 0;
}

[[noreturn]] inline void end_as(int wait_status) {
  if (WIFEXITED(wait_status)) ::_exit(WEXITSTATUS(wait_status));
  const int number = WTERMSIG(wait_status);
  sigset_t one;
  ::sigemptyset(&one);
  ::sigaddset(&one, number);
  static_cast<void>(std::signal(number, SIG_DFL));
  ::pthread_sigmask(SIG_UNBLOCK, &one, nullptr);
  static_cast<void>(std::raise(number));
  ::_exit(128 + number);
}

}  // namespace ez::exec_relay
