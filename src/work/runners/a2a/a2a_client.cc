#include "runners/a2a/a2a_client.h"

#include "base/clock.h"
#include "base/json.h"
#include "base/random.h"
#include "base/read_integer.h"
#include "base/shortened.h"
#include "base/value_members.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kA2aShortCall{10'000};
constexpr std::chrono::milliseconds kA2aFirstLook{100};
constexpr std::chrono::milliseconds kA2aUsualLook{2'000};
constexpr std::size_t kMaxA2aComplaint = 500;

std::string_view a2a_origin(std::string_view url) { return url.substr(0, url.find('/', url.find("//") + 2)); }

std::string a2a_state(const Value& task) {
  return std::string(member_at(task, "status").string_or("state", "no state"));
}

Outage a2a_outage(const std::string& url, const Result<http::WebAnswer>& answer) {
  if (!answer.ok()) {
    const bool was_sent = answer.error().code() == Code::OutcomeUnknown;
    if (!was_sent && answer.error().code() != Code::ServerUnreachable) return {};
    return {OutageCause::kNetwork, answer.error().message(), 0, "", was_sent};
  }
  // Servers of JSON-RPC also give this status when the agent itself has failed.
  if (answer->status == 500 && member_at(parsed_or_null(answer->body), "error").is_map()) return {};
  Outage outage{answer->status == 401 ? OutageCause::kKey : outage_of_status(answer->status),
                url + " answers with status " + std::to_string(answer->status)};
  if (const auto header = http::find_header(answer->headers, "retry-after")) {
    if (std::uint32_t seconds = 0; read_integer(*header, seconds))
      outage.reset_ms = system_clock().now_ms() + std::int64_t{seconds} * 1'000;
  }
  return outage;
}

}  // namespace

Result<Value> A2aClient::fetch(const std::string& url, const Value& body, std::chrono::milliseconds timeout,
                               const Cancellation* cancel, Outage* outage) const {
  http::WebRequest request;
  request.method = body.is_null() ? "GET" : "POST";
  request.url = url;
  request.headers.emplace_back("A2A-Version", "1.0");
  if (!token_.empty()) request.headers.emplace_back("Authorization", "Bearer " + token_);
  if (!body.is_null()) request.body = to_json(body);
  request.timeout = request.idle_timeout = timeout;
  request.cancel = cancel;
  auto sent = web_.send(request);
  if (outage != nullptr) *outage = a2a_outage(url_, sent);
  EZ_ASSIGN(const http::WebAnswer answer, std::move(sent));
  auto parsed = parse_json(answer.body);
  if (parsed.ok() && (answer.status == 200 || member_at(*parsed, "error").is_map())) return parsed;
  return Error(Code::ServerUnreachable,
               url + " gives no answer of A2A, and the status " + std::to_string(answer.status));
}

Result<Value> A2aClient::find_interface(const Cancellation& cancel, Outage* outage) const {
  EZ_ASSIGN(const Value card,
            fetch(url_ + "/.well-known/agent-card.json", {}, kA2aShortCall, &cancel, outage));
  for (const Value& one : list_at(card, "supportedInterfaces")) {
    // A card does not send tasks and the token to another server.
    if (one.string_or("protocolBinding", "") == "JSONRPC" &&
        one.string_or("protocolVersion", "").starts_with("1.") &&
        a2a_origin(one.string_or("url", "")) == a2a_origin(url_))
      return one;
  }
  return Error(Code::ServerUnreachable,
               "the card of " + url_ + " names no JSONRPC interface of A2A 1.0 on that server");
}

Result<Value> A2aClient::call(const Value& interface, std::string_view method, Value params,
                              std::chrono::milliseconds timeout, const Cancellation* cancel,
                              Outage* outage) const {
  if (const std::string_view tenant = interface.string_or("tenant", ""); !tenant.empty())
    params.set("tenant", tenant);
  const Value request(
      Value::Map{{"jsonrpc", "2.0"}, {"id", 1}, {"method", method}, {"params", std::move(params)}});
  EZ_ASSIGN(const Value answer,
            fetch(std::string(interface.string_or("url", "")), request, timeout, cancel, outage));
  if (const Value* result = answer.find("result")) return *result;
  return Error(Code::AgentFailed,
               url_ + " refuses " + std::string(method) + ": " +
                   shortened(member_at(answer, "error").string_or("message", ""), kMaxA2aComplaint));
}

Result<A2aReply> A2aClient::ask(const std::string& text, const Value& data,
                                std::chrono::milliseconds patience, const Cancellation& cancel,
                                const Start* start) const {
  Outage* const outage = start != nullptr ? &start->outage : nullptr;
  const auto until = std::chrono::steady_clock::now() + patience;
  EZ_ASSIGN(const Value interface, find_interface(cancel, outage));
  const Value message(
      Value::Map{{"messageId", "ez-" + std::to_string(system_random().next())},
                 {"role", "ROLE_USER"},
                 {"parts", Value::List{Value::Map{{"text", text}}, Value::Map{{"data", data}}}}});
  const Value params(
      Value::Map{{"message", message}, {"configuration", Value::Map{{"returnImmediately", true}}}});
  EZ_ASSIGN(const Value sent, call(interface, "SendMessage", params, patience, &cancel, outage));
  if (start != nullptr) start->on_accepted();
  if (const Value* reply = sent.find("message")) return A2aReply{list_at(*reply, "parts"), {}};
  Value task = member_at(sent, "task");
  const Value id(Value::Map{{"id", task.string_or("id", "")}});
  const auto cancel_task = [&] {
    [[maybe_unused]] const auto best_effort = call(interface, "CancelTask", id, kA2aUsualLook, nullptr);
  };
  const auto give_up = [&](Error why) {
    cancel_task();
    return why;
  };
  auto pause = kA2aFirstLook;
  while (a2a_state(task) == "TASK_STATE_SUBMITTED" || a2a_state(task) == "TASK_STATE_WORKING") {
    if (cancel.wait_for(pause))
      return give_up(Error(Code::TaskCancelled, "cancelled while " + url_ + " was at work"));
    if (std::chrono::steady_clock::now() >= until)
      return give_up(Error(Code::CommandTimeout, url_ + " is not done in time"));
    pause = std::min(2 * pause, kA2aUsualLook);
    const auto seen = call(interface, "GetTask", id, kA2aShortCall, &cancel);
    if (seen.ok()) {
      task = *seen;
    } else if (seen.error().code() == Code::AgentFailed || seen.error().code() == Code::PayloadTooLarge) {
      return give_up(seen.error());
    }
  }
  const Value::List& last_words = list_at(member_at(member_at(task, "status"), "message"), "parts");
  Value::List parts;
  for (const Value& artifact : list_at(task, "artifacts")) {
    for (const Value& part : list_at(artifact, "parts")) parts.push_back(part);
  }
  const std::string state = a2a_state(task);
  if (state == "TASK_STATE_REJECTED" || state == "TASK_STATE_INPUT_REQUIRED" ||
      state == "TASK_STATE_AUTH_REQUIRED") {
    cancel_task();
    return A2aReply{std::move(parts), {AgentOutcome::kBlocked, state + ": " + a2a_text(last_words)}};
  }
  if (state != "TASK_STATE_COMPLETED")
    return give_up(
        Error(Code::AgentFailed,
              url_ + " ends in " + shortened(state + ": " + a2a_text(last_words), kMaxA2aComplaint)));
  return A2aReply{parts.empty() ? last_words : parts, read_agent_ending(a2a_text(last_words))};
}

std::string a2a_text(const Value::List& parts) {
  std::string text;
  for (const Value& part : parts) {
    if (part.find("text") != nullptr)
      text.append(text.empty() ? "" : "\n").append(part.string_or("text", ""));
  }
  return text;
}

Value a2a_data(const Value::List& parts) {
  for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
    if (const Value* data = part->find("data")) return *data;
  }
  const auto parsed = parse_json(read_agent_ending(a2a_text(parts)).summary);
  return parsed.ok() ? *parsed : Value();
}

}  // namespace ez::agents
