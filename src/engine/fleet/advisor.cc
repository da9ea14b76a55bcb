#include "fleet/advisor.h"

#include <algorithm>
#include <cmath>
#include <unordered_map>

namespace ez::fleet {
namespace {

constexpr std::int64_t kPoolMemoryMs = 30'000;
constexpr std::int64_t kWorkerStartMs = 30'000;  // what deadlines allow for it
constexpr std::int64_t kCheckTrendMs = 3'600'000;
constexpr double kFadeMs = 600'000;
constexpr double kLeastBusyMs = 2'000;  // before tokens a task can be told
constexpr std::size_t kKeptUses = 200;
constexpr std::size_t kKeptPoolChanges = 10;

bool names_capability(const std::vector<std::string>& all, std::string_view one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

bool pool_serves(const PoolReport& pool, const Backlog& backlog) {
  return pool.type == backlog.type &&
         std::all_of(backlog.capabilities.begin(), backlog.capabilities.end(),
                     [&](const std::string& one) { return names_capability(pool.capabilities, one); });
}

// A task that has n times its duration left before its successors must start needs an nth of a place.
void add_backlog(Demand& demand, const Backlog& backlog) {
  if (names_capability(backlog.capabilities, kSteady)) demand.steady += backlog.ready + backlog.running;
  if (backlog.ready == 0) return;
  demand.ready += backlog.ready;
  demand.oldest_wait_ms = std::max(demand.oldest_wait_ms, backlog.oldest_wait_ms);
  double places = 0;
  double overdue = 0;
  for (const Backlog::Deadline& task : backlog.deadlines) {
    const std::int64_t own_ms = task.own_ms > 0 ? task.own_ms : demand.task_ms;
    const std::int64_t below_ms = task.below_ms >= 0 ? task.below_ms : task.tasks_below * demand.task_ms;
    const std::int64_t turns = std::max<std::int64_t>(1, (task.left_ms - below_ms - kWorkerStartMs) / own_ms);
    places += task.weight / static_cast<double>(turns);
    if (turns == 1) overdue += task.weight;
  }
  demand.deadline_places += std::min(places, static_cast<double>(backlog.ready));
  demand.overdue += std::min<std::int64_t>(std::llround(overdue), backlog.ready);
}

Finding agent_finding(const SeenAgent& agent, const AgentVerdict& verdict, bool in_pool, bool heal_all) {
  const bool silent = verdict.state == WorkerState::kSilent || verdict.state == WorkerState::kDead;
  Finding finding{"agent", agent.name, silent ? Level::kDown : Level::kReady, verdict.problem};
  if ((silent || verdict.state == WorkerState::kBroken) && (in_pool || heal_all))
    finding.remedy = Remedy::kSetAside;
  if (in_pool && verdict.state == WorkerState::kBroken) finding.remedy = Remedy::kDrain;
  if (in_pool && verdict.state == WorkerState::kDead) finding.remedy = Remedy::kRestart;
  return finding;
}

void add_site_findings(const PoolReport& pool, std::vector<Finding>& findings) {
  const bool any_works =
      std::any_of(pool.sites.begin(), pool.sites.end(), [](const auto& site) { return site.second.empty(); });
  for (const auto& [site, trouble] : pool.sites) {
    Finding finding{"site", pool.name + "/" + site, trouble.empty() ? Level::kReady : Level::kDown, trouble};
    if (!trouble.empty()) finding.remedy = any_works ? Remedy::kFailOver : Remedy::kSetAside;
    findings.push_back(std::move(finding));
  }
}

}  // namespace

Advice Advisor::report(PoolReport report, std::int64_t now_ms) {
  auto known = pools_.find(report.id);
  if (known == pools_.end()) {
    if (pools_.size() >= kMaxPools) return {};
    known = pools_.emplace(report.id, Pool{report, Scaler(report.workers, now_ms)}).first;
    known->second.advice.workers = report.workers;
  }
  Pool& pool = known->second;
  if (report.members != pool.report.members) {
    const std::set<std::string_view> named(report.members.begin(), report.members.end());
    for (const std::string& member : pool.report.members) {
      if (!named.contains(member)) ended_.insert(member);
    }
  }
  pool.report = std::move(report);
  pool.reported_ms = now_ms;
  return pool.advice;
}

void Advisor::learn(const Sight& sight, std::int64_t now_ms) {
  const auto passed_ms = static_cast<double>(std::min<std::int64_t>(now_ms - looked_ms_, 10'000));
  looked_ms_ = now_ms;
  std::unordered_map<std::uint64_t, TypeRecord*> type_of;
  std::set<TypeRecord*> at_work;
  for (const SeenAgent& agent : sight.agents) {
    TypeRecord& type = types_[agent.type];
    type.seen_ms = now_ms;
    type.busy_ms += passed_ms * static_cast<double>(agent.running);
    if (agent.running > 0) at_work.insert(&type);
    if (!sight.ends.empty()) type_of[agent.id] = &type;
  }
  for (const AgentCall& call : sight.calls) health_.called(call);
  for (const AttemptEnd& end : sight.ends) {
    TypeRecord* type = type_of[end.agent];
    if (type == nullptr) continue;
    health_.ended(end, now_ms);
    at_work.insert(type);
    type->attempts += 1;
    if (end.used.memory_mb > 0) type->used.push_back(end.used);
    if (type->used.size() > kKeptUses) type->used.pop_front();
    if (!end.error_code.empty() && end.error_code != "VERIFY_FAILED") continue;
    type->checks.add(!end.error_code.empty());
    type->checked_ms = now_ms;
  }
  for (const auto& [name, use] : sight.tokens) {
    TypeRecord& type = types_[name];
    // Under another limit the total may be that of other models.
    if (at_work.contains(&type) && use.limit_a_minute == type.token_use.limit_a_minute)
      type.tokens += static_cast<double>(std::max<std::int64_t>(0, use.total - type.token_use.total));
    type.token_use = use;
  }
  for (TypeRecord* type : at_work) {
    for (double* sum : {&type->busy_ms, &type->attempts, &type->tokens}) *sum *= 1 - passed_ms / kFadeMs;
  }
  std::erase_if(types_, [&](const auto& entry) { return now_ms - entry.second.seen_ms > kDayMs; });
}

void Advisor::scale(Pool& pool, std::vector<Backlog>& backlogs, std::int64_t now_ms, Orders& orders) {
  const PoolReport& report = pool.report;
  TypeRecord& type = types_[report.type];
  type.seen_ms = now_ms;
  Demand& demand = pool.demand;
  // Little's law, with the guess as one attempt more.
  demand.task_ms =
      1 + std::llround((type.busy_ms + static_cast<double>(demand.task_ms - 1)) / (type.attempts + 1));
  if (type.tokens >= 1 && type.busy_ms >= kLeastBusyMs)
    demand.allowed_tasks =
        static_cast<double>(type.token_use.limit_a_minute) * type.busy_ms / 60'000 / type.tokens;
  for (const Backlog& backlog : backlogs) {
    if (pool_serves(report, backlog)) add_backlog(demand, backlog);
  }
  pool.decision = pool.scaler.decide(report.policy, demand, now_ms);
  const ScaleDecision& decision = pool.decision;
  if (decision.workers != pool.advice.workers) {
    orders.changes.push_back({report.name, now_ms, pool.advice.workers, decision.workers,
                              explain_rule(decision.rule, report.policy, demand)});
    pool.changes.push_back(orders.changes.back());
    if (pool.changes.size() > kKeptPoolChanges) pool.changes.pop_front();
  }
  pool.advice.of_server = true;
  pool.advice.workers = decision.workers;
  pool.advice.steady_workers = decision.steady_workers;
  pool.advice.rule = decision.rule;
  pool.advice.resources = size_worker(type.used, report.policy.capacity);

  // What this pool is about to take is no reason for the next to grow.
  if (std::any_of(report.sites.begin(), report.sites.end(),
                  [](const auto& site) { return !site.second.empty(); }))
    return;
  std::int64_t places = std::max<std::int64_t>(0, decision.workers * report.policy.capacity - demand.running);
  for (Backlog& backlog : backlogs) {
    const std::int64_t taken = pool_serves(report, backlog) ? std::min(places, backlog.ready) : 0;
    backlog.ready -= taken;
    places -= taken;
  }
}

void Advisor::add_type_findings(Sight& sight, const std::vector<AgentVerdict>& verdicts,
                                std::int64_t now_ms) {
  std::map<std::string, Level> levels;  // of the best agent
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    Level& level = levels[sight.agents[i].type];
    if (verdicts[i].state != WorkerState::kSilent && verdicts[i].state != WorkerState::kDead)
      level = std::max(level, verdicts[i].useful ? Level::kUseful : Level::kReady);
  }
  for (const auto& [name, level] : levels) {
    Finding finding{"agent_type", name, level};
    const TypeRecord& type = types_[name];
    // Checks of plain commands say nothing about the agent.
    const bool tells = name != "exec" && now_ms - type.checked_ms < kCheckTrendMs;
    if (const auto rise = tells ? type.checks.rise() : std::nullopt) {
      finding.problem = std::to_string(rise->now_percent) + " % of its newest attempts fail their check, " +
                        std::to_string(rise->before_percent) + " % of those before";
      finding.remedy = Remedy::kAskPerson;
    }
    sight.findings.push_back(std::move(finding));
  }
}

Orders Advisor::look(Sight sight, std::int64_t now_ms) {
  Orders orders;
  learn(sight, now_ms);
  const std::vector<AgentVerdict> verdicts = health_.judge(sight.agents, now_ms);
  std::erase_if(pools_, [&](const auto& entry) { return now_ms - entry.second.reported_ms > kPoolMemoryMs; });
  std::unordered_map<std::string_view, Pool*> pool_of;
  for (auto& [id, pool] : pools_) {
    pool.demand = {};
    pool.advice.members.clear();
    for (const std::string& member : pool.report.members) pool_of[member] = &pool;
    add_site_findings(pool.report, sight.findings);
  }
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    const SeenAgent& agent = sight.agents[i];
    const auto pool = pool_of.find(agent.name);
    if (pool != pool_of.end()) {
      pool->second->demand.running += agent.running;
      pool->second->advice.members[agent.name] = verdicts[i].state;
    } else if (ended_.contains(agent.name)) {
      orders.remove.push_back(agent.id);
      continue;
    }
    if (verdicts[i].problem.empty()) continue;
    sight.findings.push_back(agent_finding(agent, verdicts[i], pool != pool_of.end(), heal_all_));
    if (sight.findings.back().remedy != Remedy::kNone) orders.set_aside.insert(agent.id);
  }
  ended_.clear();
  for (auto& [id, pool] : pools_) scale(pool, sight.backlogs, now_ms, orders);
  add_type_findings(sight, verdicts, now_ms);
  orders.news = board_.update(std::move(sight.findings), now_ms);
  return orders;
}

}  // namespace ez::fleet
