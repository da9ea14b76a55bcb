// Adds up what the sandboxes of its thread use from its making on.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace ez::agents {

class ResourceMeter {
 public:
  ResourceMeter() { memory_mb_ = cpu_ms_ = 0; }
  ResourceMeter(const ResourceMeter&) = delete;
  ResourceMeter& operator=(const ResourceMeter&) = delete;

  static void add(std::uint64_t peak_memory_bytes, std::uint64_t cpu_ms) {
    memory_mb_ = std::max(memory_mb_, static_cast<std::int64_t>(peak_memory_bytes >> 20) + 1);
    cpu_ms_ += static_cast<std::int64_t>(cpu_ms);
  }

  [[nodiscard]] std::int64_t memory_mb() const { return memory_mb_; }
  [[nodiscard]] std::int64_t millicores() const {
    return cpu_ms_ * 1000 / ((std::chrono::steady_clock::now() - began_) / std::chrono::milliseconds(1) + 1);
  }

 private:
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  static inline thread_local std::int64_t memory_mb_ = 0;
  static inline thread_local std::int64_t cpu_ms_ = 0;
};

}  // namespace ez::agents
