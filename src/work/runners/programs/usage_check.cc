#include "runners/programs/usage_check.h"

#include <poll.h>

#include "base/json.h"
#include "http/url.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
constexpr milliseconds kUsagePause{50};  // doubles
constexpr int kUsageTries = 7;           // some three seconds

http::WebRequest usage_request(const protocol::WorkItem& item, const std::string& query,
                               const Cancellation& cancel) {
  http::WebRequest request;
  request.method = "GET";
  request.url = item.model_gateway.url + "/v1/usage" + query;
  request.headers = {{"Authorization", "Bearer " + item.model_gateway.key}};
  request.timeout = milliseconds(10'000);
  request.cancel = &cancel;
  return request;
}

Result<GatewayUsage> usage_once(http::Web& web, const protocol::WorkItem& item, const Cancellation& cancel) {
  EZ_ASSIGN(const http::WebAnswer answer, web.send(usage_request(item, "", cancel)));
  if (answer.status != 200)
    return Error(Code::ModelKeyRefused, "the gateway's answer has status " + std::to_string(answer.status));
  auto body = parse_json(answer.body);
  if (!body.ok() || !body->is_map())
    return Error(Code::ModelReplyInvalid, "the gateway's figures cannot be read");
  GatewayUsage usage;
  usage.calls = count_of(&*body, "calls");
  usage.failed_calls = count_of(&*body, "failed_calls");
  usage.under_way = count_of(&*body, "under_way");
  usage.refusal = body->string_or("refusal", "");
  usage.usage.input_tokens = count_of(&*body, "input_tokens");
  usage.usage.cache_read_tokens = count_of(&*body, "cache_read_tokens");
  usage.usage.cache_write_tokens = count_of(&*body, "cache_write_tokens");
  usage.usage.output_tokens = count_of(&*body, "output_tokens");
  usage.usage.cost_microusd = count_of(&*body, "cost_microusd");
  return usage;
}

std::string usage_words(const CliUsage& usage) {
  std::string text =
      std::to_string(usage.all_input()) + " tokens in, " + std::to_string(usage.output_tokens) + " out";
  if (usage.cost_microusd) {
    std::string micros = std::to_string(*usage.cost_microusd % 1'000'000);
    micros.insert(0, 6 - micros.size(), '0');
    text += ", $" + std::to_string(*usage.cost_microusd / 1'000'000) + "." + micros;
  }
  return text;
}

}  // namespace

Result<GatewayUsage> ask_usage(http::Web& web, const protocol::WorkItem& item, const Cancellation& cancel) {
  milliseconds pause = kUsagePause;
  for (int attempt = 1;; ++attempt) {
    EZ_ASSIGN(GatewayUsage usage, usage_once(web, item, cancel));
    if (usage.under_way == 0 || attempt == kUsageTries) return usage;
    pollfd cancelled{cancel.fd(), POLLIN, 0};
    if (::poll(&cancelled, 1, static_cast<int>(pause.count())) > 0) return usage;
    pause *= 2;
  }
}

std::string reconcile_usage(http::Web& web, const protocol::WorkItem& item, const Cancellation& cancel,
                            const std::optional<CliUsage>& agent, Value& line) {
  const auto gateway = ask_usage(web, item, cancel);
  if (!gateway.ok()) return "usage: the gateway could not be asked: " + gateway.error().to_string();
  Value figures = usage_value(gateway->usage);
  figures.set("calls", gateway->calls);
  figures.set("failed_calls", gateway->failed_calls);
  line.set("gateway", std::move(figures));
  if (agent) line.set("differs", differs(*agent, *gateway));
  return compared(agent, *gateway);
}

Result<std::string> ask_for_model(http::Web& web, const protocol::WorkItem& item, const std::string& model,
                                  const std::string& agent_type, const Cancellation& cancel) {
  const std::string query =
      "?model=" + http::percent_encode(model) + "&agent_type=" + http::percent_encode(agent_type);
  const auto answer = web.send(usage_request(item, query, cancel));
  if (!answer.ok()) return std::string();
  if (answer->status == 200) return std::string(parsed_or_null(answer->body).string_or("price_note", ""));
  const auto body = parse_json(answer->body);
  const Value* error = body.ok() && body->is_map() ? body->find("error") : nullptr;
  const std::string_view said = error != nullptr && error->is_map() ? error->string_or("message", "") : "";
  const Code code = answer->status == 403 ? Code::ModelNotAllowed : Code::ModelNotFound;
  const std::string start = std::string(Error(code, "").name()) + ": ";
  if (!said.starts_with(start)) return std::string();
  const std::size_t hint = said.rfind(" (" + std::string(info(code).hint));
  return Error(code, said.substr(0, hint).substr(start.size()));
}

std::optional<ModelRoute> ask_route(http::Web& web, const protocol::WorkItem& item, const std::string& model,
                                    const std::string& effort, const Cancellation& cancel) {
  if (item.model_gateway.url.empty()) return std::nullopt;
  const auto answer =
      web.send(usage_request(item, "?route=" + http::percent_encode(model) + "&effort=" + effort, cancel));
  const Value body = answer.ok() ? parsed_or_null(answer->body) : Value();
  const Value* route = body.find("route");
  if (route == nullptr) return std::nullopt;
  return ModelRoute{std::string(route->string_or("provider", "")),
                    std::string(route->string_or("effort", ""))};
}

bool differs(const CliUsage& agent, const GatewayUsage& gateway) {
  return agent.all_input() != gateway.usage.all_input() || agent.output_tokens != gateway.usage.output_tokens;
}

std::string compared(const std::optional<CliUsage>& agent, const GatewayUsage& gateway) {
  std::string text = "usage: the gateway counted " + usage_words(gateway.usage) + " in " +
                     std::to_string(gateway.calls) + " calls";
  if (!agent) return text + "; the agent named none";
  text += "; the agent counted " + usage_words(*agent);
  if (!differs(*agent, gateway)) return text + ": the same";
  return text + ": they differ, the gateway's figures count";
}

Value usage_value(const CliUsage& usage) {
  Value out(Value::Map{{"input_tokens", usage.input_tokens},
                       {"cache_read_tokens", usage.cache_read_tokens},
                       {"cache_write_tokens", usage.cache_write_tokens},
                       {"output_tokens", usage.output_tokens}});
  if (usage.cost_microusd) out.set("cost_microusd", *usage.cost_microusd);
  return out;
}

}  // namespace ez::agents
