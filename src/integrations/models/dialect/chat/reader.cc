// The stream of POST /v1/chat/completions: chunks without a name, "[DONE]" at the end.
#include "base/json.h"
#include "models/dialect/call_splitter.h"
#include "models/dialect/stream_readers.h"

namespace ez::models {

namespace {

constexpr std::size_t kMaxCalls = 1'000;

class ChatReader final : public ReaderBase {
 public:
  explicit ChatReader(const StreamLimits& limits)
      : ReaderBase(Dialect::kOpenAiChat, limits), max_call_bytes_(limits.max_event_bytes) {}

 protected:
  Status on_event(std::string_view name, const Value& data) override {
    const Value* error = data.find("error");
    if ((error != nullptr && !error->is_null()) || name == "error") {
      fail(data);
      return {};
    }
    const auto choices = elements_of(data, "choices");
    if (!started()) {
      // Azure begins with a chunk of filter results that has neither id nor choices.
      if (data.string_or("id", "").empty() && choices.empty()) return {};
      start(data.string_or("id", ""), data.string_or("model", ""), data.int_or("created", 0));
    }
    read_openai_tier(data, summary_.usage);
    // The whole call's figures, in the last chunk or (some servers) in every one: the latest counts.
    if (read_openai_usage(data.find("usage"), summary_.usage)) mark_usage();
    if (const Value* groq = data.find("x_groq"); groq != nullptr && groq->is_map()) {
      if (read_openai_usage(groq->find("usage"), summary_.usage)) mark_usage();
    }
    for (const Value& choice : choices) {
      if (choice.int_or("index", 0) != 0) continue;  // one answer: requests for several do not cross
      if (const Value* inner = choice.find("delta"); inner != nullptr && inner->is_map()) {
        EZ_TRY(on_delta(*inner));
      }
      const std::string_view reason = choice.string_or("finish_reason", "");
      if (reason.empty()) continue;
      has_reason_ = true;
      reason_ = stop_from_chat(reason);
    }
    return {};
  }

  Status on_done() override {
    if (!started()) return wrong("[DONE] before the answer began");
    return complete();
  }

  void on_end() override {
    if (has_reason_) static_cast<void>(complete());
  }

 private:
  void mark_usage() { summary_.has_usage = summary_.has_input_usage = true; }

  Status on_delta(const Value& inner) {
    keep_members(inner);
    std::string_view thinking = inner.string_or("reasoning_content", "");
    if (thinking.empty()) thinking = inner.string_or("reasoning", "");
    EZ_TRY(text(PartKind::kThinking, thinking));
    EZ_TRY(text(PartKind::kText, inner.string_or("content", "")));
    for (const Value& part : elements_of(inner, "content")) {  // Mistral
      EZ_TRY(text(PartKind::kThinking, thinking_chunk(part)));
      EZ_TRY(text(PartKind::kText, part.string_or("text", "")));
    }
    EZ_TRY(text(PartKind::kRefusal, inner.string_or("refusal", "")));
    std::int64_t place = 0;
    for (const Value& call : elements_of(inner, "tool_calls")) EZ_TRY(on_call(call, place++));
    return {};
  }

  Status text(PartKind kind, std::string_view piece) {
    if (piece.empty()) return {};
    if (!is_open(kind)) {
      EZ_TRY(give_calls(true));
      EZ_TRY(open_block(make_part(kind)));
    }
    delta(kind == PartKind::kThinking ? EventKind::kThinkingDelta : EventKind::kTextDelta, piece);
    return {};
  }

  // What is wanted back with the message. Lists grow piece by piece; of anything else the last one counts.
  void keep_members(const Value& inner) {
    const Value members = kept_members(inner);
    if (members.is_null()) return;
    for (const auto& [name, value] : members.as_map()) {
      const Value* before = kept_.find(name);
      if (before == nullptr || !before->is_list() || !value.is_list()) {
        kept_.set(name, value);
        continue;
      }
      Value::List all = before->as_list();
      for (const Value& piece : value.as_list()) {
        if (all.empty() || !continues(all.back(), piece)) {
          all.push_back(piece);
        } else {
          all.back() = joined(all.back(), piece);
        }
      }
      kept_.set(name, Value(std::move(all)));
    }
  }

  // Details of reasoning come as pieces of the same index and type, whose texts belong together.
  static bool continues(const Value& before, const Value& piece) {
    const Value* index = piece.find("index");
    const Value* last = before.find("index");
    return index != nullptr && last != nullptr && *index == *last &&
           piece.string_or("type", "") == before.string_or("type", "");
  }
  static Value joined(Value before, const Value& piece) {
    for (const auto& [key, value] : piece.as_map()) {
      const bool text = key == "text" || key == "summary" || key == "data";
      if (value.is_null()) continue;
      before.set(key, text && value.is_string()
                          ? Value(std::string(before.string_or(key, "")) + value.as_string())
                          : value);
    }
    return before;
  }

  Status on_call(const Value& value, std::int64_t place) {
    if (!value.is_map()) return wrong("a tool call is no object");
    CallPiece piece;
    piece.index = value.int_or("index", place);
    piece.id = value.string_or("id", "");
    piece.custom = value.find("custom") != nullptr;  // pieces after the first have no type
    const Value* body = value.find(piece.custom ? "custom" : "function");
    piece.name = body == nullptr ? "" : body->string_or("name", "");
    std::string pieces;
    if (const Value* arguments =
            body == nullptr ? nullptr : body->find(piece.custom ? "input" : "arguments")) {
      if (arguments->is_string()) {
        pieces = arguments->as_string();
      } else if (arguments->is_map()) {
        pieces = to_json(*arguments);
      }
    }
    piece.arguments = pieces;
    const std::size_t bytes = splitter_.bytes();
    const std::size_t call = splitter_.take(piece);
    if (splitter_.calls().size() > kMaxCalls || splitter_.bytes() > max_call_bytes_)
      return wrong("its tool calls are too large");
    if (splitter_.calls()[call].name.empty()) return wrong("a tool call without a name");
    const bool over = call < next_ && (call + 1 != next_ || !live());
    if (over && splitter_.bytes() != bytes && pieces.find_first_not_of(" \t\r\n") != std::string::npos)
      return wrong("a tool call went on after its end");
    if (over) return {};
    seals_.resize(splitter_.calls().size());
    const Value members = kept_members(value);
    if (!members.is_null()) seals_[call] = seal_members(Seal::kChatCall, members);
    if (!members.is_null() && call + 1 == next_ && live()) delta(EventKind::kSignatureDelta, seals_[call]);
    return give_calls(false);
  }

  [[nodiscard]] bool live() const { return is_open(PartKind::kToolCall); }

  // Hands on what came, one call after the other: the next one begins when the one in front is whole.
  Status give_calls(bool at_end) {
    while (true) {
      if (next_ > 0 && live()) delta(EventKind::kArgumentsDelta, splitter_.give(next_ - 1, at_end));
      if (next_ == splitter_.calls().size()) return {};
      if (!at_end && next_ > 0 && live() && !splitter_.whole(next_ - 1)) return {};
      if (next_ > 0 && live()) delta(EventKind::kArgumentsDelta, splitter_.give(next_ - 1, true));
      EZ_TRY(begin(next_));
      ++next_;
    }
  }

  Status begin(std::size_t place) {
    const CallSplitter::Call& call = splitter_.calls()[place];
    if (!kept_.is_null()) {
      if (!is_open(PartKind::kThinking)) EZ_TRY(open_block(make_part(PartKind::kThinking)));
      delta(EventKind::kSignatureDelta, seal_members(Seal::kChat, std::exchange(kept_, {})));
    }
    Part part = make_part(PartKind::kToolCall);
    part.id = call.id;
    part.name = call.name;
    part.custom = call.custom;
    part.signature = seals_[place];
    return open_block(std::move(part));
  }

  Status complete() {
    EZ_TRY(give_calls(true));
    close_block();
    finish(stop_with_calls(reason_, next_ > 0), {});
    return {};
  }

  const std::size_t max_call_bytes_;
  CallSplitter splitter_;
  std::vector<std::string> seals_;  // of the calls
  std::size_t next_ = 0;            // the first call that has not begun for the client
  Value kept_;
  StopReason reason_ = StopReason::kUnknown;
  bool has_reason_ = false;
};

}  // namespace

std::unique_ptr<StreamReader> make_chat_reader(const StreamLimits& limits) {
  return std::make_unique<ChatReader>(limits);
}

}  // namespace ez::models
