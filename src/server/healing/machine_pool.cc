#include "healing/machine_pool.h"

#include <algorithm>

#include "base/random.h"
#include "base/sha256.h"
#include "config/text.h"
#include "telemetry/log.h"

namespace ez::healing {
namespace {

constexpr int kSshFailed = 255;
constexpr std::int64_t kKillPatienceMs = 5'000;
constexpr std::size_t kStartsAtOnce = 8;  // on one machine: sshd drops logins beyond ten at a time

}  // namespace

fleet::PoolReport MachinePool::report() const {
  fleet::PoolReport report;
  report.id = report.name = config_.name;
  report.type = config_.type;
  report.capabilities = fleet::capabilities_at(config_.capabilities, config_.sites);
  report.policy = fleet::within_sites(config_.policy, config_.sites);
  report.members.assign(cut_off_.begin(), cut_off_.end());
  for (const auto& [name, worker] : workers_) report.members.push_back(name);
  report.sites = keeper_.troubles(config_.sites);
  return report;
}

void MachinePool::start(std::size_t site) {
  const Machine& machine = config_.machines[site];
  // Never the name of an earlier worker, which may still be draining.
  const std::string name = config_.name + "-" + config_.sites[site].name + "-" +
                           sha256_hex(std::to_string(system_random().next())).substr(0, 8);
  std::vector<std::string> command = machine.ssh.empty() ? command_ : machine.command;
  command.insert(command.end(), machine.arguments.begin(), machine.arguments.end());
  command.insert(command.end(), {"--name", name, "--type", config_.type, "--capacity",
                                 std::to_string(config_.policy.capacity), "--drain",
                                 config::format_duration_ms(config_.drain_ms)});
  for (const std::string& capability : fleet::capabilities_at(config_.capabilities, {config_.sites[site]}))
    command.insert(command.end(), {"--capabilities", capability});
  Worker& worker = workers_[name];
  worker.member = {name, config_.sites[site].name};
  if (auto process = WorkerProcess::start(machine.ssh, command); process.ok()) {
    worker.process = std::move(process).value();
  } else {
    worker.member.failure = process.error().message();
  }
  EZ_LOG(kInfo, "scale", "a worker is started", {"worker", name});
}

std::vector<fleet::Steps::Stop> MachinePool::follow(const fleet::Advice& advice, std::int64_t now_ms) {
  killed_.erase(killed_.begin(), killed_.lower_bound(now_ms));
  std::erase_if(cut_off_, [&](const std::string& name) {
    const auto known = advice.members.find(name);
    return known == advice.members.end() || known->second == fleet::WorkerState::kDead;
  });
  std::vector<fleet::Member> members;
  for (auto& [name, worker] : workers_) {
    if (const int status = worker.process ? worker.process->exit_status().value_or(-1) : -1; status >= 0) {
      worker.member.failure = status == kSshFailed ? "ssh failed; the server's standard error has its words"
                                                   : "it ended with status " + std::to_string(status);
      if (status == kSshFailed) cut_off_.insert(name);
    }
    members.push_back(worker.member);
  }
  const fleet::Steps steps = keeper_.plan(config_.sites, members, advice, now_ms);
  std::vector<fleet::Steps::Stop> failed;
  for (const fleet::Steps::Stop& stop : steps.stop) {
    Worker& worker = workers_.at(stop.name);
    const bool drains = stop.cause != fleet::Steps::Cause::kFailed;
    if (worker.process) worker.process->send(drains ? "TERM" : "KILL");
    if (drains) {
      worker.member.stopping = true;
      EZ_LOG(kInfo, "scale", "a worker drains", {"worker", stop.name}, {"why", stop.why});
      continue;
    }
    if (!worker.member.stopping && !worker.member.failure.empty()) failed.push_back(stop);
    killed_.emplace(now_ms + kKillPatienceMs, std::move(worker.process));
    workers_.erase(stop.name);
  }
  std::map<std::string, std::size_t> starting;  // by site
  for (const auto& [name, worker] : workers_)
    starting[worker.member.site] += advice.members.contains(name) ? 0 : 1;
  for (const std::size_t site : steps.start) {
    if (++starting[config_.sites[site].name] <= kStartsAtOnce) start(site);
  }
  return failed;
}

void MachinePool::send_all(const std::string& signal) {
  for (auto& [name, worker] : workers_) {
    if (worker.process) worker.process->send(signal);
  }
}

bool MachinePool::all_ended() {
  return std::all_of(workers_.begin(), workers_.end(), [](auto& entry) {
    return !entry.second.process || entry.second.process->exit_status().has_value();
  });
}

}  // namespace ez::healing
