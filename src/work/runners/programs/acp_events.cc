#include "runners/programs/acp_events.h"

#include <algorithm>
#include <cmath>

#include "base/json.h"
#include "base/plain_output.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "runners/programs/acp_messages.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxOpenAcpCalls = 1'000;
constexpr std::size_t kMaxShownAcpResult = 2'000;
constexpr double kMaxAcpCostUsd = 1e6;

std::string acp_call_output(const Value& call) {
  std::string text;
  for (const Value& part : acp_items(call, "content"))
    text += acp_member(part, "content").string_or("text", "");
  const Value raw = acp_member(call, "rawOutput");
  return text.empty() && !raw.is_null() ? to_json(raw) : text;
}

}  // namespace

void AcpEvents::record(const Value& message) {
  flush_chunks();
  transcript_.add("event", Value::Map{{"event", message}});
}

void AcpEvents::flush_chunks() {
  if (chunks_.empty()) return;
  const std::string text = talk_.without_secrets(std::exchange(chunks_, {}));
  transcript_.add(chunks_are_thought_ ? "thought" : "output", Value::Map{{"text", text}});
  if (chunks_are_thought_) return;
  log_.text(text);
  said_ = shortened(talk_.without_secrets(said_ + text), kMaxReportText);
  say(said_);
}

void AcpEvents::take_update(const Value& message) {
  const Value update = acp_member(acp_member(message, "params"), "update");
  const std::string_view kind = update.string_or("sessionUpdate", "");
  if (const bool thought = kind == "agent_thought_chunk"; thought || kind == "agent_message_chunk") {
    if (thought != chunks_are_thought_ || chunks_.size() > kMaxReportText) flush_chunks();
    chunks_are_thought_ = thought;
    chunks_ += acp_member(update, "content").string_or("text", "");
    return;
  }
  if (kind == "user_message_chunk") return;
  if (kind == "usage_update") {  // may come in the middle of a text
    transcript_.add("event", Value::Map{{"event", message}});
    take_cost(acp_member(update, "cost"));
    return;
  }
  record(message);
  if (kind == "tool_call" || kind == "tool_call_update") take_call(update);
  if (kind != "plan") return;
  log_.end_line();
  for (const Value& entry : acp_items(update, "entries"))
    show("[" + std::string(entry.string_or("status", "")) + "] " +
         shortened(entry.string_or("content", ""), 300));
}

void AcpEvents::take_call(const Value& call) {
  const std::string id = sha256_hex(call.string_or("toolCallId", ""));
  const bool is_update = call.string_or("sessionUpdate", "") == "tool_call_update";
  const bool is_new = !open_calls_.contains(id);
  if (is_new && (is_update || open_calls_.size() == kMaxOpenAcpCalls)) return;
  OpenCall& open = open_calls_[id];
  open.title = shortened(call.string_or("title", open.title), 200);
  const std::string_view status = call.string_or("status", "");
  const bool is_over = status == "completed" || status == "failed";
  if (is_new) {
    said_.clear();
    ++report_.calls;
    report_.last_call = open.title;
  }
  // A call is announced while the model still writes its input.
  const Value* input = map_of(&call, "rawInput");
  if (input != nullptr && input->as_map().empty()) input = nullptr;
  if (!open.shown && (input != nullptr || is_over || status == "in_progress")) {
    open.shown = true;
    --report_.calls;  // show_call() counts it
    log_.end_line();
    show_call(open.title, input);
    if (input == nullptr) report_.known_calls = {};  // a title does not tell two edits apart
  }
  if (!is_over) return;
  open_calls_.erase(id);
  const std::string output = acp_call_output(call);
  count_result(output + to_json(acp_member(call, "content")));
  if (status == "failed") {
    log_.note("  that failed: " + output);
  } else {
    show(shortened(plain_output(output), kMaxShownAcpResult));
  }
}

void AcpEvents::take_cost(const Value& cost) {
  if (cost.string_or("currency", "") != "USD") return;
  const Value amount = acp_member(cost, "amount");
  const double usd = amount.is_double() ? amount.as_double() : static_cast<double>(count_of(&cost, "amount"));
  if (!report_.usage) report_.usage.emplace();
  report_.usage->cost_microusd = std::llround(std::clamp(usd, 0.0, kMaxAcpCostUsd) * 1e6);
}

void AcpEvents::take_result(const Value& result) {
  if (const Value* usage = map_of(&result, "usage")) {
    if (!report_.usage) report_.usage.emplace();
    report_.usage->add(read_acp_usage(*usage));
  }
  report_.ended = true;
  const std::string reason = shortened(result.string_or("stopReason", "none"), 100);
  if (reason == "end_turn") return;
  take_failure(reason == "max_turn_requests" ? "error_max_turns" : reason,
               "its turn ended with the stop reason " + reason + (said_.empty() ? "" : ": " + said_));
}

void AcpEvents::take_failure(std::string reason, const std::string& text) {
  report_.ended = true;
  report_.failed = true;
  report_.reason = std::move(reason);
  say(text);
}

}  // namespace ez::agents
