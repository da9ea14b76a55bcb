// The keys that have to be reconciled. A key is in it once, however often it is added, and is with one thread
// at a time. One that failed comes again after a pause that doubles. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

namespace ez::kube {

class WorkQueue {
 public:
  void add(const std::string& key, std::chrono::milliseconds after = {});
  // Waits for the key that is due first; nothing once it is closed.
  [[nodiscard]] std::optional<std::string> take();
  void done(const std::string& key, bool succeeded);
  void close();

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, std::chrono::steady_clock::time_point> due_;
  std::map<std::string, std::chrono::milliseconds> pauses_;  // of those that failed last time
  std::set<std::string> taken_;
  bool closed_ = false;
};

}  // namespace ez::kube
