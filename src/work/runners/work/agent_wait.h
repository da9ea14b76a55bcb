// How an agent of any type waits for an outage: in place, or by ending its attempt when it has a session that
// the next one goes on with. Threads: the runner's.
#pragma once

#include "runners/work/runner.h"
#include "workplace/job/outage_wait.h"

namespace ez::agents {

// What the gateway says of the job's calls since then; none also when it cannot be asked.
[[nodiscard]] Outage gateway_outage(http::Web& web, const Job& job, const std::string& model,
                                    std::chrono::steady_clock::time_point since);
// For an agent whose own error says nothing of the cause.
[[nodiscard]] Error outage_error(const Outage& outage);

class AgentWait {
 public:
  AgentWait(const RunnerRequest& request, RunnerResponse& response)
      : wait_(request.place.job()), response_(response), can_leave_(request.conversation != nullptr) {}

  // Before Runner::fix(). Work whose author leaves a reviewer's findings unfixed is flagged, so it stays.
  void note_feedback(const Error& failure) {
    can_leave_ = can_leave_ && failure.code() != Code::CheckRefused;
  }
  // True: try again. False: the work ends, and the response names the outage if that is why.
  [[nodiscard]] bool pause(const Outage& outage);
  // The agent has got an answer.
  void over();
  [[nodiscard]] bool is_waiting() const { return is_waiting_; }
  [[nodiscard]] bool can_leave() const { return can_leave_; }

 private:
  OutageWait wait_;
  RunnerResponse& response_;
  bool can_leave_;
  bool is_waiting_ = false;
  int costly_tries_ = 0;  // since the last answer
};

}  // namespace ez::agents
