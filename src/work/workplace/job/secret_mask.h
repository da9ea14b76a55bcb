// SecretMask: cuts values, in all their forms (secret_forms.h), out of texts and streams. One pass, in a time
// that does not depend on the number of values (the automaton of Aho and Corasick).
//
// A SecretMask is immutable and thread-safe; a MaskedStream belongs to one thread.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::agents {

inline constexpr std::string_view kMasked = "[redacted]";

class SecretMask {
 public:
  explicit SecretMask(const std::vector<std::string>& values);

  [[nodiscard]] std::string text(std::string_view given) const;
  // Keys too. A number that holds a secret becomes a text.
  [[nodiscard]] Value value(const Value& given) const;
  // Whether an open file holds one. With `copy` the file is written there, without them. IO_FAILED,
  // DISK_FULL.
  [[nodiscard]] Result<bool> scan(int file, int copy = -1) const;

 private:
  friend class MaskedStream;
  struct Node {
    std::uint32_t child = 0;    // the first; 0: none
    std::uint32_t sibling = 0;  // the next
    std::uint32_t suffix = 0;   // the longest proper one that begins a form
    std::uint32_t depth = 0;
    std::uint32_t match = 0;  // the length of the longest form that ends here
    char byte = 0;
  };
  void add(std::string_view form);
  void link_suffixes();
  [[nodiscard]] std::uint32_t child(std::uint32_t node, char byte) const;
  [[nodiscard]] std::uint32_t step(std::uint32_t node, char byte) const;

  std::vector<Node> nodes_;
  std::array<std::uint32_t, 256> of_root_{};
};

// Holds back only what may still become a secret, however the stream is cut into pieces. A value is also
// found where `base64` or `xxd -p` have broken it into lines.
class MaskedStream {
 public:
  explicit MaskedStream(const SecretMask& mask) : mask_(mask) {}

  [[nodiscard]] std::string feed(std::string_view bytes);
  // What was held back; once, at the end.
  [[nodiscard]] std::string finish() { return release(released_ + held_.size()); }
  [[nodiscard]] bool found() const { return found_; }

 private:
  [[nodiscard]] bool is_wrap(char byte);
  [[nodiscard]] std::string release(std::uint64_t end);

  const SecretMask& mask_;
  std::uint32_t state_ = 0;
  std::size_t digits_ = 0;  // of base64, in a row
  // Places count the bytes of the stream without those in wraps_.
  std::uint64_t released_ = 0;
  std::string held_;
  std::deque<std::pair<std::uint64_t, char>> wraps_;          // each stood before that place
  std::deque<std::pair<std::uint64_t, std::uint64_t>> cuts_;  // begin and end
  bool found_ = false;
};

}  // namespace ez::agents
