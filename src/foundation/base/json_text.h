// JSON written piece by piece into one string, for answers that are too frequent to build a Value first.
//
//   JsonText json(out);
//   json.begin('{').key("run").text(id).key("tasks").begin('[').number(1).end(']').end('}');
//
// The caller keeps the shape right (one object or list, keys in objects only, every begin() ended);
// separators come by themselves. Pieces are gathered here first: `out` is whole after the last end(). Not
// thread-safe.
#pragma once

#include <charconv>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <string>
#include <string_view>

#include "base/json.h"

namespace ez {

class JsonText {
 public:
  // Appends to `out`, which outlives this.
  // cppcheck-suppress uninitMemberVar ; of `gathered_` only what was written is read
  explicit JsonText(std::string& out) : out_(out) {}
  JsonText(const JsonText&) = delete;
  JsonText& operator=(const JsonText&) = delete;

  JsonText& begin(char bracket) {
    char* at = next_piece(1);
    *at = bracket;
    ++depth_;
    return written_to(at + 1, true);
  }
  JsonText& end(char bracket) {
    char* at = room_for(1);
    *at = bracket;
    written_to(at + 1, false);
    if (--depth_ == 0) hand_over();
    return *this;
  }
  JsonText& key(std::string_view name);
  // A name that stands in the source has nothing to escape.
  template <std::size_t size>
  JsonText& key(const char (&name)[size]) {
    static_assert(size < kMostPieceBytes);
    char* at = next_piece(size + 2);
    at[0] = '"';
    std::memcpy(at + 1, name, size - 1);
    at[size] = '"';
    at[size + 1] = ':';
    return written_to(at + size + 2, true);
  }
  JsonText& text(std::string_view value);
  template <typename Integer>
  JsonText& number(Integer value) {
    constexpr std::size_t kDigits = 20;
    char* at = next_piece(kDigits);
    return written_to(std::to_chars(at, at + kDigits, value).ptr, false);
  }
  JsonText& boolean(bool value) { return raw(value ? "true" : "false"); }
  JsonText& value(const Value& value);
  // Text that is JSON already.
  JsonText& raw(std::string_view json);

 private:
  static constexpr std::size_t kMostPieceBytes = 256;  // longer ones go to `out` at once

  void hand_over();
  [[gnu::always_inline]] char* room_for(std::size_t bytes) {
    if (static_cast<std::size_t>(std::end(gathered_) - at_) < bytes) hand_over();
    return at_;
  }
  // Behind the comma, where one belongs.
  [[gnu::always_inline]] char* next_piece(std::size_t bytes) {
    char* at = room_for(bytes + 1);
    const std::size_t comma = first_ ? 0 : 1;
    *at = ',';
    return at + comma;
  }
  JsonText& written_to(char* end, bool first_follows) {
    at_ = end;
    first_ = first_follows;
    return *this;
  }
  // For a piece that is appended there.
  std::string& out_for_piece();

  std::string& out_;
  char gathered_[8 * kMostPieceBytes];
  char* at_ = gathered_;
  std::size_t depth_ = 0;
  bool first_ = true;
};

}  // namespace ez
