// Notices an agent in a loop: one that only makes calls which it has made before, whatever they print. Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <unordered_set>

namespace ez::agents {

class KnownCalls {
 public:
  static constexpr int kMaxInARow = 60;  // leaves room to poll a slow command

  void add(std::string_view call) {
    if (hashes_.size() == kMaxRemembered) hashes_.clear();
    in_a_row_ = hashes_.insert(std::hash<std::string_view>()(call)).second ? 0 : in_a_row_ + 1;
  }
  [[nodiscard]] bool is_loop() const { return in_a_row_ >= kMaxInARow; }
  [[nodiscard]] std::string loop_text() const {
    return "has only repeated earlier calls, " + std::to_string(in_a_row_) + " times in a row";
  }

 private:
  static constexpr std::size_t kMaxRemembered = 100'000;
  std::unordered_set<std::size_t> hashes_;
  int in_a_row_ = 0;
};

}  // namespace ez::agents
