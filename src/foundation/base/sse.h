// Server-sent events (WHATWG HTML, section 9.2): their text, written and read. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez {

struct SseEvent {
  std::string_view id;     // written: empty means no id line; read: the last id that the stream has named
  std::string_view event;  // empty: none was named, which means "message"
  std::string_view data;   // may have several lines
  [[nodiscard]] std::string_view name() const { return event.empty() ? "message" : event; }
};

// Appends the wire form. Line ends inside data become several data lines; control characters in id and event
// are left out.
void append_sse(std::string& out, const SseEvent& event);

// Reads a stream from bytes in any pieces. Not thread-safe.
class SseReader {
 public:
  static constexpr std::size_t kMaxEventBytes = 8 * 1024 * 1024;
  static constexpr std::size_t kMaxIdBytes = 1'000;  // longer ones are passed over
  static constexpr std::chrono::milliseconds kLongestRetry{30'000};

  // `too_large` is the error of an event that is longer than max_event_bytes.
  explicit SseReader(std::size_t max_event_bytes = kMaxEventBytes, Code too_large = Code::PayloadTooLarge)
      : max_event_bytes_(max_event_bytes), too_large_(too_large) {}

  // Takes bytes from the front of `bytes` until an event is complete: true, and `event` is valid until the
  // next call. False: all bytes were taken and no event is complete. After an error the reader is finished.
  [[nodiscard]] Result<bool> next(std::string_view& bytes, SseEvent& event);

  // The same for all events in `bytes`: `on_event(const SseEvent&)` returns whether it wants more, and so
  // does this.
  template <typename OnEvent>
  [[nodiscard]] Result<bool> feed(std::string_view bytes, OnEvent on_event) {
    SseEvent event;
    while (true) {
      const Result<bool> complete = next(bytes, event);
      if (!complete.ok()) return complete.error();
      if (!*complete) return true;
      if (!on_event(event)) return false;
    }
  }

  // A new connection begins: an unfinished event is forgotten, the last id stays.
  void restart();
  // Of the last event that was complete, data or not. Where a new connection goes on.
  [[nodiscard]] const std::string& last_id() const { return last_id_; }
  void set_last_id(std::string id);
  // What the server asked clients to wait before they come back; at most kLongestRetry.
  [[nodiscard]] std::optional<std::chrono::milliseconds> retry() const { return retry_; }
  // Whether the stream ended in the middle of an event.
  [[nodiscard]] bool partial() const { return !line_.empty() || (has_data_ && !delivered_); }

 private:
  [[nodiscard]] bool take_line(std::string_view line);  // true: an event with data is complete
  std::size_t max_event_bytes_;
  Code too_large_;
  std::string line_, event_, data_;
  std::string last_id_, next_id_;  // the latter counts when its event is complete
  std::optional<std::chrono::milliseconds> retry_;
  bool has_data_ = false, delivered_ = false, after_cr_ = false, at_start_ = true;
};

}  // namespace ez
