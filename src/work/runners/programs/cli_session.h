// The lives of a command-line agent within one session. It is stopped between two turns when it has asked,
// has a message or is near a limit, and where it stands when it is stuck; then, and after an outage of the
// server, it is started again with the words of its type for going on (`cli.resume`), or with the id of its
// ACP session.
//
// Threads: the attempt's.
#pragma once

#include "orchestration/agent_types/agent_types.h"
#include "runners/conversation/conversation.h"
#include "runners/programs/call_gate.h"
#include "runners/programs/cli_events.h"

namespace ez::agents {

class CliSession {
 public:
  // One life of the program. `words` are its whole prompt when it resumes, otherwise they follow its task.
  using Life = std::function<Status(const std::string& words)>;

  CliSession(Workplace& place, Conversation& talk, const orchestration::CliAgent& cli);

  // Lives until it is done and has had every message. `more`: what it is started with besides.
  [[nodiscard]] Status run(std::string more, const Life& life);
  [[nodiscard]] bool resumes() const;
  // The ACP session that the next life resumes; empty: none.
  [[nodiscard]] std::string acp_id() const { return resumes() ? acp_id_ : ""; }
  // An ACP agent has got its prompt in that session; empty: one that cannot be resumed.
  void note_prompt(const std::string& id);

  // For a Life: before the program starts, while it runs (an error stops it), after each event.
  [[nodiscard]] Status show_in(SandboxSpec& spec) const;
  [[nodiscard]] Status watch(const CliReport& report, std::chrono::milliseconds quiet, CallGate& gate);
  void note_progress(const CliReport& report);
  // Whether its next turn may be beyond the budget.
  [[nodiscard]] bool is_short_of_money(const CliReport& report) const;
  [[nodiscard]] bool has_progressed() const { return life_.progressed; }
  // This life has failed for a token that is renewed now.
  void note_renewal() {
    if (life_.stop == Stop::kNone) life_.stop = Stop::kRenewed;
  }
  // This life has failed for an outage, which was waited for.
  void note_wait() { life_.stop = Stop::kWaited; }
  // What this life used, of a program that counts its whole session.
  [[nodiscard]] CliUsage usage_of_life(CliUsage counted);

 private:
  enum class Stop { kNone, kAtTurn, kStuck, kRenewed, kWaited };
  struct LifeState {
    Stop stop = Stop::kNone;
    bool progressed = false;
    bool resumed = false;
    std::optional<std::string> acp_id{};  // from its prompt on
    bool questioned = false;              // about its silence
    std::int64_t results = 0;
    std::int64_t noted_calls = 0;  // of tools
    std::optional<Limit> near_limit{};
    Inbox::Server server;  // at its start
    std::int64_t calls = 0;
    std::chrono::steady_clock::time_point last_call = std::chrono::steady_clock::now();
  };

  [[nodiscard]] std::string folder() const;
  void complete_session();
  void find_acp_session();
  void keep_acp_files();
  void confirm();
  [[nodiscard]] bool has_reason_to_stop(const CliReport& report) const;
  [[nodiscard]] bool is_at_turn(const CliReport& report, std::chrono::milliseconds quiet);
  [[nodiscard]] bool is_at_gate(const CliReport& report, CallGate& gate);
  void watch_limits(const CliReport& report);
  [[nodiscard]] Status watch_repeats(const CliReport& report);
  [[nodiscard]] Status watch_silence(const CliReport& report, std::chrono::milliseconds idle,
                                     bool sees_calls);
  [[nodiscard]] bool starts_again(const Error& error, const Inbox::Server& server);

  Workplace& place_;
  Conversation& talk_;
  const orchestration::CliAgent& cli_;
  const bool can_resume_;
  const bool uses_gateway_;
  bool broken_ = false;  // the program could not read its session
  std::int64_t restarts_left_;
  std::string acp_id_;
  LifeState life_;
};

}  // namespace ez::agents
