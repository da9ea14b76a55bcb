#include "runners/llm/loop.h"

#include <algorithm>

#include "base/check.h"
#include "base/json.h"
#include "base/sha256.h"
#include "prompts/prompts.h"
#include "runners/llm/pictures.h"
#include "runners/llm/prompts.h"

namespace ez::agents {
namespace {

constexpr std::int64_t kBytesPerToken = 3;  // on the careful side for code and JSON
constexpr std::size_t kSmallResult = 400;   // results up to this size are never taken out
constexpr std::int64_t kLastTurns = 3;
constexpr std::size_t kLeastSharedBytes = 200;  // that are worth a place in the cache
// Thinking counts as output. More is not asked for at once: the gateway reserves the price of all of it.
constexpr std::int64_t kFirstOutputTokens = 32'000;
constexpr std::int64_t kMostOutputTokens = 128'000;

Value text_block(std::string text) { return Value::Map{{"type", "text"}, {"text", std::move(text)}}; }

Value user_message(Value::List content) {
  return Value::Map{{"role", "user"}, {"content", std::move(content)}};
}

std::int64_t tokens_of(const Value& value) {
  std::int64_t tokens = static_cast<std::int64_t>(to_json(value).size()) / kBytesPerToken;
  for (const Value* picture : pictures_in(value)) tokens += picture_tokens(*picture);
  return tokens;
}

std::vector<const Value*> pictures_of(const Value::List& messages) {
  std::vector<const Value*> all;
  for (const Value& message : messages) {
    for (const Value* picture : pictures_in(message)) all.push_back(picture);
  }
  return all;
}

// The text of a result, which is a list of blocks when it came with images.
std::size_t result_bytes(const Value& result) {
  const Value* content = result.find("content");
  if (content == nullptr || !content->is_list()) return result.string_or("content", "").size();
  std::size_t bytes = 0;
  for (const Value& block : content->as_list()) bytes += block.string_or("text", "").size();
  return bytes;
}

Value result_block(const ToolCall& call, const ToolAnswer& answer) {
  const std::string text = answer.text.empty() ? "(no output)" : answer.text;
  Value block(Value::Map{{"type", "tool_result"}, {"tool_use_id", call.id}, {"content", text}});
  if (!answer.pictures.empty()) {
    Value::List blocks = answer.pictures;
    blocks.insert(blocks.begin(), text_block(text));
    block.set("content", std::move(blocks));
  }
  if (answer.is_error) block.set("is_error", true);
  return block;
}

// The text that a task shares with others becomes a block of its own, which the provider caches for them.
void mark_shared_text(Value& first_message, std::size_t shared_bytes) {
  Value::List blocks = first_message.find("content")->as_list();
  const std::string task(blocks.front().string_or("text", ""));
  const std::size_t end = shared_bytes >= kLeastSharedBytes ? shared_bytes : task.find(kOwnTaskHeading);
  if (end >= task.size() || end <= task.find_first_not_of(" \t\r\n")) return;
  blocks.front() = text_block(task.substr(end));
  std::size_t design = task.find(kDesignHeading, task.find_first_not_of(" \t\r\n"));
  if (design >= end) design = 0;
  for (const std::string& text : {task.substr(design, end - design), task.substr(0, design)}) {
    if (text.empty()) continue;
    blocks.insert(blocks.begin(), text_block(text));
    blocks.front().set("cache_control", Value::Map{{"type", "ephemeral"}});
  }
  first_message.set("content", std::move(blocks));
}

// The last block of the last message is where the provider's cache of the conversation may end.
Value::List marked_for_cache(Value::List messages, std::size_t shared_bytes) {
  if (messages.empty()) return messages;
  mark_shared_text(messages.front(), shared_bytes);
  const Value* content = messages.back().find("content");
  if (content == nullptr || !content->is_list() || content->as_list().empty()) return messages;
  Value::List blocks = content->as_list();
  blocks.back().set("cache_control", Value::Map{{"type", "ephemeral"}});
  messages.back().set("content", std::move(blocks));
  return messages;
}

Value finish_schema(const std::optional<JsonSchema>& output) {
  Value schema = object_schema({{"summary", "string", prompts::text("endings/summary")}});
  Value properties = *schema.find("properties");
  if (output) properties.set("output", output->source());
  properties.set("outcome", Value::Map{{"type", "string"},
                                       {"enum", Value::List{"done", "answered", "blocked"}},
                                       {"description", prompts::text("endings/outcome-tool")}});
  schema.set("properties", std::move(properties));
  schema.set("required",
             output ? Value::List{"summary", "output", "outcome"} : Value::List{"summary", "outcome"});
  return schema;
}

}  // namespace

Loop::Loop(LoopSettings settings, std::string system, std::string task, Value tools)
    : settings_(std::move(settings)), system_(std::move(system)), task_(std::move(task)), tools_([&] {
        tools.push(
            Value::Map{{"name", kFinishTool},
                       {"description", "Ends your work. It can follow your last edits in the same turn."},
                       {"input_schema", finish_schema(settings_.output_schema)}});
        return std::move(tools);
      }()) {
  EZ_CHECK(!settings_.models.empty(), "a loop needs a model");
  const bool thinks_long = settings_.effort == "xhigh" || settings_.effort == "max";
  if (settings_.output_grows) wanted_output_ = kFirstOutputTokens * (thinks_long ? 2 : 1);
  messages_.push_back(user_message({text_block(task_)}));
}

std::int64_t Loop::room() const { return settings_.context_tokens - settings_.max_output_tokens; }

// It doubles after a reply that was cut off, as far as the context has room.
std::int64_t Loop::output_limit() const {
  return std::max(settings_.max_output_tokens,
                  std::min(wanted_output_, settings_.context_tokens - estimated_tokens()));
}

std::int64_t Loop::estimated_tokens() const {
  std::int64_t tokens = known_tokens_;
  if (known_messages_ == 0)
    tokens = static_cast<std::int64_t>(system_.size()) / kBytesPerToken + tokens_of(tools_);
  for (std::size_t i = known_messages_; i < messages_.size(); ++i) tokens += tokens_of(messages_[i]);
  return tokens;
}

Value Loop::request() const {
  EZ_CHECK(next_ == Next::kAsk, "nothing is to be asked");
  Value::List messages = messages_;
  Value request(Value::Map{{"model", model()}, {"max_tokens", output_limit()}, {"stream", true}});
  // The gateway turns these into what the model takes.
  if (!effort_.empty()) {
    request.set("thinking", Value::Map{{"type", "adaptive"}});
    if (effort_ != "auto") request.set("output_config", Value::Map{{"effort", effort_}});
  }
  request.set("system", Value::List{Value::Map{{"type", "text"},
                                               {"text", system_},
                                               {"cache_control", Value::Map{{"type", "ephemeral"}}}}});
  request.set("tools", tools_);
  if (summarising_) {
    // Behind the results of the last turn, in the same message: roles alternate.
    if (messages.back().string_or("role", "") != "user") messages.push_back(user_message({}));
    Value::List content = messages.back().find("content")->as_list();
    content.push_back(text_block(prompts::text("agent/summarize")));
    messages.back().set("content", std::move(content));
    if (forbids_tools_) request.set("tool_choice", Value::Map{{"type", "none"}});
  }
  request.set("messages", marked_for_cache(std::move(messages), settings_.shared_bytes));
  return request;
}

void Loop::replied(ModelReply reply) {
  EZ_CHECK(next_ == Next::kAsk, "a reply that was not asked for");
  ++turns_;
  const std::int64_t limit = output_limit();
  if (reply.stop_reason == "max_tokens" && reply.lowered_limit == 0)
    wanted_output_ = std::min(2 * wanted_output_, kMostOutputTokens);
  usage_ += reply.usage;
  lost_context_ = false;
  if ((model() + reply.model).find("claude") != std::string::npos) has_heard_claude_ = true;
  // A further call would get an even lower limit. With more money the same request is made again.
  if (reply.stop_reason == "max_tokens" && reply.lowered_limit > 0) {
    return finish(Error(Code::BudgetExceeded, "the rest of the budget allowed an answer of only " +
                                                  std::to_string(reply.lowered_limit) +
                                                  " tokens, which was too short"));
  }
  if (summarising_) return take_summary(reply);
  if (reply.usage.context() > reply.usage.output) {  // some servers count only what they write
    known_tokens_ = reply.usage.context();
    known_messages_ = messages_.size() + (reply.content.empty() ? 0 : 1);
  }
  if (!reply.content.empty())
    messages_.push_back(Value::Map{{"role", "assistant"}, {"content", reply.content}});
  take_calls(reply, limit);
  if (reply.stop_reason == "refusal") {
    return finish(Error(Code::ModelDeclined, "the model declined: " + shortened(reply.text(), 1'000)));
  }
  if (reply.stop_reason == "model_context_window_exceeded") {
    // What was asked stays; what was answered only in part does not.
    if (!reply.content.empty()) messages_.pop_back();
    known_messages_ = std::min(known_messages_, messages_.size());
    return refused(Error(Code::ModelContextFull, "the model's context is full"));
  }
  if (!asked_.empty()) {
    if (calls_.empty()) return answered({});
    next_ = Next::kTools;
    return;
  }
  if (reply.content.empty()) {
    return repair("The reply was empty. Go on with the task, or call finish.",
                  Error(Code::ModelReplyInvalid, "the model gives empty replies"));
  }
  if (reply.stop_reason == "max_tokens") {
    return repair("The reply was cut off at " + std::to_string(limit) + " tokens. Go on in smaller steps.",
                  Error(Code::ModelReplyInvalid, "the model's replies are cut off at max_output_tokens"));
  }
  if (reply.stop_reason == "pause_turn") {
    known_turns_.add("");
    return before_asking();
  }
  ending_ = read_agent_ending(reply.text());
  if (settings_.output_schema && ending_.outcome != AgentOutcome::kBlocked) {
    return repair("The task asks for an output. Call finish with a summary and the output.",
                  Error(Code::OutputInvalid, "the model ended without the output that the task asks for"));
  }
  finish({});
}

void Loop::take_calls(const ModelReply& reply, std::int64_t limit) {
  asked_.clear();
  calls_.clear();
  for (const Value& block : reply.content) {
    if (block.string_or("type", "") != "tool_use") continue;
    ToolCall call;
    call.id = block.string_or("id", "");
    call.name = block.string_or("name", "");
    if (const Value* input = block.find("input")) call.input = *input;
    if (const auto bad = reply.bad_inputs.find(call.id); bad != reply.bad_inputs.end()) {
      call.bad_input = bad->second;
      if (reply.stop_reason == "max_tokens")
        call.bad_input =
            "the reply was cut off at " + std::to_string(limit) + " tokens; do it in smaller pieces";
    }
    asked_.push_back(call);
    if (call.name != kFinishTool && calls_.size() < kMaxCallsPerTurn) calls_.push_back(std::move(call));
  }
}

ToolAnswer Loop::finish_call(const ToolCall& call, bool others_failed) {
  if (!call.bad_input.empty()) return tool_error("the input of the call cannot be read: " + call.bad_input);
  if (others_failed) return tool_error("not finished: another call of this turn failed; look at it first");
  AgentEnding ending = read_agent_ending(call.input.string_or("summary", ""));
  // Recorded replies have none.
  if (const Value* given = call.input.find("outcome"); given != nullptr && !given->is_null()) {
    const auto outcome = agent_outcome_named(call.input.string_or("outcome", ""));
    if (!outcome) return tool_error("the outcome is done, answered or blocked");
    ending.outcome = *outcome;
  } else {
    ending.lacks_outcome = ending.outcome == AgentOutcome::kDone;
  }
  if (settings_.output_schema && ending.outcome != AgentOutcome::kBlocked) {
    const Value* output = call.input.find("output");
    if (output == nullptr) return tool_error("the member output is missing");
    const std::vector<std::string> wrong = settings_.output_schema->check(*output);
    if (!wrong.empty()) {
      std::string text = "the output does not fit its schema:";
      for (const std::string& each : wrong) text += "\n" + each;
      return tool_error(std::move(text));
    }
    output_ = *output;
  }
  ending_ = std::move(ending);
  return {"received", false, std::nullopt};
}

void Loop::answered(const std::vector<ToolAnswer>& answers) {
  EZ_CHECK(answers.size() == calls_.size(), "each call has one answer");
  Value::List content;
  const bool others_failed =
      std::any_of(answers.begin(), answers.end(), [](const ToolAnswer& answer) { return answer.is_error; });
  std::size_t ran = 0;
  std::optional<ToolAnswer> end;  // of the last finish
  std::optional<Error> fatal;
  for (const ToolCall& call : asked_) {
    ToolAnswer answer;
    if (call.name == kFinishTool) {
      answer = finish_call(call, others_failed);
      end = answer;
    } else if (ran < calls_.size()) {
      answer = answers[ran++];
      if (answer.fatal && !fatal) fatal = answer.fatal;
    } else {
      answer = tool_error("not run: at most " + std::to_string(kMaxCallsPerTurn) + " calls in one turn");
    }
    content.push_back(result_block(call, answer));
  }
  messages_.push_back(user_message(std::move(content)));
  note_progress(answers);
  calls_.clear();
  asked_.clear();
  if (fatal) return finish(*fatal);
  if (end && !end->is_error) return finish({});
  if (end && ++repairs_ > kMaxRepairs)
    return finish(Error(Code::OutputInvalid, "the model does not manage to call finish: " + end->text));
  if (!end) repairs_ = 0;
  if (stale_turns_ >= kStaleEnd) {
    return finish(Error(Code::AgentStuck, "the model repeats the same calls with the same results, " +
                                              std::to_string(stale_turns_) + " turns in a row"));
  }
  if (failing_turns_ >= kFailingEnd) {
    return finish(Error(Code::AgentStuck,
                        "every call failed in " + std::to_string(failing_turns_) + " turns in a row"));
  }
  if (stale_turns_ >= kStaleWarning) {
    tell(prompts::text("agent/no-progress", {{"turns", std::to_string(stale_turns_)}}));
    notes_.push_back("no progress for " + std::to_string(stale_turns_) + " turns");
  }
  before_asking();
}

// New is a call that was never made, or a known one whose result is another now.
void Loop::note_progress(const std::vector<ToolAnswer>& answers) {
  if (answers.empty()) return;
  bool fresh = false;
  bool all_failed = true;
  std::string turn;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const std::string call = calls_[i].name + "\n" + to_json(calls_[i].input) + "\n" + calls_[i].bad_input;
    const std::string key = call + "\n" + answers[i].text + to_json(answers[i].pictures);
    turn += call;
    fresh = seen_.insert(sha256_hex(key)).second || fresh;
    all_failed = all_failed && answers[i].is_error;
  }
  known_turns_.add(turn);
  stale_turns_ = fresh ? 0 : stale_turns_ + 1;
  failing_turns_ = all_failed ? failing_turns_ + 1 : 0;
}

void Loop::tell(std::string text) { add_to_user_turn(text_block(std::move(text))); }

// That turn may be there already.
void Loop::add_to_user_turn(Value block) {
  if (messages_.back().string_or("role", "") == "user") {
    Value::List content = messages_.back().find("content")->as_list();
    content.push_back(std::move(block));
    messages_.back().set("content", std::move(content));
    known_messages_ = std::min(known_messages_, messages_.size() - 1);
  } else {
    messages_.push_back(user_message({std::move(block)}));
  }
}

void Loop::repair(const std::string& text, const Error& otherwise) {
  if (++repairs_ > kMaxRepairs) return finish(otherwise);
  tell(text);
  before_asking();
}

bool Loop::is_in_last_turns() const {
  return settings_.max_turns > 2 * kLastTurns && settings_.max_turns - turns_ < kLastTurns;
}

void Loop::before_asking() {
  next_ = Next::kAsk;
  if (known_turns_.is_loop()) return finish(Error(Code::AgentStuck, "the model " + known_turns_.loop_text()));
  if (turns_ >= settings_.max_turns) {
    return finish(Error(Code::AgentTurnLimit,
                        "not done after " + std::to_string(settings_.max_turns) + " turns of the model"));
  }
  if (usage_.counted() >= settings_.max_tokens) {
    return finish(Error(Code::AgentTokenLimit, "the attempt used " + std::to_string(usage_.counted()) +
                                                   " tokens, it may use " +
                                                   std::to_string(settings_.max_tokens)));
  }
  if (settings_.max_turns > 2 * kLastTurns && settings_.max_turns - turns_ == kLastTurns)
    tell(prompts::text("agent/last-turns", {{"turns", std::to_string(kLastTurns)}}));
  bound_pictures();
  if (estimated_tokens() < room() * 8 / 10) return;
  const std::size_t unseen = pictures_in(messages_.back()).size();
  if (pictures_of(messages_).size() > unseen) {
    drop_old_pictures(unseen);
    if (estimated_tokens() < room() * 6 / 10) return;
  }
  // A summary that is needed anyway is written from the whole conversation, which is in the cache.
  forbids_tools_ = estimated_tokens() >= room() || estimated_tokens() - old_result_tokens() < room() * 6 / 10;
  if (forbids_tools_) drop_old_results(kKeptMessages);
  if (estimated_tokens() >= room() * 6 / 10 && messages_.size() > 2) summarising_ = true;
}

std::int64_t Loop::old_result_tokens() const {
  std::size_t bytes = 0;
  for (std::size_t i = 0; i + kKeptMessages < messages_.size(); ++i) {
    for (const Value& block : messages_[i].find("content")->as_list()) {
      if (const std::size_t size = result_bytes(block); size > kSmallResult) bytes += size;
    }
  }
  return static_cast<std::int64_t>(bytes) / kBytesPerToken;
}

// Half of them go at a time: each change of an old message costs the provider's cache of the conversation.
void Loop::bound_pictures() {
  const std::vector<const Value*> all = pictures_of(messages_);
  std::size_t keep = all.size();
  if (keep > kMaxPictures)
    keep = std::clamp(pictures_in(messages_.back()).size(), kMaxPictures / 2, kMaxPictures);
  std::int64_t bytes = 0;
  for (std::size_t i = 0; i < keep; ++i) {
    bytes += all[all.size() - 1 - i]->int_or("bytes", 0);
    if (bytes > kMaxConversationPictureBytes) keep = i;
  }
  drop_old_pictures(keep);
}

// Claude's thinking is signed together with all that came before it, and is refused behind anything else.
// Other providers need their reasoning back.
void Loop::note_changed_history() {
  known_messages_ = 0;  // the model's count no longer holds
  if (has_heard_claude_) drop_signed_thinking();
}

bool Loop::drop_signed_thinking() {
  std::size_t dropped = 0;
  for (Value& message : messages_) {
    if (message.string_or("role", "") != "assistant") continue;
    Value::List blocks = message.find("content")->as_list();
    dropped += std::erase_if(blocks, [](const Value& block) {
      // The gateway writes "DIALECT:" before what another dialect wants back.
      const bool is_sealed = block.string_or("signature", "").find(':') != std::string_view::npos;
      const std::string_view type = block.string_or("type", "");
      return (type == "thinking" && !is_sealed) || type == "redacted_thinking";
    });
    if (blocks.empty()) blocks.push_back(text_block("[no answer]"));
    message.set("content", std::move(blocks));
  }
  return dropped > 0;
}

void Loop::drop_old_pictures(std::size_t keep) {
  const std::size_t count = pictures_of(messages_).size();
  if (count <= keep) return;
  replace_pictures(
      messages_, count - keep,
      picture_not_shown("it was taken out to save room; read or make it again when it is needed"));
  note_changed_history();
  notes_.push_back(std::to_string(count - keep) + " old images were taken out of the conversation");
}

// The images that the model has not seen yet are the likely cause; without any, all go.
bool Loop::drop_refused_pictures(const Error& error) {
  const std::string text = picture_not_shown("the provider has refused the request with it");
  Value::List last{messages_.back()};
  std::size_t count = replace_pictures(last, SIZE_MAX, text);
  messages_.back() = last.front();
  if (count == 0) {
    count = replace_pictures(messages_, SIZE_MAX, text);
    if (count > 0) note_changed_history();
  }
  if (count == 0) return false;
  known_messages_ = 0;
  notes_.push_back("asking again without " + std::to_string(count) + " images: " + error.message());
  return true;
}

void Loop::drop_old_results(std::size_t keep) {
  std::size_t dropped = 0;
  for (std::size_t i = 0; i + keep < messages_.size(); ++i) {
    const Value* content = messages_[i].find("content");
    if (messages_[i].string_or("role", "") != "user" || content == nullptr) continue;
    Value::List blocks = content->as_list();
    bool changed = false;
    for (Value& block : blocks) {
      const std::size_t size = result_bytes(block);
      if (block.string_or("type", "") != "tool_result" || size <= kSmallResult) continue;
      block.set("content", "[" + std::to_string(size) +
                               " bytes of this result were taken out to save room; "
                               "call the tool again when they are needed]");
      changed = true;
      ++dropped;
    }
    if (!changed) continue;
    messages_[i].set("content", std::move(blocks));
    known_messages_ = std::min(known_messages_, i);
  }
  if (dropped == 0) return;
  note_changed_history();
  notes_.push_back(std::to_string(dropped) + " old tool results were taken out of the conversation");
}

void Loop::take_summary(const ModelReply& reply) {
  if (reply.stop_reason == "tool_use" && !std::exchange(forbids_tools_, true)) return;
  summarising_ = false;
  const std::string text = reply.text();
  known_messages_ = 0;
  if (text.empty() && ++repairs_ > kMaxRepairs)
    return finish(
        Error(Code::ModelContextFull, "the model gives no summary of a conversation that is too long"));
  const std::string before =
      text.empty() ? "What was done before is lost: look at the workspace (git status, git diff)." : text;
  messages_ = {user_message({text_block(task_), text_block(prompts::text("agent/context-lost") + "\n\n" +
                                                           shortened(before, 64 * 1024))})};
  notes_.push_back("the conversation was replaced by a summary of " + std::to_string(text.size()) + " bytes");
  before_asking();
}

void Loop::refused(const Error& error) {
  EZ_CHECK(next_ == Next::kAsk, "a refusal that was not asked for");
  const Code code = error.code();
  if (is_model_away(code) && has_next_model()) {
    ++model_;
    known_messages_ = 0;
    notes_.push_back(error.message() + "; going on with " + model());
    return;
  }
  // No name may show that it is Claude, and a session may go on with other tools than it began with.
  if (code == Code::ModelRequestRefused && error.message().find("thinking") != std::string::npos &&
      drop_signed_thinking()) {
    has_heard_claude_ = true;
    known_messages_ = 0;
    notes_.push_back("asking again without the earlier thinking: " + error.message());
    return;
  }
  // Once the settings have been accepted, a new image is the likelier cause.
  if (code == Code::ModelRequestRefused && turns_ > 0 && !pictures_in(messages_.back()).empty() &&
      drop_refused_pictures(error))
    return;
  // Providers have many ways to refuse thinking, or a limit above the model's or the account's.
  const bool may_mean_limit = code == Code::ModelRequestRefused ||
                              (code == Code::ModelContextFull && messages_.size() < 2) ||
                              error.message().find("max_tokens") != std::string::npos;
  const bool may_mean_thinking = code == Code::ModelRequestRefused && effort_ == "auto";
  if (may_mean_thinking || (may_mean_limit && output_limit() > settings_.max_output_tokens)) {
    if (may_mean_thinking) effort_.clear();
    wanted_output_ = 0;
    notes_.push_back("asking again with the most modest settings: " + error.message());
    return;
  }
  if (code == Code::ModelContextFull) {
    wanted_output_ = 0;
    const std::size_t unseen = pictures_in(messages_.back()).size();
    if (pictures_of(messages_).size() > unseen) return drop_old_pictures(unseen);
  }
  if ((code == Code::ModelRequestRefused || code == Code::ModelContextFull) && drop_refused_pictures(error))
    return;
  if (code != Code::ModelContextFull || messages_.size() < 2) return finish(error);
  if (!lost_context_ && !(summarising_ && forbids_tools_)) {
    lost_context_ = forbids_tools_ = true;
    drop_old_results(2);
    summarising_ = messages_.size() > 2;
    if (summarising_) return;
  }
  if (turns_ > settings_.max_turns) return finish(error);
  // Not even the summary fits: only the task stays.
  summarising_ = false;
  lost_context_ = true;
  known_messages_ = 0;
  messages_ = {user_message({text_block(task_), text_block("The work was begun already, but what was said is "
                                                           "lost: look at the workspace (git status, git "
                                                           "diff) before going on.")})};
  notes_.push_back("the conversation was too long for the model and begins anew");
}

void Loop::stop(const Error& error) { finish(error); }

void Loop::again(const std::string& text) {
  EZ_CHECK(next_ == Next::kDone && status_.ok(), "only what was finished goes on");
  output_.reset();
  repairs_ = 0;
  stale_turns_ = 0;
  tell(text);
  before_asking();
}

void Loop::hear(const std::string& text) { next_ == Next::kDone ? again(text) : tell(text); }

void Loop::show(Value::List blocks) {
  for (Value& block : blocks) add_to_user_turn(std::move(block));
  bound_pictures();
}

void Loop::renew() {
  turns_ = repairs_ = stale_turns_ = failing_turns_ = 0;
  known_turns_ = {};
  usage_ = {};
  model_ = 0;
  if (!std::exchange(status_, Status()).ok()) before_asking();
}

void Loop::finish(Status status) {
  status_ = std::move(status);
  next_ = Next::kDone;
}

std::vector<std::string> Loop::take_notes() {
  std::vector<std::string> notes;
  notes.swap(notes_);
  return notes;
}

}  // namespace ez::agents
