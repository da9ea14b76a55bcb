#include "kube/client.h"

#include "base/json.h"

namespace ez::kube {
namespace {

constexpr JsonLimits kApiAnswerLimits{64 * 1024 * 1024, 256, 10'000'000};
constexpr int kWatchSeconds = 120;

Error api_server_error(std::int64_t status, const Value& body) {
  const Code code = status == 404                    ? Code::EndpointNotFound
                    : status == 409 || status == 410 ? Code::WrongState
                                                     : Code::KubernetesFailed;
  return Error(code, body.string_or("message", "the API server answered " + std::to_string(status)),
               info(Code::KubernetesFailed).hint);
}

Result<Value> api_server_answer(const http::ClientAnswer& answer) {
  auto body = parse_json(answer.body, kApiAnswerLimits);
  if (answer.status >= 300) return api_server_error(answer.status, body.ok() ? *body : Value());
  return body;
}

http::ClientRequest request_for(const std::string& path) {
  http::ClientRequest request;
  request.target = path;
  request.any_status = true;
  return request;
}

}  // namespace

Result<std::unique_ptr<Client>> Client::open(const Connection& connection, std::chrono::milliseconds timeout,
                                             std::function<bool()> may_write) {
  std::unique_ptr<Client> client(new Client(timeout));
  client->may_write_ = std::move(may_write);
  EZ_ASSIGN(client->http_, http::Client::create(connection.client));
  return client;
}

Result<Value> Client::send(http::Method method, const std::string& path, const Value& body,
                           const char* type) {
  if (method != http::Method::kGet && may_write_ && !may_write_())
    return Error(Code::NotLeader, "this operator does not hold the lease");
  http::ClientRequest request = request_for(path);
  request.method = method;
  request.content_type = type;
  if (!body.is_null()) request.body = to_json(body);
  EZ_ASSIGN(CallGuard::Call call, guard_.begin());
  request.timeout = call.timeout();
  const auto answer = http_->send(request);
  call.end_http(answer);
  if (!answer.ok()) return answer.error();
  return api_server_answer(*answer);
}

Result<Value> Client::get(const std::string& path) { return send(http::Method::kGet, path, {}); }

Result<Value> Client::create(const Kind& kind, const Value& object) {
  return send(http::Method::kPost, kind.path(namespace_of(object)), object);
}

Result<Value> Client::replace(const Kind& kind, const Value& object) {
  return send(http::Method::kPut, kind.path_of(object), object);
}

Result<Value> Client::apply(const Kind& kind, const Value& object, const std::string& subresource) {
  return send(http::Method::kPatch,
              kind.path_of(object) + subresource + "?force=true&fieldManager=" + kOperatorName, object,
              "application/apply-patch+yaml");
}

Result<Value> Client::merge(const std::string& path, const Value& patch) {
  return send(http::Method::kPatch, path, patch, "application/merge-patch+json");
}

Result<Value> Client::remove(const std::string& path, const Value& options) {
  auto removed = send(http::Method::kDelete, path, options);
  if (is_not_found(removed)) return Value();
  return removed;
}

Status Client::watch(const std::string& path, const std::function<void(const Value&)>& on_event) {
  http::ClientRequest request = request_for(
      path + "&watch=true&allowWatchBookmarks=true&timeoutSeconds=" + std::to_string(kWatchSeconds));
  request.idle_timeout = std::chrono::seconds(kWatchSeconds + 10);
  std::string pending;
  const auto take = [&](std::string_view piece) -> Status {
    for (std::size_t end = piece.find('\n'); end != std::string_view::npos; end = piece.find('\n')) {
      EZ_ASSIGN(const Value event, parse_json(pending.append(piece.substr(0, end)), kApiAnswerLimits));
      pending.clear();
      piece.remove_prefix(end + 1);
      if (event.string_or("type", "") == "ERROR")
        return api_server_error(at(event, "object").int_or("code", 500), at(event, "object"));
      on_event(event);
    }
    if (pending.append(piece).size() > kApiAnswerLimits.max_bytes)
      return Error(Code::PayloadTooLarge, "an event of a watch does not end");
    return {};
  };
  Status status;
  request.sink = [&](std::string_view piece) { return (status = take(piece)).ok(); };
  EZ_ASSIGN(const http::ClientAnswer answer, http_->send(request));
  if (answer.status >= 300) return api_server_answer(answer).error();
  return status;
}

}  // namespace ez::kube
