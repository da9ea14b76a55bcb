#include "runners/programs/cli_session.h"

#include "base/shortened.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "runners/conversation/session_files.h"
#include "runners/programs/acp_session_files.h"
#include "runners/programs/claude_session.h"
#include "runners/programs/usage_check.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kAcpIdleTurn{
    5'000};  // without a tool or a model call, after which a message interrupts
// With less left, one turn may reach the budget, so each request waits for the program's record of that turn.
constexpr std::int64_t kShortOfMicrousd = 1'000'000;
constexpr std::int64_t kNamedRepeats = 3;
constexpr std::int64_t kHopelessRepeats = 20;
constexpr std::string_view kWhatHoldsUp = " What holds you up? Say it, then go on in another way.";

std::string as_paragraphs(const std::string& first, const std::string& second) {
  return first + (first.empty() || second.empty() ? "" : "\n\n") + second;
}

std::string shown_call(const Conversation& talk, const CliReport& report) {
  constexpr std::size_t kMaxShownCall = 330;
  return shortened(talk.without_secrets(report.last_call), kMaxShownCall);
}

}  // namespace

CliSession::CliSession(Workplace& place, Conversation& talk, const orchestration::CliAgent& cli)
    : place_(place),
      talk_(talk),
      cli_(cli),
      can_resume_((cli.acp || (mentions(cli, "{resume}") && !cli.resume.empty() && !cli.session.empty())) &&
                  (talk.rules().resume || !place.item().conversation.bool_or("recorded", false))),
      uses_gateway_(mentions(cli, "{gateway}")),
      restarts_left_(can_resume_ ? talk.rules().restarts : 0) {
  if (cli_.acp && can_resume_ && talk_.has_session()) find_acp_session();
}

bool CliSession::resumes() const {
  return can_resume_ && talk_.has_session() && !broken_ && (!cli_.acp || !acp_id_.empty());
}

void CliSession::find_acp_session() {
  read_transcript(talk_.transcript_path(), [&](std::string_view type, const Value& line) {
    if (type == "session") acp_id_ = line.string_or("id", "");
  });
  if (!cli_.session.empty()) return;
  // Without its files, an agent may open an empty session under that id, and would not know its task.
  const Result<bool> found = restore_acp_session(folder() + "/home", place_.workspace().home());
  if (found.ok() && *found) return;
  acp_id_.clear();
  place_.log().note(
      "the agent begins a new session: " +
      (found.ok() ? "the files of its last one were not kept (`cli.session`)" : found.error().message()));
}

void CliSession::keep_acp_files() {
  if (!cli_.acp || !cli_.session.empty() || !resumes()) return;
  const Status kept = keep_acp_session(place_.workspace().home(), acp_id_, folder() + "/home");
  if (!kept.ok()) place_.log().note("its session ends with this attempt: " + kept.error().message());
}

void CliSession::note_prompt(const std::string& id) {
  life_.acp_id = id;
  life_.last_call = std::chrono::steady_clock::now();
}

std::string CliSession::folder() const { return place_.ez_dir() + "/" + std::string(kProgramSessionFolder); }

Status CliSession::show_in(SandboxSpec& spec) const {
  if (!can_resume_) return {};
  // The copies of keep_acp_files() are out of date from now on.
  if (!resumes() || cli_.session.empty()) EZ_TRY(remove_tree(folder()));
  for (std::size_t i = 0; i < cli_.session.size(); ++i) {
    if (passes_link(place_.workspace().home(), cli_.session[i]))
      return Error(Code::EnvironmentFailed, "there is a link on the way to the agent's ~/" + cli_.session[i]);
    const std::string kept = folder() + "/" + std::to_string(i);
    EZ_TRY(make_folders(kept));
    spec.mounts.push_back({kept, "/home/ez/" + cli_.session[i], true});
  }
  spec.measured.push_back(folder());
  return {};
}

void CliSession::complete_session() {
  if (cli_.acp || cli_.session.front() != kClaudeSessions) return;
  const Result<bool> found = complete_claude_session(folder() + "/0", talk_.transcript_path());
  if (!found.ok()) place_.log().note("its session may lack the last turn: " + found.error().to_string());
  broken_ = found.ok() && !*found;
}

Status CliSession::run(std::string more, const Life& life) {
  bool done = more.empty() && talk_.last_words().has_value();
  while (true) {
    EZ_ASSIGN(const std::string news, talk_.listen());
    if (done && news.empty()) return {};
    if (resumes()) complete_session();
    std::string words = as_paragraphs(more, resumes() ? news : talk_.everything());
    if (resumes() && words.empty()) words = "You were interrupted. Go on where you were.";
    life_ = {};
    life_.resumed = resumes();
    life_.server = talk_.inbox().set_hold(can_resume_ ? Inbox::Hold::kForMessages : Inbox::Hold::kNever);
    const Status status = life(words);
    talk_.inbox().set_silence("");
    const Inbox::Server server = talk_.inbox().set_hold(Inbox::Hold::kNever);
    done = status.ok();
    const bool asks = talk_.has_asked() || (!done && status.error().code() == Code::AgentAsked);
    const bool is_blocked = !done && status.error().code() == Code::AgentBlocked;
    if (done || asks || is_blocked || (life_.stop == Stop::kAtTurn && server.calls > life_.server.calls))
      confirm();
    keep_acp_files();
    if (done && talk_.stops_at_last_answer()) return {};
    if (life_.progressed && resumes()) more.clear();
    if (!done && !talk_.has_asked() && !starts_again(status.error(), server))
      return talk_.blame_limit(status);
    if (!done && life_.near_limit) talk_.ask_to_hand_in(*life_.near_limit);
  }
}

bool CliSession::starts_again(const Error& error, const Inbox::Server& server) {
  if (place_.cancel().cancelled()) return false;
  const auto again = [this](const std::string& why) {
    place_.log().note(why + "; the agent is started again" + (resumes() ? " with its session" : ""));
    return true;
  };
  const Code code = error.code();
  if (life_.stop == Stop::kAtTurn || life_.stop == Stop::kWaited) return true;
  if (life_.stop == Stop::kRenewed) return again("its sign-in was renewed");
  const bool had_prompt = !cli_.acp || life_.acp_id.has_value();
  if (life_.stop == Stop::kStuck || (code == Code::AgentSilent && had_prompt)) {
    if (restarts_left_ == 0) return false;
    --restarts_left_;
    if (!life_.questioned)
      talk_.tell("You were stopped: " + error.message() + "." + std::string(kWhatHoldsUp));
    return again(error.message());
  }
  if (code != Code::AgentFailed && code != Code::CommandFailed && code != Code::AgentNoResult &&
      code != Code::Overloaded && code != Code::AgentSilent)
    return false;
  if (uses_gateway_ && server.outages != life_.server.outages) return again("the server was away");
  if (!resumes() || life_.progressed || server.calls != life_.server.calls || code == Code::Overloaded)
    return false;
  broken_ = true;
  return again("its session cannot go on");
}

void CliSession::confirm() {
  if (std::exchange(life_.progressed, true)) return;
  broken_ = false;
  if (life_.acp_id && std::exchange(acp_id_, *life_.acp_id) != *life_.acp_id)
    talk_.transcript().add("session", Value::Map{{"id", acp_id_}});
  talk_.confirm(can_resume_ && (!cli_.acp || !acp_id_.empty()));
}

void CliSession::note_progress(const CliReport& report) {
  if (std::exchange(life_.noted_calls, report.calls) != report.calls)
    talk_.note_call(shown_call(talk_, report));
  if (report.results >= report.calls) talk_.note_call("");
  if (report.calls > 0 || ((report.ended || (cli_.acp && !report.text.empty())) && !report.failed)) confirm();
}

CliUsage CliSession::usage_of_life(CliUsage counted) {
  if (!can_resume_ || (!cli_.acp && cli_.events == "gemini-cli"))
    return counted;  // which counts each life by itself
  Value before;
  if (life_.resumed) {
    read_transcript(talk_.transcript_path(), [&](std::string_view type, const Value& line) {
      if (type == "counted") before = line;
    });
  }
  talk_.transcript().add("counted", usage_value(counted));
  const auto lessen = [&](std::int64_t& count, std::string_view key) {
    count -= std::min(count, count_of(&before, key));
  };
  if (counted.cost_microusd) lessen(*counted.cost_microusd, "cost_microusd");
  if (cli_.acp) return counted;  // its tokens are those of one turn
  lessen(counted.input_tokens, "input_tokens");
  lessen(counted.cache_read_tokens, "cache_read_tokens");
  lessen(counted.cache_write_tokens, "cache_write_tokens");
  lessen(counted.output_tokens, "output_tokens");
  return counted;
}

bool CliSession::has_reason_to_stop(const CliReport& report) const {
  const bool has_news = life_.near_limit || !talk_.inbox().empty();
  return !report.ended && (talk_.has_asked() || (can_resume_ && has_news));
}

// Without the gateway only its events say so, and its next call of a model may be under way already.
bool CliSession::is_at_turn(const CliReport& report, milliseconds quiet) {
  watch_limits(report);
  const Inbox::Server server = talk_.inbox().server();
  const bool answered = std::exchange(life_.results, report.results) < report.results;
  if (!has_reason_to_stop(report) || (server.held && quiet < kSessionFlush)) return false;
  if (uses_gateway_ && server.talks) return server.held && server.under_way == 0;
  return answered && report.results >= report.calls;
}

bool CliSession::is_short_of_money(const CliReport& report) const {
  return report.calls > 0 && !report.ended &&
         talk_.inbox().server().spare_microusd.value_or(kShortOfMicrousd) < kShortOfMicrousd;
}

// The first request after the results of its tools is the next turn. Admits what is no reason to stop.
bool CliSession::is_at_gate(const CliReport& report, CallGate& gate) {
  const milliseconds hold = is_short_of_money(report) ? kSessionFlush : milliseconds(0);
  if (!gate.has_held(hold)) return false;
  watch_limits(report);
  if (has_reason_to_stop(report) && life_.results < report.results && report.results >= report.calls)
    return gate.has_held(kSessionFlush);
  life_.results = report.results;
  gate.admit(hold);
  return false;
}

// The request is no message of the inbox, which would start an agent again that has finished meanwhile.
void CliSession::watch_limits(const CliReport& report) {
  if (life_.near_limit || !resumes() || report.results == life_.results) return;
  if (const Inbox::Server known = talk_.inbox().server(); known.spare_microusd && !known.away)
    talk_.inbox().exchange();
  life_.near_limit = talk_.near_limit();
  if (life_.near_limit) talk_.inbox().set_hold(Inbox::Hold::kAlways);
}

Status CliSession::watch(const CliReport& report, milliseconds quiet, CallGate& gate) {
  note_progress(report);
  if (gate.is_used() ? is_at_gate(report, gate) : is_at_turn(report, quiet)) {
    life_.stop = Stop::kAtTurn;
    return Error(Code::AgentFailed, "the agent was stopped between two turns");
  }
  const Inbox::Server server = talk_.inbox().server();
  const auto now = std::chrono::steady_clock::now();
  if (std::exchange(life_.calls, server.calls) != server.calls || server.under_way > 0 || server.away ||
      report.ended)
    life_.last_call = now;
  const milliseconds idle = std::min(quiet, std::chrono::duration_cast<milliseconds>(now - life_.last_call));
  if (cli_.acp && can_resume_ && !life_.questioned && idle >= kAcpIdleTurn && uses_gateway_ && server.talks &&
      report.calls <= report.results && !talk_.inbox().empty()) {
    life_.stop = Stop::kAtTurn;
    return Error(Code::AgentFailed, "the agent was stopped for a message");
  }
  const Status stuck = idle.count() >= talk_.rules().stuck_after_ms
                           ? watch_silence(report, idle, uses_gateway_ && server.talks)
                           : watch_repeats(report);
  if (!stuck.ok()) life_.stop = Stop::kStuck;
  return stuck;
}

Status CliSession::watch_repeats(const CliReport& report) {
  if (report.known_calls.is_loop())
    return Error(Code::AgentStuck, "the agent " + report.known_calls.loop_text());
  if (report.repeats < kNamedRepeats) {
    talk_.inbox().set_silence("");
    return {};
  }
  const std::string reason = "made the same call " + std::to_string(report.repeats + 1) +
                             " times with the same result: " + shown_call(talk_, report);
  talk_.inbox().set_silence(reason);
  if (restarts_left_ > 0 && !std::exchange(life_.questioned, true)) {
    --restarts_left_;
    talk_.tell("You " + reason + "." + std::string(kWhatHoldsUp));
  }
  return report.repeats < kHopelessRepeats || !can_resume_ ? Status()
                                                           : Error(Code::AgentStuck, "the agent " + reason);
}

// A command may be quiet for long, and so may an agent whose tools or calls of models nobody sees: these have
// until `cli.silence`.
Status CliSession::watch_silence(const CliReport& report, milliseconds idle, bool sees_calls) {
  const std::string time = std::to_string(idle.count() / 1'000) + " s";
  if (report.calls > report.results) {
    talk_.inbox().set_silence("has waited " + time + " for " + shown_call(talk_, report));
    return {};
  }
  const std::string reason =
      std::string("printed nothing") + (sees_calls ? " and called no model" : "") + " for " + time;
  talk_.inbox().set_silence(reason);
  if (!sees_calls || !can_resume_ || (!cli_.acp && cli_.events == "text")) return {};
  if (restarts_left_ > 0 && report.calls > 0 && !std::exchange(life_.questioned, true))
    talk_.tell("You " + reason + "." + std::string(kWhatHoldsUp));
  return idle.count() < 2 * talk_.rules().stuck_after_ms ? Status()
                                                         : Error(Code::AgentStuck, "the agent " + reason);
}

}  // namespace ez::agents
