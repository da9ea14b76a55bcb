// The client's side of the Agent Client Protocol, for one life of an agent's program and one turn:
//   initialize → providers/* → session/new, /resume or /load (authenticate on demand) → mode, model →
//   session/prompt → the end of its input
// Permission requests are granted, because the sandbox is the boundary. Other requests get "method not
// found".
//
// Bounds: each step before the prompt, and reading its input, may take kAcpPatience or the type's `silence`,
// whichever is less. Threads: the one that runs the sandbox; nothing blocks.
#pragma once

#include "runners/programs/acp_events.h"
#include "runners/programs/acp_input.h"
#include "runners/programs/acp_messages.h"

namespace ez::agents {

inline constexpr std::chrono::milliseconds kAcpPatience{60'000};

struct AcpTurn {
  std::string prompt;
  std::string session_id;  // to resume; empty: a new session
  std::string model;
  std::string gateway;  // for its providers; empty: they stay as they are
  std::vector<AcpMcpServer> servers;
  std::chrono::milliseconds silence{0};
  // When the prompt is sent. The id is empty if the agent cannot resume sessions.
  std::function<void(const std::string& session_id)> on_prompt;
};

class AcpClient final : public AcpEvents {
 public:
  AcpClient(const Workplace& place, AttemptLog& log, Conversation& talk, AcpTurn turn)
      : AcpEvents(log, talk), place_(place), turn_(std::move(turn)) {}

  // Becomes the command's input and wraps its `watch`, which is then asked only during the turn; an error
  // cancels the turn before the program is stopped. This outlives the command. IO_FAILED.
  [[nodiscard]] Status attach(SandboxSpec& spec);
  void line(std::string_view text, bool cut) override;

  // Since its last message. Other output is no sign of life.
  [[nodiscard]] std::chrono::steady_clock::duration quiet() const;
  // After the program has ended: why the turn has no result, unless the exit status tells it.
  [[nodiscard]] Status outcome(int exit_code, const std::string& errors) const;

 private:
  using Time = std::chrono::steady_clock::time_point;
  using OnAnswer = void (AcpClient::*)(const Value& result, const Value& error);

  void request(const std::string& method, Value params, OnAnswer then);
  void serve(const Value& message);
  void initialized(const Value& result, const Value& error);
  void providers_listed(const Value& result, const Value& error);
  void provider_set(const Value& result, const Value& error);
  void open_session();
  void session_opened(const Value& result, const Value& error);
  void authenticate(const Value& refusal);
  void authenticated(const Value& result, const Value& error);
  void mode_set(const Value& result, const Value& error);
  void model_set(const Value& result, const Value& error);
  void send_prompt();
  void prompted(const Value& result, const Value& error);
  void refused(const Value& error);
  void stop(const Error& why);
  [[nodiscard]] Status watch(const std::function<Status()>& outer);
  [[nodiscard]] std::string garbage_words() const;

  const Workplace& place_;
  const AcpTurn turn_;
  AcpInput input_;
  AcpAgent agent_;
  Value::List providers_;  // still to be set
  std::size_t auth_tries_ = 0;
  std::string session_id_;
  Value model_params_;
  std::int64_t request_id_ = 0;
  std::string method_;            // of the newest request
  OnAnswer on_answer_ = nullptr;  // null: it is answered
  Time requested_;
  Time heard_ = std::chrono::steady_clock::now();
  bool ready_ = false;  // for the prompt
  bool in_turn_ = false;
  Status stopped_;
  Time stop_at_;
  std::uint64_t garbage_lines_ = 0;  // since its last message
  std::string garbage_;              // the first of them
};

}  // namespace ez::agents
