// Whether a command-line agent has ended for an outage, and the wait for that. The gateway tells; on a
// subscription, the program's events and its connections to the vendor do. Threads: the attempt's.
#pragma once

#include "environments/host_record.h"
#include "runners/programs/cli_events.h"
#include "runners/work/agent_wait.h"

namespace ez::agents {

class CliOutages {
 public:
  // `gateway`: null when the program does not use it. All outlive this.
  CliOutages(const RunnerRequest& request, RunnerResponse& response, http::Web* gateway,
             const orchestration::CliAgent& cli, std::string model)
      : place_(request.place),
        response_(response),
        wait_(request, response),
        gateway_(gateway),
        cli_(cli),
        model_(std::move(model)) {}

  // The gateway does not serve the model. True: ask it again.
  [[nodiscard]] bool wait_for_key();

  void note_feedback(const Error& failure) { wait_.note_feedback(failure); }
  void begin_life();
  [[nodiscard]] environments::HostRecord& vendor_hosts() { return *hosts_; }  // of this life
  // While the program runs, and when it has ended.
  void watch(const CliReport& report);
  // Some programs repeat a failed call for minutes, unseen and on the attempt's time. An error stops such a
  // program, if it loses nothing by that.
  [[nodiscard]] Status stop_retries(const CliReport& report, bool resumes);
  // True: it has waited, and the program is started again. After an outage `lived` is an error that names it.
  [[nodiscard]] bool end_life(Status& lived);

 private:
  using Clock = std::chrono::steady_clock;
  [[nodiscard]] Outage outage_of_own_model() const;
  [[nodiscard]] Outage outage_of_calls(const Status& lived) const;
  [[nodiscard]] bool wait_for_account(const Error& error);

  const Workplace& place_;
  RunnerResponse& response_;
  AgentWait wait_;
  http::Web* const gateway_;
  const orchestration::CliAgent& cli_;
  const std::string model_;
  std::optional<environments::HostRecord> hosts_;
  OutageCause reported_ = OutageCause::kNone;  // by the events of this life
  Clock::time_point began_, looked_, looked_for_retries_;
  Outage stopped_for_;
};

}  // namespace ez::agents
