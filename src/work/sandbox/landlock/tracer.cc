#include "sandbox/landlock/tracer.h"

#include <linux/seccomp.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <fstream>
#include <utility>

#include "base/read_integer.h"

namespace ez::agents::landlock {
namespace {

constexpr std::size_t kMaxTracedThreads = 8192;
// Calls that came after Linux 6.2 may take paths or change files in ways that no handler knows.
constexpr int kFirstUnknownCall = 451, kLastUnknownCall = 600;
constexpr std::uint64_t kFirstTagged = std::uint64_t{1} << 56;  // the kernel may ignore an address's top byte
constexpr int kPinnedFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE;
constexpr std::uint64_t kPinnedBytes = kPinnedEnd - kPinnedBegin;

pid_t status_field(pid_t id, std::string_view name) {
  std::ifstream file("/proc/" + std::to_string(id) + "/status");
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with(name)) return leading_integer<pid_t>(std::string_view(line).substr(name.size()));
  }
  return 0;
}

bool touches_pinned(std::uint64_t address, std::uint64_t size) {
  address %= kFirstTagged;
  return address < kPinnedEnd && (address >= kPinnedBegin || size > kPinnedBegin - address);
}

}  // namespace

Tracer::Tracer() : filter_(::seccomp_init(SCMP_ACT_ALLOW), ::seccomp_release) {
  // Programs of 32 bits have other calls.
  filter_error_ = -::seccomp_attr_set(filter_.get(), SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_KILL_PROCESS);
  for (int number = kFirstUnknownCall; number <= kLastUnknownCall; ++number)
    add_rule(number, SCMP_ACT_ERRNO(ENOSYS), {});
  refuse("clone", EPERM, {argument_has(0, CLONE_UNTRACED)});
  refuse("seccomp", EINVAL, {argument_has(1, SECCOMP_FILTER_FLAG_NEW_LISTENER)});  // it outranks a tracer
  refuse("prctl", 0, {argument_is(0, PR_SET_DUMPABLE)});  // it would hide the arguments of calls
  guard_pinned_area();
}

void Tracer::guard_pinned_area() {
  const Conditions near = {{0, SCMP_CMP_LT, kPinnedEnd, 0}, {0, SCMP_CMP_GE, kFirstTagged, 0}};
  const auto guard = [](Call& call) {
    return touches_pinned(call.arguments[0], call.arguments[1]) ? Answer(-ENOMEM) : kProceed;
  };
  for (const char* name : {"munmap", "mprotect", "pkey_mprotect", "madvise"}) handle(name, guard, near);
  handle("mremap", [guard](Call& call) {
    const bool is_fixed = (call.arguments[3] & MREMAP_FIXED) != 0;
    return is_fixed && touches_pinned(call.arguments[4], call.arguments[2]) ? Answer(-ENOMEM) : guard(call);
  });
  handlers_[SYS_mmap].emplace_back(guard);
  const scmp_arg_cmp fixed[] = {near[0], argument_has(3, MAP_FIXED)};
  if (::seccomp_rule_add_array(filter_.get(), SCMP_ACT_TRACE(0), SYS_mmap, 2, fixed) != 0)
    filter_error_ = EINVAL;
  refuse("prctl", EPERM, {argument_is(0, PR_SET_MM)});  // with it, brk unmaps any range
  refuse("remap_file_pages", ENOSYS);
}

void Tracer::add_rule(int number, std::uint32_t action, const Conditions& when) {
  const auto add = [&](unsigned count, const scmp_arg_cmp* condition) {
    if (const int rc = ::seccomp_rule_add_array(filter_.get(), action, number, count, condition); rc != 0)
      filter_error_ = -rc;
  };
  if (number == __NR_SCMP_ERROR) filter_error_ = ENOSYS;  // libseccomp is too old to guard it
  if (number < 0) return;
  if (when.empty()) add(0, nullptr);
  for (const scmp_arg_cmp& condition : when) add(1, &condition);
}

void Tracer::handle(const char* name, Handler handler, const Conditions& when) {
  const int number = ::seccomp_syscall_resolve_name(name);
  add_rule(number, SCMP_ACT_TRACE(0), when);
  if (number >= 0) handlers_[number].push_back(std::move(handler));
}

void Tracer::refuse(const char* name, int error, const Conditions& when) {
  add_rule(::seccomp_syscall_resolve_name(name), SCMP_ACT_ERRNO(static_cast<std::uint16_t>(error)), when);
}

bool Tracer::enter() const {
  void* const area = reinterpret_cast<void*>(kPinnedBegin);
  if (::mmap(area, kPinnedBytes, PROT_READ, kPinnedFlags, -1, 0) != area) return false;
  errno = filter_error_ != 0 ? filter_error_ : -::seccomp_load(filter_.get());
  return errno == 0;
}

bool Tracer::attach(pid_t child) {
  constexpr long kOptions = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                            PTRACE_O_TRACEEXEC | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                            PTRACE_O_TRACECLONE;
  threads_[child].process = child;
  return ::ptrace(PTRACE_SEIZE, child, nullptr, kOptions) == 0;
}

bool Tracer::owns(pid_t id) const {
  // The others have not stopped for the first time, or have ended and wait for their parent.
  return threads_.contains(id) || threads_.contains(status_field(id, "PPid:\t")) ||
         status_field(id, "TracerPid:\t") == ::getpid();
}

std::set<pid_t> Tracer::processes() const {
  std::set<pid_t> all;
  for (const auto& [id, thread] : threads_) all.insert(thread.process);
  return all;
}

std::optional<int> Tracer::run(pid_t child) {
  std::optional<int> ended;
  while (true) {
    int status = 0;
    const pid_t id = ::waitpid(-1, &status, __WALL);
    if (id < 0 && errno == EINTR) continue;
    if (id < 0) return has_started_ ? ended : std::nullopt;
    if (WIFSTOPPED(status)) {
      errno = 0;
      // ESRCH: it is dying already, perhaps because another thread starts a program.
      if (ended || (!on_stop(id, status) && errno != ESRCH)) ::kill(id, SIGKILL);
      continue;
    }
    threads_.erase(id);
    if (id != child || ended) continue;
    ended = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
    for (const auto& [other, thread] : threads_) ::kill(other, SIGKILL);
  }
}

bool Tracer::on_stop(pid_t id, int status) {
  if (!threads_.contains(id)) {
    const pid_t process = status_field(id, "Tgid:\t");
    if (process <= 0 || threads_.size() >= kMaxTracedThreads) return false;
    threads_[id].process = process;
  }
  Thread& thread = threads_[id];
  const int event = status >> 16;
  long signal = 0;
  if (event == PTRACE_EVENT_SECCOMP) {
    if (thread.phase != Phase::kRunning || !begin_call(id, thread)) return false;
  } else if (event == PTRACE_EVENT_EXEC) {
    unsigned long former = 0;
    ::ptrace(PTRACE_GETEVENTMSG, id, nullptr, &former);
    if (static_cast<pid_t>(former) != id) threads_.erase(static_cast<pid_t>(former));
    thread.call.reset();
    thread.phase = Phase::kLeavingExec;
    has_started_ = true;
  } else if (event == PTRACE_EVENT_STOP && WSTOPSIG(status) != SIGTRAP) {
    return ::ptrace(PTRACE_LISTEN, id, nullptr, nullptr) == 0;  // until SIGCONT
  } else if (WSTOPSIG(status) == (SIGTRAP | 0x80)) {
    if (!advance(id, thread)) return false;
  } else if (event == 0) {
    signal = WSTOPSIG(status);
  }
  return ::ptrace(thread.phase == Phase::kRunning ? PTRACE_CONT : PTRACE_SYSCALL, id, nullptr, signal) == 0;
}

bool Tracer::begin_call(pid_t id, Thread& thread) {
  if (!thread.saved.load(id)) return false;
  Registers registers = thread.saved;
  auto call = std::make_unique<Call>(thread.process, id, registers, pinned_);
  Answer answer = -ENOSYS;
  if (const auto found = handlers_.find(call->number); found != handlers_.end()) {
    for (const Handler& handler : found->second) {
      answer = handler(*call);
      if (answer) break;
    }
  }
  if (call->lacks_room()) answer = -ENOMEM;
  if (answer) {
    registers.set_result(*answer);
    return registers.store_as(id, -1);
  }
  if (call->arguments == registers.arguments() && call->number == registers.number() && !call->on_success &&
      !call->has_pinned())
    return true;
  registers.set_arguments(call->arguments);
  thread.call = std::move(call);
  thread.phase = Phase::kInCall;
  return registers.store_as(id, thread.call->number);
}

bool Tracer::advance(pid_t id, Thread& thread) {
  Registers now;
  if (!now.load(id)) return false;
  switch (std::exchange(thread.phase, Phase::kRunning)) {
    case Phase::kInCall: {
      const std::unique_ptr<Call> call = std::move(thread.call);
      const long result = now.result();
      thread.saved.set_result(result >= 0 && call->on_success ? call->on_success(result) : result);
      return thread.saved.store(id);
    }
    case Phase::kLeavingExec:
      thread.phase = Phase::kBeforeFirstCall;
      return true;
    case Phase::kBeforeFirstCall:
      thread.saved = now;
      thread.phase = Phase::kMapping;
      now.set_arguments({kPinnedBegin, kPinnedBytes, PROT_READ, kPinnedFlags, ~std::uint64_t{0}, 0});
      return now.store_as(id, SYS_mmap);
    case Phase::kMapping:
      thread.saved.rewind();
      return now.result() == static_cast<long>(kPinnedBegin) && thread.saved.store(id);
    case Phase::kRunning:
      break;
  }
  return false;
}

}  // namespace ez::agents::landlock
