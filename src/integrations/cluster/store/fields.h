// The bytes of what a cluster stores: numbers of 64 bits, big-endian, and texts behind their lengths.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "security/crypto/big_endian.h"

namespace ez::cluster {

struct FieldWriter {
  FieldWriter& number(std::uint64_t value) {
    bytes += security::to_big_endian(value, 8);
    return *this;
  }
  FieldWriter& text(std::string_view value) {
    number(value.size()).bytes += value;
    return *this;
  }
  std::string bytes;
};

// Beyond the end it gives zeros and empty texts, and has failed.
class FieldReader {
 public:
  explicit FieldReader(std::string_view bytes) : rest_(bytes) {}
  std::uint64_t number() { return security::from_big_endian(take(8)); }
  std::string_view text() { return take(number()); }
  [[nodiscard]] bool more() const { return !rest_.empty(); }
  [[nodiscard]] bool failed() const { return failed_; }

 private:
  std::string_view take(std::uint64_t count) {
    failed_ = failed_ || count > rest_.size();
    if (failed_) return rest_ = {};
    const std::string_view front = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return front;
  }
  std::string_view rest_;
  bool failed_ = false;
};

}  // namespace ez::cluster
