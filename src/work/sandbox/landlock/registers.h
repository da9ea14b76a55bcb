// The registers of a thread that is stopped in a system call: all that differs between x86-64 and arm64.
#pragma once

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>

#include <array>
#include <cstdint>

namespace ez::agents::landlock {

using CallArguments = std::array<std::uint64_t, 6>;

class Registers {
 public:
  [[nodiscard]] bool load(pid_t thread) {
    iovec data{&all_, sizeof all_};
    return ::ptrace(PTRACE_GETREGSET, thread, long{NT_PRSTATUS}, &data) == 0 && data.iov_len == sizeof all_;
  }
  [[nodiscard]] bool store(pid_t thread) {
    iovec data{&all_, sizeof all_};
    return ::ptrace(PTRACE_SETREGSET, thread, long{NT_PRSTATUS}, &data) == 0;
  }

#if defined(__x86_64__)
  [[nodiscard]] int number() const { return static_cast<int>(all_.orig_rax); }
  [[nodiscard]] CallArguments arguments() const {
    return {all_.rdi, all_.rsi, all_.rdx, all_.r10, all_.r8, all_.r9};
  }
  [[nodiscard]] std::uint64_t stack() const { return all_.rsp; }
  [[nodiscard]] long result() const { return static_cast<long>(all_.rax); }
  void set_result(long value) { all_.rax = static_cast<std::uint64_t>(value); }
  void set_arguments(const CallArguments& values) {
    std::size_t i = 0;
    for (auto* one : {&all_.rdi, &all_.rsi, &all_.rdx, &all_.r10, &all_.r8, &all_.r9}) *one = values[i++];
  }
  // The thread makes this call instead; -1: none.
  [[nodiscard]] bool store_as(pid_t thread, int call) {
    all_.orig_rax = static_cast<std::uint64_t>(call);
    return store(thread);
  }
  // Back to the instruction that made the call.
  void rewind() {
    all_.rip -= 2;
    all_.rax = all_.orig_rax;
  }
#elif defined(__aarch64__)
  [[nodiscard]] int number() const { return static_cast<int>(all_.regs[8]); }
  [[nodiscard]] CallArguments arguments() const {
    return {all_.regs[0], all_.regs[1], all_.regs[2], all_.regs[3], all_.regs[4], all_.regs[5]};
  }
  [[nodiscard]] std::uint64_t stack() const { return all_.sp; }
  [[nodiscard]] long result() const { return static_cast<long>(all_.regs[0]); }
  void set_result(long value) { all_.regs[0] = static_cast<std::uint64_t>(value); }
  void set_arguments(const CallArguments& values) {
    for (std::size_t i = 0; i < values.size(); ++i) all_.regs[i] = values[i];
  }
  [[nodiscard]] bool store_as(pid_t thread, int call) {
    iovec data{&call, sizeof call};
    return store(thread) && ::ptrace(PTRACE_SETREGSET, thread, long{NT_ARM_SYSTEM_CALL}, &data) == 0;
  }
  void rewind() { all_.pc -= 4; }
#else
  static_assert(false, "ez runs tasks on x86-64 and arm64");
#endif

 private:
  user_regs_struct all_{};
};

}  // namespace ez::agents::landlock
