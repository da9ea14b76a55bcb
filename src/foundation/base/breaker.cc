#include "base/breaker.h"

#include <algorithm>

namespace ez {

void Breaker::began(std::int64_t now_ms) {
  if (open_ms_ > 0 && open_until_ms_ <= now_ms) probing_ = true;
}

void Breaker::succeeded() {
  failures_ = 0;
  open_ms_ = 0;
  open_until_ms_ = 0;
  probing_ = false;
}

void Breaker::failed(std::int64_t now_ms) {
  probing_ = false;
  ++failures_;
  if (open_ms_ == 0 && failures_ < rules_.failures) return;
  if (open_until_ms_ > now_ms) return;  // of a call that left before it opened
  open_ms_ = open_ms_ == 0 ? rules_.first_open_ms : std::min(open_ms_ * 2, rules_.max_open_ms);
  open_until_ms_ = now_ms + open_ms_;
}

}  // namespace ez
