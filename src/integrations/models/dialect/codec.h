// What the dialects' codecs share. Internal to models/dialect.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/fields.h"
#include "base/result.h"
#include "base/value.h"
#include "models/dialect/chat/chat.h"
#include "models/dialect/dialect.h"
#include "models/dialect/members.h"

namespace ez::models {

Part make_part(PartKind kind, std::string text = {});
bool is_thinking(const Part& part);

// Per dialect, in request.cc of its folder.
void parse_anthropic_request(ReadContext& context, const Value& body, ChatRequest& out);
void parse_chat_request(ReadContext& context, const Value& body, ChatRequest& out);
void parse_responses_request(ReadContext& context, const Value& body, ChatRequest& out);
void parse_gemini_request(ReadContext& context, const Value& body, ChatRequest& out);

// Collects what a rendering leaves out, and the first thing that it must refuse.
class Losses {
 public:
  void drop(std::string what);
  void refuse(std::string_view what);
  [[nodiscard]] const std::optional<Error>& refused() const { return refused_; }
  [[nodiscard]] std::vector<std::string> take() { return std::move(dropped_); }

 private:
  std::vector<std::string> dropped_;
  std::optional<Error> refused_;
};

Value render_anthropic_request(const ChatRequest& request, std::string_view model,
                               const UpstreamTraits& traits, Losses& losses);
Value render_chat_request(const ChatRequest& request, std::string_view model, const UpstreamTraits& traits,
                          Losses& losses);
Value render_responses_request(const ChatRequest& request, std::string_view model,
                               const UpstreamTraits& traits, Losses& losses);

// Per dialect, in answer.cc of its folder.
void parse_anthropic_answer(ReadContext& context, const Value& body, ChatAnswer& out);
void parse_chat_answer(ReadContext& context, const Value& body, ChatAnswer& out);
void parse_responses_answer(ReadContext& context, const Value& body, ChatAnswer& out);
Value render_anthropic_answer(const ChatAnswer& answer, const Echo& echo, std::string_view seed);
Value render_chat_answer(const ChatAnswer& answer, const Echo& echo, std::string_view seed,
                         std::int64_t now_s);
Value render_responses_answer(const ChatAnswer& answer, const Echo& echo, std::string_view seed,
                              std::int64_t now_s);

Value render_gemini_answer(const ChatAnswer& answer, const Echo& echo, std::string_view seed);

// A content block of an Anthropic message, of a request or an answer.
Part parse_anthropic_block(ReadContext& context, const Value& block, const FieldPath& path, int depth);
// Its blocks of text, of thinking and of a call.
Value anthropic_text(std::string_view text);
Value anthropic_thinking(std::string_view text, std::string_view signature);
Value anthropic_redacted_thinking(std::string_view data);
Value anthropic_call(const Part& call, Value input);
// An item of the Responses dialect as a message of one or more parts.
Message parse_responses_item(ReadContext& context, const Value& item, const FieldPath& path);

// Whether the system prompt goes to Responses as a first message, because the cache leaves `instructions`
// out.
bool moves_instructions(const ChatRequest& request, const UpstreamTraits& traits);

// Figures. False, and `usage` untouched, when the object has no credible ones (negative, fractional, text).
// Figures that are absent or null keep what `usage` has (Anthropic's updates are partial and cumulative).
bool read_anthropic_usage(const Value* object, Usage& usage);
bool read_openai_usage(const Value* object, Usage& usage);  // Chat and Responses
// Of an answer or a chunk, which names the tier beside its figures.
void read_openai_tier(const Value& answer, Usage& usage);
bool read_gemini_usage(const Value* object, Usage& usage);
Value anthropic_usage(const Usage& usage);
Value chat_usage(const Usage& usage);
Value responses_usage(const Usage& usage);

// Google's word for that class of errors, "RESOURCE_EXHAUSTED".
std::string_view gemini_status(int http_status);

StopReason stop_from_anthropic(std::string_view reason);
std::string_view stop_to_anthropic(StopReason reason);
StopReason stop_from_chat(std::string_view reason);
// Some servers end an answer that calls tools as if it were the last one.
StopReason stop_with_calls(StopReason reason, const std::vector<Part>& parts);
StopReason stop_with_calls(StopReason reason, bool has_calls);
// The text of a piece of thinking in the content of Mistral's answers; "" when it is none.
std::string thinking_chunk(const Value& chunk);
std::string_view stop_to_chat(StopReason reason);

// What a vendor wants back unread is kept with whose it is in front (seal.cc): "anthropic:…",
// "anthropic-redacted:…", "openai:ITEM:…", "chat:…" of a message and "chat-call:CALL:…" of a call of a Chat
// server. Base64 has no colon, so a vendor's own never looks like that.
enum class Seal : std::uint8_t { kNone, kAnthropic, kAnthropicRedacted, kOpenAi, kChat, kChatCall };
struct Sealed {
  Seal seal = Seal::kNone;
  std::string_view id;     // of OpenAI's item; of the call, as its client knows it
  std::string_view bytes;  // as the vendor gave them; of a Chat server, its members as JSON in base64
};
Sealed unseal(std::string_view signature);
// The signature as read from `dialect`: sealed there, or a seal of another vendor that we had put in.
std::string seal(Seal seal, std::string_view id, std::string_view bytes);

// The members of a call that carry this signature of Google's.
Value google_members(std::string_view signature);
// The members of a message or a call that a Chat server wants back: extra_content, reasoning_details. Null:
// there are none.
Value kept_members(const Value& object);
std::string seal_members(Seal seal, const Value& members);
Value sealed_members(std::string_view signature);
// Those that a server with these traits takes.
Value taken_members(std::string_view signature, const UpstreamTraits& traits);

// Clients of Messages and Responses give thinking back, and nothing else: the seal of a call goes to them as
// thinking of its own, and from them to the call again.
// What says whose thinking it is when its vendor did not seal it: another vendor would refuse it.
std::string thinking_seal(const Part& thinking);
std::string call_seal_for_client(const Part& call, std::string_view id);
void return_call_seals(std::vector<Message>& messages);

// Clients of Chat and Gemini's dialect give back what stands in the place of Google's signature at a call.
// The text for it: of what was thought before the call, and of the call; "" when nothing is sealed.
std::string call_signature(const std::vector<Part>& thinking, const Part& call);
// Reads that text: the thinking goes to the end of `parts`, the call's own seal into the call.
void read_call_signature(std::string_view text, std::vector<Part>& parts, Part& call);
// The same from the members of a call in Chat, and back.
void read_call_members(const Value& members, std::vector<Part>& parts, Part& call);
Value call_members(const std::vector<Part>& thinking, const Part& call);

// Leaves out of the settings what the upstream refuses and names it; the names of the members of the client's
// own dialect that are different now (fit.cc).
std::vector<std::string_view> fit_settings(ChatSettings& settings, Dialect upstream,
                                           const UpstreamTraits& traits, Losses& losses);
// Whether the conversation can go on in the client's own dialect as it is.
bool messages_fit(const ChatRequest& request, const UpstreamTraits& traits);

// The JSON text of a tool's input as a value: {} for "", {"input": text} when it is no object.
Value arguments_value(std::string_view arguments);
// The same as text: "{}" for "".
std::string arguments_text(const Part& call);
// Whether the client takes the input of this call as free text.
bool is_custom_call(const Part& call, const Echo& echo);
// The free text of a custom tool whose call came as a function's arguments {"input": text}.
std::string custom_input(std::string_view arguments);
// The schema of a tool's input, never null.
Value schema_of(const Tool& tool);
// OpenAI's word for a choice that names no tool.
std::string_view openai_choice_word(ToolChoiceKind kind);
// Its address, or its data as "data:image/png;base64,AAAA".
std::string image_url(const Part& part);

// An id of at most 64 letters, digits, - and _: the given one when it is such, otherwise made from it.
std::string safe_id(std::string_view prefix, std::string_view id);
std::string short_tool_id(std::string_view id);  // nine letters and digits
// The id when it begins with the prefix, otherwise one made of the seed.
std::string own_id(std::string_view prefix, std::string_view id, std::string_view seed);

// The extras that both OpenAI dialects know by the same name, from one to the other; and the refusal or the
// record of all others.
void carry_extras(const ChatRequest& request, Dialect to, Value& body, Losses& losses);

// The Responses dialect's answer object, begun and finished, and one item of its output.
Value responses_object(const Echo& echo, std::string_view id, std::string_view model, std::int64_t created_s);
void finish_responses_object(Value& response, StopReason reason, const Usage& usage, Value::List output);
Value responses_item(const Part& part, const Echo& echo, const std::string& item_id);
Value responses_summary(std::string_view thinking);  // a list; empty for ""
Value responses_summary_part(std::string_view thinking);
// What the call's vendor wants back with it, as an item of reasoning of its own; no signature: nothing.
Part sealed_call(const Part& part);
StopReason responses_stop(const Value& response, bool has_calls);

}  // namespace ez::models
