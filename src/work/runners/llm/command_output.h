// What a command prints, for a model: plain text, and of a long one the head and the tail. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/plain_output.h"

namespace ez::agents {

inline constexpr std::size_t kMaxCommandText = 32 * 1024;

class CommandOutput {
 public:
  void add(std::string_view bytes) { keep(plain_.feed(bytes)); }
  // What was added since the last call.
  [[nodiscard]] std::string take();

 private:
  void keep(std::string_view text);

  PlainOutput plain_;
  std::string head_;
  std::string tail_;
  std::size_t total_ = 0;
};

}  // namespace ez::agents
