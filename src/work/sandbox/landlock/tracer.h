// Follows every thread of a sandbox with ptrace, and gives chosen system calls to their handlers. A seccomp
// filter selects them, so all others run at full speed. If the tracer dies, the kernel kills every thread.
// One for a process, which has one thread.
#pragma once

#include <seccomp.h>

#include <memory>
#include <set>

#include "sandbox/landlock/call.h"

namespace ez::agents::landlock {

class Tracer {
 public:
  using Handler = std::function<Answer(Call&)>;
  using Conditions = std::vector<scmp_arg_cmp>;  // one of them has to hold; empty: always

  Tracer();

  // Calls that this architecture lacks are ignored. A second handler runs if the first one proceeds.
  void handle(const char* name, Handler handler, const Conditions& when = {});
  void refuse(const char* name, int error, const Conditions& when = {});

  // In the child, once it is attached. False, with errno set, when it fails.
  [[nodiscard]] bool enter() const;
  [[nodiscard]] bool attach(pid_t child);
  // Until the child has ended, and all others were killed and are dead. Its exit status, as a shell gives it;
  // nullopt: it never started a program.
  [[nodiscard]] std::optional<int> run(pid_t child);

  // Whether that process or thread belongs to the sandbox.
  [[nodiscard]] bool owns(pid_t id) const;
  [[nodiscard]] std::set<pid_t> processes() const;

 private:
  // A new program's first call is put off until the pinned area is mapped.
  enum class Phase { kRunning, kInCall, kLeavingExec, kBeforeFirstCall, kMapping };
  struct Thread {
    pid_t process = 0;
    Phase phase = Phase::kRunning;
    Registers saved;
    std::unique_ptr<Call> call;
  };

  void add_rule(int number, std::uint32_t action, const Conditions& when);
  void guard_pinned_area();
  // False: the thread cannot go on.
  [[nodiscard]] bool on_stop(pid_t id, int status);
  [[nodiscard]] bool begin_call(pid_t id, Thread& thread);
  [[nodiscard]] static bool advance(pid_t id, Thread& thread);

  std::unique_ptr<void, void (*)(void*)> filter_;
  int filter_error_ = 0;
  std::map<int, std::vector<Handler>> handlers_;
  PinnedRanges pinned_;
  std::map<pid_t, Thread> threads_;
  bool has_started_ = false;
};

// The kernel ignores the upper half of an argument of 32 bits.
[[nodiscard]] constexpr scmp_arg_cmp argument_is(unsigned index, std::uint64_t value) {
  return {index, SCMP_CMP_MASKED_EQ, 0xffff'ffff, value};
}
[[nodiscard]] constexpr scmp_arg_cmp argument_has(unsigned index, std::uint64_t flag) {
  return {index, SCMP_CMP_MASKED_EQ, flag, flag};
}
[[nodiscard]] constexpr scmp_arg_cmp argument_is_set(unsigned index) { return {index, SCMP_CMP_NE, 0, 0}; }

}  // namespace ez::agents::landlock
