#include "http/sse.h"

namespace ez::http {
namespace {

constexpr std::string_view kHeartbeat = ": still here\n\n";
constexpr std::string_view kTooSlow = ": too slow; come back with Last-Event-ID\n\n";

StreamOptions stream_options(std::size_t buffer_bytes) {
  StreamOptions options;
  options.buffer_bytes = buffer_bytes;
  options.heartbeat = kHeartbeat;
  return options;
}

}  // namespace

EventStream::EventStream(Responder responder, std::size_t buffer_bytes)
    : stream_(responder.begin_stream("text/event-stream", stream_options(buffer_bytes))) {}

bool EventStream::try_send(const SseEvent& event) {
  std::string text;
  append_sse(text, event);
  return stream_.send(text);
}

bool EventStream::send(const SseEvent& event) {
  if (try_send(event)) return true;
  (void)stream_.send_last(kTooSlow);
  stream_.close();
  return false;
}

void EventStream::close() { stream_.close(); }

std::optional<std::string> last_event_id(const Request& request) {
  if (const auto header = request.headers.find("last-event-id"); header) return std::string(*header);
  if (const std::string* parameter = request.query.find("last_event_id"); parameter != nullptr)
    return *parameter;
  return std::nullopt;
}

}  // namespace ez::http
