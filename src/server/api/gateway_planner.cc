#include "api/gateway_planner.h"

#include <future>

#include "base/json.h"
#include "protocol/model_error.h"

namespace ez::api {
namespace {

// Errors of ours stand at the beginning of the message, in whatever dialect.
Error error_of_answer(int status, const std::string& body) {
  if (const auto parsed = parse_json(body); parsed.ok()) {
    if (const Value* error = parsed->find("error"); error != nullptr && error->is_map()) {
      const std::string message(error->string_or("message", ""));
      if (const CodeInfo* own = find_code(message.substr(0, message.find(':'))); own != nullptr)
        return Error(own->code, message.substr(std::min(message.size(), message.find(':') + 2)));
    }
  }
  return protocol::model_error(status, body);
}

// Gives the whole answer, or an error when the gateway lets go of it without one.
class PlannerAnswer final : public models::CallClient {
 public:
  ~PlannerAnswer() override { end(Error(Code::ModelUnavailable, "the call of the model was broken off")); }
  [[nodiscard]] std::future<Result<std::string>> body() { return body_.get_future(); }

  void answer(int status, http::HeaderList, std::string text) override {
    if (status != 200) return end(error_of_answer(status, text));
    end(std::move(text));
  }
  void begin_stream(http::HeaderList) override {}
  [[nodiscard]] bool send(std::string_view) override { return true; }
  void end_stream() override {
    end(Error(Code::ModelReplyInvalid, "the answer is a stream, which was not asked for"));
  }

 private:
  void end(Result<std::string> result) {
    if (!std::exchange(over_, true)) body_.set_value(std::move(result));
  }
  std::promise<Result<std::string>> body_;
  bool over_ = false;
};

}  // namespace

bool GatewayPlanner::serves(const std::string& model) const {
  // A recording needs no key.
  return gateway_.config().cassette_mode == models::CassetteMode::kStrict ||
         gateway_.config().resolve(model).ok();
}

Result<Value> GatewayPlanner::ask(const Value& request) {
  models::CallRequest call;
  call.endpoint = models::Endpoint::kMessages;
  call.body = to_json(request);
  call.headers = {{"anthropic-version", "2023-06-01"}};
  call.id = "plan-" + std::to_string(++calls_);
  call.account = account_;
  auto client = std::make_shared<PlannerAnswer>();
  auto coming = client->body();
  (void)gateway_.start(std::move(call), std::exchange(client, nullptr));
  EZ_ASSIGN(const std::string body, coming.get());
  auto answer = parse_json(body);
  if (!answer.ok()) return Error(Code::ModelReplyInvalid, "the model's answer is no JSON");
  return answer;
}

std::int64_t GatewayPlanner::spent_microusd() const { return gateway_.ledger().total(account_).sum.microusd; }

}  // namespace ez::api
