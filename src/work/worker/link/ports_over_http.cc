#include "worker/link/ports_over_http.h"

#include "base/json.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMostAgentsOfAttempt = 16;  // voters, for example

class HttpPorts final : public SecretPort, public KnowledgePort, public ConversationPort {
 public:
  explicit HttpPorts(std::unique_ptr<http::Client> client) : client_(std::move(client)) {}

  Result<Value> fetch(const protocol::WorkItem& item, const Cancellation& cancel) override {
    const Value key = Value::Map{{"key", item.secrets_key}};
    EZ_ASSIGN(const auto answer, post("/v1/work/secrets", key, cancel, std::chrono::minutes(1)));
    const Value body = parsed_or_null(answer.body);
    if (const Value* found = body.find("secrets")) return *found;
    return Error(Code::ServerUnreachable, "the server's answer has no secrets");
  }

  Result<Value> ask(const Value& question, const Cancellation& cancel) override {
    EZ_ASSIGN(const auto answer, post("/v1/work/knowledge", question, cancel));
    return parse_json(answer.body);
  }

  Result<Value> exchange(const Value& report, const Cancellation& cancel) override {
    EZ_ASSIGN(const auto answer, post("/v1/work/conversation", report, cancel));
    return parse_json(answer.body);
  }

 private:
  Result<http::ClientAnswer> post(const char* target, const Value& body, const Cancellation& cancel,
                                  std::chrono::seconds timeout = std::chrono::seconds(10)) {
    http::ClientRequest request;
    request.method = http::Method::kPost;
    request.target = target;
    request.body = to_json(body);
    request.timeout = timeout;
    request.cancellation = &cancel;
    return client_->send(request);
  }

  const std::unique_ptr<http::Client> client_;
};

template <typename Port>
Result<std::unique_ptr<Port>> port_over_http(http::ClientOptions options) {
  EZ_ASSIGN(auto client, http::Client::create(std::move(options)));
  return std::unique_ptr<Port>(std::make_unique<HttpPorts>(std::move(client)));
}

}  // namespace

Result<std::unique_ptr<SecretPort>> secrets_over_http(http::ClientOptions options) {
  return port_over_http<SecretPort>(std::move(options));
}

Result<std::unique_ptr<KnowledgePort>> knowledge_over_http(http::ClientOptions options) {
  return port_over_http<KnowledgePort>(std::move(options));
}

Result<std::unique_ptr<ConversationPort>> conversations_over_http(http::ClientOptions options,
                                                                  std::size_t attempts) {
  options.max_connections = attempts * kMostAgentsOfAttempt;
  return port_over_http<ConversationPort>(std::move(options));
}

}  // namespace ez::agents
