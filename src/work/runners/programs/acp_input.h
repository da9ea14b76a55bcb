// The standard input of an ACP agent: one JSON-RPC message a line. Nothing blocks. What the pipe does not
// take waits here, and an agent that lets too much wait, or for too long, is stalled.
//
// Threads: one at a time.
#pragma once

#include <chrono>
#include <string>

#include "base/descriptors.h"
#include "base/result.h"
#include "base/value.h"

namespace ez::agents {

class AcpInput {
 public:
  // Gives the agent's end, which stays open as long as this. IO_FAILED.
  [[nodiscard]] Result<int> open();
  void send(Value message);
  void flush();
  // The agent reads the end of its input. Later messages are dropped.
  void close() { pipe_.write.reset(); }
  // Call it regularly.
  [[nodiscard]] bool is_stalled(std::chrono::milliseconds patience);

 private:
  Pipe pipe_;
  std::string waiting_;
  bool overflowed_ = false;
  std::int64_t written_bytes_ = 0;
  std::int64_t read_bytes_ = 0;
  std::chrono::steady_clock::time_point last_read_ = std::chrono::steady_clock::now();
};

}  // namespace ez::agents
