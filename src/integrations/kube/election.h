// One operator acts at a time: the holder of a Lease. No clocks are compared. A lease is free once it has not
// changed for its duration, and its holder stops acting after two thirds of that.
#pragma once

#include <atomic>

#include "kube/client.h"

namespace ez::kube {

class Election {
 public:
  Election(Client& client, std::string name_space, std::int64_t seconds);

  // Calls `elected` whenever it begins to lead; gives the lease back at the end.
  void run(const Cancellation& stop, const std::function<void()>& elected);
  [[nodiscard]] bool leading() const {
    return system_clock().monotonic_us() < leads_until_us_;
  }  // any thread

 private:
  [[nodiscard]] Status claim();

  Client& client_;
  const std::string name_space_;
  const std::int64_t seconds_;
  const std::string identity_;
  Value lease_;
  std::int64_t changed_us_ = 0;
  std::atomic<std::int64_t> leads_until_us_{0};
};

}  // namespace ez::kube
