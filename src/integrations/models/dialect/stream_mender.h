// Answers on their way to a client of the provider's own dialect. Their bytes are handed on as they are, save
// what would mislead the client:
//
// - the chunk with usage of a Chat stream that only the gateway asked for: a client may read choices[0] of
//   every chunk, and that one has none;
// - an end that does not say that tools are to be called ("stop", "end_turn");
// - calls of tools that cannot be told apart by their index (call_splitter.h).
//
// Not thread-safe; holds at most one event of kMaxHeldBytes, and lets everything pass from the first event on
// that is larger.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "models/dialect/call_splitter.h"
#include "models/dialect/chat/chat.h"

namespace ez::models {

class StreamMender {
 public:
  static constexpr std::size_t kMaxHeldBytes = 1024 * 1024;

  StreamMender(Dialect dialect, bool hide_usage) : dialect_(dialect), hide_usage_(hide_usage) {}

  // Appends to `out` what of these bytes, and of those held back before, may go on.
  void pass(std::string_view bytes, std::string& out);
  // The stream has ended: appends what is left.
  void end(std::string& out);

 private:
  void event(std::string_view event, std::string& out);
  [[nodiscard]] bool mend_chat(Value& data);
  [[nodiscard]] bool mend_calls(Value& delta, bool at_end);

  const Dialect dialect_;
  const bool hide_usage_;
  std::string held_;
  CallSplitter splitter_;
  bool has_calls_ = false;
  bool open_ = false;  // an event was too large: nothing is looked at any more
};

// The same for an answer that is no stream; `answer` is what it was read as.
[[nodiscard]] std::string mended_answer(std::string body, const ChatAnswer& answer);

}  // namespace ez::models
