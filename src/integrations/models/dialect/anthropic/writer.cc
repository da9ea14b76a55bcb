// Events as the stream of POST /v1/messages.
#include "base/json.h"
#include "base/sse.h"
#include "models/dialect/stream_readers.h"

namespace ez::models {

namespace {

class AnthropicWriter final : public WriterBase {
 public:
  using WriterBase::WriterBase;

 private:
  static void send(std::string_view type, Value data, std::string& out) {
    data.set("type", type);
    append_sse(out, {{}, type, to_json(data)});
  }

  void start(const ChatEvent& event, std::string& out) override {
    const Value message = Value::Map{{"id", own_id("msg_", event.id, seed_)},
                                     {"type", "message"},
                                     {"role", "assistant"},
                                     {"model", echo_.model.empty() ? event.model : echo_.model},
                                     {"content", Value::List{}},
                                     {"stop_reason", Value()},
                                     {"stop_sequence", Value()},
                                     {"usage", anthropic_usage(event.usage)}};
    send("message_start", Value::Map{{"message", message}}, out);
  }

  void block(const Part& part, std::string& out) override {
    part_ = part;
    switch (part_.kind) {
      case PartKind::kThinking:
        return send_start(anthropic_thinking("", ""), out);
      case PartKind::kRedactedThinking:
        return send_start(anthropic_redacted_thinking(unseal(part_.signature).bytes), out);
      case PartKind::kToolCall:
        seal_call(out);
        return send_start(anthropic_call(part_, Value::Map{}), out);
      default:
        return send_start(anthropic_text(""), out);
    }
  }

  void text(std::string_view piece, std::string& out) override { delta("text_delta", "text", piece, out); }

  void thinking(std::string_view piece, std::string& out) override {
    delta("thinking_delta", "thinking", piece, out);
  }

  void signature(std::string_view sealed, std::string& out) override {
    part_.signature = sealed;
    if (part_.kind == PartKind::kToolCall) return;  // it follows the call
    const Sealed opened = unseal(sealed);
    delta("signature_delta", "signature", opened.seal == Seal::kAnthropic ? opened.bytes : sealed, out);
  }

  void arguments(std::string_view piece, std::string& out) override {
    delta("input_json_delta", "partial_json", piece, out);
  }

  void stop_block(std::string& out) override {
    if (part_.kind == PartKind::kThinking && part_.signature.empty())
      delta("signature_delta", "signature", thinking_seal(part_), out);
    send_stop(out);
    if (part_.kind == PartKind::kToolCall) seal_call(out);
  }

  // What the call's vendor wants back with it, as thinking of its own: the one thing that clients give back.
  void seal_call(std::string& out) {
    const std::string sealed = call_seal_for_client(part_, safe_id("toolu_", part_.id));
    part_.signature.clear();
    if (sealed.empty()) return;
    send_start(anthropic_thinking("", ""), out);
    delta("signature_delta", "signature", sealed, out);
    send_stop(out);
  }

  void send_start(const Value& inner, std::string& out) const {
    send("content_block_start", Value::Map{{"index", index_}, {"content_block", inner}}, out);
  }

  void send_stop(std::string& out) { send("content_block_stop", Value::Map{{"index", index_++}}, out); }

  // The hot one: written by hand.
  void delta(std::string_view type, std::string_view member, std::string_view text, std::string& out) const {
    out += "event: content_block_delta\ndata: {\"type\":\"content_block_delta\",\"index\":";
    out += std::to_string(index_);
    out += ",\"delta\":{\"type\":\"";
    out += type;
    out += "\",\"";
    out += member;
    out += "\":";
    append_json_string(out, text);
    out += "}}\n\n";
  }

  void ping(std::string& out) override { send("ping", {}, out); }

  void finish(const ChatEvent& event, std::string& out) override {
    const bool stopped = event.stop_reason == StopReason::kStopSequence;
    const Value end = Value::Map{{"stop_reason", stop_to_anthropic(event.stop_reason)},
                                 {"stop_sequence", stopped ? Value(event.stop_sequence) : Value()}};
    send("message_delta", Value::Map{{"delta", end}, {"usage", anthropic_usage(event.usage)}}, out);
    send("message_stop", {}, out);
  }

  void fail(const ProviderError& error, std::string& out) override {
    send("error", Value::Map{{"error", error_object(Dialect::kAnthropicMessages, error)}}, out);
  }

  Part part_;               // of the open block
  std::int64_t index_ = 0;  // its number
};

}  // namespace

std::unique_ptr<StreamWriter> make_anthropic_writer(Echo echo, std::string seed, std::int64_t now_s) {
  return std::make_unique<AnthropicWriter>(std::move(echo), std::move(seed), now_s);
}

}  // namespace ez::models
