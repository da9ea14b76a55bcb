// Embedder: vectors of texts by a model of the gateway, at the cost of a namespace. Thread-safe.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <mutex>
#include <vector>

#include "base/cancellation.h"
#include "base/result.h"

namespace ez::models {
class Gateway;
}

namespace ez::knowledge {

class Embedder {
 public:
  // The gateway outlives it.
  Embedder(models::Gateway& gateway, std::string model) : gateway_(gateway), model_(std::move(model)) {}

  // One for each text; a recent text is not sent again. Errors: MODEL_UNAVAILABLE, MODEL_REPLY_INVALID.
  [[nodiscard]] Result<std::vector<std::string>> embed(const std::string& name_space,
                                                       const std::vector<std::string>& texts,
                                                       std::chrono::milliseconds timeout);
  void cancel() { cancel_.cancel(); }

 private:
  [[nodiscard]] Result<std::string> ask(const std::string& name_space, std::string body,
                                        std::chrono::milliseconds timeout);

  models::Gateway& gateway_;
  const std::string model_;
  Cancellation cancel_;
  std::mutex mutex_;
  std::map<std::string, std::string> cache_;  // by the hash of namespace and text
  std::deque<std::string> cached_;            // oldest first
};

}  // namespace ez::knowledge
