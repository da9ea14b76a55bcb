// /mcp: the Streamable HTTP transport of the MCP server (docs/start/your-agent.md).
#include <algorithm>
#include <condition_variable>

#include "api/mcp_backend.h"
#include "api/mcp_calls.h"
#include "api/mcp_headers.h"
#include "api/oauth.h"
#include "base/json.h"
#include "base/value_members.h"
#include "http/sse.h"
#include "mcp/server.h"
#include "security/calling_agent.h"

namespace ez::api {
namespace {

// Plain JSON, until there is progress to tell or a wait that needs heartbeats. One thread at a time.
class McpReply {
 public:
  McpReply(const Request& request, Responder responder, std::stop_source stop)
      : responder_(std::move(responder)),
        stop_(std::move(stop)),
        may_stream_(request.accepts("text/event-stream")) {
    responder_.on_disconnect([source = stop_]() mutable { source.request_stop(); });
  }

  // Progress that a slow client has no room for is left out.
  void notify(const Value& notification) {
    if (stream()) (void)events_.try_send({"", "message", to_json(notification)});
  }

  bool pause(std::chrono::milliseconds duration) {
    stream();
    std::unique_lock lock(pausing_);
    std::condition_variable_any().wait_for(lock, stop_.get_token(), duration, [] { return false; });
    return !stop_.stop_requested();
  }

  void respond(const Value& message, const std::optional<Value>& response) {
    if (response) return send(mcp_status(message, *response), *response);
    if (!responder_.completed()) responder_.empty(202);
  }

  void refuse(const Value& message, const Error& error) {
    responder_.header("Retry-After", "1");
    send(503, mcp::error_response(member_at(message, "id"), mcp::kInternalError,
                                  error.message() + ". " + std::string(error.hint())));
  }

  // A cancelled request gets no response.
  void abandon() {
    if (!stream()) responder_.empty(202);
  }

 private:
  bool stream() {
    if (may_stream_ && !responder_.completed()) {
      responder_.header("X-Accel-Buffering", "no");
      events_ = http::EventStream(std::move(responder_), mcp::kMaxMessageBytes);
      events_.on_closed([source = stop_]() mutable { source.request_stop(); });
    }
    return may_stream_;
  }

  void send(int status, const Value& response) {
    if (responder_.completed()) {
      (void)events_.send({"", "message", to_json(response)});
    } else {
      responder_.json(status, to_json(response));
    }
  }

  Responder responder_;
  http::EventStream events_;
  std::stop_source stop_;
  std::mutex pausing_;
  const bool may_stream_;
};

bool is_mcp_wait(const Value& message) {
  if (message.is_list()) return std::ranges::any_of(message.as_list(), is_mcp_wait);
  const std::string_view tool = member_at(message, "params").string_or("name", "");
  return message.string_or("method", "") == "tasks/result" || tool == "wait" || tool == "review";
}

// Empty without a session: the request ids of two clients may be equal.
std::string mcp_call_key(const Request& request, const Value& id) {
  const auto session = request.headers.find("mcp-session-id");
  return session ? std::string(*session) + " " + to_json(id) : "";
}

void run_mcp_message(Context& context, const Request& request, Value parsed, Responder responder) {
  const auto message = std::make_shared<const Value>(std::move(parsed));
  const std::stop_source stop;
  const auto reply = std::make_shared<McpReply>(request, std::move(responder), stop);
  const auto backend = std::make_shared<McpBackend>(
      context, request, mcp_client_name(request.headers, *message), stop.get_token());
  mcp::Exchange exchange;
  exchange.backend = backend.get();
  exchange.tasks = &context.mcp_calls->tasks();
  exchange.version = context.services.version;
  exchange.revision = request.headers.find("mcp-protocol-version").value_or("");
  exchange.console_url = issuer_of(context, request);
  exchange.notify = std::bind_front(&McpReply::notify, reply);
  exchange.pause = std::bind_front(&McpReply::pause, reply);
  if (!mcp::may_block(*message)) return reply->respond(*message, mcp::handle(*message, exchange));
  McpCalls& calls = *context.mcp_calls;
  const auto work = [&calls, message, exchange, backend, reply, stop] {
    const std::optional<Value> response = mcp::handle(*message, exchange);
    if (!stop.stop_requested()) return reply->respond(*message, response);
    if (!calls.stopping()) return reply->abandon();
    reply->refuse(*message, Error(Code::ShuttingDown, "the server is stopping",
                                  "Runs go on when it is back. Call the status tool then."));
  };
  const Status started = calls.start(
      {request.principal->id, mcp_call_key(request, member_at(*message, "id")), is_mcp_wait(*message), stop},
      work);
  if (!started.ok()) reply->refuse(*message, started.error());
}

void post_mcp_message(Context& context, const Request& request, Responder responder) {
  Result<Value> message = mcp::parse_message(request.body);
  const std::optional<Value> refusal =
      message.ok() ? mcp_header_error(request.headers, *message) : mcp::parse_failure(message.error());
  if (refusal) {
    responder.json(400, to_json(*refusal));
    return;
  }
  const std::string_view method = message->string_or("method", "");
  if (method == "initialize") responder.header("Mcp-Session-Id", new_mcp_session_id(*message));
  if (method == "notifications/cancelled")
    context.mcp_calls->cancel(request.principal->id,
                              mcp_call_key(request, rpc_parameter(*message, "requestId")));
  run_mcp_message(context, request, std::move(*message), std::move(responder));
}

}  // namespace

void Api::add_mcp_routes(Router& router) {
  Context& context = *context_;
  context.mcp_calls = std::make_shared<McpCalls>();
  Route route;
  route.method = Method::kPost;
  route.pattern = security::kMcpPath;
  route.permission = security::Permission::kSelf;  // each call of the API by a tool is authorized by itself
  route.summary = "The MCP server";
  route.body_limit = mcp::kMaxMessageBytes;
  route.challenge = std::bind_front(oauth_challenge, std::cref(context));
  route.handler = std::bind_front(post_mcp_message, std::ref(context));
  router.add(route);
  route.method = Method::kGet;  // some clients ask for the challenge this way
  route.handler = [](Request&, Responder responder) {
    responder.header("Allow", "POST").problem(Error(Code::MethodNotAllowed, "send MCP messages with POST"));
  };
  router.add(std::move(route));
  add_oauth_routes(router, context);
}

}  // namespace ez::api
