// Whether the last calls of one account have ended in an outage, whatever its agent makes of them.
// Thread-safe.
#pragma once

#include <mutex>
#include <vector>

#include "base/outage.h"

namespace ez::models {

class CallOutages {
 public:
  // `outage`: none when the call has ended in another way. Times are monotonic.
  void note(const std::string& model, Outage outage, std::int64_t now_us);
  // That of the last call of `model`, or else of the very last call: a program may ask other models too.
  [[nodiscard]] Outage find(std::string_view model, std::int64_t since_us) const;

 private:
  static constexpr std::size_t kMaxModels = 16;
  struct Failure {
    std::string model;
    Outage outage;
    std::int64_t at_us = 0;
  };
  mutable std::mutex mutex_;
  std::vector<Failure> failures_;  // oldest first
  bool last_has_failed_ = false;
};

}  // namespace ez::models
