#include "fleet/agent_health.h"

#include <algorithm>
#include <set>

namespace ez::fleet {
namespace {

constexpr double kSuspectPhi = 8;
constexpr std::int64_t kDeadAfterMs = 20'000;
constexpr std::int64_t kOwnStandstillMs = 15'000;
constexpr int kBrokenAfterFaults = 2;
constexpr std::int64_t kSecondChanceMs = 300'000;

bool is_fault_of_machine(std::string_view code) {
  return code == "SANDBOX_UNAVAILABLE" || code == "IO_FAILED" || code == "DISK_FULL" ||
         code == "AGENT_PROGRAM_MISSING" || code == "SIGN_IN_MISSING";
}

}  // namespace

void AgentHealth::called(const AgentCall& call) {
  Record& record = records_[call.agent];
  if (record.heard) record.suspicion.came(call.at_ms - record.due_ms());
  record.heard = true;
  record.suspected = false;
  record.beat_due_ms = std::max(record.beat_due_ms, call.at_ms + (call.heartbeat ? call.wait_ms : 0));
  record.poll_due_ms = std::max(record.poll_due_ms, call.at_ms + call.wait_ms);
}

void AgentHealth::ended(const AttemptEnd& end, std::int64_t now_ms) {
  Record& record = records_[end.agent];
  record.useful = !is_fault_of_machine(end.error_code);
  if (record.useful) {
    record.faults = 0;
    return;
  }
  if (record.faults == 0 || record.fault_task != end.task) ++record.faults;
  record.fault_task = end.task;
  record.fault_ms = now_ms;
  record.fault = end.error_code;
}

void AgentHealth::listen(Record& record, bool busy, std::int64_t now_ms) const {
  record.judged_ms = now_ms;
  // A server that stood still heard nobody; that is not the agent's silence.
  const bool stood_still = now_ms - judged_ms_ > kOwnStandstillMs;
  if (stood_still) record.poll_due_ms = std::max(record.poll_due_ms, now_ms);
  if (record.suspected && !stood_still) return;
  if (stood_still || (busy && !record.busy)) record.beat_due_ms = std::max(record.beat_due_ms, now_ms);
  record.busy = busy;
  const std::int64_t late_ms = now_ms - record.due_ms();
  record.suspected = record.heard && late_ms > 0 && record.suspicion.phi(late_ms) >= kSuspectPhi;
}

std::vector<AgentVerdict> AgentHealth::judge(const std::vector<SeenAgent>& agents, std::int64_t now_ms) {
  std::size_t suspected = 0;
  std::set<std::string_view> working_types;
  for (const SeenAgent& agent : agents) {
    Record& record = records_[agent.id];
    listen(record, agent.running > 0, now_ms);
    suspected += record.suspected ? 1 : 0;
    if (record.useful && !record.suspected) working_types.insert(agent.type);
  }
  judged_ms_ = now_ms;
  std::erase_if(records_, [&](const auto& entry) { return entry.second.judged_ms != now_ms; });
  // When most fall silent together the network is at fault, and restarts would not mend it.
  const bool cut_off = suspected > 2 && suspected * 2 > agents.size();

  std::vector<AgentVerdict> verdicts;
  for (const SeenAgent& agent : agents) {
    const Record& record = records_[agent.id];
    AgentVerdict verdict{agent.running > 0 ? WorkerState::kBusy : WorkerState::kIdle, record.useful, ""};
    if (record.suspected) {
      const std::int64_t late_ms = now_ms - record.due_ms();
      const bool dead = !cut_off && agent.running == 0 && late_ms >= kDeadAfterMs;
      verdict = {dead ? WorkerState::kDead : WorkerState::kSilent, false,
                 "its call is " + std::to_string(late_ms / 1000) + " s late (phi " +
                     std::to_string(static_cast<int>(record.suspicion.phi(late_ms))) + ")"};
    } else if (record.faults >= kBrokenAfterFaults && now_ms - record.fault_ms < kSecondChanceMs) {
      // Unless another does better, the tasks may be at fault.
      if (working_types.contains(agent.type)) verdict.state = WorkerState::kBroken;
      verdict.problem = std::to_string(record.faults) + " tasks in a row failed with " + record.fault;
    }
    verdicts.push_back(std::move(verdict));
  }
  return verdicts;
}

}  // namespace ez::fleet
