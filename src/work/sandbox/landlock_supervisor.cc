#include "sandbox/landlock_supervisor.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>

#include "base/descriptors.h"
#include "base/read_integer.h"
#include "sandbox/files.h"
#include "sandbox/landlock/handlers.h"
#include "sandbox/landlock/rules.h"
#include "sandbox/landlock/setup.h"
#include "sandbox/landlock_launch.h"
#include "sandbox/sandbox_command.h"

namespace ez::agents::landlock {
namespace {

constexpr std::size_t kMaxOptionBytes = 64 << 20;
constexpr int kFirstCommandWord = 5;

volatile std::sig_atomic_t traced_command = 0;
volatile std::sig_atomic_t is_told_to_end = 0;

extern "C" void end_traced_command(int) {
  is_told_to_end = 1;
  if (traced_command > 0) ::kill(traced_command, SIGKILL);
}

Error step_failed(const std::string& step) {
  return Error(Code::SandboxUnavailable, step + ": " + std::strerror(errno));
}

int complain(const Error& error) {
  ::dprintf(STDERR_FILENO, "the Landlock sandbox: %s\n", error.message().c_str());
  return 1;
}

// With no_new_privs, not even root gets capabilities back by starting a program.
bool drop_privileges() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct none[2] = {};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0 && ::syscall(SYS_capset, &header, none) == 0;
}

// Returns only when it fails.
Error become_command(const World& world, const Setup& setup, char** command) {
  std::vector<sock_filter> steps(BPF_MAXINSNS);
  const ssize_t size = ::read(kSeccompFd, steps.data(), steps.size() * sizeof(sock_filter));
  const sock_fprog filter{static_cast<unsigned short>(size / ssize_t{sizeof(sock_filter)}), steps.data()};
  for (const int descriptor : {kArgsFd, kSeccompFd, kStatusFd, kBlockFd}) ::close(descriptor);
  for (const int number : {SIGTERM, SIGPIPE}) ::signal(number, SIG_DFL);
  if (::setsid() < 0) return step_failed("setsid");
  if (!restrict_files(world.view)) return step_failed("Landlock");
  if (::prctl(PR_SET_SECCOMP, long{SECCOMP_MODE_FILTER}, &filter) != 0 || !world.tracer.enter())
    return step_failed("seccomp");
  if (::chdir(setup.directory.c_str()) != 0) return step_failed("chdir " + setup.directory);
  ::clearenv();
  for (const auto& [name, value] : setup.environment) ::setenv(name.c_str(), value.c_str(), 1);
  ::setenv("PWD", setup.directory.c_str(), 1);
  ::execvp(command[0], command);
  return step_failed(std::string("execvp ") + command[0]);
}

Result<int> trace_command(Setup& setup, in_addr_t loopback, char** command) {
  const std::string root = setup.folder + "/root";
  if (::mkdir(root.c_str(), 0755) != 0) return step_failed(root);
  World world{FileView(root)};
  world.loopback = loopback;
  world.has_network = loopback == 0;
  world.hides_root = ::geteuid() == 0;
  EZ_ASSIGN(const std::string options, read_all(kArgsFd, kMaxOptionBytes));
  if (!drop_privileges()) return step_failed("dropping privileges");
  EZ_TRY(apply_options(options, setup, world.view));
  for (const auto add : {handle_paths, handle_programs, handle_metadata, handle_sockets, handle_processes})
    add(world);
  if (world.hides_root) hide_root(world);

  char go = 0;
  ::dprintf(kStatusFd, "{\"child-pid\": %d}\n", ::getpid());
  if (::read(kBlockFd, &go, 1) != 1) return 1;
  Pipe attached = open_pipe();
  const pid_t child = attached.valid() ? ::fork() : -1;
  if (child < 0) return step_failed("fork");
  if (child == 0) {
    attached.write.reset();
    ::_exit(::read(attached.read.get(), &go, 1) == 1 ? complain(become_command(world, setup, command)) : 1);
  }
  ::close(STDIN_FILENO);
  traced_command = child;
  if (!world.tracer.attach(child)) return step_failed("ptrace");
  if (is_told_to_end != 0 || ::write(attached.write.get(), &go, 1) != 1) ::kill(child, SIGKILL);
  const std::optional<int> status = world.tracer.run(child);
  traced_command = 0;
  if (status) ::dprintf(kStatusFd, "{\"exit-code\": %d}\n", *status);
  return status.value_or(1);
}

}  // namespace

void supervise(int argc, char** argv) {
  if (argc <= kFirstCommandWord || ::fcntl(kBlockFd, F_GETFD) < 0 || !is_launch_folder(argv[2]) ||
      !is_launch_folder(argv[3]))
    ::_exit(complain(Error(Code::InvalidArgument, "only ez itself starts it; set EZ_SANDBOX=landlock")));
  // ez ends this process with SIGKILL, so another one does the work and cleans up.
  const pid_t outer = ::getpid();
  const pid_t inner = ::fork();
  if (inner < 0) ::_exit(complain(step_failed("fork")));
  if (inner > 0) {
    ::close(STDIN_FILENO);
    int status = 0;
    ::_exit(::waitpid(inner, &status, 0) == inner && WIFEXITED(status) ? WEXITSTATUS(status) : 1);
  }
  ::signal(SIGTERM, end_traced_command);
  ::signal(SIGPIPE, SIG_IGN);
  Setup setup{argv[2], argv[3]};
  const bool is_tied = ::setsid() >= 0 && ::prctl(PR_SET_CHILD_SUBREAPER, 1L) == 0 &&
                       ::prctl(PR_SET_PDEATHSIG, long{SIGTERM}) == 0 && ::getppid() == outer;
  const Result<int> status =
      is_tied ? trace_command(setup, leading_integer<in_addr_t>(argv[4]), argv + kFirstCommandWord)
              : Result<int>(step_failed("prctl"));
  (void)remove_tree(setup.folder);
  (void)remove_tree(setup.memory_folder);
  ::_exit(status.ok() ? *status : complain(status.error()));
}

}  // namespace ez::agents::landlock
