#include "runners/work/agent_wait.h"

#include "http/url.h"

namespace ez::agents {
namespace {

// The request itself may be what breaks the connection, and repeating it would spend the budget.
constexpr int kMaxCostlyTries = 4;
constexpr std::int64_t kOutageQuerySlackMs = 1'000;  // for the way to the gateway

}  // namespace

Outage gateway_outage(http::Web& web, const Job& job, const std::string& model,
                      std::chrono::steady_clock::time_point since) {
  if (job.waits == nullptr || job.item.model_gateway.url.empty()) return {};
  const std::int64_t within_ms = std::min<std::int64_t>(
      (std::chrono::steady_clock::now() - since) / std::chrono::milliseconds(1) + kOutageQuerySlackMs,
      INT32_MAX);
  http::WebRequest request;
  request.method = "GET";
  request.url = job.item.model_gateway.url + "/v1/usage/outage?model=" + http::percent_encode(model) +
                "&within_ms=" + std::to_string(within_ms);
  request.headers = {{"Authorization", "Bearer " + job.item.model_gateway.key}};
  request.timeout = std::chrono::seconds(10);
  request.cancel = &job.cancel;
  const auto answer = web.send(request);
  if (!answer.ok() || answer->status != 200) return {};
  const auto report = protocol::parse_outage_report(answer->body);
  return report.ok() ? report->outage : Outage();
}

Error outage_error(const Outage& outage) {
  return Error(outage.cause == OutageCause::kKey ? Code::ModelKeyRefused : Code::ModelUnavailable,
               outage.message);
}

bool AgentWait::pause(const Outage& outage) {
  const bool is_outage = outage && (!outage.costly || ++costly_tries_ <= kMaxCostlyTries);
  is_waiting_ = is_outage && wait_.pause(outage, can_leave_);
  if (is_waiting_) return true;
  over();
  if (is_outage) response_.outage = outage;
  return false;
}

void AgentWait::over() {
  wait_.over();
  is_waiting_ = false;
  costly_tries_ = 0;
  response_.outage = {};
}

}  // namespace ez::agents
