// What vendors want back unread, on its way through clients of any dialect.
#include <algorithm>
#include <array>

#include "base/base64.h"
#include "base/json.h"
#include "models/dialect/codec.h"

namespace ez::models {
namespace {

struct SealWord {
  Seal seal;
  std::string_view prefix;
  bool has_id;
};
constexpr std::array<SealWord, 5> kSeals{{
    {Seal::kAnthropic, "anthropic:", false},
    {Seal::kAnthropicRedacted, "anthropic-redacted:", false},
    {Seal::kOpenAi, "openai:", true},
    {Seal::kChat, "chat:", false},
    {Seal::kChatCall, "chat-call:", true},
}};

constexpr std::array<std::string_view, 2> kKept{"extra_content", "reasoning_details"};

// Google's signature in what its server sent with a call, when that is all it sent.
std::string_view google_signature(const Value& members) {
  const Value* extra = members.find("extra_content");
  const Value* google = extra == nullptr ? nullptr : extra->find("google");
  if (google == nullptr || !google->is_map() || google->as_map().size() != 1) return {};
  if (members.as_map().size() != 1 || extra->as_map().size() != 1) return {};
  return google->string_or("thought_signature", "");
}

}  // namespace

Value google_members(std::string_view signature) {
  const Value google = Value::Map{{"thought_signature", signature}};
  return Value::Map{{"extra_content", Value::Map{{"google", google}}}};
}

Sealed unseal(std::string_view signature) {
  for (const SealWord& word : kSeals) {
    if (!signature.starts_with(word.prefix)) continue;
    Sealed out{word.seal, {}, signature.substr(word.prefix.size())};
    if (!word.has_id) return out;
    const std::size_t colon = out.bytes.find(':');
    if (colon == std::string_view::npos) break;
    out.id = out.bytes.substr(0, colon);
    out.bytes.remove_prefix(colon + 1);
    return out;
  }
  return {Seal::kNone, {}, signature};
}

std::string seal(Seal seal, std::string_view id, std::string_view bytes) {
  // Ours already: the client got it from us in an answer of another vendor and gives it back.
  if (unseal(bytes).seal != Seal::kNone) return std::string(bytes);
  std::string out;
  for (const SealWord& word : kSeals) {
    if (word.seal != seal) continue;
    out = word.prefix;
    if (word.has_id) out.append(id).push_back(':');
  }
  return out.append(bytes);
}

Value kept_members(const Value& object) {
  Value out;
  for (const std::string_view name : kKept) {
    const Value* found = object.find(name);
    if (found != nullptr && !found->is_null()) out.set(name, *found);
  }
  return out;
}

std::string seal_members(Seal kind, const Value& members) {
  return members.is_null() ? std::string() : seal(kind, {}, to_base64(to_json(members)));
}

Value sealed_members(std::string_view signature) {
  const Sealed sealed = unseal(signature);
  if (sealed.seal != Seal::kChat && sealed.seal != Seal::kChatCall) return {};
  const std::optional<std::string> json = from_base64(sealed.bytes);
  if (!json || json->empty()) return {};
  Result<Value> members = parse_json(*json, kBodyLimits);
  return members.ok() && members->is_map() ? kept_members(*members) : Value();
}

Value taken_members(std::string_view signature, const UpstreamTraits& traits) {
  const Value members = sealed_members(signature);
  Value out;
  if (members.is_null()) return out;
  for (const auto& [name, value] : members.as_map()) {
    if (name == "extra_content" ? traits.extra_content : traits.reasoning_details) out.set(name, value);
  }
  return out;
}

std::string thinking_seal(const Part& thinking) {
  return thinking.signature.empty() ? seal(Seal::kChat, {}, {}) : thinking.signature;
}

std::string call_seal_for_client(const Part& call, std::string_view id) {
  const Sealed sealed = unseal(call.signature);
  if (sealed.seal != Seal::kChatCall) return {};
  return seal(Seal::kChatCall, safe_id("", id), sealed.bytes);
}

void return_call_seals(std::vector<Message>& messages) {
  // One turn of the model may be several messages: items of Responses are.
  std::vector<std::size_t> emptied;
  const auto turn_end = [&](std::size_t from) {
    while (from < messages.size() && messages[from].role == Role::kAssistant) ++from;
    return from;
  };
  for (std::size_t begin = 0; begin < messages.size(); ++begin) {
    const std::size_t end = turn_end(begin);
    std::vector<std::string> seals;
    for (std::size_t i = begin; i < end; ++i) {
      const std::size_t taken = std::erase_if(messages[i].parts, [&](const Part& part) {
        if (!is_thinking(part) || unseal(part.signature).seal != Seal::kChatCall) return false;
        seals.push_back(part.signature);
        return true;
      });
      if (taken > 0 && messages[i].parts.empty()) emptied.push_back(i);
    }
    for (std::size_t i = begin; !seals.empty() && i < end; ++i) {
      for (Part& part : messages[i].parts) {
        if (part.kind != PartKind::kToolCall) continue;
        const std::string id = safe_id("", part.id);
        for (const std::string& sealed : seals) {
          if (unseal(sealed).id == id) part.signature = sealed;
        }
      }
    }
    begin = std::max(begin, end);
  }
  for (std::size_t i = emptied.size(); i-- > 0;)
    messages.erase(messages.begin() + static_cast<std::ptrdiff_t>(emptied[i]));
}

std::string call_signature(const std::vector<Part>& thinking, const Part& call) {
  Value::List sealed;
  for (const Part& part : thinking) {
    if (part.signature.empty() || !is_thinking(part)) continue;
    sealed.push_back(Value::Map{{"text", part.text}, {"seal", part.signature}});
  }
  const Value members = sealed_members(call.signature);
  if (sealed.empty() && members.is_null()) return {};
  if (sealed.empty()) {
    if (const std::string_view own = google_signature(members); !own.empty()) return std::string(own);
  }
  Value out = Value::Map{{"ez", std::move(sealed)}};
  if (!members.is_null()) out.set("call", members);
  return to_base64(to_json(out));
}

Value call_members(const std::vector<Part>& thinking, const Part& call) {
  const bool others =
      std::any_of(thinking.begin(), thinking.end(), [](const Part& part) { return !part.signature.empty(); });
  if (!others) return sealed_members(call.signature);
  return google_members(call_signature(thinking, call));
}

void read_call_members(const Value& members, std::vector<Part>& parts, Part& call) {
  if (members.is_null()) return;
  const std::string_view own = google_signature(members);
  if (own.empty()) {
    call.signature = seal_members(Seal::kChatCall, members);
  } else {
    read_call_signature(own, parts, call);
  }
}

void read_call_signature(std::string_view text, std::vector<Part>& parts, Part& call) {
  if (text.empty()) return;
  const std::optional<std::string> json = from_base64(text);
  const Result<Value> packed =
      json && json->starts_with('{') ? parse_json(*json, kBodyLimits) : Result<Value>(Value());
  const Value* thinking = packed.ok() ? packed->find("ez") : nullptr;
  if (thinking == nullptr || !thinking->is_list()) {
    call.signature = seal_members(Seal::kChatCall, google_members(text));
    return;
  }
  if (!thinking->as_list().empty()) {
    // The client was shown the same without its seal.
    std::erase_if(parts, [](const Part& part) { return is_thinking(part) && part.signature.empty(); });
  }
  for (const Value& entry : thinking->as_list()) {
    Part part = make_part(PartKind::kThinking, std::string(entry.string_or("text", "")));
    part.signature = entry.string_or("seal", "");
    if (unseal(part.signature).seal == Seal::kNone) continue;
    if (unseal(part.signature).seal == Seal::kAnthropicRedacted) part.kind = PartKind::kRedactedThinking;
    parts.push_back(std::move(part));
  }
  if (const Value* members = packed->find("call"))
    call.signature = seal_members(Seal::kChatCall, kept_members(*members));
}

}  // namespace ez::models
