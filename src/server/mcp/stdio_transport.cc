#include "mcp/stdio_transport.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/ascii.h"
#include "base/json.h"
#include "base/stop_signals.h"
#include "base/value_members.h"
#include "http/url.h"
#include "mcp/server.h"

namespace ez::mcp {
namespace {

// Far above any valid call: an error reaches the model only if the request's id could be read.
constexpr std::size_t kMaxLineBytes = 32 << 20;
constexpr std::size_t kReadBytes = 64 << 10;
constexpr std::size_t kMaxRoots = 32;
constexpr std::chrono::seconds kRootsWait{10};
constexpr std::chrono::seconds kLastCallsWait{5};
constexpr std::chrono::seconds kIdleLook{5};

bool is_ready(int descriptor, short event, int timeout_ms) {
  pollfd polled{descriptor, event, 0};
  return ::poll(&polled, 1, timeout_ms) > 0;
}

}  // namespace

void StdioTransport::serve(const Exchange& exchange, const std::function<void()>& abort_calls) {
  StopSignals signals;
  std::string buffer(kReadBytes, '\0');
  while (!closing_ && signals.wait_for(kIdleLook, {STDIN_FILENO}) == 0) {
    if (!is_ready(STDIN_FILENO, POLLIN, 0)) continue;
    const ssize_t got = ::read(STDIN_FILENO, buffer.data(), buffer.size());
    if (got < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (got == 0) take_line(exchange);
    if (got <= 0) break;
    take_bytes({buffer.data(), static_cast<std::size_t>(got)}, exchange);
  }
  end_calls(abort_calls);
}

void StdioTransport::take_bytes(std::string_view bytes, const Exchange& exchange) {
  while (true) {
    const std::size_t end = bytes.find('\n');
    const std::string_view piece = bytes.substr(0, end);
    line_too_long_ = line_too_long_ || line_.size() + piece.size() > kMaxLineBytes;
    if (!line_too_long_) line_ += piece;
    if (end == std::string_view::npos) return;
    take_line(exchange);
    bytes.remove_prefix(end + 1);
  }
}

void StdioTransport::take_line(const Exchange& exchange) {
  const std::string line = std::exchange(line_, {});
  if (strip(line).empty() && !line_too_long_) return;
  const std::string_view too_large =
      "the message has more than 1 MiB; put long texts into a file of the repository";
  if (std::exchange(line_too_long_, false)) return send(error_response({}, kInvalidRequest, too_large));
  const Result<Value> message = parse_message(line, kMaxLineBytes);
  if (!message.ok()) return send(parse_failure(message.error()));
  if (line.size() > kMaxMessageBytes)
    return send(error_response(member_at(*message, "id"), kInvalidRequest, too_large));
  observe(*message);
  if (may_block(*message)) return begin_call(*message, exchange);
  if (const auto response = handle(*message, exchange)) send(*response);
}

void StdioTransport::observe(const Value& message) {
  const std::string_view method = message.string_or("method", "");
  const Value& params = member_at(message, "params");
  const std::lock_guard lock(mutex_);
  if (client_.empty()) client_ = client_name(message);
  if (method == "initialize") has_roots_ = member_at(member_at(params, "capabilities"), "roots").is_map();
  for (Call& call : calls_) {
    if (method == "notifications/cancelled" && call.id == member_at(params, "requestId"))
      call.cancellation.cancel();
  }
  if (const std::int64_t id = message.int_or("id", 0);
      method.empty() && id > roots_answered_ && id <= roots_asked_) {
    roots_answered_ = id;
    roots_ = list_at(member_at(message, "result"), "roots");
    changed_.notify_all();
  }
}

void StdioTransport::begin_call(const Value& message, const Exchange& shared) {
  {
    const std::lock_guard lock(mutex_);
    for (Call& earlier : calls_) {
      if (earlier.done) earlier.thread.join();
    }
    calls_.remove_if([](const Call& earlier) { return earlier.done; });
  }
  const Value& id = member_at(message, "id");
  if (calls_.size() == kMaxCalls)
    return send(error_response(id, kInternalError, "too many calls at once; try again when one has ended"));
  Call& call = calls_.emplace_back();
  call.id = id;
  call.thread = std::thread([this, &call, &shared, message] {
    Exchange exchange = shared;
    exchange.notify = [this](const Value& notification) { send(notification); };
    exchange.pause = [&call](std::chrono::milliseconds time) { return !call.cancellation.wait_for(time); };
    const auto response = handle(message, exchange);
    if (response && (closing_ || !call.cancellation.cancelled())) send(*response);
    const std::lock_guard lock(mutex_);
    call.done = true;
    changed_.notify_all();
  });
}

void StdioTransport::end_calls(const std::function<void()>& abort_calls) {
  std::unique_lock lock(mutex_);
  closing_ = true;
  changed_.notify_all();
  for (Call& call : calls_) call.cancellation.cancel();
  changed_.wait_for(lock, kLastCallsWait, [this] { return std::ranges::all_of(calls_, &Call::done); });
  lock.unlock();
  abort_calls();
  for (Call& call : calls_) call.thread.join();
  calls_.clear();
}

void StdioTransport::send(const Value& message) {
  const std::string line = to_json(message) + "\n";
  const std::lock_guard lock(output_mutex_);
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t written = ::write(STDOUT_FILENO, rest.data(), rest.size());
    if (written >= 0) {
      rest.remove_prefix(static_cast<std::size_t>(written));
    } else if (errno == EAGAIN || errno == EINTR) {
      is_ready(STDOUT_FILENO, POLLOUT, -1);
    } else {
      closing_ = true;
      return;
    }
  }
}

std::string StdioTransport::client() const {
  const std::lock_guard lock(mutex_);
  return client_.empty() ? "unknown" : client_;
}

std::vector<std::string> StdioTransport::roots() {
  std::unique_lock lock(mutex_);
  if (!has_roots_) return {};
  const std::int64_t id = ++roots_asked_;
  lock.unlock();
  send(Value::Map{{"jsonrpc", "2.0"}, {"id", id}, {"method", "roots/list"}});
  lock.lock();
  changed_.wait_for(lock, kRootsWait, [&] { return closing_ || roots_answered_ >= id; });
  std::vector<std::string> folders;
  for (const Value& root : roots_) {
    constexpr std::string_view kScheme = "file://";
    const std::string_view uri = root.string_or("uri", "");
    if (!uri.starts_with(kScheme) || folders.size() == kMaxRoots) continue;
    const std::string_view path = uri.substr(kScheme.size());
    if (path.starts_with('/'))
      folders.push_back(http::percent_decode(path, false).value_or(std::string(path)));
  }
  return folders;
}

}  // namespace ez::mcp
