#include "runners/programs/cli_outages.h"

#include <algorithm>

#include "runners/programs/usage_check.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kOutageLookPause{2};
// What programs end with when they get no answer from their model.
constexpr Code kEndsWithoutModel[] = {Code::AgentFailed,  Code::CommandFailed, Code::AgentNoResult,
                                      Code::AgentSilent,  Code::AgentStuck,    Code::AgentLimitReached,
                                      Code::ModelNotFound};

}  // namespace

bool CliOutages::wait_for_key() {
  return wait_.pause(gateway_outage(*gateway_, place_.job(), model_, Clock::now()));
}

void CliOutages::begin_life() {
  began_ = looked_ = looked_for_retries_ = Clock::now();
  stopped_for_ = {};
  hosts_.emplace();
  reported_ = OutageCause::kNone;
}

void CliOutages::watch(const CliReport& report) {
  reported_ = report.outage;
  if (!wait_.is_waiting()) return;
  if (report.calls > 0) return wait_.over();
  if (gateway_ == nullptr || Clock::now() - looked_ < kOutageLookPause) return;
  looked_ = Clock::now();
  if (!gateway_outage(*gateway_, place_.job(), model_, {})) wait_.over();
}

Outage CliOutages::outage_of_own_model() const {
  const Outage outage = gateway_outage(*gateway_, place_.job(), model_, began_);
  return model_.ends_with(outage.model) ? outage : Outage();
}

Status CliOutages::stop_retries(const CliReport& report, bool resumes) {
  const bool has_not_begun = report.calls == 0 && cli_.events != "text";
  if (gateway_ == nullptr || !place_.job().may_wait || report.ended || report.calls > report.results ||
      (!resumes && !has_not_begun) || Clock::now() - looked_for_retries_ < 2 * kOutageLookPause)
    return {};
  if (outage_of_own_model()) {
    // A call that is under way may get through, and is paid for.
    const auto usage = ask_usage(*gateway_, place_.item(), place_.cancel());
    if (usage.ok() && usage->under_way == 0) stopped_for_ = outage_of_own_model();
  }
  looked_for_retries_ = Clock::now();
  return stopped_for_ ? Status(outage_error(stopped_for_)) : Status();
}

Outage CliOutages::outage_of_calls(const Status& lived) const {
  if (stopped_for_) return stopped_for_;
  // A program without a result event may give up with status 0.
  const bool is_suspect = lived.ok() ? cli_.acp || cli_.events == "text"
                                     : std::ranges::count(kEndsWithoutModel, lived.error().code()) > 0;
  if (!is_suspect) return {};
  if (gateway_ != nullptr)
    return lived.ok() ? outage_of_own_model() : gateway_outage(*gateway_, place_.job(), model_, began_);
  if (lived.ok() || lived.error().code() == Code::AgentLimitReached) return {};
  std::string host = hosts_->lost(*hosts_);
  if (host.empty()) host = hosts_->all_unreached();
  if (!host.empty()) return {OutageCause::kNetwork, "no connection to " + host};
  return {reported_, lived.error().message()};
}

// An agent with a session frees its worker instead, so that another account can go on with the task.
bool CliOutages::wait_for_account(const Error& error) {
  if (wait_.can_leave()) return false;
  const bool is_limit = error.code() == Code::AgentLimitReached;
  return wait_.pause({is_limit ? OutageCause::kUsageLimit : OutageCause::kKey, error.message(),
                      is_limit ? response_.put_off_until_ms : 0, model_});
}

bool CliOutages::end_life(Status& lived) {
  bool again = false;
  if (const Outage outage = outage_of_calls(lived)) {
    response_.put_off_until_ms = 0;
    lived = outage_error(outage);
    again = wait_.pause(outage);
    response_.final = !again && outage.cause == OutageCause::kKey;
  } else if (!lived.ok() && response_.put_off_until_ms > 0) {
    again = wait_for_account(lived.error());
    if (again) response_.put_off_until_ms = 0;
  } else {
    wait_.over();
    return false;
  }
  if (place_.cancel().cancelled()) lived = Error(Code::TaskCancelled, "cancelled while the agent waited");
  return again;
}

}  // namespace ez::agents
