// How the messages of this module are declared: once, by a function
//
//   template <typename Io, Is<TaskResult> Message>
//   void describe(Io& io, Message& message) {
//     io.line("branch", message.branch, kMaxRefBytes);
//   }
//
// that both a JsonReader (protocol/json_reader.h) and a JsonWriter (protocol/json_writer.h) follow. Its
// methods name a field, the member that has it, and its bounds; what has none is bounded by the message.
// Unknown fields are ignored, because the other side may be newer, and one that is null is one that is
// absent.
#pragma once

#include <concepts>
#include <string>
#include <type_traits>
#include <utility>

namespace ez::protocol {

// The message, to be read or to be written.
template <typename Given, typename Message>
concept Is = std::same_as<std::remove_const_t<Given>, Message>;

// What is written for a field without content: an empty text, the number 0, false, null.
enum class Unset { kLeftOut, kNull, kWritten };

// A text that is null when there is none, which is not the same as an empty one to those who look at the
// JSON. It reads like any other text.
class OptionalText : public std::string {
 public:
  OptionalText() = default;
  OptionalText(std::string text) : std::string(std::move(text)), given_(true) {}  // NOLINT: as for a string
  OptionalText(const char* text) : std::string(text), given_(true) {}             // NOLINT

  [[nodiscard]] bool given() const { return given_ || !empty(); }

 private:
  bool given_ = false;
};

}  // namespace ez::protocol
