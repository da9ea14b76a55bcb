#include "http/sse_client.h"

namespace ez::http {

constexpr std::size_t kMaxEventBytes = 1024 * 1024;

Status follow_events(Client& client, const std::string& target, const FollowOptions& options,
                     const std::function<bool(const SseEvent&)>& on_event) {
  bool enough = false;
  int failures = 0;
  std::optional<Error> too_large;
  SseReader reader(kMaxEventBytes);
  reader.set_last_id(options.last_event_id);
  for (;;) {
    reader.restart();
    ClientRequest request;
    request.target = target;
    request.headers = {{"Accept", "text/event-stream"}};
    if (!reader.last_id().empty()) request.headers.emplace_back("Last-Event-ID", reader.last_id());
    request.idle_timeout = options.idle_timeout;
    request.cancellation = options.cancellation;
    request.sink = [&](std::string_view piece) {
      const Result<bool> fed = reader.feed(piece, [&](const SseEvent& event) {
        failures = 0;
        enough = !on_event(event);
        return !enough;
      });
      if (!fed.ok()) too_large = fed.error();
      return fed.ok() && *fed;
    };
    const Result<ClientAnswer> answer = client.send(request);
    if (enough || (answer.ok() && answer->status == 204)) return {};
    if (too_large) return *too_large;
    if (!answer.ok()) {
      if (!answer.error().retry() || ++failures >= options.max_failures) return answer.error();
    } else if (++failures >= options.max_failures) {
      return Error(Code::ServerUnreachable,
                   "the server ends the stream of " + target + " again and again without an event");
    }
    const auto wait = reader.retry().value_or(options.reconnect_wait);
    const Cancellation& own = client.cancellation();
    if ((options.cancellation != nullptr ? options.cancellation : &own)->wait_for(wait) || own.cancelled()) {
      return Error(Code::CallCancelled, "the call was broken off");
    }
  }
}

}  // namespace ez::http
