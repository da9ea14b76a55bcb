#include "runners/llm/command_output.h"

#include <algorithm>
#include <utility>

#include "base/shortened.h"

namespace ez::agents {
namespace {

constexpr std::size_t kOutputHead = kMaxCommandText / 3;
constexpr std::size_t kOutputTail = kMaxCommandText - kOutputHead;

}  // namespace

void CommandOutput::keep(std::string_view text) {
  total_ += text.size();
  const std::size_t to_head = std::min(text.size(), kOutputHead - head_.size());
  head_.append(text.substr(0, to_head));
  tail_.append(text.substr(to_head));
  if (tail_.size() > kOutputTail) tail_.erase(0, tail_.size() - kOutputTail);
}

std::string CommandOutput::take() {
  keep(plain_.flush());
  const std::size_t lost = std::exchange(total_, 0) - head_.size() - tail_.size();
  const std::string gap = lost > 0 ? "\n[… " + std::to_string(lost) + " bytes left out …]\n" : "";
  return shortened(std::exchange(head_, {}) + gap + std::exchange(tail_, {}), kMaxCommandText + 1'000);
}

}  // namespace ez::agents
