#include "healing/child_agent.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "base/display_text.h"
#include "base/own_program.h"
#include "base/unique_fd.h"
#include "telemetry/log.h"

namespace ez::healing {
namespace {

constexpr std::size_t kMaxRelayedLine = 64 * 1024;
constexpr std::size_t kCauseWidth = 400;
constexpr int kRelayLookMs = 100;  // what the worker started may keep the pipe open after its end

// Does not reap it, so that stop() never signals a process id that is somebody else's by then.
bool child_has_ended(pid_t child, bool wait) {
  siginfo_t info{};
  while (::waitid(P_PID, static_cast<id_t>(child), &info, WEXITED | WNOWAIT | (wait ? 0 : WNOHANG)) != 0) {
    if (errno != EINTR) return true;
  }
  return info.si_pid == child;
}

}  // namespace

std::vector<std::string> present_environment() {
  std::vector<std::string> all;
  for (char** entry = environ; *entry != nullptr; ++entry) all.emplace_back(*entry);
  return all;
}

ChildAgent::ChildAgent(std::vector<std::string> argv, std::vector<std::string> environment)
    : argv_(std::move(argv)), environment_(std::move(environment)), thread_([this] { run(); }) {}

ChildAgent::~ChildAgent() { stop(std::chrono::milliseconds(0)); }

void ChildAgent::run() {
  auto pause = kFirstPause;
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    started_ = std::chrono::steady_clock::now();
    lock.unlock();
    std::string cause = live_once();
    lock.lock();
    if (stopping_) return;
    const auto life = std::chrono::steady_clock::now() - started_;
    if (life > kSteady) pause = kFirstPause;
    cause_ = std::move(cause);
    lives_.push_back(life);
    if (lives_.size() > kLoopEnds) lives_.pop_front();
    if (life > kLongLife) lives_.clear();
    EZ_LOG(kWarning, "up", "the embedded worker ended and is started again", {"pause_ms", pause.count()},
           {"cause", cause_});
    changed_.wait_for(lock, pause, [&] { return stopping_; });
    pause = std::min(pause * 2, kLongestPause);
  }
}

healing::OwnWorker ChildAgent::state() const {
  const std::lock_guard lock(mutex_);
  const auto name = std::ranges::find(argv_, "--name");
  healing::OwnWorker out{argv_.end() - name > 1 ? *(name + 1) : "", "", last_line_};
  if (lives_.size() < kLoopEnds) return out;
  const auto enough =
      std::max<std::chrono::steady_clock::duration>(kShortestRecovery, 2 * std::ranges::max(lives_));
  if (pid_ == 0 || std::chrono::steady_clock::now() - started_ < enough)
    out.trouble = std::string(healing::kRestartLoop) + cause_;
  return out;
}

std::string ChildAgent::relay(int child, int errors) {
  std::string pending, error;
  for (bool ended = false;;) {
    pollfd ready{errors, POLLIN, 0};
    if (::poll(&ready, 1, ended ? 0 : kRelayLookMs) <= 0) {
      if (ended) break;
      ended = child_has_ended(child, false);
      continue;
    }
    char piece[4096];
    const ssize_t got = ::read(errors, piece, sizeof piece);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) break;
    pending.append(piece, static_cast<std::size_t>(got));
    // Whole lines, so that they do not mix with the server's.
    while (pending.find('\n') != std::string::npos || pending.size() > kMaxRelayedLine) {
      const std::size_t end = std::min(pending.find('\n'), pending.size() - 1);
      (void)!::write(STDERR_FILENO, pending.data(), end + 1);
      const std::string line = clipped(printable(pending.substr(0, end)), kCauseWidth);
      pending.erase(0, end + 1);
      if (line.starts_with("ez: ")) error = line.substr(4);
      const std::lock_guard lock(mutex_);
      last_line_ = line;
    }
  }
  (void)!::write(STDERR_FILENO, pending.data(), pending.size());
  return error;
}

std::string ChildAgent::live_once() {
  std::vector<char*> argv;
  for (const std::string& argument : argv_) argv.push_back(const_cast<char*>(argument.c_str()));
  argv.push_back(nullptr);
  std::vector<char*> environment;
  for (const std::string& entry : environment_) environment.push_back(const_cast<char*>(entry.c_str()));
  std::string terminal = std::string(kRelayedToTerminal) + "=1";
  if (::isatty(STDERR_FILENO) == 1) environment.push_back(terminal.data());
  environment.push_back(nullptr);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0)
    return system_error(Code::IoFailed, Code::IoFailed, "pipe", errno).message();
  const UniqueFd errors(ends[0]);
  UniqueFd childs_end(ends[1]);
  const std::string executable = own_executable();
  const pid_t parent = ::getpid();
  pid_t child = 0;
  {
    std::lock_guard lock(mutex_);
    if (stopping_) return {};
    child = ::fork();
    if (child == 0) {
      // Only calls that are safe in the child of a process with threads.
      ::prctl(PR_SET_PDEATHSIG, SIGKILL);
      if (::getppid() != parent) ::_exit(127);
      ::setpgid(0, 0);  // Ctrl-C in the server's terminal is the server's to handle
      sigset_t none;
      sigemptyset(&none);
      ::sigprocmask(SIG_SETMASK, &none, nullptr);
      const int null = ::open("/dev/null", O_RDWR);
      if (null >= 0) {
        ::dup2(null, STDIN_FILENO);
        ::dup2(null, STDOUT_FILENO);
      }
      ::dup2(ends[1], STDERR_FILENO);
      ::execve(executable.c_str(), argv.data(), environment.data());
      ::_exit(127);
    }
    if (child < 0) return system_error(Code::IoFailed, Code::IoFailed, "fork", errno).message();
    pid_ = child;
  }
  childs_end.reset();
  EZ_LOG(kInfo, "up", "embedded worker started", {"pid", child});
  std::string error = relay(child, errors.get());
  (void)child_has_ended(child, true);
  std::lock_guard lock(mutex_);
  pid_ = 0;
  int status = 0;
  ::waitpid(child, &status, 0);
  changed_.notify_all();
  if (!stopping_) EZ_LOG(kWarning, "up", "embedded worker ended", {"pid", child}, {"status", status});
  if (WIFSIGNALED(status)) {
    return "it was ended by signal " + std::to_string(WTERMSIG(status)) +
           (WTERMSIG(status) == SIGKILL ? ", as when the machine runs out of memory" : "");
  }
  if (!error.empty()) return error;
  if (WEXITSTATUS(status) == 127) return "the program " + executable + " cannot be started";
  return "it ended with status " + std::to_string(WEXITSTATUS(status));
}

void ChildAgent::stop(std::chrono::milliseconds patience) {
  {
    std::unique_lock lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
    if (pid_ != 0) ::kill(pid_, SIGTERM);
    if (!changed_.wait_for(lock, patience, [&] { return pid_ == 0; })) {
      EZ_LOG(kWarning, "up", "the embedded worker does not end and is killed", {"pid", pid_});
      ::kill(pid_, SIGKILL);
    }
  }
  if (thread_.joinable()) thread_.join();
}

}  // namespace ez::healing
