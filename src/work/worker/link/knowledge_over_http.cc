#include "worker/link/knowledge_over_http.h"

#include "base/json.h"

namespace ez::agents {
namespace {

class HttpKnowledge final : public agents::KnowledgePort {
 public:
  explicit HttpKnowledge(std::unique_ptr<http::Client> client) : client_(std::move(client)) {}

  Result<Value> ask(const Value& question, const Cancellation& cancel) override {
    http::ClientRequest request;
    request.method = http::Method::kPost;
    request.target = "/v1/work/knowledge";
    request.body = to_json(question);
    request.timeout = std::chrono::seconds(10);
    request.cancellation = &cancel;
    EZ_ASSIGN(const http::ClientAnswer answer, client_->send(request));
    return parse_json(answer.body);
  }

 private:
  const std::unique_ptr<http::Client> client_;
};

}  // namespace

Result<std::unique_ptr<agents::KnowledgePort>> knowledge_over_http(http::ClientOptions options) {
  EZ_ASSIGN(auto client, http::Client::create(std::move(options)));
  return std::unique_ptr<agents::KnowledgePort>(std::make_unique<HttpKnowledge>(std::move(client)));
}

}  // namespace ez::agents
