#include "models/dialect/stream_mender.h"

#include <algorithm>
#include <array>

#include "base/foreign_json.h"
#include "models/dialect/codec.h"

namespace ez::models {

namespace {

// The end of the first event, its empty line included; npos when it is not complete. A line ends with "\n" or
// "\r\n"; lone carriage returns, which the standard allows, no provider sends.
std::size_t event_end(std::string_view text, std::size_t from) {
  const std::size_t plain = text.find("\n\n", from), both = text.find("\n\r\n", from);
  if (plain == std::string_view::npos && both == std::string_view::npos) return std::string_view::npos;
  return plain < both ? plain + 2 : both + 3;
}

bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

// Told without a parse of the many events that have text: "name":"… or "name": "…
bool has_text(std::string_view event, std::string_view name) {
  const std::size_t at = event.find(name);
  if (at == std::string_view::npos) return false;
  const std::string_view rest = event.substr(at + name.size(), 4);
  return rest.starts_with("\":\"") || rest.starts_with("\": \"");
}

bool is_usage_only(std::string_view event) {
  if (!contains(event, "\"choices\":[]") && !contains(event, "\"choices\": []")) return false;
  if (!event.starts_with("data:")) return false;
  const Result<Value> data = parse_foreign_json(event.substr(5));
  if (!data.ok()) return false;
  const Value* choices = data->find("choices");
  const Value* usage = data->find("usage");
  return choices != nullptr && choices->is_list() && choices->as_list().empty() && usage != nullptr &&
         usage->is_map();
}

std::string replaced(std::string_view text, std::string_view from, std::string_view to) {
  std::string out(text);
  if (const std::size_t at = out.find(from); at != std::string::npos) out.replace(at, from.size(), to);
  return out;
}

Value call_piece(std::size_t index, std::string_view arguments) {
  return Value::Map{{"function", Value::Map{{"arguments", arguments}}},
                    {"index", static_cast<std::int64_t>(index)}};
}

}  // namespace

// The delta's calls as they are to be read: true when they differ from what came.
bool StreamMender::mend_calls(Value& delta, bool at_end) {
  bool changed = false;
  Value::List out;
  const auto given = elements_of(delta, "tool_calls");
  for (std::size_t i = 0; i < given.size(); ++i) {
    Value item = given[i];
    const Value* body = given[i].find("function");
    const Value* arguments = body == nullptr ? nullptr : body->find("arguments");
    if (!item.is_map() || body == nullptr || !body->is_map() || item.find("custom") != nullptr ||
        (arguments != nullptr && !arguments->is_string()))
      return false;  // of another form: not ours to judge
    CallPiece piece;
    piece.index = item.int_or("index", static_cast<std::int64_t>(i));
    piece.id = item.string_or("id", "");
    piece.name = body->string_or("name", "");
    piece.arguments = body->string_or("arguments", "");
    const std::size_t known = splitter_.calls().size();
    const std::size_t place = splitter_.take(piece);
    const CallSplitter::Call& call = splitter_.calls()[place];
    const std::string text(splitter_.give(place, false));
    const bool begins = place == known;
    const bool same =
        piece.index == static_cast<std::int64_t>(place) && item.find("index") != nullptr &&
        text == piece.arguments &&
        (begins ? piece.id == call.id && piece.name == call.name : piece.id.empty() && piece.name.empty());
    if (!same) {
      // Clients add up what comes: an id and a name stand in the first piece and nowhere else.
      Value written = call_piece(place, text);
      if (begins) {
        written.set("function", Value::Map{{"arguments", text}, {"name", call.name}});
        written.set("id", call.id);
        written.set("type", "function");
      }
      add_extras(written, kept_members(item));
      item = std::move(written);
      changed = true;
    }
    out.push_back(std::move(item));
  }
  for (std::size_t place = 0; at_end && place < splitter_.calls().size(); ++place) {
    const std::string rest(splitter_.give(place, true));
    if (rest.empty()) continue;
    out.push_back(call_piece(place, rest));
    changed = true;
  }
  if (changed) delta.set("tool_calls", Value(std::move(out)));
  return changed;
}

bool StreamMender::mend_chat(Value& data) {
  const auto choices = elements_of(data, "choices");
  if (choices.size() != 1) return false;
  Value choice = choices.front();
  const Value* inner = choice.find("delta");
  if (choice.int_or("index", 0) != 0 || (inner != nullptr && !inner->is_map() && !inner->is_null()))
    return false;
  const std::string_view reason = choice.string_or("finish_reason", "");
  Value delta = inner == nullptr ? Value() : *inner;
  has_calls_ = has_calls_ || delta.find("tool_calls") != nullptr;
  bool changed = mend_calls(delta, !reason.empty());
  if (changed) choice.set("delta", std::move(delta));
  if (has_calls_ && !reason.empty()) {
    const StopReason meant = stop_with_calls(stop_from_chat(reason), true);
    if (meant == StopReason::kToolUse && reason != "tool_calls" && reason != "function_call") {
      choice.set("finish_reason", "tool_calls");
      changed = true;
    }
  }
  if (changed) data.set("choices", Value(Value::List{choice}));
  return changed;
}

void StreamMender::event(std::string_view event, std::string& out) {
  if (dialect_ == Dialect::kAnthropicMessages) {
    has_calls_ = has_calls_ || (contains(event, "content_block_start") && contains(event, "\"tool_use\""));
    if (has_calls_ && contains(event, "message_delta") && has_text(event, "stop_reason")) {
      out += replaced(event, "\"end_turn\"", "\"tool_use\"");
    } else {
      out += event;
    }
    return;
  }
  if (hide_usage_ && is_usage_only(event)) return;
  const bool matters = contains(event, "\"tool_calls\"") || (has_calls_ && has_text(event, "finish_reason"));
  if (matters && event.starts_with("data:")) {
    Result<Value> data = parse_foreign_json(event.substr(5));
    if (data.ok() && mend_chat(*data)) {
      out += "data: " + to_json(*data) + "\n\n";
      return;
    }
  }
  out += event;
}

void StreamMender::pass(std::string_view bytes, std::string& out) {
  if (open_) {
    out += bytes;
    return;
  }
  // The last bytes held may be the beginning of an event's end.
  std::size_t look = held_.size() < 2 ? 0 : held_.size() - 2;
  held_ += bytes;
  std::string_view rest = held_;
  while (true) {
    const std::size_t end = event_end(rest, look);
    if (end == std::string_view::npos) break;
    event(rest.substr(0, end), out);
    rest.remove_prefix(end);
    look = 0;
  }
  if (rest.size() > kMaxHeldBytes) {
    open_ = true;
    out += rest;
    held_.clear();
    return;
  }
  held_.erase(0, held_.size() - rest.size());
}

void StreamMender::end(std::string& out) {
  out += held_;
  held_.clear();
}

std::string mended_answer(std::string body, const ChatAnswer& answer) {
  if (answer.stop_reason != StopReason::kToolUse) return body;
  const bool chat = answer.dialect == Dialect::kOpenAiChat;
  if (!chat && answer.dialect != Dialect::kAnthropicMessages) return body;
  Result<Value> data = parse_foreign_json(body, kBodyLimits);
  if (!data.ok()) return body;
  if (!chat) {
    if (data->string_or("stop_reason", "") == "tool_use") return body;
    data->set("stop_reason", "tool_use");
    return to_json(*data);
  }
  const auto choices = elements_of(*data, "choices");
  if (choices.size() != 1) return body;
  Value choice = choices.front();
  if (stop_from_chat(choice.string_or("finish_reason", "")) == StopReason::kToolUse) return body;
  choice.set("finish_reason", "tool_calls");
  data->set("choices", Value(Value::List{choice}));
  return to_json(*data);
}

}  // namespace ez::models
