#include "sandbox/landlock/call.h"

#include <fcntl.h>
#include <unistd.h>

#include <climits>
#include <cstring>

#include "base/unique_fd.h"

namespace ez::agents::landlock {

Call::Call(pid_t of_process, pid_t of_thread, const Registers& registers, PinnedRanges& pinned)
    : process(of_process),
      thread(of_thread),
      number(registers.number()),
      arguments(registers.arguments()),
      pinned_(pinned) {}

Call::~Call() {
  for (const std::uint64_t begin : own_) pinned_.erase(begin);
}

bool Call::read(std::uint64_t address, void* into, std::size_t size) const {
  const iovec ours{into, size};
  const iovec theirs{reinterpret_cast<void*>(address), size};
  return ::process_vm_readv(thread, &ours, 1, &theirs, 1, 0) == static_cast<ssize_t>(size);
}

bool Call::write(std::uint64_t address, std::string_view bytes) const {
  const iovec ours{const_cast<char*>(bytes.data()), bytes.size()};
  const iovec theirs{reinterpret_cast<void*>(address), bytes.size()};
  return ::process_vm_writev(thread, &ours, 1, &theirs, 1, 0) == static_cast<ssize_t>(bytes.size());
}

std::optional<std::string> Call::text(std::uint64_t address) const {
  std::string out;
  char part[1024];
  while (out.size() < PATH_MAX) {
    const std::size_t size = sizeof part - (address + out.size()) % sizeof part;  // within one page
    if (!read(address + out.size(), part, size)) return std::nullopt;
    const std::size_t length = ::strnlen(part, size);
    out.append(part, length);
    if (length < size) break;
  }
  return out;
}

std::uint64_t Call::pin(std::string_view bytes) {
  std::string copy(bytes);
  copy.resize(bytes.size() / 16 * 16 + 16);
  std::uint64_t at = kPinnedBegin;
  for (const auto& [begin, end] : pinned_) {
    if (at + copy.size() <= begin) break;
    at = end;
  }
  const UniqueFd memory(::open(("/proc/" + std::to_string(thread) + "/mem").c_str(), O_WRONLY | O_CLOEXEC));
  if (at + copy.size() > kPinnedEnd ||
      ::pwrite(memory.get(), copy.data(), copy.size(), static_cast<off_t>(at)) != std::ssize(copy)) {
    lacks_room_ = true;
    return 0;
  }
  pinned_[at] = at + copy.size();
  own_.push_back(at);
  return at;
}

}  // namespace ez::agents::landlock
