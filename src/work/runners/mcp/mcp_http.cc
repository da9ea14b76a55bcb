#include "runners/mcp/mcp_http.h"

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <optional>

#include "base/call_guard.h"
#include "base/json.h"
#include "base/shortened.h"
#include "base/sse.h"
#include "http/url.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;
constexpr milliseconds kFarewell{3'000};
constexpr milliseconds kDefaultReturn{1'000};  // to a stream whose server does not say how long to wait
constexpr int kMaxReturns = 10;
constexpr JsonLimits kLimits{kMaxMcpMessage, 64, 200'000};

bool has_authorization(const McpServer& server) {
  return std::any_of(server.headers.begin(), server.headers.end(), [](const auto& header) {
    constexpr std::string_view kName = "authorization";
    return header.first.size() == kName.size() &&
           std::equal(kName.begin(), kName.end(), header.first.begin(),
                      [](char a, char b) { return a == (b >= 'A' && b <= 'Z' ? b - 'A' + 'a' : b); });
  });
}

// Host and port: each task has a name of its own for a server, and the rest of the address may hold a key.
std::string shown_mcp_address(const McpServer& server) {
  const std::string_view url = server.url;
  const auto address =
      http::parse_server_address(url.substr(0, url.find_first_of("/?#", url.find("://") + 3)));
  return address.ok() ? address->authority() : server.name;
}

// Errors of calls over TLS begin with the address, whose path is not for those who read `ez health`.
void end_mcp_call(CallGuard::Call& place, const McpServer& server, const Result<http::WebAnswer>& answer) {
  const std::string address = server.url.substr(0, server.url.find('?')) + ": ";
  if (answer.ok() || !answer.error().message().starts_with(address)) return place.end_http(answer);
  const Error& error = answer.error();
  place.end_http(Result<http::WebAnswer>(Error(error.code(), error.message().substr(address.size()))));
}

// One for all attempts of this worker that call that address.
std::shared_ptr<CallGuard> guard_of_mcp_server(const McpServer& server) {
  constexpr std::size_t kKeptGuards = 256;
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<CallGuard>> guards;
  const std::lock_guard lock(mutex);
  if (guards.size() >= kKeptGuards && !guards.contains(server.url))
    std::erase_if(guards, [](const auto& entry) { return entry.second.use_count() == 1; });
  std::shared_ptr<CallGuard>& guard = guards[server.url];
  if (!guard) guard = std::make_shared<CallGuard>(CallGuardOptions{"mcp", shown_mcp_address(server), 256});
  return guard;
}

}  // namespace

McpHttp::McpHttp(http::Web& web, const McpServer& server, const McpSignIns* sign_ins)
    : web_(web), server_(server), sign_ins_(has_authorization(server) ? nullptr : sign_ins) {}

Result<bool> McpHttp::renew_token() {
  if (sign_ins_ == nullptr) return false;
  EZ_ASSIGN(std::string next, sign_ins_->token(web_, server_.url, token_));
  token_ = std::move(next);
  return !token_.empty();
}

void McpHttp::add_token(http::WebRequest& request) const {
  if (!token_.empty()) request.headers.emplace_back("Authorization", "Bearer " + token_);
}

http::WebRequest McpHttp::request_of(const McpCall& call, const Value& message) const {
  http::WebRequest request;
  request.url = server_.url;
  request.headers = server_.headers;
  request.headers.emplace_back("Accept", "application/json, text/event-stream");
  request.headers.insert(request.headers.end(), call.headers.begin(), call.headers.end());
  if (!session_.empty()) request.headers.emplace_back("Mcp-Session-Id", session_);
  add_token(request);
  request.body = to_json(message);
  request.timeout = call.timeout;
  request.idle_timeout = call.timeout;
  request.max_answer_bytes = kMaxMcpMessage;
  request.cancel = call.cancel;
  return request;
}

// The answer to one request, from as many connections as it takes.
class McpHttp::Listener {
 public:
  Listener(McpHttp& http, const McpCall& call)
      : http_(http),
        call_(call),
        id_(to_json(*call.message.find("id"))),
        until_(Steady::now() + call.timeout),
        where_("the MCP server " + http.server_.name),
        events_(kMaxMcpMessage) {}

  Result<Value> run() {
    auto answer = send(http_.request_of(call_, call_.message));
    // The first call goes without a token: most servers want none.
    for (int i = 0; i < 2 && answer.ok() && answer->status == 401; ++i) {
      EZ_ASSIGN(const bool renewed, http_.renew_token());
      if (!renewed) break;
      answer = send(http_.request_of(call_, call_.message));
    }
    for (int i = 0; i < kMaxReturns && may_return(answer); ++i) {
      const auto pause = events_.retry().value_or(kDefaultReturn);
      const auto left = std::chrono::ceil<milliseconds>(until_ - Steady::now());
      pollfd cancelled{call_.cancel != nullptr ? call_.cancel->fd() : -1, POLLIN, 0};
      if (pause >= left || ::poll(&cancelled, 1, static_cast<int>(pause.count())) > 0) break;
      http::WebRequest again = http_.request_of(call_, Value());
      again.method = "GET";
      again.body.clear();
      again.headers.emplace_back("Last-Event-ID", events_.last_id());
      answer = send(std::move(again));
    }
    return result_of(answer);
  }

 private:
  Result<http::WebAnswer> send(http::WebRequest request) {
    const auto left = std::chrono::ceil<milliseconds>(until_ - Steady::now());
    request.timeout = std::max(left, milliseconds(1));
    request.idle_timeout = request.timeout;
    request.sink = [this](std::string_view piece) { return feed(piece); };
    const std::shared_ptr<CallGuard> guard = guard_of_mcp_server(http_.server_);
    EZ_ASSIGN(CallGuard::Call place, guard->begin());
    auto answer = http_.web_.send(request);
    const bool slow_tool = late() && call_.message.string_or("method", "") == "tools/call";
    if (kind_ == Kind::kStream) {
      place.succeeded();      // a stream may end early and be taken up again
    } else if (!slow_tool) {  // that is no fault of the server
      end_mcp_call(place, http_.server_, answer);
    }
    return answer;
  }

  // A stream of an older revision that ended before the response may be taken up again.
  [[nodiscard]] bool may_return(const Result<http::WebAnswer>& answer) const {
    const bool is_older = std::none_of(call_.headers.begin(), call_.headers.end(),
                                       [](const auto& header) { return header.first == "Mcp-Method"; });
    const bool cancelled = call_.cancel != nullptr && call_.cancel->cancelled();
    return is_older && !cancelled && !response_ && !broken_ && kind_ == Kind::kStream && !late() &&
           !events_.last_id().empty() && (!answer.ok() || answer->status < 400);
  }

  [[nodiscard]] bool late() const { return Steady::now() >= until_; }

  bool feed(std::string_view piece) {
    if (late()) return false;
    // The first byte says it: an object, or the field of an event.
    if (kind_ == Kind::kUnknown) {
      const std::size_t first = piece.find_first_not_of(" \t\r\n");
      if (first == std::string_view::npos) return true;
      kind_ = piece[first] == '{' ? Kind::kObject : Kind::kStream;
    }
    if (kind_ == Kind::kObject) {
      text_.append(piece);
      if (text_.size() > kMaxMcpMessage)
        broken_ = Error(Code::McpFailed, where_ + " sent too large a message");
      return !broken_.has_value();
    }
    auto more = events_.feed(piece, [this](const SseEvent& event) { return take(event); });
    if (!more.ok()) broken_ = Error(Code::McpFailed, where_ + ": " + more.error().message());
    return more.ok() && *more;
  }

  bool take(const SseEvent& event) {
    if (event.name() != "message" || event.data.empty()) return true;
    auto message = parse_json(event.data, kLimits);
    if (!message.ok() || !message->is_map()) {
      broken_ = Error(Code::McpFailed, where_ + " sent an event that is no message");
      return false;
    }
    const Value* own = message->find("id");
    if (message->find("method") != nullptr) {
      if (own == nullptr || own->is_null()) return true;
      // Older servers ask on the stream; the answer is a POST of its own.
      McpCall answer = call_;
      answer.timeout = kFarewell;
      [[maybe_unused]] const auto sent =
          http_.web_.send(http_.request_of(answer, answer_to_server(*message)));
      return true;
    }
    if (own == nullptr || to_json(*own) != id_) return true;
    response_ = std::move(*message);
    return false;
  }

  Result<Value> result_of(const Result<http::WebAnswer>& answer) {
    const bool begins = call_.message.string_or("method", "") == "initialize";
    if (response_) {
      if (begins && answer.ok()) http_.take_session(*answer);
      return std::move(*response_);
    }
    if (call_.cancel != nullptr && call_.cancel->cancelled()) return Error(Code::TaskCancelled, "cancelled");
    if (broken_) return *broken_;
    if (late()) {
      return Error(kMcpTimedOut,
                   where_ + " did not answer within " + std::to_string(call_.timeout.count()) + " ms");
    }
    if (!answer.ok()) return Error(Code::McpFailed, where_ + ": " + answer.error().message());
    const std::string& text = answer->status >= 400 ? answer->body : text_;
    if (answer->status == 401) return wants_sign_in();
    if (has_forgotten(*answer)) return Error(kMcpForgotten, where_ + " has forgotten the session");
    auto message = parse_json(text, kLimits);
    const bool is_message = message.ok() && message->is_map() && message->string_or("jsonrpc", "") == "2.0" &&
                            (message->find("error") != nullptr || message->find("result") != nullptr);
    if (is_message) {
      if (begins) http_.take_session(*answer);
      return std::move(*message);
    }
    if (answer->status >= 400) {
      return Error(kMcpRefused,
                   where_ + " answered " + std::to_string(answer->status) + ": " + shortened(text, 300));
    }
    if (kind_ == Kind::kObject)
      return Error(Code::McpFailed, where_ + " sent an answer that is no message: " + shortened(text, 300));
    return Error(Code::McpFailed, where_ + " ended its answer without a response");
  }

  [[nodiscard]] Error wants_sign_in() const {
    return Error(Code::SignInMissing, where_ +
                                          (http_.token_.empty() ? " wants somebody to be signed in"
                                                                : " refuses the token that there is") +
                                          ": `ez mcp login " + http_.server_.url + "` where the worker runs");
  }

  // 404 by the specification; some say 400 and name the session.
  [[nodiscard]] bool has_forgotten(const http::WebAnswer& answer) const {
    if (http_.session_.empty()) return false;
    return answer.status == 404 ||
           (answer.status == 400 && (answer.body.find("session") != std::string::npos ||
                                     answer.body.find("Session") != std::string::npos));
  }

  enum class Kind { kUnknown, kObject, kStream };
  McpHttp& http_;
  const McpCall& call_;
  const std::string id_;
  const Steady::time_point until_;
  const std::string where_;
  SseReader events_;
  Kind kind_ = Kind::kUnknown;
  std::string text_;  // of an answer that is one object
  std::optional<Value> response_;
  std::optional<Error> broken_;
};

Result<Value> McpHttp::call(const McpCall& call) { return Listener(*this, call).run(); }

void McpHttp::take_session(const http::WebAnswer& answer) {
  session_ = http::find_header(answer.headers, "Mcp-Session-Id").value_or("");
  if (session_.size() > 1'000) session_.clear();
}

Status McpHttp::notify(const McpCall& call) {
  for (const auto& [name, value] : call.headers) {
    if (name == "MCP-Protocol-Version") session_version_ = value;
  }
  const std::shared_ptr<CallGuard> guard = guard_of_mcp_server(server_);
  auto place = guard->begin();
  if (!place.ok()) return Error(Code::McpFailed, place.error().message());
  const auto answer = web_.send(request_of(call, call.message));
  end_mcp_call(*place, server_, answer);
  if (!answer.ok())
    return Error(Code::McpFailed, "the MCP server " + server_.name + ": " + answer.error().message());
  if (answer->status >= 400)
    return Error(kMcpRefused,
                 "the MCP server " + server_.name + " answered " + std::to_string(answer->status));
  return {};
}

void McpHttp::close() {
  if (session_.empty()) return;
  http::WebRequest request;
  request.method = "DELETE";
  request.url = server_.url;
  request.headers = server_.headers;
  request.headers.emplace_back("Mcp-Session-Id", session_);
  add_token(request);
  if (!session_version_.empty()) request.headers.emplace_back("MCP-Protocol-Version", session_version_);
  request.timeout = kFarewell;
  session_.clear();
  [[maybe_unused]] const auto gone = web_.send(request);  // 405: the server ends sessions by itself
}

}  // namespace ez::agents
