// The most tokens that an encrypted request of some size can have as input. A token for each byte would be
// four times too many, so what earlier requests were counted at is used, as the gateway does (ADR 290).
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

namespace ez::agents {

class InputBound {
 public:
  static constexpr std::int64_t kUsualBytesOfToken = 4;

  // `tokens`: its input and its answer, which the next request repeats. `bytes` 0: not seen.
  void note_call(std::int64_t bytes, std::int64_t tokens) {
    if (known_.size() == kMaxKnown) known_.pop_front();
    known_.push_back({bytes > 0 ? bytes : tokens * kUsualBytesOfToken, tokens});
  }

  [[nodiscard]] std::int64_t of(std::int64_t bytes) const {
    std::int64_t tokens = bytes;
    for (const Call& call : known_)
      tokens = std::min(tokens, call.tokens + std::max<std::int64_t>(bytes - call.bytes, 0));
    // Codex compresses a request, or sends only what is new.
    return known_.empty() ? tokens : std::max(tokens, known_.back().tokens);
  }

 private:
  static constexpr std::size_t kMaxKnown = 8;  // subagents have conversations of their own
  struct Call {
    std::int64_t bytes;
    std::int64_t tokens;
  };
  std::deque<Call> known_;
};

}  // namespace ez::agents
