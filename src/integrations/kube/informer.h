// A copy of all objects of one kind: listed once, then watched from where it left off, and listed again when
// the API server no longer knows that place. Thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <vector>

#include "kube/client.h"

namespace ez::kube {

class Informer {
 public:
  // `label`: that the objects have; may be empty. `changed` gets each that came, changed or went.
  Informer(Client& client, const Kind& kind, const std::string& label,
           std::function<void(const Value&)> changed);

  void run(const Cancellation& stop);

  [[nodiscard]] const Kind& kind() const { return kind_; }
  [[nodiscard]] bool synced() const { return synced_; }
  [[nodiscard]] bool installed() const { return installed_; }  // the cluster knows the kind
  [[nodiscard]] Value find(const std::string& key) const;      // null: none
  [[nodiscard]] std::vector<Value> starting_with(const std::string& prefix) const;
  // The answer to a write of our own, so that the next decision does not wait for the watch.
  void wrote(Value object);

 private:
  [[nodiscard]] Status list();
  void take(const Value& event);
  void keep_newer(Value object);

  Client& client_;
  const Kind kind_;
  const std::string path_;
  const std::function<void(const Value&)> changed_;
  std::atomic<bool> synced_{false};
  std::atomic<bool> installed_{false};
  mutable std::mutex mutex_;
  std::map<std::string, Value> objects_;
  std::string version_;  // up to which all is known; written by run() only
};

}  // namespace ez::kube
