#include "worker/link/secrets_over_http.h"

#include "base/json.h"

namespace ez::agents {
namespace {

class HttpSecrets final : public agents::SecretPort {
 public:
  explicit HttpSecrets(std::unique_ptr<http::Client> client) : client_(std::move(client)) {}

  Result<Value> fetch(const protocol::WorkItem& item, const Cancellation& cancel) override {
    http::ClientRequest request;
    request.method = http::Method::kPost;
    request.target = "/v1/work/secrets";
    request.body = to_json(Value::Map{{"key", item.secrets_key}});
    request.timeout = std::chrono::minutes(1);
    request.cancellation = &cancel;
    EZ_ASSIGN(const http::ClientAnswer answer, client_->send(request));
    const auto body = parse_json(answer.body);
    const Value* found = body.ok() ? body->find("secrets") : nullptr;
    if (found == nullptr) return Error(Code::ServerUnreachable, "the server's answer has no secrets");
    return *found;
  }

 private:
  const std::unique_ptr<http::Client> client_;
};

}  // namespace

Result<std::unique_ptr<agents::SecretPort>> secrets_over_http(http::ClientOptions options) {
  EZ_ASSIGN(auto client, http::Client::create(std::move(options)));
  return std::unique_ptr<agents::SecretPort>(std::make_unique<HttpSecrets>(std::move(client)));
}

}  // namespace ez::agents
