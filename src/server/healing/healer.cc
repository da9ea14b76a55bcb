#include "healing/healer.h"

#include <algorithm>
#include <future>

#include "base/call_guard.h"
#include "base/thread_name.h"
#include "engine/engine.h"
#include "healing/views.h"
#include "telemetry/log.h"

namespace ez::healing {
namespace {

constexpr std::chrono::milliseconds kLookEvery{1'000};
constexpr std::chrono::milliseconds kScaleEvery{250};
constexpr std::int64_t kWorkersPatienceMs = 15'000;
constexpr std::int64_t kRegisterPatienceMs = 30'000;
constexpr std::size_t kMaxHeard = 200'000;
constexpr std::size_t kKeptHealthEvents = 200;

}  // namespace

Healer::Healer(Config config, Ports ports)
    : config_(std::move(config)), ports_(std::move(ports)), advisor_(config_.set_aside) {
  collect_metrics();
}

void Healer::start(const std::vector<std::string>& worker_command) {
  for (const PoolConfig& pool : config_.pools) machines_.emplace_back(pool, worker_command);
  registered_ms_ = now_ms();
  thread_ = std::thread([this] {
    name_thread("ez-healer");
    do {
      look();
    } while (!stop_.wait_for(has_pools() ? kScaleEvery : kLookEvery));
  });
}

void Healer::stop() {
  stop_.cancel();
  if (thread_.joinable()) thread_.join();
  for (MachinePool& pool : machines_) pool.send_all("HUP");
  const std::int64_t until_ms = now_ms() + kWorkersPatienceMs;
  for (MachinePool& pool : machines_) {
    while (!pool.all_ended() && now_ms() < until_ms)
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  machines_.clear();
}

void Healer::heard(AgentId agent, std::int64_t wait_ms, bool heartbeat,
                   const std::vector<fleet::AttemptEnd>& ends) {
  const fleet::AgentCall call{agent.value, now_ms(), wait_ms, heartbeat};
  const std::lock_guard lock(inbox_mutex_);
  if (calls_.size() < kMaxHeard) calls_.push_back(call);
  if (ends_.size() < kMaxHeard) ends_.insert(ends_.end(), ends.begin(), ends.end());
}

void Healer::heard(const fleet::GuardReport& report) {
  const std::lock_guard lock(mutex_);
  worker_guards_.take(report, now_ms());
}

std::vector<CallGuardFigures> Healer::guards() {
  std::vector<CallGuardFigures> all = call_guards();
  const std::lock_guard lock(mutex_);
  for (CallGuardFigures& guard : worker_guards_.sum(now_ms())) all.push_back(std::move(guard));
  return all;
}

fleet::Advice Healer::report(fleet::PoolReport report) {
  if (const orchestration::AgentType* type = config_.types.find(report.type))
    report.capabilities.insert(report.capabilities.end(), type->capabilities.begin(),
                               type->capabilities.end());
  const std::lock_guard lock(mutex_);
  return advisor_.report(std::move(report), now_ms());
}

bool Healer::has_pools() const {
  const std::lock_guard lock(mutex_);
  return !advisor_.pools().empty();
}

std::optional<fleet::Sight> Healer::see() {
  std::optional<StateSight> seen;
  auto promise = std::make_shared<std::promise<void>>();
  const std::future<void> over = promise->get_future();
  const std::int64_t wall_ms = ports_.clock.now_ms();
  // An engine that refuses the call drops it, which ends the wait too.
  ports_.engine.read(
      [&seen, wall_ms, demand = has_pools(), done = std::move(promise)](const core::State& state) {
        seen = look_at(state, demand, wall_ms);
        done->set_value();
      });
  over.wait();
  if (!seen) return std::nullopt;
  fleet::Sight& sight = seen->sight;
  look_at_models(ports_.gateway, wall_ms, *seen);
  look_at_brokers(ports_.brokers, sight.findings);
  if (ports_.members) look_at_members(ports_.members(), sight.findings);
  if (own_worker_) look_at_own_worker(sight);
  if (backups_) sight.findings.push_back(backups_());
  if (mirrors_) look_at_mirrors(mirrors_(), sight.findings);
  look_at_guards(guards(), sight.findings);
  sight.findings.push_back(look_at_disk(ports_.data, disk_, now_ms()));
  const std::lock_guard lock(inbox_mutex_);
  sight.calls.swap(calls_);
  sight.ends.swap(ends_);
  return std::move(sight);
}

void Healer::look_at_own_worker(fleet::Sight& sight) {
  const OwnWorker worker = own_worker_();
  if (!worker.trouble.empty() || std::ranges::count(sight.agents, worker.name, &fleet::SeenAgent::name) > 0) {
    registered_ms_ = now_ms();
    unregistered_.clear();
  } else if (unregistered_.empty() && now_ms() - registered_ms_ > kRegisterPatienceMs) {
    // Worded once, because each new text would be a new alert.
    unregistered_ = "its own worker runs but does not register" +
                    (worker.last_line.empty() ? "" : "; it last logged: " + worker.last_line);
  }
  const std::string& problem = worker.trouble.empty() ? unregistered_ : worker.trouble;
  if (!problem.empty()) sight.findings.push_back(broken_worker(worker.name, problem));
}

std::vector<fleet::Finding> Healer::broken_workers() const {
  const std::lock_guard lock(mutex_);
  std::vector<fleet::Finding> found;
  const auto& all = advisor_.board().findings();
  for (auto at = all.lower_bound(std::string(kOwnWorkerKind)); at != all.end(); ++at) {
    if (at->second.kind == kOwnWorkerKind) found.push_back(at->second);
  }
  return found;
}

void Healer::look() {
  std::optional<fleet::Sight> sight = see();
  if (!sight) return;
  std::unique_lock lock(mutex_);
  const fleet::Orders orders = advisor_.look(std::move(*sight), now_ms());
  lock.unlock();

  std::set<AgentId> aside;
  for (const std::uint64_t agent : orders.set_aside) aside.insert(AgentId{agent});
  if (std::exchange(any_aside_, !aside.empty()) || any_aside_) ports_.engine.set_aside(std::move(aside));
  for (const std::uint64_t agent : orders.remove) {
    core::pb::Command command;
    command.mutable_remove_agent()->set_agent(agent);
    command.mutable_remove_agent()->set_reason("its worker has ended");
    ports_.engine.propose(std::move(command), [](const auto&) {});  // otherwise its silence removes it
  }
  for (const fleet::Finding& news : orders.news) tell(news);
  for (const fleet::PoolChange& change : orders.changes) {
    EZ_LOG(kInfo, "scale", "a pool is scaled", {"pool", change.pool}, {"to", change.to}, {"why", change.why});
    ports_.publish("ez.pool.scaled", change.pool, change_view(change, offset_ms()));
  }
  for (MachinePool& pool : machines_) {
    const fleet::Advice advice = report(pool.report());
    if (!advice.of_server) continue;
    for (const fleet::Steps::Stop& failed : pool.follow(advice, now_ms()))
      tell({"agent", failed.name, fleet::Level::kDown, failed.why, fleet::Remedy::kRestart});
  }
}

void Healer::tell(const fleet::Finding& news) {
  EZ_LOG(kInfo, "health", "health has changed", {"kind", news.kind}, {"name", news.name},
         {"problem", news.problem}, {"remedy", remedy_name(news.remedy)});
  Value event = finding_view(news);
  event.set("since", format_time(ports_.clock.now_ms()));
  ports_.publish("ez.health.changed", news.kind + "/" + news.name, event);
  const std::lock_guard lock(mutex_);
  events_.push_back(std::move(event));
  if (events_.size() > kKeptHealthEvents) events_.pop_front();
}

Value Healer::health() const {
  const std::lock_guard lock(mutex_);
  Value::List findings;
  bool needs_person = false;
  for (const auto& [key, finding] : advisor_.board().findings()) {
    findings.push_back(finding_view(finding));
    findings.back().set("since", format_time(finding.since_ms + offset_ms()));
    needs_person = needs_person || finding.remedy == fleet::Remedy::kAskPerson;
  }
  return Value::Map{{"needs_person", needs_person},
                    {"findings", std::move(findings)},
                    {"events", Value::List(events_.begin(), events_.end())}};
}

Value::List Healer::pools() const {
  const std::lock_guard lock(mutex_);
  Value::List views;
  for (const auto& [id, pool] : advisor_.pools()) views.push_back(pool_view(pool, offset_ms()));
  return views;
}

void Healer::collect_metrics() {
  using telemetry::CollectKind;
  using telemetry::Samples;
  telemetry::Registry& metrics = ports_.metrics;
  collected_.push_back(metrics.collect("ez_health_problems",
                                       "Problems by what has them and what is done about them.",
                                       CollectKind::kGauge, {"kind", "remedy"}, [this](Samples& out) {
                                         std::map<std::pair<std::string, fleet::Remedy>, int> counts;
                                         const std::lock_guard lock(mutex_);
                                         for (const auto& [key, finding] : advisor_.board().findings()) {
                                           if (!finding.problem.empty())
                                             ++counts[{finding.kind, finding.remedy}];
                                         }
                                         for (const auto& [key, count] : counts)
                                           out.add({key.first, remedy_name(key.second)}, count);
                                       }));
  collected_.push_back(metrics.collect("ez_own_worker_down",
                                       "A server's own worker that does not work, and why.",
                                       CollectKind::kGauge, {"worker", "problem"}, [this](Samples& out) {
                                         for (const fleet::Finding& finding : broken_workers())
                                           out.add({finding.name, finding.problem}, 1);
                                       }));
  collected_.push_back(metrics.collect("ez_pool_workers_wanted", "Workers that a pool should have.",
                                       CollectKind::kGauge, {"pool"}, [this](Samples& out) {
                                         std::map<std::string, double> by_name;
                                         const std::lock_guard lock(mutex_);
                                         for (const auto& [id, pool] : advisor_.pools())
                                           by_name[pool.report.name] +=
                                               static_cast<double>(pool.advice.workers);
                                         for (const auto& [name, workers] : by_name) out.add({name}, workers);
                                       }));
  const auto of_guards = [this](auto figure) {
    return [this, figure](Samples& out) {
      for (const CallGuardFigures& guard : guards())
        out.add({guard.kind, guard.name}, static_cast<double>(guard.*figure));
    };
  };
  collected_.push_back(metrics.collect("ez_dependency_breaker_open",
                                       "Whether the breaker of a dependency is open.", CollectKind::kGauge,
                                       {"kind", "name"}, of_guards(&CallGuardFigures::open)));
  collected_.push_back(metrics.collect("ez_dependency_calls", "Calls to a dependency that are under way.",
                                       CollectKind::kGauge, {"kind", "name"},
                                       of_guards(&CallGuardFigures::calls)));
  collected_.push_back(metrics.collect("ez_dependency_refused_total",
                                       "Calls that a breaker or a bulkhead refused.", CollectKind::kCounter,
                                       {"kind", "name"}, of_guards(&CallGuardFigures::refused)));
}

}  // namespace ez::healing
