#include "fleet/simulator.h"

#include <algorithm>
#include <numeric>
#include <optional>

#include "base/random.h"
#include "fleet/advisor.h"
#include "fleet/keda_model.h"
#include "fleet/keeper.h"

namespace ez::fleet {
namespace {

class PlayedFleet {
 public:
  PlayedFleet(const Load& load, const Scenario& scenario)
      : load_(load), scenario_(scenario), random_(scenario.seed) {
    const std::int64_t most = scenario.policy.max_workers;
    sites_ = {{"steady", most, 3, false}};
    if (scenario.faults)
      sites_.insert(sites_.end(), {{"spot", most / 2, 2, true}, {"doomed", most / 5, 1, true}});
  }

  SimulationResult run() {
    const std::int64_t last_ms = load_.empty() ? 0 : load_.back().at_ms;
    doom_ms_ = last_ms / 2;
    for (std::size_t next = 0; over_ < load_.size() && now_ms_ < last_ms + 2 * kDayMs;
         now_ms_ += scenario_.step_ms) {
      for (; next < load_.size() && load_[next].at_ms <= now_ms_; ++next) queue_.push_back({next});
      if (scenario_.faults) break_things();
      Sight sight;
      for (auto& [id, worker] : workers_) play(id, worker, sight);
      decide(std::move(sight));
      result_.worker_hours += static_cast<double>(std::ssize(workers_) * scenario_.step_ms) / kHourMs;
    }
    if (waits_s_.empty()) return result_;
    std::sort(waits_s_.begin(), waits_s_.end());
    result_.mean_wait_s =
        std::accumulate(waits_s_.begin(), waits_s_.end(), 0.0) / static_cast<double>(waits_s_.size());
    result_.p95_wait_s = waits_s_[waits_s_.size() * 95 / 100];
    return result_;
  }

 private:
  static constexpr std::int64_t kHourMs = 3'600'000;
  static constexpr std::int64_t kStartMs = 20'000;
  static constexpr std::int64_t kLeaseMs = 30'000;  // this and the next three as in the engine
  static constexpr std::int64_t kAgentTimeoutMs = 90'000;
  static constexpr int kAttempts = 3;
  static constexpr int kLosses = 10;

  struct Task {
    std::size_t index = 0;
    int failures = 0;
    int losses = 0;
  };
  struct Worker {
    Member member;
    std::int64_t silent_until_ms = 0;
    std::int64_t heard_ms = -kAgentTimeoutMs;
    bool broken = false;
    std::optional<Task> task{};
    std::int64_t done_ms = 0;
  };

  bool once_in(std::int64_t hours) {
    return random_.chance(static_cast<std::uint64_t>(scenario_.step_ms),
                          static_cast<std::uint64_t>(hours * kHourMs));
  }
  std::int64_t within(std::uint64_t ms) { return now_ms_ + static_cast<std::int64_t>(random_.below(ms)); }
  bool fault_once_in(std::int64_t hours) {
    const bool now = once_in(hours);
    result_.faults += now ? 1 : 0;
    return now;
  }
  [[nodiscard]] bool is_doomed(const std::string& site) const {
    return now_ms_ > doom_ms_ && site == "doomed";
  }

  void break_things() {
    if (fault_once_in(24)) spot_back_ms_ = within(600'000);
    if (fault_once_in(24)) network_back_ms_ = within(180'000);
    for (auto& [id, worker] : workers_) {
      if (fault_once_in(24)) worker.member.failure = "crashed";
      if (fault_once_in(48)) worker.silent_until_ms = INT64_MAX;
      if (fault_once_in(12)) worker.silent_until_ms = std::max(worker.silent_until_ms, within(40'000));
      if (fault_once_in(48)) worker.broken = true;
      if (is_doomed(worker.member.site) || (now_ms_ < spot_back_ms_ && worker.member.site == "spot"))
        worker.member.failure = "its machine is gone";
    }
  }

  void end_attempt(Worker& worker, bool again) {
    if (again) queue_.push_back(*worker.task);
    over_ += again ? 0 : 1;
    worker.task.reset();
  }
  void lose_attempt(Worker& worker) {
    if (worker.task) end_attempt(worker, ++worker.task->losses < kLosses);
  }

  void play(std::uint64_t id, Worker& worker, Sight& sight) {
    if (worker.member.failure.empty() && now_ms_ >= std::max(worker.silent_until_ms, network_back_ms_)) {
      worker.heard_ms = now_ms_;
      sight.calls.push_back({id, now_ms_, scenario_.step_ms, worker.task.has_value()});
      if (worker.task && (worker.broken || now_ms_ >= worker.done_ms)) {
        sight.ends.push_back({id, worker.task->index, worker.broken ? "IO_FAILED" : ""});
        result_.completed += worker.broken ? 0 : 1;
        end_attempt(worker, worker.broken && ++worker.task->failures < kAttempts);
      } else if (!worker.task && worker.member.stopping) {
        worker.member.failure = "drained";
      } else if (!worker.task && !queue_.empty() && !aside_.contains(id)) {
        const Task task = queue_.front();
        queue_.pop_front();
        worker.task = task;
        worker.done_ms = now_ms_ + load_[task.index].duration_ms;
        if (task.failures + task.losses == 0)
          waits_s_.push_back(static_cast<double>(now_ms_ - load_[task.index].at_ms) / 1000);
      }
    }
    if (now_ms_ - worker.heard_ms > kLeaseMs) lose_attempt(worker);
    if (now_ms_ - worker.heard_ms < kAgentTimeoutMs)
      sight.agents.push_back({id, worker.member.name, "exec", worker.task ? 1 : 0});
  }

  void decide(Sight sight) {
    PoolReport report{"pool", "pool", "exec", {}, scenario_.policy, 0, {}, keeper_.troubles(sites_)};
    std::vector<Member> members;
    std::int64_t length = std::ssize(queue_);
    for (const auto& [id, worker] : workers_) {
      members.push_back(worker.member);
      report.members.push_back(worker.member.name);
      length += worker.task ? 1 : 0;
    }
    if (!queue_.empty())
      sight.backlogs.push_back({"exec", {}, std::ssize(queue_), now_ms_ - load_[queue_.front().index].at_ms});
    Orders orders = advisor_.look(std::move(sight), now_ms_);
    Advice advice = advisor_.report(std::move(report), now_ms_);
    if (scenario_.keda) advice.workers = keda_.replicas(scenario_.policy, length, now_ms_);
    if (scenario_.healing) {
      aside_ = std::move(orders.set_aside);
    } else {
      advice.of_server = false;
      advice.members.clear();
    }
    for (const Finding& news : orders.news) {
      if (news.remedy == Remedy::kAskPerson)
        ++(now_ms_ > doom_ms_ && news.name == "pool/doomed" ? result_.rightful_asks : result_.needless_asks);
    }
    carry_out(keeper_.plan(sites_, members, advice, now_ms_));
  }

  void carry_out(const Steps& steps) {
    for (const Steps::Stop& stop : steps.stop) {
      const auto place = workers_.find(std::stoull(stop.name));
      Worker& worker = place->second;
      worker.member.stopping = true;
      if (stop.cause != Steps::Cause::kFailed) continue;
      if (worker.task && worker.member.failure.empty() && worker.silent_until_ms != INT64_MAX)
        ++result_.harmed;
      lose_attempt(worker);
      workers_.erase(place);
    }
    for (const std::size_t site : steps.start) {
      ++started_;
      workers_.emplace(started_, Worker{{std::to_string(started_), sites_[site].name}, now_ms_ + kStartMs});
      result_.futile_starts += is_doomed(sites_[site].name) ? 1 : 0;
    }
  }

  const Load& load_;
  const Scenario& scenario_;
  SeededRandom random_;
  Advisor advisor_;
  Keeper keeper_;
  KedaModel keda_;
  std::vector<Site> sites_;
  std::map<std::uint64_t, Worker> workers_;
  std::set<std::uint64_t> aside_;
  std::deque<Task> queue_;
  std::vector<double> waits_s_;
  std::uint64_t started_ = 0;
  std::size_t over_ = 0;
  std::int64_t now_ms_ = 0;
  std::int64_t doom_ms_ = 0;
  std::int64_t spot_back_ms_ = 0;
  std::int64_t network_back_ms_ = 0;
  SimulationResult result_;
};

}  // namespace

SimulationResult simulate(const Load& load, const Scenario& scenario) {
  return PlayedFleet(load, scenario).run();
}

}  // namespace ez::fleet
