#include "environments/lent_namespaces.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <string>

#include "environments/relay.h"

namespace ez::environments {
namespace {

constexpr std::chrono::seconds kBubblewrapPatience{20};

// Its command prints its process id, and ends with its input. 0: it did not start.
pid_t start_bubblewrap(int socket) {
  const char* const words[] = {
      "/usr/bin/bwrap",  "--unshare-user", "--unshare-net", "--dev-bind", "/", "/", "/bin/sh", "-c",
      "echo $$; read _", nullptr};
  char* const no_variables[] = {nullptr};
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, socket, STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, socket, STDOUT_FILENO);
  ::posix_spawn_file_actions_addopen(&files, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
  ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  pid_t process = 0;
  const int error =
      ::posix_spawn(&process, words[0], &files, nullptr, const_cast<char* const*>(words), no_variables);
  ::posix_spawn_file_actions_destroy(&files);
  return error == 0 ? process : 0;
}

}  // namespace

std::optional<LentNamespaces> namespaces_of_bubblewrap() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return std::nullopt;
  const UniqueFd ours(ends[0]);
  const pid_t process = start_bubblewrap(UniqueFd(ends[1]).get());
  if (process == 0) return std::nullopt;
  std::array<char, 16> line{};
  LentNamespaces out;
  if (wait_readable(ours.get(), -1, std::chrono::steady_clock::now() + kBubblewrapPatience) &&
      ::read(ours.get(), line.data(), line.size() - 1) > 1) {
    const std::string printed(line.data());
    const std::string folder = "/proc/" + printed.substr(0, printed.find('\n')) + "/ns/";
    const auto open = [&](const char* name) {
      return UniqueFd(::open((folder + name).c_str(), O_RDONLY | O_CLOEXEC));
    };
    out = {open("user"), open("mnt"), open("net")};
  }
  const bool is_whole = out.user.valid() && out.mounts.valid() && out.network.valid();
  ::shutdown(ours.get(), SHUT_WR);
  if (!is_whole) ::kill(process, SIGKILL);
  while (::waitpid(process, nullptr, 0) < 0 && errno == EINTR) {
  }
  return is_whole ? std::optional(std::move(out)) : std::nullopt;
}

}  // namespace ez::environments
