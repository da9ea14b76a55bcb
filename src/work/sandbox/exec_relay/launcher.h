// Starts the program and traces it. A seccomp filter stops each execve, and the launcher puts the forwarder
// in the place of what was asked for. No other system call is slowed.
#pragma once

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "sandbox/exec_relay/places.h"
#include "sandbox/exec_relay/system.h"
#include "sandbox/landlock/registers.h"

namespace ez::exec_relay {

// Not empty: this process is a forwarder. Its launcher is the same static program, so it knows the address,
// and fills this in before the first instruction runs.
inline PathBuffer forwarded_path{};

inline void trap_execs() {
#ifdef __x86_64__
  constexpr std::uint32_t kArchitecture = AUDIT_ARCH_X86_64;
#else
  constexpr std::uint32_t kArchitecture = AUDIT_ARCH_AARCH64;
#endif
  constexpr std::uint32_t kFirstX32Call = 0x4000'0000;
  auto steps = std::to_array<sock_filter>(
      {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
       BPF_JUMP(BPF_JMP | BPF_JEQ, kArchitecture, 0, 6),
       BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
       BPF_JUMP(BPF_JMP | BPF_JGE, kFirstX32Call, 4, 0), BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_execveat, 3, 0),
       BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_execve, 1, 0), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
       BPF_STMT(BPF_RET, SECCOMP_RET_TRACE), BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | ENOSYS)});
  const sock_fprog filter{steps.size(), steps.data()};
  if (::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0) fail("seccomp");
}

class Launcher {
 public:
  // `mark`: an argument of the program that nobody can guess. Launch scripts pass it on.
  explicit Launcher(std::string mark) : mark_(std::move(mark)) {}

  [[noreturn]] void run(char** arguments) {
    block_signals();  // the program gets them too
    offer_secret();
    const pid_t program = start(arguments);
    while (true) {
      int status = 0;
      const pid_t thread = ::waitpid(-1, &status, __WALL);
      if (thread < 0) fail("waitpid");
      if (WIFSTOPPED(status)) {
        resume(thread, WSTOPSIG(status), status >> 16);
      } else if (thread == program) {
        end_as(status);
      }
    }
  }

 private:
  static constexpr std::size_t kMaxSearchedArguments = 64;
  static constexpr std::uint64_t kBelowRedZone = 160;
  // They tell of the program's own children, whose numbers mean nothing in the other sandbox.
  static constexpr std::array<std::string_view, 4> kProcessListers{"/usr/bin/ps", "/bin/ps", "/usr/bin/pgrep",
                                                                   "/bin/pgrep"};

  static void offer_secret() {
    const int file = ::open(kReadOnceFile, O_RDONLY);
    if (file < 0) return;
    std::array<char, kMaxOnceBytes> bytes{};
    std::array<int, 2> ends{};
    const ssize_t size = ::read(file, bytes.data(), bytes.size());
    if (size < 0 || ::unlink(kReadOnceFile) != 0 || ::pipe(ends.data()) != 0 ||
        ::write(ends[1], bytes.data(), static_cast<std::size_t>(size)) != size ||
        ::dup2(ends[0], kOnceDescriptor) < 0)
      fail("the sign-in cannot be passed on");
    for (const int descriptor : {file, ends[0], ends[1]}) ::close(descriptor);
  }

  static pid_t start(char** arguments) {
    std::array<int, 2> traced{};
    char go = 0;
    const pid_t program = ::pipe2(traced.data(), O_CLOEXEC) == 0 ? ::fork() : -1;
    if (program == 0) {
      ::close(traced[1]);
      if (::read(traced[0], &go, 1) != 1) ::_exit(1);
      reset_signals();
      trap_execs();
      ::execv(arguments[0], arguments);
      fail(arguments[0]);
    }
    constexpr long kOptions = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEEXEC | PTRACE_O_TRACECLONE |
                              PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_EXITKILL;
    if (program < 0 || ::ptrace(PTRACE_SEIZE, program, 0L, kOptions) != 0 || ::write(traced[1], &go, 1) != 1)
      fail("an agent on a subscription needs ptrace of its own processes; an API key does not");
    return program;
  }

  void resume(pid_t thread, int signal, int event) {
    is_starting_ = is_starting_ && is_secret_offered();
    if (event == PTRACE_EVENT_SECCOMP) redirect(thread);
    if (event == PTRACE_EVENT_EXEC && brief_forwarder(thread)) {
      ::ptrace(PTRACE_DETACH, thread, 0L, 0L);
    } else if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) {
      ::ptrace(PTRACE_LISTEN, thread, 0L, 0L);
    } else {
      ::ptrace(PTRACE_CONT, thread, 0L, long{event == 0 ? signal : 0});
    }
  }

  static std::uint64_t word_at(pid_t thread, std::uint64_t address) {
    errno = 0;
    const long word = ::ptrace(PTRACE_PEEKDATA, thread, address, 0L);
    return errno == 0 ? static_cast<std::uint64_t>(word) : 0;
  }

  // Aligned words never reach into the next page.
  static std::string text_at(pid_t thread, std::uint64_t address, std::size_t most) {
    std::string text;
    std::uint64_t word = word_at(thread, address - address % 8);
    for (std::uint64_t at = address; text.size() < most; ++at) {
      if (at % 8 == 0) word = word_at(thread, at);
      const auto byte = static_cast<char>(word >> (at % 8 * 8));
      if (byte == '\0') break;
      text.push_back(byte);
    }
    return text;
  }

  static bool put_text(pid_t thread, std::uint64_t address, std::string_view text) {
    for (std::size_t at = 0; at <= text.size(); at += 8) {
      std::array<char, 8> bytes{};
      text.copy(bytes.data(), bytes.size(), at);
      if (::ptrace(PTRACE_POKEDATA, thread, address + at, std::bit_cast<long>(bytes)) != 0) return false;
    }
    return true;
  }

  [[nodiscard]] static bool is_secret_offered() {
    int unread = 0;
    return (::ioctl(kOnceDescriptor, FIONREAD, &unread) == 0 && unread > 0) ||
           ::access(kStartFile, F_OK) == 0;
  }

  [[nodiscard]] bool is_launch(pid_t thread, std::uint64_t arguments) const {
    if (!is_starting_) return false;
    for (std::size_t i = 0; i < kMaxSearchedArguments; ++i) {
      const std::uint64_t argument = word_at(thread, arguments + i * 8);
      if (argument == 0) return false;
      if (text_at(thread, argument, mark_.size() + 1) == mark_) return true;
    }
    return false;
  }

  void redirect(pid_t thread) {
    waiting_.erase(thread);
    agents::landlock::Registers registers;
    if (!registers.load(thread)) return kill(thread);
    agents::landlock::CallArguments call = registers.arguments();
    const auto refuse = [&](int number) {
      registers.set_result(-number);
      if (!registers.store_as(thread, -1)) kill(thread);
    };
    const std::string own = "/proc/" + std::to_string(thread);
    std::string path = text_at(thread, call[0], PATH_MAX - 8);
    if (constexpr std::string_view kSelf = "/proc/self"; path.starts_with(kSelf))
      path = link_target(own + path.substr(kSelf.size()));
    const std::string file = path.starts_with('/') ? path : own + "/cwd/" + path;
    struct statvfs mount{};
    // A search of PATH goes on after such a failure.
    if (::access(file.c_str(), X_OK) != 0 || ::statvfs(file.c_str(), &mount) != 0) return refuse(errno);
    if (is_launch(thread, call[1])) return (mount.f_flag & ST_RDONLY) == 0 ? refuse(EACCES) : void();
    if (std::ranges::contains(kProcessListers, path)) {
      call[2] = 0;  // no variables, which could name a library to load
    } else {
      call[0] = registers.stack() - kBelowRedZone;
      if (!put_text(thread, call[0], kProgram)) return refuse(EFAULT);
      waiting_[thread] = path;
    }
    registers.set_arguments(call);
    if (!registers.store(thread)) kill(thread);
  }

  // False: the process has become something else.
  bool brief_forwarder(pid_t process) {
    unsigned long caller = 0;  // a thread takes the number of its process
    ::ptrace(PTRACE_GETEVENTMSG, process, 0L, &caller);
    const auto waiting = waiting_.extract(static_cast<pid_t>(caller));
    if (waiting.empty()) return false;
    if (!put_text(process, reinterpret_cast<std::uint64_t>(forwarded_path.data()), waiting.mapped()))
      kill(process);
    return true;
  }

  static void kill(pid_t thread) { ::kill(thread, SIGKILL); }

  const std::string mark_;
  bool is_starting_ = true;
  std::map<pid_t, std::string> waiting_;  // what threads in an execve have asked for
};

}  // namespace ez::exec_relay
