// One life of an agent on a subscription: the server says whether it may begin, reserves the price of each
// call, learns what each turn used, and says when a limit is reached (ADR 229, ADR 343).
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <mutex>
#include <semaphore>

#include "config/subscriptions.h"
#include "runners/programs/call_gate.h"
#include "runners/programs/input_bound.h"
#include "runners/programs/usage_turns.h"
#include "runners/work/runner.h"

namespace ez::agents {

// Those of a worker's user. The server counts leases; one lease may start several agents. Thread-safe.
class Subscriptions {
 public:
  explicit Subscriptions(config::SubscriptionTerms given) : terms(std::move(given)) {}
  [[nodiscard]] std::counting_semaphore<>& seats(const std::string& type);

  const config::SubscriptionTerms terms;

 private:
  std::mutex mutex_;
  std::map<std::string, std::counting_semaphore<>> seats_;
};

// Does nothing for a type without a sign-in.
class UsageMeter {
 public:
  UsageMeter(const RunnerPorts& ports, Workplace& place, RunnerResponse& response)
      : ports_(ports), place_(place), response_(response) {}
  ~UsageMeter();
  UsageMeter(const UsageMeter&) = delete;
  UsageMeter& operator=(const UsageMeter&) = delete;

  // Waits for a seat. Errors: SIGN_IN_MISSING (not for this run), BUDGET_EXCEEDED, those of the server.
  // It may limit the length of the program's answers in `spec`.
  [[nodiscard]] Status open(const orchestration::AgentType& type, const std::string& model,
                            SandboxSpec& spec);
  void line(std::string_view text);
  // `is_short`: little of the budget is left. Errors: BUDGET_EXCEEDED.
  [[nodiscard]] Status watch(const CliReport& report, CallGate& gate, bool is_short);
  [[nodiscard]] bool counts_turns() const { return turns_.has_value(); }
  // `sum`: what it said at its end.
  void close(const std::optional<CliUsage>& sum);

 private:
  using Moment = std::chrono::steady_clock::time_point;

  struct Report {
    std::string body;        // one that is sent twice counts once
    CallGate::Waiting next;  // the call that it reserves; its id is 0 for none
    std::int64_t input_tokens = 0;
  };

  void limit_answers(SandboxSpec& spec);
  void queue(Value::List turns, CallGate::Running running = {}, CallGate::Waiting next = {});
  void note_reservation(const Report& report, bool is_granted);
  Status send_next();
  Status send_all(std::chrono::seconds patience);
  [[nodiscard]] bool is_over_at_gate(const CliReport& report, std::optional<Moment> held, Moment now);
  Error stopped();

  const RunnerPorts& ports_;
  Workplace& place_;
  RunnerResponse& response_;
  std::counting_semaphore<>* seat_ = nullptr;
  std::optional<UsageTurns> turns_;
  std::deque<Report> unsent_;
  CallGate* gate_ = nullptr;
  std::int64_t holder_ = 0;
  std::int64_t held_calls_ = 0;  // at the server
  CallGate::Waiting reserved_;   // the latest
  std::uint64_t refused_ = 0;    // the call that had to wait at the last report
  InputBound input_;
  std::int64_t output_limit_ = 0;  // 0: the model's
  std::optional<std::int64_t> output_left_;
  Moment retry_at_;
  Moment reported_at_;
  std::string stop_;               // why it has to
  Moment within_at_;               // when it was last within its limits; with a gate, also between tools
  std::int64_t calls_within_ = 0;  // of tools, that were over then
};

}  // namespace ez::agents
