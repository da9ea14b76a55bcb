#include "healing/dependencies.h"

#include <sys/statvfs.h>

#include <algorithm>

#include "healing/own_worker.h"
#include "models/gateway/gateway.h"
#include "queue/manager/manager.h"

namespace ez::healing {
namespace {

using fleet::Finding;
using fleet::Level;
using fleet::Remedy;

bool is_nearly_spent(const models::RateLimit& limit, std::int64_t wall_ms) {
  return limit.limit && limit.remaining && limit.reset_at_ms.value_or(0) > wall_ms &&
         *limit.remaining < *limit.limit / 10;
}

Finding key_finding(const std::string& provider, const models::KeyPool::Figures& key, std::int64_t wall_ms) {
  const std::string name = provider + "/" + key.label;
  if (key.resting)
    return {"key", name, Level::kAlive, "the provider refuses it; `ez models` says why", Remedy::kAskPerson};
  if (key.open) return {"key", name, Level::kDown, "its calls keep failing", Remedy::kSetAside};
  for (const models::KeyPool::ModelFigures& model : key.models) {
    if (model.rest.until_ms > wall_ms)
      return {"key", name, Level::kAlive, "it has to wait for " + model.model, Remedy::kSetAside};
    const models::RateLimits& limits = model.limits;
    for (const auto* limit :
         {&limits.requests, &limits.tokens, &limits.input_tokens, &limits.output_tokens}) {
      if (is_nearly_spent(*limit, wall_ms))
        return {"key", name, Level::kUseful,
                "less than a tenth of its limit for " + model.model + " is left"};
    }
  }
  return {"key", name, key.models.empty() ? Level::kReady : Level::kUseful};
}

Finding guard_finding(const CallGuardFigures& guard) {
  if (guard.open)
    return {guard.kind,        guard.name, Level::kDown, "its breaker is open: " + guard.last_failure,
            Remedy::kSetAside, false};
  if (guard.calls >= guard.max_calls)
    return {guard.kind, guard.name, Level::kAlive, "all its places for calls are taken"};
  return {guard.kind, guard.name, Level::kReady};
}

std::int64_t tokens_a_minute(const models::RateLimits& limits) {
  const auto of = [](const models::RateLimit& one) {
    return std::clamp<std::int64_t>(one.limit.value_or(0), 0, 1LL << 40);
  };
  return of(limits.tokens) > 0 ? of(limits.tokens) : of(limits.input_tokens) + of(limits.output_tokens);
}

}  // namespace

void look_at_models(const models::Gateway& gateway, std::int64_t wall_ms, StateSight& seen) {
  std::map<std::string, std::int64_t> limits;  // of all keys, by "provider/model"
  for (const models::Gateway::ProviderFigures& provider : gateway.figures()) {
    Finding finding{"provider", provider.name, Level::kDown};
    for (const models::KeyPool::Figures& key : provider.keys) {
      seen.sight.findings.push_back(key_finding(provider.name, key, wall_ms));
      finding.level = std::max(finding.level, seen.sight.findings.back().level);
      if (key.resting) continue;
      for (const auto& model : key.models)
        limits[provider.name + "/" + model.model] += tokens_a_minute(model.limits);
    }
    if (provider.open)
      finding = {"provider", provider.name, Level::kDown, "its breaker is open", Remedy::kFailOver};
    if (!provider.keys.empty()) seen.sight.findings.push_back(std::move(finding));
  }
  for (const auto& [type, names] : seen.models) {
    fleet::TokenUse& use = seen.sight.tokens[type];
    std::set<std::string> counted;
    for (const std::string& name : names) {
      const auto targets = gateway.config().resolve(name);
      if (!targets.ok()) continue;
      for (const models::Target& target : *targets) {
        const std::string model = target.provider + "/" + target.model;
        if (limits[model] == 0 || !counted.insert(model).second) continue;
        use.limit_a_minute += limits[model];
        use.total += seen.tokens[model];
      }
    }
  }
}

void look_at_brokers(queue::Manager& brokers, std::vector<Finding>& findings) {
  for (const queue::BackendStatus& broker : brokers.backends()) {
    if (broker.up) {
      findings.push_back(
          {"broker", broker.name, broker.trouble.empty() ? Level::kUseful : Level::kAlive, broker.trouble});
    } else if (!broker.why.empty()) {
      findings.push_back({"broker", broker.name, Level::kDown, broker.why, Remedy::kFailOver});
    } else {
      findings.push_back({"broker", broker.name, Level::kDown});  // its first check is under way
    }
  }
}

Finding broken_worker(const std::string& name, const std::string& problem) {
  return {std::string(kOwnWorkerKind), name, Level::kDown, problem, Remedy::kAskPerson};
}

void look_at_members(const Value::List& members, std::vector<Finding>& findings) {
  for (const Value& member : members) {
    const std::string name(member.string_or("name", "")), trouble(member.string_or("trouble", ""));
    const std::string_view role = member.string_or("role", "");
    const bool leads = role == "leader";
    if (const std::string refusal(member.string_or("compaction", "")); !refusal.empty())
      findings.push_back({"etcd", "compaction", Level::kAlive, refusal, Remedy::kAskPerson});
    if (const std::string loss(member.string_or("loss", "")); !loss.empty())
      findings.push_back({"cluster", "loss", Level::kAlive, loss, Remedy::kAskPerson});
    if (role == "away") {
      findings.push_back({"member", name, Level::kDown,
                          "it shows no sign of life; start it, or `ez cluster remove` it",
                          Remedy::kSetAside});
    } else if (trouble.starts_with(kRestartLoop)) {
      findings.push_back({"member", name, leads ? Level::kUseful : Level::kReady});
      findings.push_back(broken_worker("local-" + name, trouble));
    } else if (!trouble.empty()) {
      findings.push_back(
          {"member", name, Level::kAlive, trouble, leads ? Remedy::kFailOver : Remedy::kSetAside});
    } else {
      findings.push_back({"member", name, leads ? Level::kUseful : Level::kReady});
    }
  }
}

void look_at_mirrors(const std::map<std::string, Error>& unrestored, std::vector<Finding>& findings) {
  for (const auto& [name, error] : unrestored) {
    findings.push_back({"mirror", name, Level::kDown, "it cannot be restored: " + error.message(),
                        error.code() == Code::ClusterUnreachable ? Remedy::kNone : Remedy::kAskPerson});
  }
}

void look_at_guards(const std::vector<CallGuardFigures>& guards, std::vector<Finding>& findings) {
  for (const CallGuardFigures& guard : guards) {
    Finding finding = guard_finding(guard);
    const auto known = std::find_if(findings.begin(), findings.end(), [&](const Finding& one) {
      return one.name == guard.name && one.kind == guard.kind;
    });
    if (known == findings.end()) {
      findings.push_back(std::move(finding));
    } else if (known->problem.empty() && !finding.problem.empty()) {
      *known = std::move(finding);
    }
  }
}

Finding look_at_disk(const std::string& folder, fleet::Depletion& trend, std::int64_t now_ms) {
  constexpr double kReserveBytes = 256.0 * 1024 * 1024;  // below it the log takes nothing
  constexpr std::int64_t kWarnAheadMs = 2 * 3'600'000;
  struct statvfs disk {};
  if (::statvfs(folder.c_str(), &disk) != 0)
    return {"disk", "data", Level::kDown, "it cannot be read", Remedy::kAskPerson};
  const double left = static_cast<double>(disk.f_bavail) * static_cast<double>(disk.f_frsize) - kReserveBytes;
  trend.add(left, now_ms);
  if (left <= 0) return {"disk", "data", Level::kAlive, "it is full", Remedy::kAskPerson};
  const std::int64_t full_in_ms = trend.empty_in_ms().value_or(INT64_MAX);
  if (full_in_ms > kWarnAheadMs) return {"disk", "data"};
  return {"disk", "data", Level::kUseful,
          "at this rate it is full in " + std::to_string(full_in_ms / 60'000) + " minutes",
          Remedy::kAskPerson};
}

}  // namespace ez::healing
