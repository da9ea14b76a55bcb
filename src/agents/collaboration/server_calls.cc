#include "agents/collaboration/server_calls.h"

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

const Value& member_at(const Value& map, std::string_view key) {
  static const Value none;
  const Value* found = map.find(key);
  return found != nullptr ? *found : none;
}

const Value::List& list_at(const Value& map, std::string_view key) {
  static const Value::List none;
  const Value& found = member_at(map, key);
  return found.is_list() ? found.as_list() : none;
}

}  // namespace ez::agents
