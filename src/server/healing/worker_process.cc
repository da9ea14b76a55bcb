#include "healing/worker_process.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "healing/shell.h"

namespace ez::healing {
namespace {

constexpr const char* kLifelineScript =
    R"(exec 3<&0; "$@" 3<&- & worker=$!; )"
    R"({ while read -r name; do kill -s "$name" $worker; done; kill $worker; } <&3 >/dev/null 2>&1 & )"
    R"(wait $worker; status=$?; kill $! 2>/dev/null; exit $status)";

}  // namespace

Result<std::unique_ptr<WorkerProcess>> WorkerProcess::start(std::vector<std::string> ssh,
                                                            const std::vector<std::string>& command) {
  std::vector<std::string> words{"/bin/sh", "-c", kLifelineScript, "ez-worker"};
  words.insert(words.end(), command.begin(), command.end());
  if (!ssh.empty()) {
    ssh.push_back("exec " + shell_line(words));
    words = std::move(ssh);
  }
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return system_error(Code::IoFailed, Code::IoFailed, "socketpair", errno);
  UniqueFd ours(ends[0]);
  const UniqueFd theirs(ends[1]);

  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, theirs.get(), STDIN_FILENO);
  ::posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t none;
  sigemptyset(&none);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
  pid_t pid = 0;
  const int failed = ::posix_spawnp(&pid, argv[0], &files, &attributes, argv.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  if (failed != 0) return system_error(Code::IoFailed, Code::IoFailed, "start " + words[0], failed);
  return std::unique_ptr<WorkerProcess>(new WorkerProcess(pid, std::move(ours)));
}

WorkerProcess::~WorkerProcess() {
  if (status_) return;
  ::kill(-pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

void WorkerProcess::send(const std::string& signal) {
  const std::string line = signal + "\n";
  // A lifeline that takes nothing belongs to a process that has ended, which exit_status() tells.
  (void)::send(lifeline_.get(), line.data(), line.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

std::optional<int> WorkerProcess::exit_status() {
  int status = 0;
  if (!status_ && ::waitpid(pid_, &status, WNOHANG) == pid_)
    status_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  return status_;
}

}  // namespace ez::healing
