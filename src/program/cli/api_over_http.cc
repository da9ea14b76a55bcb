#include "cli/api_over_http.h"

#include <cstdlib>
#include "base/fields.h"
#include "base/json.h"
#include "base/trace_context.h"
#include "http/endpoint.h"
#include "http/sse_client.h"
#include "http/url.h"

namespace ez::cli {
namespace {

constexpr std::chrono::milliseconds kCallTimeout{60'000};
constexpr std::chrono::milliseconds kTransferSilence{60'000};
constexpr std::chrono::milliseconds kUploadTimeout{900'000};
constexpr std::chrono::milliseconds kStartTimeout{7'200'000};  // a repository may be cloned first
constexpr JsonLimits kAnswerLimits{64 * 1024 * 1024, 64, 10'000'000};

bool starts_work(std::string_view target) {
  const std::string_view path = target.substr(0, target.find('?'));
  if (path.starts_with("/v1/runs/"))
    return path.ends_with("/retry") || path.ends_with("/resume") || path.ends_with("/goal/changes") ||
           path.ends_with("/pull-requests") || path.ends_with("/follow-ups") || path.ends_with("/reply");
  return path == "/v1/runs" || path == "/v1/jobs" || path == "/v1/goals";
}

class HttpApi final : public Api {
 public:
  HttpApi(std::unique_ptr<http::Client> client, std::string_view mcp_client)
      : client_(std::move(client)), mcp_client_(http::percent_encode(mcp_client)) {}

  Result<Value> get(const std::string& target) override {
    http::ClientRequest request;
    request.target = target;
    return call(std::move(request));
  }

  Result<Value> post(const std::string& target, const Value& body) override {
    http::ClientRequest request;
    request.method = http::Method::kPost;
    request.target = target;
    request.body = to_json(body);
    if (shell_ && starts_work(target)) {
      EZ_ASSIGN(const Value description, shell_());
      EZ_ASSIGN(const Value attached, post("/v1/shells", description));
      Fields fields(attached, "", false);
      request.headers.emplace_back("X-Ez-Shell", fields.need_line("shell", 63));
      EZ_TRY(fields.done());
    }
    const char* given = std::getenv("TRACEPARENT");
    if (const auto caller = parse_traceparent(given != nullptr ? given : ""))
      request.headers.emplace_back("traceparent", traceparent_text(*caller));
    return call(std::move(request));
  }

  Result<Value> remove(const std::string& target) override {
    http::ClientRequest request;
    request.method = http::Method::kDelete;
    request.target = target;
    return call(std::move(request));
  }

  Status put_file(const std::string& target, const std::string& path) override {
    http::ClientRequest request;
    request.method = http::Method::kPut;
    request.target = target;
    request.body_file = path;
    request.content_type = "application/octet-stream";
    request.timeout = kUploadTimeout;
    EZ_TRY(client_->send(request));
    return {};
  }

  Status download(const std::string& target, const Sink& sink) override {
    http::ClientRequest request;
    request.target = target;
    request.idle_timeout = kTransferSilence;
    request.sink = sink;
    EZ_TRY(client_->send(request));
    return {};
  }

  Status stream(const std::string& target, const std::string& last_id,
                const std::function<bool(const ApiEvent&)>& on_event) override {
    http::FollowOptions options;
    options.last_event_id = last_id;
    return http::follow_events(*client_, target, options, [&on_event](const SseEvent& event) {
      return on_event({std::string(event.id), std::string(event.name()), std::string(event.data)});
    });
  }

  void describe_shell(const std::function<Result<Value>()>& body) override { shell_ = body; }
  [[nodiscard]] bool has_own_shell() const override { return shell_ != nullptr; }
  void cancel() override { client_->cancel(); }

 private:
  Result<Value> call(http::ClientRequest request) {
    const std::string path = request.target.substr(0, request.target.find('?'));
    const bool starts = request.method == http::Method::kPost &&
                        (path == "/v1/runs" || path == "/v1/jobs" || path == "/v1/goals");
    // The environment is this process's own business; no tool of an agent leads there.
    if (!mcp_client_.empty() && path != "/v1/shells")
      request.headers.emplace_back("X-Ez-Mcp-Client", mcp_client_);
    if (path == "/v1/jobs") request.headers.emplace_back("X-Ez-Joint-Checks", "1");
    request.timeout = starts || path == "/v1/applies/steps" ? kStartTimeout : kCallTimeout;
    EZ_ASSIGN(const http::ClientAnswer answer, client_->send(request));
    if (answer.body.empty()) return Value();
    auto value = parse_json(answer.body, kAnswerLimits);
    if (!value.ok()) return Error(Code::Internal, "the answer to " + request.target + " is not JSON");
    return value;
  }

  const std::unique_ptr<http::Client> client_;
  const std::string mcp_client_;
  std::function<Result<Value>()> shell_;
};

}  // namespace

Result<std::unique_ptr<Api>> api_over_http(const config::Endpoint& endpoint) {
  return agent_api_over_http(endpoint, "");
}

Result<std::unique_ptr<Api>> agent_api_over_http(const config::Endpoint& endpoint,
                                                 const std::string& mcp_client) {
  EZ_ASSIGN(http::ClientOptions options, http::client_options(endpoint));
  options.max_connections = 20'100;  // made when needed; `ez bench flow` has as many agents
  EZ_ASSIGN(auto client, http::Client::create(std::move(options)));
  return std::unique_ptr<Api>(std::make_unique<HttpApi>(std::move(client), mcp_client));
}

}  // namespace ez::cli
