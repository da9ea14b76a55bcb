// Events as the stream of POST /v1/chat/completions.
#include <utility>

#include "base/json.h"
#include "base/sse.h"
#include "models/dialect/stream_readers.h"

namespace ez::models {

namespace {

class ChatWriter final : public WriterBase {
 public:
  using WriterBase::WriterBase;

 private:
  void start(const ChatEvent& event, std::string& out) override {
    // What every chunk begins with.
    head_ = "{\"id\":";
    append_json_string(head_, own_id("chatcmpl-", event.id, seed_));
    head_ += ",\"object\":\"chat.completion.chunk\",\"created\":";
    head_ += std::to_string(event.created_s > 0 ? event.created_s : now_s_);
    head_ += ",\"model\":";
    append_json_string(head_, echo_.model.empty() ? event.model : echo_.model);
    chunk("{\"role\":\"assistant\",\"content\":\"\",\"refusal\":null}", {}, out);
  }

  // `delta` is a JSON text.
  void chunk(std::string_view delta, std::string_view finish_reason, std::string& out) {
    out += "data: ";
    out += head_;
    out += ",\"choices\":[{\"index\":0,\"delta\":";
    out += delta;
    out += ",\"logprobs\":null,\"finish_reason\":";
    if (finish_reason.empty()) {
      out += "null";
    } else {
      append_json_string(out, finish_reason);
    }
    out += echo_.stream_usage ? "}],\"usage\":null}\n\n" : "}]}\n\n";
  }

  void delta(std::string_view member, std::string_view text, std::string& out) {
    std::string inner = "{\"" + std::string(member) + "\":";
    append_json_string(inner, text);
    chunk(inner + "}", {}, out);
  }

  void text(std::string_view piece, std::string& out) override {
    delta(kind_ == PartKind::kRefusal ? "refusal" : "content", piece, out);
  }

  void thinking(std::string_view piece, std::string& out) override {
    if (!thinking_.empty()) thinking_.back().text += piece;
    delta("reasoning_content", piece, out);
  }

  void block(const Part& part, std::string& out) override {
    kind_ = part.kind;
    if (is_thinking(part)) thinking_.push_back(part);
    if (kind_ != PartKind::kToolCall) return;
    ++call_;
    custom_ = is_custom_call(part, echo_);
    unwrap_ = custom_ && !part.custom;
    held_.clear();
    wrote_arguments_ = false;
    std::string inner = "{\"tool_calls\":[{\"index\":" + std::to_string(call_) + ",\"id\":";
    append_json_string(inner, part.id);
    inner += custom_ ? R"(,"type":"custom","custom":{"name":)" : R"(,"type":"function","function":{"name":)";
    append_json_string(inner, part.name);
    inner += custom_ ? R"(,"input":""})" : R"(,"arguments":""})";
    add_members(call_members(std::exchange(thinking_, {}), part), inner);
    chunk(inner + "}]}", {}, out);
  }

  static void add_members(const Value& members, std::string& object) {
    if (members.is_null()) return;
    for (const auto& [name, value] : members.as_map()) {
      object += ',';
      append_json_string(object, name);
      object += ':';
      append_json(object, value);
    }
  }

  // Of thinking it waits for the call behind it, the one place that clients give back.
  void signature(std::string_view sealed, std::string& out) override {
    if (kind_ != PartKind::kToolCall && unseal(sealed).seal == Seal::kChat) {
      const Value members = sealed_members(sealed);
      if (!members.is_null()) chunk(to_json(members), {}, out);
      return;
    }
    if (kind_ != PartKind::kToolCall) {
      if (!thinking_.empty()) thinking_.back().signature = sealed;
      return;
    }
    std::string inner = "{\"tool_calls\":[{\"index\":" + std::to_string(call_);
    add_members(sealed_members(sealed), inner);
    chunk(inner + "}]}", {}, out);
  }

  void arguments(std::string_view piece, std::string& out) override {
    if (unwrap_) {
      held_ += piece;  // free text inside JSON: readable only as a whole
    } else {
      write_arguments(piece, out);
    }
  }

  void write_arguments(std::string_view text, std::string& out) {
    wrote_arguments_ = true;
    std::string inner = "{\"tool_calls\":[{\"index\":" + std::to_string(call_);
    inner += custom_ ? R"(,"custom":{"input":)" : R"(,"function":{"arguments":)";
    append_json_string(inner, text);
    chunk(inner + "}}]}", {}, out);
  }

  void stop_block(std::string& out) override {
    if (kind_ != PartKind::kToolCall) return;
    if (unwrap_) write_arguments(custom_input(held_), out);
    // Clients parse the arguments: a call without any has an empty object.
    if (!wrote_arguments_ && !custom_) write_arguments("{}", out);
  }

  void finish(const ChatEvent& event, std::string& out) override {
    chunk("{}", stop_to_chat(event.stop_reason), out);
    if (echo_.stream_usage) {
      out += "data: " + head_ + ",\"choices\":[],\"usage\":" + to_json(chat_usage(event.usage)) + "}\n\n";
    }
    append_sse(out, {{}, {}, "[DONE]"});
  }

  void fail(const ProviderError& error, std::string& out) override {
    append_sse(out, {{}, {}, to_json(Value::Map{{"error", error_object(Dialect::kOpenAiChat, error)}})});
  }
  std::string head_, held_;
  std::vector<Part> thinking_;  // since the last call
  PartKind kind_ = PartKind::kText;
  int call_ = -1;
  bool custom_ = false, unwrap_ = false, wrote_arguments_ = false;
};

}  // namespace

std::unique_ptr<StreamWriter> make_chat_writer(Echo echo, std::string seed, std::int64_t now_s) {
  return std::make_unique<ChatWriter>(std::move(echo), std::move(seed), now_s);
}

}  // namespace ez::models
