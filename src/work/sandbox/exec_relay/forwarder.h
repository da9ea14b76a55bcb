// Stands in for a command in the program's sandbox: it passes signals on, and ends as the command does.
#pragma once

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "sandbox/exec_relay/places.h"
#include "sandbox/exec_relay/request.h"
#include "sandbox/exec_relay/system.h"

namespace ez::exec_relay {

inline Request own_request(const std::string& path, char** arguments) {
  Request request;
  request.path = path;
  request.leads_session = ::getsid(0) == ::getpid();
  request.directory = link_target("/proc/self/cwd");
  for (char** word = arguments; *word != nullptr; ++word) request.arguments.emplace_back(*word);
  for (char** entry = environ; *entry != nullptr; ++entry) request.environment.emplace_back(*entry);
  for (int descriptor = 0; descriptor < kMaxDescriptors; ++descriptor) {
    struct stat info{};
    if (::fstat(descriptor, &info) != 0) continue;
    std::string number = std::to_string(descriptor);
    if (S_ISDIR(info.st_mode)) {
      const std::string folder = link_target("/proc/self/fd/" + number);
      request.folders.push_back(number.append(" ").append(folder));
    } else {
      request.open.push_back(descriptor);
      request.numbers.push_back(number);
    }
  }
  return request;
}

// A terminal controls one session only, and the command has its own.
inline void give_up_terminal(const sigset_t& blocked) {
  if (::ioctl(STDIN_FILENO, TIOCNOTTY) != 0) return;
  const timespec at_once{};
  while (::sigtimedwait(&blocked, nullptr, &at_once) > 0) continue;  // the hangup that this has caused
}

[[noreturn]] inline void forward(const std::string& path, char** arguments) {
  const sigset_t all = block_signals();
  const Request request = own_request(path, arguments);
  if (request.leads_session) give_up_terminal(all);
  ::setpgid(0, 0);  // the command may do that itself, and the program then signals the group
  const int server = ::socket(AF_UNIX, SOCK_STREAM, 0);
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  std::string_view(kSocket).copy(address.sun_path, sizeof address.sun_path - 1);
  if (::connect(server, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      !send_request(server, request))
    fail("the sandbox for commands cannot be reached");
  for (const int descriptor : request.open) ::close(descriptor);

  const int signals = ::signalfd(-1, &all, 0);
  std::array<pollfd, 2> watched{{{server, POLLIN, 0}, {signals, POLLIN, 0}}};
  while (::poll(watched.data(), watched.size(), -1) < 0 || watched[0].revents == 0) {
    if (watched[1].revents == 0) continue;
    const auto number = static_cast<char>(next_signal(signals));
    ::send(server, &number, 1, MSG_NOSIGNAL);
  }
  int status = 0;
  end_as(::recv(server, &status, sizeof status, MSG_WAITALL) == sizeof status ? status : SIGKILL);
}

}  // namespace ez::exec_relay
