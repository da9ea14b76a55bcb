// Phi accrual (Hayashibara and others, 2004): how unlikely it is that somebody who is this late still lives.
// Phi 8 is one in 10^8. It learns lateness rather than intervals, since each call of a worker says how long
// it will wait.
#pragma once

#include <cstdint>

namespace ez::fleet {

class Suspicion {
 public:
  void came(std::int64_t late_ms);
  [[nodiscard]] double phi(std::int64_t late_ms) const;

 private:
  double mean_ms_ = 0;
  double variance_ = 2'500.0 * 2'500.0;  // a stranger is given more time
};

}  // namespace ez::fleet
