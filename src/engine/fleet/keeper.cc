#include "fleet/keeper.h"

#include <algorithm>
#include <numeric>
#include <tuple>

namespace ez::fleet {
namespace {

constexpr std::int64_t kUnreadyPatienceMs = 600'000;
constexpr std::int64_t kTrialLifeMs = 30'000;    // a worker that is ready at this age opens its site again
constexpr std::int64_t kProvenLifeMs = 600'000;  // and at this one clears its record
constexpr std::int64_t kLoopRounds = 3;
constexpr std::int64_t kFirstSiteRestMs = 10'000;
constexpr std::int64_t kLongestSiteRestMs = 600'000;
constexpr std::int64_t kSiteMemoryMs = 1'800'000;

// How many workers each site should have.
std::vector<std::int64_t> place_workers(const std::vector<Site>& sites, const std::vector<std::int64_t>& room,
                                        std::int64_t workers, std::int64_t steady) {
  std::vector<std::size_t> by_cost(sites.size());
  std::iota(by_cost.begin(), by_cost.end(), 0);
  std::sort(by_cost.begin(), by_cost.end(), [&](std::size_t a, std::size_t b) {
    return std::tie(sites[a].cost, a) < std::tie(sites[b].cost, b);
  });
  std::vector<std::int64_t> placed(sites.size());
  const auto fill = [&](std::int64_t count, bool spot_too) {
    for (const std::size_t site : by_cost) {
      const std::int64_t more =
          sites[site].spot && !spot_too ? 0 : std::min(count, room[site] - placed[site]);
      placed[site] += more;
      count -= more;
      workers -= more;
    }
  };
  fill(std::min(steady, workers), false);
  fill(workers, true);
  return placed;
}

}  // namespace

std::vector<std::string> capabilities_at(std::vector<std::string> own, const std::vector<Site>& sites) {
  if (std::any_of(sites.begin(), sites.end(), [](const Site& site) { return !site.spot; }))
    own.emplace_back(kSteady);
  return own;
}

ScalePolicy within_sites(ScalePolicy policy, const std::vector<Site>& sites) {
  std::int64_t room = 0;
  for (const Site& site : sites) room += site.max_workers;
  policy.min_workers = std::min(policy.min_workers, room);
  policy.max_workers = std::min(policy.max_workers, room);
  return policy;
}

void Keeper::blame(const std::string& site, const Life& life, const std::string& why, std::int64_t now_ms) {
  if (life.was_ready && now_ms - life.born_ms > kProvenLifeMs) return;
  Failing& failing = failing_[site];
  if (failing.rounds > 0 && life.born_ms <= failing.failed_ms) return;
  failing.failed_ms = now_ms;
  failing.why = why;
  if (++failing.rounds < kLoopRounds) return;
  failing.on_trial = true;
  const std::int64_t doublings = std::min<std::int64_t>(failing.rounds - kLoopRounds, 10);
  failing.rests_until_ms = now_ms + std::min(kFirstSiteRestMs << doublings, kLongestSiteRestMs);
}

void Keeper::credit(const std::string& site, const Life& life, std::int64_t now_ms) {
  const auto failing = failing_.find(site);
  if (failing == failing_.end() || life.born_ms <= failing->second.failed_ms) return;
  if (now_ms - life.born_ms >= kTrialLifeMs) failing->second.on_trial = false;
  if (now_ms - life.born_ms >= kProvenLifeMs) failing_.erase(failing);
}

std::vector<Keeper::Living> Keeper::sort_out(const std::vector<Member>& members, const Advice& advice,
                                             std::int64_t now_ms, Steps& steps) {
  std::vector<Living> living;
  ++turn_;
  for (const Member& member : members) {
    Life& life = lives_.try_emplace(member.name, Life{now_ms, now_ms}).first->second;
    const auto known = advice.members.find(member.name);
    const bool registered = known != advice.members.end();
    const WorkerState state = registered ? known->second : WorkerState::kIdle;
    const bool busy = state == WorkerState::kBusy || state == WorkerState::kSilent;
    const bool ready = member.up && (registered || !advice.of_server);
    const bool well = ready || busy || !advice.of_server;
    if (well || life.well) life.well_ms = now_ms;
    life.well = well;
    life.was_ready = life.was_ready || ready;
    life.turn = turn_;

    std::string failure = member.failure;
    if (failure.empty() && state == WorkerState::kDead) failure = "it has fallen silent";
    if (failure.empty() && now_ms - life.well_ms > kUnreadyPatienceMs) failure = "it does not become ready";
    if (!failure.empty()) {
      steps.stop.push_back({member.name, Steps::Cause::kFailed, failure});
    } else if (member.stopping) {
      continue;
    } else if (state == WorkerState::kBroken) {
      steps.stop.push_back(
          {member.name, Steps::Cause::kBroken, "attempts fail there and not on other workers"});
    } else {
      if (ready && !member.outdated) credit(member.site, life, now_ms);
      living.push_back({&member, ready, busy, life.born_ms});
      continue;
    }
    if (!member.stopping && !member.outdated) blame(member.site, life, steps.stop.back().why, now_ms);
  }
  std::erase_if(lives_, [&](const auto& entry) { return entry.second.turn != turn_; });
  std::erase_if(failing_, [&](const auto& entry) { return now_ms - entry.second.failed_ms > kSiteMemoryMs; });
  return living;
}

std::int64_t Keeper::room_at(const Site& site, const std::vector<Living>& living, std::int64_t now_ms) const {
  const auto failing = failing_.find(site.name);
  if (failing == failing_.end() || !failing->second.on_trial) return site.max_workers;
  const std::int64_t survivors = std::count_if(living.begin(), living.end(), [&](const Living& one) {
    return one.member->site == site.name && !one.member->outdated && one.born_ms <= failing->second.failed_ms;
  });
  return std::min(site.max_workers, survivors + (now_ms >= failing->second.rests_until_ms ? 1 : 0));
}

Steps Keeper::plan(const std::vector<Site>& sites, const std::vector<Member>& members, const Advice& advice,
                   std::int64_t now_ms) {
  Steps steps;
  std::vector<Living> living = sort_out(members, advice, now_ms, steps);
  std::vector<std::int64_t> room;
  for (const Site& site : sites) room.push_back(room_at(site, living, now_ms));
  const std::int64_t workers = advice.workers;
  std::vector<std::int64_t> open = place_workers(sites, room, workers, advice.steady_workers);

  // Those most worth keeping take the places.
  std::sort(living.begin(), living.end(), [](const Living& a, const Living& b) {
    return std::tie(b.busy, b.ready, a.born_ms, a.member) < std::tie(a.busy, a.ready, b.born_ms, b.member);
  });
  std::vector<Living> surplus;
  for (const Living& one : living) {
    steps.ready += one.ready ? 1 : 0;
    std::size_t site = 0;
    while (site < sites.size() && sites[site].name != one.member->site) ++site;
    if (site == sites.size() || one.member->outdated || open[site] == 0) {
      surplus.push_back(one);
    } else {
      --open[site];
    }
  }
  std::int64_t count = std::ssize(living);
  for (auto one = surplus.rbegin(); one != surplus.rend(); ++one) {
    if (one->ready && steps.ready <= workers) continue;
    steps.stop.push_back({one->member->name, Steps::Cause::kSurplus,
                          one->member->outdated ? "it is outdated" : "it is not needed"});
    steps.ready -= one->ready ? 1 : 0;
    --count;
  }
  const std::int64_t surge = std::max<std::int64_t>(1, workers / 4);
  for (std::size_t site = 0; site < sites.size(); ++site) {
    for (; open[site] > 0 && count < workers + surge; --open[site], ++count) steps.start.push_back(site);
  }
  steps.settled = failing_.empty() && steps.ready == workers && std::ssize(members) == workers;
  return steps;
}

std::map<std::string, std::string> Keeper::troubles(const std::vector<Site>& sites) const {
  std::map<std::string, std::string> all;
  for (const Site& site : sites) {
    const auto failing = failing_.find(site.name);
    const bool loops = failing != failing_.end() && failing->second.on_trial;
    all[site.name] = loops ? "its workers keep failing: " + failing->second.why : "";
  }
  return all;
}

}  // namespace ez::fleet
