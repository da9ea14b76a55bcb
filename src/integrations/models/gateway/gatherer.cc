#include "models/gateway/gatherer.h"

#include <algorithm>
#include <array>

#include "base/json.h"
#include "models/dialect/codec.h"

namespace ez::models {
namespace {

// Texts that every piece repeats whole.
bool is_whole(std::string_view key) {
  constexpr std::array<std::string_view, 10> kWhole{
      "id", "type", "role", "name", "object", "model", "format", "finish_reason", "status", "service_tier"};
  return std::find(kWhole.begin(), kWhole.end(), key) != kWhole.end();
}

}  // namespace

void Growing::turn(Value::Kind kind) {
  if (kind_ == kind) return;
  *this = Growing();
  kind_ = kind;
}

void Growing::add(const Value& piece, bool joins) {
  switch (piece.kind()) {
    case Value::Kind::kNull:
      return;
    case Value::Kind::kString:
      if (!joins && piece.as_string().empty()) return;
      turn(Value::Kind::kString);
      if (!joins) text_.clear();
      text_ += piece.as_string();
      return;
    case Value::Kind::kMap:
      turn(Value::Kind::kMap);
      for (const auto& [key, value] : piece.as_map()) map_[key].add(value, !is_whole(key));
      return;
    case Value::Kind::kList:
      turn(Value::Kind::kList);
      for (const Value& item : piece.as_list()) {
        const Value* index = item.find("index");
        const auto same = std::find_if(list_.begin(), list_.end(), [&](const Growing& known) {
          const auto has = known.map_.find("index");
          return index != nullptr && index->is_int() && has != known.map_.end() &&
                 has->second.scalar_ == *index;
        });
        if (same == list_.end()) {
          push(item);
        } else {
          same->add(item);
        }
      }
      return;
    default:
      turn(piece.kind());
      scalar_ = piece;
  }
}

Growing& Growing::at(const std::string& key) {
  turn(Value::Kind::kMap);
  return map_[key];
}

void Growing::push(const Value& item) {
  turn(Value::Kind::kList);
  list_.emplace_back().add(item);
}

Value Growing::value() const {
  switch (kind_) {
    case Value::Kind::kString:
      return Value(text_);
    case Value::Kind::kList: {
      Value::List out;
      for (const Growing& item : list_) out.push_back(item.value());
      return Value(std::move(out));
    }
    case Value::Kind::kMap: {
      Value::Map out;
      for (const auto& [key, member] : map_) out.emplace_back(key, member.value());
      return Value(std::move(out));
    }
    default:
      return scalar_;
  }
}

Gatherer::Gatherer(Dialect upstream) : dialect_(upstream), reader_(StreamReader::make(upstream)) {}

void Gatherer::take(std::vector<ChatEvent>& events) {
  for (const ChatEvent& event : events) {
    if (event.kind == EventKind::kError) error_ = event.error;
    if (dialect_ == Dialect::kOpenAiChat) calls_.add(event);
  }
}

Status Gatherer::feed(std::string_view bytes) {
  std::vector<ChatEvent> events;
  const Status fed = reader_->feed(bytes, events);
  take(events);
  EZ_TRY(fed);
  SseEvent event;
  for (;;) {
    EZ_ASSIGN(const bool complete, sse_.next(bytes, event));
    if (!complete) return {};
    const Result<Value> data = parse_json(event.data, kBodyLimits);
    if (!data.ok() || !data->is_map()) continue;  // "[DONE]"; the reader has judged what is wrong
    switch (dialect_) {
      case Dialect::kAnthropicMessages:
        on_message(*data);
        break;
      case Dialect::kOpenAiResponses:
        on_response(*data);
        break;
      default:
        on_chunk(*data);
    }
  }
}

void Gatherer::end() {
  std::vector<ChatEvent> events;
  (void)reader_->end(events);
  take(events);
}

void Gatherer::on_message(const Value& event) {
  const std::string_view type = event.string_or("type", "");
  const std::int64_t index = event.int_or("index", 0);
  if (type == "message_start") {
    if (const Value* message = event.find("message")) answer_.add(*message);
  } else if (type == "content_block_start") {
    if (const Value* block = event.find("content_block")) blocks_[index].add(*block);
  } else if (type == "content_block_delta") {
    const Value* delta = event.find("delta");
    if (delta == nullptr || !delta->is_map()) return;
    for (const auto& [key, value] : delta->as_map()) {
      if (key == "type") continue;
      if (key == "partial_json" && value.is_string()) {
        inputs_[index] += value.as_string();
      } else if (key == "citation") {
        blocks_[index].at("citations").push(value);
      } else {
        blocks_[index].at(key).add(value);
      }
    }
  } else if (type == "message_delta") {
    for (const std::string_view part : {"delta", "usage"}) {
      const Value* given = event.find(part);
      if (given == nullptr || !given->is_map()) continue;
      Growing& into = part == "usage" ? answer_.at("usage") : answer_;
      for (const auto& [key, value] : given->as_map()) into.at(key).add(value, false);
    }
    if (const Value* edits = event.find("context_management")) answer_.at("context_management").add(*edits);
  }
}

void Gatherer::on_response(const Value& event) {
  const std::string_view type = event.string_or("type", "");
  if (type == "response.output_item.done") {
    if (const Value* item = event.find("item")) blocks_[event.int_or("output_index", 0)].add(*item);
  } else if (type == "response.completed" || type == "response.incomplete" || type == "response.failed") {
    if (const Value* response = event.find("response")) response_ = *response;
  }
}

void Gatherer::on_chunk(const Value& chunk) {
  for (const auto& [key, value] : chunk.as_map()) {
    if (key == "choices" || key == "object") continue;
    if (key == "usage" && value.is_map())
      answer_.at(key) = Growing();  // the last figures are the whole call's
    answer_.at(key).add(value, false);
  }
  for (const Value& choice : elements_of(chunk, "choices")) {
    if (!choice.is_map()) continue;
    Growing& whole = blocks_[choice.int_or("index", 0)];
    for (const auto& [key, value] : choice.as_map()) {
      if (key == "delta") {
        whole.at("message").add(value);
      } else {
        whole.at(key).add(value, false);
      }
    }
  }
}

std::string Gatherer::body() const {
  if (dialect_ == Dialect::kOpenAiResponses) {
    Value out = response_;
    if (!elements_of(out, "output").empty()) return to_json(out);
    Value::List items;  // servers that name them only one by one
    for (const auto& [index, item] : blocks_) items.push_back(item.value());
    if (out.is_map()) out.set("output", Value(std::move(items)));
    return to_json(out);
  }
  Value out = answer_.value();
  Value::List parts;
  if (dialect_ == Dialect::kAnthropicMessages) {
    for (const auto& [index, block] : blocks_) {
      Value part = block.value();
      const auto input = inputs_.find(index);
      if (input != inputs_.end()) part.set("input", arguments_value(input->second));
      parts.push_back(std::move(part));
    }
    out.set("content", Value(std::move(parts)));
    return to_json(out);
  }
  // Servers number calls of tools in ways of their own: those are the reader's.
  AnswerBuilder builder = calls_;
  const Value read = render_chat_answer(builder.take(), Echo{}, "", 0);
  const Value& first = read.find("choices")->as_list().front();
  for (const auto& [index, choice] : blocks_) {
    Value whole = choice.value();
    const Value* message = whole.find("message");
    Value words = message == nullptr ? Value(Value::Map{{"role", "assistant"}}) : *message;
    if (words.find("content") == nullptr) words.set("content", Value());
    if (const Value* calls = first.find("message")->find("tool_calls"); calls != nullptr && index == 0) {
      words.set("tool_calls", *calls);
      whole.set("finish_reason", *first.find("finish_reason"));
    }
    whole.set("message", std::move(words));
    parts.push_back(std::move(whole));
  }
  out.set("object", "chat.completion");
  out.set("choices", Value(std::move(parts)));
  return to_json(out);
}

}  // namespace ez::models
