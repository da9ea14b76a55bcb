// Starts the commands in their sandbox. Standard input is the listening socket; it ends when that is shut.
#pragma once

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cstdlib>
#include <span>
#include <string_view>

#include "sandbox/exec_relay/request.h"
#include "sandbox/exec_relay/system.h"

namespace ez::exec_relay {

using Names = std::span<char* const>;

inline void arrange_descriptors(Request& request) {
  for (int& descriptor : request.open) descriptor = ::fcntl(descriptor, F_DUPFD_CLOEXEC, kMaxDescriptors);
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    ::fcntl(standard, F_SETFD, FD_CLOEXEC);
  for (std::size_t i = 0; i < request.open.size(); ++i)
    ::dup2(request.open[i], std::stoi(request.numbers[i]));
  for (const std::string& entry : request.folders) {
    const int folder = ::open(&entry[entry.find(' ') + 1], O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    ::dup2(::fcntl(folder, F_DUPFD_CLOEXEC, kMaxDescriptors), std::stoi(entry));
  }
}

// Its variables are those of this sandbox, and those of the request other than the program's `own`.
[[noreturn]] inline void become_command(Request& request, Names own) {
  arrange_descriptors(request);
  if (request.leads_session && ::setsid() > 0) ::ioctl(STDIN_FILENO, TIOCSCTTY, 0);
  reset_signals();
  for (std::string& entry : request.environment) {
    const std::string_view name = std::string_view(entry).substr(0, entry.find('='));
    if (!std::ranges::contains(own, name))
      ::putenv(entry.data());  // NOLINT(concurrency-mt-unsafe): one thread
  }
  if (::chdir(request.directory.c_str()) != 0) fail(request.directory);
  std::vector<char*> arguments(request.arguments.size() + 1);
  std::ranges::transform(request.arguments, arguments.begin(), [](std::string& word) { return word.data(); });
  ::execv(request.path.c_str(), arguments.data());
  fail(request.path);
}

// Signals go to the command's process group, which may be that of this process. A forwarder that is gone was
// killed.
inline void attend(int forwarder, Names own) {
  std::optional<Request> request = receive_request(forwarder);
  if (!request) return;
  static_cast<void>(std::signal(SIGCHLD, SIG_DFL));
  const sigset_t all = block_signals();
  const int signals = ::signalfd(-1, &all, SFD_CLOEXEC);
  ::setsid();
  const pid_t command = ::fork();
  if (command < 0) return;
  if (command == 0) become_command(*request, own);
  for (const int descriptor : request->open) ::close(descriptor);

  std::array<pollfd, 2> watched{{{forwarder, POLLIN, 0}, {signals, POLLIN, 0}}};
  int status = 0;
  while (::waitpid(command, &status, WNOHANG) == 0) {
    if (::poll(watched.data(), watched.size(), -1) < 0) continue;
    if (watched[1].revents != 0) next_signal(signals);
    if (watched[0].revents == 0) continue;
    char number = SIGKILL;
    if (::recv(forwarder, &number, 1, 0) != 1) watched[0].fd = -1;
    if (const pid_t group = ::getpgid(command); group > 0) ::kill(-group, number);
  }
  ::send(forwarder, &status, sizeof status, MSG_NOSIGNAL);
}

inline void serve(Names own) {
  block_signals();
  static_cast<void>(std::signal(SIGCHLD, SIG_IGN));
  while (true) {
    const int forwarder = ::accept4(STDIN_FILENO, nullptr, nullptr, SOCK_CLOEXEC);
    if (forwarder < 0 && errno == EINVAL) return;
    if (forwarder < 0) fail("accept");
    if (::fork() == 0) {
      attend(forwarder, own);
      ::_exit(0);
    }
    ::close(forwarder);
  }
}

}  // namespace ez::exec_relay
