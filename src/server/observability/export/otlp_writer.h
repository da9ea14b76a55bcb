// Writes a message of OTLP in either of its encodings: each field is given with its number and its JSON name.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>
#include "base/trace_context.h"

namespace ez::observability {

enum class Encoding : std::uint8_t { kProtobuf, kJson };

class OtlpWriter {
 public:
  struct Field {
    std::uint8_t number;    // below 16
    std::string_view name;  // empty: an item of a list
  };

  explicit OtlpWriter(Encoding encoding) : json_(encoding == Encoding::kJson), out_(json_ ? "{" : "") {}

  // A message, until end().
  void begin(Field field);
  void end();
  void begin_list(std::string_view name);
  void end_list();

  void text(Field field, std::string_view value);
  void flag(Field field, bool value);
  void choice(Field field, int value);
  void integer(Field field, std::int64_t value);
  void fixed(Field field, std::uint64_t value);
  void real(Field field, double value);
  void span_id(Field field, std::uint64_t id);
  void trace_id(Field field, TraceId id);

  [[nodiscard]] std::string take();

 private:
  enum Wire : std::uint8_t { kVarint = 0, kFixed64 = 1, kBytes = 2 };
  void key(Field field, Wire wire);

  const bool json_;
  std::string out_;
  std::vector<std::size_t> open_;  // where the lengths of unfinished messages go
};

}  // namespace ez::observability
