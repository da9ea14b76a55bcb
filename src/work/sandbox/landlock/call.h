// A system call at which a thread of the sandbox waits for the tracer.
//
// Another thread could change an argument in memory after it was checked. So the kernel gets a copy in the
// pinned area: read-only memory at the same address in every process, which none of them can remap.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sandbox/landlock/registers.h"

namespace ez::agents::landlock {

// Low, so that few calls about memory need a look, and where the sanitizers allow a program's own mappings.
inline constexpr std::uint64_t kPinnedBegin = 0x7e00'0000;
inline constexpr std::uint64_t kPinnedEnd = kPinnedBegin + (8 << 20);
using PinnedRanges = std::map<std::uint64_t, std::uint64_t>;  // begin and end of what calls are using

template <typename T>
[[nodiscard]] std::string_view bytes_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

class Call {
 public:
  Call(pid_t of_process, pid_t of_thread, const Registers& registers, PinnedRanges& pinned);
  ~Call();
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  [[nodiscard]] int integer(std::size_t index) const { return static_cast<int>(arguments[index]); }
  [[nodiscard]] bool read(std::uint64_t address, void* into, std::size_t size) const;
  // Reading stops after PATH_MAX bytes.
  [[nodiscard]] std::optional<std::string> text(std::uint64_t address) const;
  // Only where the thread itself could write.
  bool write(std::uint64_t address, std::string_view bytes) const;
  // The address of a copy that ends with a zero byte. If there is no room, the call fails.
  [[nodiscard]] std::uint64_t pin(std::string_view bytes);
  [[nodiscard]] bool lacks_room() const { return lacks_room_; }
  [[nodiscard]] bool has_pinned() const { return !own_.empty(); }

  const pid_t process;
  const pid_t thread;
  // A handler may change these. The thread gets its own registers back afterwards.
  int number;
  CallArguments arguments;
  std::function<long(long result)> on_success;

 private:
  PinnedRanges& pinned_;
  std::vector<std::uint64_t> own_;
  bool lacks_room_ = false;
};

// A result or a negative error number, in place of the kernel's; kProceed: the kernel makes the call.
using Answer = std::optional<long>;
inline constexpr std::nullopt_t kProceed = std::nullopt;

}  // namespace ez::agents::landlock
