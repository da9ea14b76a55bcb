#include "worker/link/conversations_over_http.h"

#include "base/json.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMostAgentsOfAttempt = 16;  // voters, for example

class HttpConversations final : public agents::ConversationPort {
 public:
  explicit HttpConversations(std::unique_ptr<http::Client> client) : client_(std::move(client)) {}

  Result<Value> exchange(const Value& report, const Cancellation& cancel) override {
    http::ClientRequest request;
    request.method = http::Method::kPost;
    request.target = "/v1/work/conversation";
    request.body = to_json(report);
    request.timeout = std::chrono::seconds(10);
    request.cancellation = &cancel;
    EZ_ASSIGN(const http::ClientAnswer answer, client_->send(request));
    return parse_json(answer.body);
  }

 private:
  const std::unique_ptr<http::Client> client_;
};

}  // namespace

Result<std::unique_ptr<agents::ConversationPort>> conversations_over_http(http::ClientOptions options,
                                                                          std::size_t attempts) {
  options.max_connections = attempts * kMostAgentsOfAttempt;
  EZ_ASSIGN(auto client, http::Client::create(std::move(options)));
  return std::unique_ptr<agents::ConversationPort>(std::make_unique<HttpConversations>(std::move(client)));
}

}  // namespace ez::agents
