#include "worker/calls/server_calls.h"

#include "base/json.h"

namespace ez::agents {

Result<Value> ServerCalls::call(const std::string& target, const Value& body, const Cancellation& cancel) {
  http::ClientRequest request;
  request.method = body.is_null() ? http::Method::kGet : http::Method::kPost;
  request.target = target;
  if (!body.is_null()) request.body = to_json(body);
  request.timeout = std::chrono::seconds(30);
  request.cancellation = &cancel;
  EZ_ASSIGN(const http::ClientAnswer answer, client_->send(request));
  return answer.body.empty() ? Value() : parse_json(answer.body);
}

}  // namespace ez::agents
