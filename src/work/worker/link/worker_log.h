// WorkerLog: gives a worker's log lines their trace id, and hands them to its server, which keeps and exports
// them. No work waits for it: beyond 1 MiB the oldest lines go, and the server is told how many. Thread-safe.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include "http/client.h"
#include "telemetry/log.h"
#include "worker/loop/worker.h"

namespace ez::agents {

class WorkerLog final : private telemetry::LogTap {
 public:
  // Taps the logger of the process.
  WorkerLog(std::unique_ptr<http::Client> client, std::string worker);
  // Sends one more batch, unless the last one failed.
  ~WorkerLog() override;

  // Writes a line when an item begins and when it ends. This log outlives the runner.
  [[nodiscard]] agents::Worker::Runner around(agents::Worker::Runner inner);

 private:
  [[nodiscard]] std::string trace_of(std::string_view run) override;
  void line(std::string json) override;

  void remember(const std::string& run, std::string trace);
  void trim();
  void send_until_stopped();
  [[nodiscard]] Status send_batch(std::unique_lock<std::mutex>& lock);

  const std::unique_ptr<http::Client> client_;
  const std::string worker_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, std::string, std::less<>> traces_;  // by run
  std::deque<std::string> runs_;                            // its keys, oldest first
  std::deque<std::string> lines_;
  std::size_t bytes_ = 0;
  std::size_t dropped_ = 0;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace ez::agents
