#include "runners/conversation/conversation.h"

#include <unistd.h>

#include "base/json.h"
#include "base/untrusted.h"
#include "base/value_members.h"
#include "orchestration/request_size.h"
#include "prompts/prompts.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kListenPause{100};
constexpr std::chrono::minutes kIdleTakeOver{30};
constexpr std::chrono::minutes kPersonsCommandTime{10};
constexpr std::size_t kMaxWordsBytes = orchestration::kMaxRequestHistoryBytes;  // given to an agent at once
constexpr std::size_t kMaxHandedInWords = 1'800;  // fits the error of an attempt
constexpr std::size_t kMaxPersonsOutput = 2 * 1024;

constexpr std::string_view kAskSchema = R"({"type": "object", "required": ["question"], "properties": {
  "question": {"type": "string"},
  "choices": {"type": "array", "items": {"type": "string"}},
  "default": {"type": "string", "description": "if nobody answers"}}})";

std::string transcript_of(const Workplace& place) {
  return place.ez_dir() + "/" + std::string(kTranscriptName);
}

Value words_of_ez(const std::string& text) {
  return Value::Map{{"kind", "tell"}, {"by", "ez"}, {"text", text}};
}

// As agents and the log get it.
std::string said_text(const Value& said) {
  const std::string_view kind = said.string_or("kind", "");
  std::string by(said.string_or("by", ""));
  if (by == "token:local") by = "The person";
  const std::string text(said.string_or("text", ""));
  if (kind == "question") return "You asked: " + text;
  if (kind == "take") return by + " has taken the workspace over.";
  if (kind == "command") return by + " runs: " + text;
  if (kind == "back") return by + " hands the workspace back; files may have changed. " + text;
  if (by == "ez") return text;
  return by + (kind == "answer" ? " answers: " : " says: ") + text;
}

}  // namespace

Conversation::Conversation(const RunnerRequest& request, RunnerResponse& response, Inbox::Role role)
    : place_(request.place),
      response_(response),
      rules_(orchestration::conversation_rules_of(place_.item().conversation)),
      on_call_(request.on_call),
      on_message_(request.on_message),
      path_(transcript_of(place_)),
      transcript_(path_) {
  read_transcript(path_, [this](std::string_view type, const Value& line) { apply(type, line); });
  inbox_.emplace(request.conversations, place_.item().model_gateway.key, received_, role);
  // What ez tells a task, such as an arbiter's ruling, is not for its reviewers and resolvers.
  const bool is_author = role == Inbox::Role::kOwner || place_.item().goal->role != protocol::GoalRole::kNone;
  for (const Value& message : list_at(place_.item().conversation, "said")) {
    if (is_author || message.string_or("kind", "") != "tell" || message.string_or("by", "") != "ez")
      inbox_->put(message);
  }
}

Conversation& Conversation::of(const RunnerRequest& request, RunnerResponse& response,
                               std::unique_ptr<Conversation>& own) {
  if (request.conversation != nullptr) return *request.conversation;
  ::unlink(transcript_of(request.place).c_str());  // of another guest of that place
  own = std::make_unique<Conversation>(request, response, Inbox::Role::kGuest);
  return *own;
}

void Conversation::keep_transcript() {
  auto kept = store_artifact(std::string(kTranscriptName), path_, place_.job().artifacts);
  if (!kept.ok()) return place_.log().note("the transcript could not be kept: " + kept.error().to_string());
  response_.artifacts.push_back(std::move(*kept));
}

bool Conversation::is_of_this_attempt(const Value& line) const {
  return line.int_or("attempt", 0) == static_cast<std::int64_t>(place_.item().attempt);
}

void Conversation::record(std::string_view type, Value line) {
  if (line.find("attempt") == nullptr) line.set("attempt", static_cast<std::int64_t>(place_.item().attempt));
  transcript_.add(type, line);
  apply(type, line);
}

void Conversation::apply(std::string_view type, const Value& line) {
  if (type == "said") {
    apply_said(line);
  } else if (type == "printed") {
    add_words(std::string(line.string_or("text", "")));
  } else if (type == "heard") {
    unheard_.clear();
    response_.heard = received_;
    has_session_ = line.bool_or("session", false);
  } else if (type == "start") {
    last_words_.reset();
  } else if (type == "follow_up") {
    // The new run numbers its attempts and messages from 1 again.
    response_.heard = received_ = 0;
    response_.messages.clear();
    failed_checks_ = 0;
    if (!line.bool_or("stays_done", false)) last_words_.reset();
    taken_by_.clear();
    const std::lock_guard lock(question_mutex_);
    question_ = {};
  } else if (type == "limit") {
    knows_of_limit_ = line.bool_or("near", false);
  } else if (type == "done") {
    last_words_ = line.string_or("text", "");
  } else if (type == "check_failed" && is_of_this_attempt(line)) {
    ++failed_checks_;
  } else if (type == "question" && is_of_this_attempt(line)) {
    const std::lock_guard lock(question_mutex_);
    question_.text = without_secrets(std::string(line.string_or("question", "")));
    question_.default_answer = without_secrets(std::string(line.string_or("default", "")));
    const Value* choices = line.find("choices");
    if (choices == nullptr || !choices->is_list()) return;
    for (const Value& choice : choices->as_list()) {
      if (choice.is_string()) question_.choices.push_back(without_secrets(choice.as_string()));
    }
  }
}

void Conversation::apply_said(const Value& said) {
  received_ = std::max(received_, said.int_or("number", 0));
  if (said.int_or("number", 0) != 0) response_.messages.push_back(said);
  const std::string_view kind = said.string_or("kind", "");
  if (kind == "back") taken_by_.clear();
  if (kind == "take" && is_of_this_attempt(said)) taken_by_ = said.string_or("by", "");
  if ((kind != "take" && kind != "command") || is_of_this_attempt(said)) add_words(said_text(said));
}

void Conversation::add_words(const std::string& words) {
  for (std::string* text : {&unheard_, &everything_}) {
    *text += (text->empty() ? "" : "\n\n") + words;
    if (text->size() > kMaxWordsBytes) *text = shortened_in_frames(*text, kMaxWordsBytes);
  }
}

void Conversation::tell(const std::string& text) { inbox_->put(words_of_ez(text)); }

void Conversation::brief(const std::string& text) { record("said", words_of_ez(text)); }

void Conversation::note_call(std::string call) const {
  if (on_call_) on_call_(without_secrets(std::move(call)));
}

std::string Conversation::everything() const { return everything_; }

void Conversation::confirm(bool in_session) {
  if (!unheard_.empty() || in_session != has_session_) record("heard", Value::Map{{"session", in_session}});
}

Status Conversation::pause() {
  if (place_.cancel().wait_for(kListenPause))
    return Error(Code::TaskCancelled, "cancelled while the agent waited");
  const auto left = place_.job().time_left();
  return left && left->count() <= 0 ? Status(place_.job().timed_out()) : Status();
}

Status Conversation::wait_for_server() {
  if (!inbox_->exchange().away) return {};
  place_.log().note("the server does not answer; the agent waits for it");
  while (inbox_->server().away) EZ_TRY(pause());
  return {};
}

Result<std::string> Conversation::listen() {
  has_listened_ = true;
  if (has_asked()) return Error(Code::AgentAsked, question().text);
  EZ_TRY(wait_for_server());
  auto last = std::chrono::steady_clock::now();
  while (true) {
    inbox_->set_taken_by(taken_by_);
    if (const std::optional<Value> message = inbox_->take()) {
      EZ_TRY(receive(*message));
      last = std::chrono::steady_clock::now();
    } else if (taken_by_.empty()) {
      if (knows_of_limit_ && !hurried_by_ && !unheard_.empty()) {
        brief(prompts::text("agent/limit-lifted"));
        record("limit", Value::Map{{"near", false}});
      }
      if (on_message_) on_message_(received_);
      return unheard_;
    } else if (std::chrono::steady_clock::now() - last > kIdleTakeOver) {
      EZ_TRY(receive(Value::Map{{"kind", "back"}, {"by", "ez"}}));
    } else {
      EZ_TRY(pause());
    }
  }
}

// Written down first: a command runs at most once.
Status Conversation::receive(const Value& message) {
  const std::string_view kind = message.string_or("kind", "");
  const bool awaits_reply = before_message_ && kind == "tell" && message.string_or("by", "") != "ez";
  if (awaits_reply) EZ_TRY(before_message_());
  record("said", message);
  if (awaits_reply) brief(prompts::text("agent/reply-in-summary"));
  if ((kind == "take" || kind == "command") && !is_of_this_attempt(message)) return {};
  if (kind != "question") place_.log().note(shortened(said_text(message), kMaxPersonsOutput));
  if (kind == "take" && place_.workspace().ground() == nullptr)
    place_.log().note("on the worker's machine it is " + place_.workspace().tree());
  return kind == "command" ? run_for_person(message) : Status();
}

Status Conversation::run_for_person(const Value& message) {
  std::string printed;
  const auto sink = [&](std::string_view bytes) {
    place_.log().append(bytes);
    printed += bytes;
    printed.erase(0, printed.size() - std::min(printed.size(), kMaxPersonsOutput));
  };
  EZ_ASSIGN(const SandboxOutcome ran,
            place_.run_shell(std::string(message.string_or("text", "")), kPersonsCommandTime, sink, false));
  const std::string end = ran.process.stopped ? ran.process.stopped->message()
                                              : "exit status " + std::to_string(ran.process.exit_code);
  if (!printed.empty() && !printed.ends_with('\n')) sink("\n");
  place_.log().note(end);
  record("printed", Value::Map{{"text", shortened(printed, kMaxPersonsOutput) + "(" + end + ")"}});
  return {};
}

// Other work goes on without a person, who would read what was handed in.
bool Conversation::may_be_hurried() const {
  const protocol::WorkItem& item = place_.item();
  return !hurried_by_ && !item.conversation.bool_or("recorded", false) &&
         (item.conversation.bool_or("reviews", false) ||
          (item.is<protocol::ChangeTask>() && !item.job.is_from_outside && !is_batch_of_items(item) &&
           inbox_->server().talks));
}

std::optional<Limit> Conversation::near_limit() {
  if (!may_be_hurried()) return std::nullopt;
  const Inbox::Server server = inbox_->server();
  return limits_.near({server.spare_microusd, place_.job().time_left(), server.until_deadline});
}

void Conversation::ask_to_hand_in(Limit limit) {
  note_hurry(limit);
  place_.log().note(limit_error(limit, "").message() + "; the agent is asked to hand in what it has");
  brief(hand_in_prompt(limit, place_.item().conversation.bool_or("reviews", false)));
}

void Conversation::note_hurry(Limit limit) {
  if (!may_be_hurried()) return;
  hurried_by_ = limit;
  record("limit", Value::Map{{"near", true}});
}

Status Conversation::blame_limit(Status ending) {
  if (!hurried_by_ || ending.ok() || ending.error().code() != Code::AgentBlocked) return ending;
  // Another attempt has its own time and turns.
  response_.final = hurried_by_ == Limit::kBudget || hurried_by_ == Limit::kDeadline;
  return limit_error(*hurried_by_, shortened(ending.error().message(), kMaxHandedInWords));
}

bool Conversation::may_ask() const {
  return inbox_->server().talks && place_.item().conversation.int_or("asked", 0) < rules_.questions;
}

// It stays when the questions are used up: other tools would void the provider's cache of the session.
Status Conversation::offer_tool(ToolBox& box) {
  has_tool_ = inbox_->server().talks && rules_.questions > 0;
  if (!has_tool_) return {};
  EZ_ASSIGN(const Value schema, parse_json(kAskSchema));
  const auto ask = [this](Value input) -> ToolAnswer {
    if (!may_ask())
      return tool_error("no more questions are allowed: decide yourself, and say so at the end");
    if (has_asked()) return tool_error("one question at a time");
    if (place_.item().goal && input.string_or("default", "").empty())
      return tool_error("the question needs a `default`: say what you will do when nobody answers");
    if (input.string_or("question", "").empty() || to_json(input).size() > protocol::kMaxErrorBytes)
      return tool_error("the question is empty, or has more than 4 KiB with its choices");
    input.set("attempt", static_cast<std::int64_t>(place_.item().attempt));
    record("question", std::move(input));
    inbox_->set_hold(Inbox::Hold::kAlways);
    return {"The question is passed on. Do nothing more until a message brings the answer.", false,
            std::nullopt};
  };
  return box.add(
      "ask_person",
      "Asks the person what neither the task nor the repository says. Give a default if one is safe.", schema,
      ask);
}

std::string Conversation::tool_prompt() const {
  return "\n" + (has_tool_ ? prompts::text("agent/may-ask") : prompts::text("agent/may-not-ask"));
}

bool Conversation::ask_in_words(const std::string& text) {
  if (!has_asked() && rules_.attended && may_ask()) record("question", Value::Map{{"question", text}});
  return has_asked();
}

protocol::Question Conversation::question() const {
  const std::lock_guard lock(question_mutex_);
  return question_;
}

std::string Conversation::without_secrets(std::string text) const {
  constexpr std::string_view kCut = "[key]";
  for (const std::string& word : hidden_) {
    if (word.empty()) continue;
    for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + kCut.size()))
      text.replace(at, word.size(), kCut);
  }
  return place_.job().secrets.masked(text);
}

Status add_agent_tools(ToolBox& box, const RunnerRequest& request) {
  if (request.add_tools) EZ_TRY(request.add_tools(box));
  return request.conversation == nullptr ? Status() : request.conversation->offer_tool(box);
}

}  // namespace ez::agents
