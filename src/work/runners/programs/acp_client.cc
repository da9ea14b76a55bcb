#include "runners/programs/acp_client.h"

#include <algorithm>

#include "base/json.h"
#include "base/shortened.h"
#include "runners/llm/pictures.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

using AcpClock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr std::int64_t kAcpAuthRequired = -32'000;
constexpr std::int64_t kAcpMethodNotFound = -32'601;
constexpr std::uint64_t kMaxAcpGarbageLines = 1'000;  // in a row; some agents greet or log there
constexpr std::size_t kMaxAcpSessionId = 1'000;
constexpr milliseconds kAcpCancelWait{3'000};
constexpr milliseconds kAcpChunkPause{2'000};
constexpr milliseconds kAcpReplayPause{300};  // some agents replay a session after they have answered
constexpr std::string_view kAcpHint =
    "Read transcript.jsonl. Check that `acp` of the agent type starts the program in its ACP mode; "
    "`ez doctor` tries it.";

// The images that `text` names, as the built-in agent gets them.
Value::List acp_picture_blocks(const Workplace& place, const std::string& text) {
  const std::string folder = place.ez_dir() + "/prompt-pictures";
  const PictureStore store(place.ez_dir(), folder, place.job().secrets);
  Value::List named = store.named_in(text);
  std::int64_t bytes = 0;
  for (Value& block : named) {
    bytes += block.int_or("bytes", 0);
    if (bytes > kMaxConversationPictureBytes && block.find("bytes") != nullptr)
      block = Value::Map{{"type", "text"}, {"text", picture_not_shown("the images are too large together")}};
  }
  Value::List blocks = acp_items(store.filled(Value::Map{{"messages", std::move(named)}}), "messages");
  (void)remove_tree(folder);
  for (Value& block : blocks) {
    const Value source = acp_member(block, "source");
    if (source.is_null()) continue;
    block = Value::Map{{"type", "image"},
                       {"mimeType", acp_member(source, "media_type")},
                       {"data", acp_member(source, "data")}};
  }
  return blocks;
}

bool is_acp_message(const Value& value) {
  const Value* method = value.find("method");
  if (method != nullptr) return method->is_string();
  return value.find("id") != nullptr && (value.find("result") != nullptr || value.find("error") != nullptr);
}

}  // namespace

Status AcpClient::attach(SandboxSpec& spec) {
  EZ_ASSIGN(spec.input, input_.open());
  spec.watch = [this, outer = spec.watch] { return watch(outer); };
  spec.ask_to_end = [this] {
    stop(Error(Code::TaskCancelled, "cancelled while the agent ran"));
    return in_turn_;
  };
  request("initialize", acp_initialize_params(), &AcpClient::initialized);
  return {};
}

void AcpClient::request(const std::string& method, Value params, OnAnswer then) {
  method_ = method;
  on_answer_ = then;
  requested_ = AcpClock::now();
  transcript_.add("sent", Value::Map{{"id", ++request_id_}, {"method", method}});
  input_.send(Value::Map{{"id", request_id_}, {"method", method}, {"params", std::move(params)}});
}

void AcpClient::line(std::string_view text, bool cut) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  if (!stopped_.ok() && !in_turn_) return;
  const auto parsed = parse_event(text, cut);
  if (!parsed.ok() || !is_acp_message(*parsed)) {
    if (garbage_lines_++ == 0) garbage_ = cut ? "a line of more than 4 MiB" : shortened(text, 200);
    if (garbage_lines_ < kMaxAcpGarbageLines) {
      show_unreadable(text, cut);
    } else if (garbage_lines_ == kMaxAcpGarbageLines && !report_.ended) {
      stop(Error(Code::AgentNoResult, "the agent did not answer " + method_ + garbage_words(),
                 std::string(kAcpHint)));
    }
    return;
  }
  if (report_.ended) return;
  garbage_lines_ = 0;
  heard_ = AcpClock::now();
  const std::string_view method = parsed->string_or("method", "");
  if (method == "session/update") {
    // Before the turn it is the past of a loaded session.
    if (in_turn_ && acp_member(*parsed, "params").string_or("sessionId", "") == session_id_)
      take_update(*parsed);
    return;
  }
  record(*parsed);
  const Value id = acp_member(*parsed, "id");
  const Value error = acp_member(*parsed, "error");
  if (!method.empty()) {
    if (id.is_int() || id.is_string()) serve(*parsed);
  } else if (on_answer_ != nullptr && (id == Value(request_id_) || (id.is_null() && !error.is_null()))) {
    (this->*std::exchange(on_answer_, nullptr))(acp_member(*parsed, "result"), error);
  }
}

void AcpClient::serve(const Value& message) {
  Value reply(Value::Map{{"id", acp_member(message, "id")}});
  if (message.string_or("method", "") == "session/request_permission") {
    const Value params = acp_member(message, "params");
    const Value option = stopped_.ok() ? acp_permission_option(params) : Value();
    Value chosen(Value::Map{{"outcome", option.is_null() ? "cancelled" : "selected"}});
    if (!option.is_null()) chosen.set("optionId", acp_member(option, "optionId"));
    reply.set("result", Value::Map{{"outcome", std::move(chosen)}});
    const Value call = acp_member(params, "toolCall");
    if (in_turn_) take_call(call);
    log_.end_line();
    show("permission " + std::string(option.string_or("kind", "cancelled")) + ": " +
         shortened(call.string_or("title", report_.last_call), 200));
  } else {
    reply.set("error",
              Value::Map{{"code", kAcpMethodNotFound}, {"message", "ez does not offer this method"}});
  }
  transcript_.add("sent", reply);
  input_.send(std::move(reply));
}

void AcpClient::initialized(const Value& result, const Value& error) {
  if (!error.is_null()) return refused(error);
  auto agent = read_acp_agent(result);
  if (!agent.ok()) return stop(agent.error());
  agent_ = std::move(*agent);
  if (!agent_.takes_providers || turn_.gateway.empty()) return open_session();
  request("providers/list", Value::Map{}, &AcpClient::providers_listed);
}

void AcpClient::providers_listed(const Value& result, const Value& error) {
  providers_ = acp_provider_params(result, turn_.gateway, place_.item().model_gateway.key);
  provider_set({}, error);
}

void AcpClient::provider_set(const Value&, const Value& error) {
  // Its variables lead to the gateway too.
  if (!error.is_null()) log_.note("the agent refused " + method_ + ": " + acp_error_text(error));
  if (providers_.empty()) return open_session();
  request("providers/set", providers_.back(), &AcpClient::provider_set);
  providers_.pop_back();
}

void AcpClient::open_session() {
  Value params = acp_session_params(agent_, turn_.servers);
  if (turn_.session_id.empty()) return request("session/new", params, &AcpClient::session_opened);
  if (agent_.resume_method.empty()) return stop(Error(Code::AgentFailed, "the agent cannot resume sessions"));
  params.set("sessionId", turn_.session_id);
  request(agent_.resume_method, params, &AcpClient::session_opened);
}

void AcpClient::session_opened(const Value& result, const Value& error) {
  if (error.int_or("code", 0) == kAcpAuthRequired) return authenticate(error);
  if (!error.is_null()) return refused(error);
  const bool is_new = turn_.session_id.empty();
  session_id_ = is_new ? std::string(result.string_or("sessionId", "")) : turn_.session_id;
  if (session_id_.empty() || session_id_.size() > kMaxAcpSessionId)
    return stop(Error(Code::AgentFailed, "the agent's answer to session/new has no usable sessionId"));
  log_.note(agent_.name + " speaks ACP, " + (is_new ? "new" : "resumed") + " session " + session_id_);
  model_params_ = acp_model_params(result, turn_.model);
  if (!acp_needs_default_mode(result)) return mode_set({}, {});
  request("session/set_mode", Value::Map{{"sessionId", session_id_}, {"modeId", "default"}},
          &AcpClient::mode_set);
}

void AcpClient::mode_set(const Value&, const Value& error) {
  if (!error.is_null()) log_.note("the agent keeps its mode: " + acp_error_text(error));
  if (model_params_.is_null()) return model_set({}, {});
  model_params_.set("sessionId", session_id_);
  request("session/set_config_option", model_params_, &AcpClient::model_set);
}

void AcpClient::authenticate(const Value& refusal) {
  if (auth_tries_ < agent_.auth_methods.size()) {
    return request("authenticate", Value::Map{{"methodId", agent_.auth_methods[auth_tries_++]}},
                   &AcpClient::authenticated);
  }
  // Some agents give this code to any error. A new session will tell.
  if (!turn_.session_id.empty()) return refused(refusal);
  stop(
      Error(Code::SignInMissing, "the agent requires authentication: " + acp_error_text(refusal),
            "Give it {gateway} and {key} in `cli.env` or `cli.files`, or its own account in `cli.sign_in`."));
}

void AcpClient::authenticated(const Value&, const Value& error) {
  if (!error.is_null()) return authenticate(error);
  open_session();
}

void AcpClient::model_set(const Value&, const Value& error) {
  if (!error.is_null())
    log_.note("the agent keeps its own model instead of " + turn_.model + ": " + acp_error_text(error));
  ready_ = true;
  if (turn_.session_id.empty() || agent_.resume_method != "session/load") send_prompt();
}

void AcpClient::send_prompt() {
  Value::List blocks = agent_.takes_images ? acp_picture_blocks(place_, turn_.prompt) : Value::List();
  blocks.emplace(blocks.begin(), Value::Map{{"type", "text"}, {"text", turn_.prompt}});
  ready_ = false;
  in_turn_ = true;
  turn_.on_prompt(agent_.resume_method.empty() ? "" : session_id_);
  request("session/prompt", Value::Map{{"sessionId", session_id_}, {"prompt", std::move(blocks)}},
          &AcpClient::prompted);
}

void AcpClient::prompted(const Value& result, const Value& error) {
  in_turn_ = false;
  if (!error.is_null()) return refused(error);
  take_result(result);
  input_.close();
}

void AcpClient::refused(const Value& error) {
  take_failure("error", method_ + ": " + acp_error_text(error));
  if (stopped_.ok()) log_.note("the agent failed at " + report_.text);
  input_.close();
}

void AcpClient::stop(const Error& why) {
  if (!stopped_.ok()) return;
  stopped_ = why;
  stop_at_ = AcpClock::now() + (in_turn_ ? kAcpCancelWait : milliseconds(0));
  if (!in_turn_) return input_.close();
  transcript_.add("sent", Value::Map{{"method", "session/cancel"}});
  input_.send(Value::Map{{"method", "session/cancel"}, {"params", Value::Map{{"sessionId", session_id_}}}});
}

Status AcpClient::watch(const std::function<Status()>& outer) {
  input_.flush();
  if (!stopped_.ok()) return AcpClock::now() < stop_at_ ? Status() : stopped_;
  if (report_.ended) return outer();
  if (quiet() > kAcpChunkPause) flush_chunks();
  const milliseconds patience = std::min(kAcpPatience, turn_.silence);
  const bool is_late = AcpClock::now() - requested_ > patience;
  const bool is_stalled = input_.is_stalled(patience / 2);
  if (ready_ && (is_late || quiet() > kAcpReplayPause)) {
    send_prompt();
  } else if (in_turn_ && is_stalled) {
    stop(Error(Code::AgentNoResult, "the agent has stopped reading its input", std::string(kAcpHint)));
    return stopped_;
  } else if (in_turn_) {
    if (const Status wish = outer(); !wish.ok()) stop(wish.error());
  } else if (is_late) {
    stop(Error(method_ == "authenticate" ? Code::SignInMissing : Code::AgentSilent,
               "the agent did not answer " + method_ + " within " + std::to_string(patience.count() / 1'000) +
                   " s" + (is_stalled ? ", and does not read its input" : "") + garbage_words(),
               std::string(kAcpHint)));
  }
  return {};
}

AcpClock::duration AcpClient::quiet() const { return AcpClock::now() - heard_; }

std::string AcpClient::garbage_words() const {
  return garbage_lines_ == 0 ? "" : "; it printed output that is not the Agent Client Protocol: " + garbage_;
}

Status AcpClient::outcome(int exit_code, const std::string& errors) const {
  if (!stopped_.ok() || report_.ended) return stopped_;
  if (in_turn_ && exit_code != 0 && !errors.empty()) return {};  // they may name a limit or a refusal
  return Error(exit_code == 0 ? Code::AgentNoResult : Code::CommandFailed,
               "the agent ended with status " + std::to_string(exit_code) + " before it answered " +
                   (ready_ ? "session/prompt" : method_) + garbage_words() +
                   (errors.empty() ? "" : "; its errors: " + shortened(errors, 1'000)),
               std::string(kAcpHint));
}

}  // namespace ez::agents
