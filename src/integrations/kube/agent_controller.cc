#include "kube/agent_controller.h"

#include <algorithm>

namespace ez::kube {
namespace {

constexpr std::size_t kStartsInOneTurn = 50;  // then other Agents have theirs
constexpr Kind kTrialPod{"v1", "Pod", "pods?dryRun=All"};

// An Agent that is deleted together with the operator would wait for it forever.
bool wants_finalizer(const Value& agent) {
  return at(agent, "metadata.annotations").string_or("ez-aigent.io/finalizer", "") != "false";
}

// The server's advice within today's bounds; without it, what the status remembers.
fleet::Advice usable_advice(fleet::Advice advice, const Value& agent, const AgentSpec& spec) {
  if (!advice.of_server) {
    advice.workers = at(agent, "status").int_or("desiredReplicas", spec.replicas);
    advice.steady_workers = at(agent, "status").int_or("steadyReplicas", 0);
  }
  advice.workers = std::clamp(advice.workers, spec.policy.min_workers, spec.policy.max_workers);
  return advice;
}

std::string first_trouble(const std::map<std::string, std::string>& sites) {
  for (const auto& [site, trouble] : sites) {
    if (!trouble.empty()) return "node group " + site + ": " + trouble;
  }
  return "";
}

const char* degraded_reason(const std::string& trouble) {
  if (trouble.empty()) return "NoRestartLoop";
  return trouble.find(kNoSandbox) == std::string::npos ? "RestartLoop" : "NoSandbox";
}

Value agent_status(const Blueprint& plan, const std::vector<fleet::Member>& members,
                   const fleet::Advice& advice, std::int64_t ready, const std::string& trouble,
                   const std::string& server_error) {
  std::int64_t replicas = 0;
  std::int64_t updated = 0;
  for (const fleet::Member& member : members) {
    replicas += member.stopping ? 0 : 1;
    updated += member.stopping || member.outdated ? 0 : 1;
  }
  const Value& agent = plan.agent;
  const bool complete = ready == advice.workers && updated == ready && replicas == ready;
  Value::List conditions{
      make_condition(agent, "Ready", complete, complete ? "WorkersReady" : "Progressing",
                     std::to_string(ready) + " of " + std::to_string(advice.workers) + " workers are ready"),
      make_condition(agent, "Degraded", !trouble.empty(), degraded_reason(trouble), trouble),
      make_condition(agent, "ServerReachable", advice.of_server, advice.of_server ? "Answered" : "NoAnswer",
                     server_error)};
  if (plan.spec.warm_replicas > 0)
    conditions.push_back(
        make_condition(agent, "WarmPool", plan.warm, plan.warm ? "InUse" : "AgentSandboxMissing", ""));
  Value status = Value::Map{{"replicas", replicas},
                            {"readyReplicas", ready},
                            {"updatedReplicas", updated},
                            {"drainingReplicas", std::int64_t{std::ssize(members) - replicas}},
                            {"desiredReplicas", advice.workers},
                            {"steadyReplicas", advice.steady_workers},
                            {"selector", kAgentLabel + ("=" + name_of(agent))},
                            {"conditions", std::move(conditions)}};
  if (advice.resources.memory_mb > 0) {
    set_at(status, "recommended.memory", std::to_string(advice.resources.memory_mb) + "Mi");
    set_at(status, "recommended.cpu", std::to_string(advice.resources.millicores) + "m");
  }
  return status;
}

Status publish_agent_status(Subject& agent, const Value& status, const std::string& trouble) {
  const std::int64_t before = at(agent.object(), "status").int_or("desiredReplicas", 0);
  const bool was_degraded = holds(agent.object(), "Degraded");
  EZ_TRY(agent.set_status(status));
  if (const std::int64_t now = status.int_or("desiredReplicas", 0); now != before)
    agent.event("Scaled", "from " + std::to_string(before) + " to " + std::to_string(now) + " workers");
  if (!trouble.empty() && !was_degraded) agent.event(degraded_reason(trouble), trouble, true);
  return {};
}

}  // namespace

std::shared_ptr<AgentController::Pool> AgentController::pool_of(const Value& agent) {
  const std::lock_guard lock(mutex_);
  std::shared_ptr<Pool>& pool = pools_[key_of(agent)];
  if (!pool || pool->uid != uid_of(agent)) {
    pool = std::make_shared<Pool>();
    pool->uid = uid_of(agent);
  }
  // A changed resource may be the cure for a restart loop.
  const Value& generation = at(agent, "metadata.generation");
  if (std::exchange(pool->generation, generation) != generation) pool->keeper = {};
  return pool;
}

void AgentController::forget(const std::string& key) {
  const std::lock_guard lock(mutex_);
  pools_.erase(key);
}

void AgentController::forget_all() {
  const std::lock_guard lock(mutex_);
  pools_.clear();
}

AgentController::Crew AgentController::crew_of(const Blueprint& plan) const {
  std::map<std::string, std::string> revisions;
  for (std::size_t i = 0; i < plan.spec.sites.size(); ++i)
    revisions[plan.spec.sites[i].name] = plan.revision(i);
  const std::string uid = uid_of(plan.agent);
  Crew crew;
  for (const Informer* informer : {&pods_, &claims_}) {
    for (const Value& object : informer->starting_with(key_of(plan.agent) + "-")) {
      if (!is_owned_by(object, uid)) continue;
      crew.members.push_back(member_of(object, revisions, system_clock().now_ms()));
      crew.objects[crew.members.back().name] = object;
    }
  }
  return crew;
}

bool AgentController::should_nest(const Blueprint& plan) {
  if (!defaults_.rules.nested_sandbox) return false;
  const std::shared_ptr<Pool> pool = pool_of(plan.agent);
  if (pool->nests) return true;
  const Crew crew = crew_of(plan);
  bool needed = false;
  for (const fleet::Member& member : crew.members) {
    needed = needed || member.failure.starts_with(kNoSandbox);
    // An earlier operator has found it out.
    if (!member.stopping && at(crew.objects.at(member.name), "spec.hostUsers") == Value(false))
      pool->nests = true;
  }
  if (pool->nests || !needed) return pool->nests;
  AgentSpec nested = plan.spec;
  nested.nested_sandbox = true;
  const auto trial =
      client_.create(kTrialPod, Blueprint{plan.agent, nested, defaults_, false}.worker(0, "trial", {}));
  // An API server without user namespaces drops the field.
  pool->nests = trial.ok() && at(*trial, "spec.hostUsers") == Value(false);
  if (pool->nests) pool->keeper = {};
  return pool->nests;
}

Status AgentController::keep_companions(Pool& pool, const Blueprint& plan, std::int64_t workers) {
  // They are not watched; what somebody else has changed is put back now and then.
  if (const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
      now_ms - pool.applied_ms >= kResync.count()) {
    pool.applied.clear();
    pool.applied_ms = now_ms;
  }
  if (!plan.warm && claims_.installed() &&
      (pool.applied.empty() || pool.applied.contains(&kSandboxTemplate))) {
    for (const Kind* kind : {&kWarmPool, &kSandboxTemplate}) {
      const auto left = client_.get(kind->path(namespace_of(plan.agent), companion_name(plan.agent)));
      if (!left.ok() && !is_not_found(left)) return left.error();
      if (left.ok() && is_owned_by(*left, pool.uid)) EZ_TRY(client_.remove(kind->path_of(*left)));
      pool.applied.erase(kind);
    }
  }
  for (const auto& [kind, object] : plan.companions(workers)) {
    if (pool.applied[kind] == object) continue;
    pool.applied[kind] = Value();  // a call that fails may have been carried out
    EZ_TRY(client_.apply(*kind, object));
    pool.applied[kind] = object;
  }
  return {};
}

Status AgentController::stop_workers(Subject& agent, const Crew& crew, const fleet::Steps& steps) {
  using Cause = fleet::Steps::Cause;
  for (const fleet::Steps::Stop& stop : steps.stop) {
    const Value& worker = crew.objects.at(stop.name);
    if (is_deleted(worker) && at(worker, "metadata").int_or("deletionGracePeriodSeconds", 0) <= 1) continue;
    // In the foreground a claim stays for as long as its pod drains.
    Value options = Value::Map{{"propagationPolicy", is_claim(worker) ? "Foreground" : "Background"}};
    if (stop.cause == Cause::kFailed) options.set("gracePeriodSeconds", 1);
    Informer& informer = is_claim(worker) ? claims_ : pods_;
    EZ_ASSIGN(const Value removed, client_.remove(informer.kind().path_of(worker), options));
    informer.wrote(removed);
    if (stop.cause != Cause::kSurplus && !is_deleted(worker) && !removed.is_null())
      agent.event("WorkerReplaced", name_of(worker) + ": " + stop.why, true);
  }
  return {};
}

Status AgentController::start_workers(const Blueprint& plan, const fleet::Steps& steps,
                                      const fleet::Advice& advice) {
  Informer& informer = plan.warm ? claims_ : pods_;
  for (std::size_t i = 0; i < std::min(steps.start.size(), kStartsInOneTurn); ++i) {
    const std::string suffix = random_suffix();
    auto made = client_.create(informer.kind(), plan.worker(steps.start[i], suffix, advice.resources));
    if (made.ok()) {
      informer.wrote(*made);
      continue;
    }
    // The same refusal has to read the same, or each would be a change of the status, and be tried at once.
    std::string words = made.error().message();
    for (auto place = words.find(suffix); place != std::string::npos; place = words.find(suffix))
      words.erase(place, suffix.size());
    return Error(made.error().code(), words);
  }
  return {};
}

Result<Again> AgentController::reconcile(Subject& agent) {
  const Value& object = agent.object();
  const bool leaves = is_deleted(object);
  if (const Status permitted = defaults_.rules.permit(object); !permitted.ok() && !leaves) {
    EZ_TRY(agent.set_not_ready("NotAllowed", permitted.error()));
    return kResync;
  }
  const auto read = read_agent(defaults_.rules.with_defaults(object));
  if (!read.ok() && !leaves) {
    EZ_TRY(agent.set_not_ready("InvalidSpec", read.error()));
    return kResync;
  }
  AgentSpec spec = read.ok() ? *read : AgentSpec();
  spec.policy = fleet::within_sites(spec.policy, spec.sites);
  if (leaves) spec.policy.min_workers = spec.policy.max_workers = 0;
  const Blueprint plan{object, spec, defaults_, spec.warm_replicas > 0 && claims_.installed()};
  if (!leaves && !spec.nested_sandbox.has_value()) spec.nested_sandbox = should_nest(plan);
  const Crew crew = crew_of(plan);
  if (!leaves || crew.members.empty()) EZ_TRY(agent.set_finalizer(!leaves && wants_finalizer(object)));
  if (leaves && crew.members.empty()) return kResync;

  const std::shared_ptr<Pool> pool = pool_of(object);
  std::unique_lock lock(mutex_);
  const fleet::Advice advice = usable_advice(pool->advice, object, spec);
  const std::string server_error = pool->server_error;
  const fleet::Steps steps =
      pool->keeper.plan(spec.sites, crew.members, advice, system_clock().monotonic_us() / 1000);
  fleet::PoolReport report{
      pool->uid,   key_of(object), spec.type, fleet::capabilities_at(spec.capabilities, spec.sites),
      spec.policy, advice.workers, {},        pool->keeper.troubles(spec.sites)};
  // One report that the server refuses would cost all pools their advice.
  for (const fleet::Member& member : crew.members) report.members.push_back(member.name.substr(0, 128));
  if (read.ok()) pool->report = to_value(report);
  lock.unlock();

  Status done = stop_workers(agent, crew, steps);
  if (done.ok() && !leaves) done = keep_companions(*pool, plan, advice.workers);
  if (done.ok()) done = start_workers(plan, steps, advice);
  if (!done.ok() && done.error().code() == Code::KubernetesFailed)
    EZ_TRY(agent.set_not_ready("Refused", done.error()));
  EZ_TRY(done);
  const std::string trouble = first_trouble(report.sites);
  EZ_TRY(publish_agent_status(
      agent, agent_status(plan, crew.members, advice, steps.ready, trouble, server_error), trouble));
  return steps.settled && plan.warm == (spec.warm_replicas > 0) ? kResync : kSoon;
}

std::vector<std::string> AgentController::consult_server() {
  std::vector<std::pair<std::string, std::shared_ptr<Pool>>> asked;
  Value::List reports;
  std::unique_lock lock(mutex_);
  for (const auto& [key, pool] : pools_) {
    if (pool->report.is_null() || asked.size() == fleet::kMaxPools) continue;
    asked.emplace_back(key, pool);
    reports.push_back(pool->report);
  }
  lock.unlock();
  if (asked.empty()) return {};
  const Result<Value> answer = call_server_("/v1/pools", Value::Map{{"pools", std::move(reports)}});
  const std::span<const Value> all = answer.ok() ? items_at(*answer, "advice") : std::span<const Value>();
  const std::string error = answer.ok() ? "" : answer.error().message();
  std::vector<std::string> changed;
  lock.lock();
  for (std::size_t i = 0; i < asked.size(); ++i) {
    Pool& pool = *asked[i].second;
    fleet::Advice advice = i < all.size() ? fleet::read_advice(all[i]) : fleet::Advice();
    if (advice == pool.advice && error.empty() == pool.server_error.empty()) continue;
    pool.advice = std::move(advice);
    pool.server_error = error;
    changed.push_back(asked[i].first);
  }
  return changed;
}

}  // namespace ez::kube
