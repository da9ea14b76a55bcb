// Events as the stream of POST /v1/responses.

#include "base/json.h"
#include "base/sse.h"
#include "models/dialect/stream_readers.h"

namespace ez::models {

namespace {

class ResponsesWriter final : public WriterBase {
 public:
  using WriterBase::WriterBase;

 private:
  void send(std::string_view type, Value data, std::string& out) {
    data.set("type", type);
    data.set("sequence_number", sequence_++);
    append_sse(out, {{}, type, to_json(data)});
  }

  void send_response(std::string_view type, std::string& out) {
    send(type, Value::Map{{"response", response_}}, out);
  }

  void start(const ChatEvent& event, std::string& out) override {
    id_ = own_id("resp_", event.id, seed_);
    response_ = responses_object(echo_, id_, echo_.model.empty() ? event.model : echo_.model,
                                 event.created_s > 0 ? event.created_s : now_s_);
    send_response("response.created", out);
    send_response("response.in_progress", out);
  }

  [[nodiscard]] std::string item_id() const { return id_.substr(5) + "_" + std::to_string(items_.size()); }

  // An event of the open item.
  void send_of_item(std::string_view type, Value data, std::string& out) {
    data.set("item_id", item_name_);
    data.set("output_index", static_cast<std::int64_t>(items_.size()));
    send(type, std::move(data), out);
  }

  void send_of_content(std::string_view type, std::string_view member, const Value& value, std::string& out) {
    Value data = Value::Map{{"content_index", 0}, {std::string(member), value}};
    if (type.starts_with("response.output_text.")) data.set("logprobs", Value::List{});
    send_of_item(type, std::move(data), out);
  }

  void send_of_summary(std::string_view type, std::string_view member, const Value& value, std::string& out) {
    send_of_item(type, Value::Map{{std::string(member), value}, {"summary_index", 0}}, out);
  }

  void send_item(std::string_view type, const Value& item, std::string& out) {
    send(type, Value::Map{{"item", item}, {"output_index", static_cast<std::int64_t>(items_.size())}}, out);
  }

  void block(const Part& part, std::string& out) override {
    part_ = part;
    seal_call(out);
    custom_ = part_.kind == PartKind::kToolCall && is_custom_call(part_, echo_);
    unwrap_ = custom_ && !part_.custom;
    summary_open_ = false;
    // The item as it looks before its deltas.
    Part empty = part_;
    empty.custom = custom_;
    Value item = responses_item(empty, echo_, item_id());
    item_name_ = item.string_or("id", "");
    if (item.find("status") != nullptr) item.set("status", "in_progress");
    if (part_.kind == PartKind::kToolCall) item.set(custom_ ? "input" : "arguments", "");
    if (part_.kind == PartKind::kThinking) item.set("encrypted_content", Value());  // it comes at the end
    const bool message = part_.kind == PartKind::kText || part_.kind == PartKind::kRefusal;
    const Value content = message ? item.find("content")->as_list().front() : Value();
    if (message) item.set("content", Value(Value::List{}));
    send_item("response.output_item.added", item, out);
    if (message) send_of_content("response.content_part.added", "part", content, out);
  }

  void seal_call(std::string& out) {
    const Part sealed = sealed_call(part_);
    if (part_.kind == PartKind::kToolCall) part_.signature.clear();
    if (sealed.signature.empty()) return;
    Value item = responses_item(sealed, echo_, item_id());
    send_item("response.output_item.added", item, out);
    send_item("response.output_item.done", item, out);
    items_.push_back(std::move(item));
  }

  void text(std::string_view piece, std::string& out) override {
    const bool refusal = part_.kind == PartKind::kRefusal;
    part_.text += piece;
    send_of_content(refusal ? "response.refusal.delta" : "response.output_text.delta", "delta", piece, out);
  }

  void thinking(std::string_view piece, std::string& out) override {
    if (!std::exchange(summary_open_, true))
      send_of_summary("response.reasoning_summary_part.added", "part", responses_summary_part(part_.text),
                      out);
    part_.text += piece;
    send_of_summary("response.reasoning_summary_text.delta", "delta", piece, out);
  }

  void signature(std::string_view sealed, std::string&) override { part_.signature = sealed; }

  void arguments(std::string_view piece, std::string& out) override {
    part_.arguments += piece;
    if (!unwrap_) send_arguments(piece, out);
  }

  void send_arguments(std::string_view piece, std::string& out) {
    send_of_item(custom_ ? "response.custom_tool_call_input.delta" : "response.function_call_arguments.delta",
                 Value::Map{{"delta", piece}}, out);
  }

  void stop_block(std::string& out) override {
    if (part_.kind == PartKind::kToolCall) {
      if (unwrap_) {
        part_.arguments = custom_input(part_.arguments);
        send_arguments(part_.arguments, out);
      } else if (part_.arguments.empty() && !custom_) {
        part_.arguments = "{}";
        send_arguments(part_.arguments, out);
      }
      part_.custom = custom_;
      Value data = Value::Map{{custom_ ? "input" : "arguments", part_.arguments}};
      if (!custom_) data.set("name", part_.name);
      send_of_item(custom_ ? "response.custom_tool_call_input.done" : "response.function_call_arguments.done",
                   std::move(data), out);
    } else if (part_.kind == PartKind::kThinking && summary_open_) {
      send_of_summary("response.reasoning_summary_text.done", "text", part_.text, out);
      send_of_summary("response.reasoning_summary_part.done", "part", responses_summary_part(part_.text),
                      out);
    }
    // The seal may name the item otherwise than its beginning did: it came later.
    Value item = responses_item(part_, echo_, item_id());
    item.set("id", item_name_);
    if (part_.kind == PartKind::kThinking && unseal(part_.signature).seal == Seal::kOpenAi) {
      item.set("encrypted_content", part_.signature);
    }
    if (part_.kind == PartKind::kText || part_.kind == PartKind::kRefusal) {
      const bool refusal = part_.kind == PartKind::kRefusal;
      send_of_content(refusal ? "response.refusal.done" : "response.output_text.done",
                      refusal ? "refusal" : "text", part_.text, out);
      send_of_content("response.content_part.done", "part", item.find("content")->as_list().front(), out);
    }
    send_item("response.output_item.done", item, out);
    items_.push_back(std::move(item));
    seal_call(out);  // when the seal came behind the call
  }

  void finish(const ChatEvent& event, std::string& out) override {
    finish_responses_object(response_, event.stop_reason, event.usage, std::move(items_));
    const bool completed = response_.string_or("status", "") == "completed";
    send_response(completed ? "response.completed" : "response.incomplete", out);
  }

  void fail(const ProviderError& error, std::string& out) override {
    const Value words = error_object(Dialect::kOpenAiResponses, error);
    const Value& message = *words.find("message");
    if (response_.is_null()) {
      return send(
          "error",
          Value::Map{{"code", *words.find("code")}, {"message", message}, {"param", *words.find("param")}},
          out);
    }
    response_.set("status", "failed");
    response_.set("error",
                  Value::Map{{"code", words.string_or("code", "server_error")}, {"message", message}});
    response_.set("output", Value(std::move(items_)));
    send_response("response.failed", out);
  }
  std::string id_, item_name_;
  Value response_;
  Value::List items_;
  Part part_;
  std::int64_t sequence_ = 0;
  bool custom_ = false, unwrap_ = false, summary_open_ = false;
};

}  // namespace

std::unique_ptr<StreamWriter> make_responses_writer(Echo echo, std::string seed, std::int64_t now_s) {
  return std::make_unique<ResponsesWriter>(std::move(echo), std::move(seed), now_s);
}

}  // namespace ez::models
