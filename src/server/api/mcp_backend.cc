#include "api/mcp_backend.h"

#include <condition_variable>

#include "base/json.h"

namespace ez::api {
namespace {

constexpr std::chrono::minutes kInnerCallTimeout{10};  // a start may have to fetch its repository

struct InnerOutcome {
  std::mutex mutex;
  std::condition_variable_any arrived;
  std::optional<Result<std::string>> body;
};

}  // namespace

McpBackend::McpBackend(Context& context, const Request& request, std::string client, std::stop_token stop)
    : context_(context), client_(std::move(client)), stop_(std::move(stop)) {
  http::Gate::remember(request, admission_);
}

Result<Value> McpBackend::get(const std::string& target) { return send(Method::kGet, target, ""); }

Result<Value> McpBackend::post(const std::string& target, const Value& body) {
  return send(Method::kPost, target, to_json(body));
}

Result<Value> McpBackend::send(Method method, const std::string& target, std::string body) {
  if (stop_.stop_requested()) return Error(Code::CallCancelled, "the call was cancelled");
  const auto outcome = std::make_shared<InnerOutcome>();
  const auto keep = [outcome](Result<std::string> answer) {
    const std::lock_guard keeping(outcome->mutex);
    outcome->body.emplace(std::move(answer));
    outcome->arrived.notify_one();
  };
  std::unique_lock serving(context_.server_mutex);
  if (context_.server == nullptr) return Error(Code::ShuttingDown, "the server is starting or stopping");
  const http::InnerCall call(*context_.server, {admission_, client_, method, target, std::move(body)}, keep);
  serving.unlock();
  std::unique_lock lock(outcome->mutex);
  outcome->arrived.wait_for(lock, stop_, kInnerCallTimeout, [&] { return outcome->body.has_value(); });
  if (!outcome->body)
    return Error(stop_.stop_requested() ? Code::CallCancelled : Code::OutcomeUnknown,
                 target + " has not answered");
  EZ_ASSIGN(const std::string text, std::move(*outcome->body));
  return parse_json(text);
}

}  // namespace ez::api
