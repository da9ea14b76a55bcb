#include "engine/selection/fleet.h"

#include <fnmatch.h>

#include "config/agent_name.h"
#include "core/auction.h"
#include "core/run_plan.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "core/subscription.h"
#include "engine/selection/scorebook.h"

namespace ez::engine {
namespace {

constexpr std::int64_t kGatherQuietMs = 500;
constexpr std::int64_t kGatherLongestMs = 5'000;

const core::pb::ModelOffer* unknown_offer() {
  static const core::pb::ModelOffer offer = [] {
    core::pb::ModelOffer out;
    out.set_solves_percent(static_cast<std::uint32_t>(100 * selection::kUnknownSolves));
    out.set_cost_microusd(to_microusd(selection::kUnknownCostUsd));
    return out;
  }();
  return &offer;
}

bool task_allows(const orchestration::AgentNeed& need, const std::string& model) {
  return need.models.empty() || model.empty() ||
         std::any_of(need.models.begin(), need.models.end(), [&](const std::string& pattern) {
           return ::fnmatch(pattern.c_str(), config::agent_name("", model).model.c_str(), 0) == 0;
         });
}

}  // namespace

Fleet::Fleet(const core::State& state, std::int64_t now_ms) : state_(state), now_ms_(now_ms) {
  for (auto at = state.agents.rbegin(); at != state.agents.rend(); ++at) {
    workers_[at->second.type].push_back(&at->second);
    if (at->second.subscription_agents != 0 || state.placement != nullptr)
      restricted_[at->second.type].push_back(&at->second);
  }
}

bool Fleet::is_gathering(std::int64_t ready_ms) const {
  if (state_.agents.empty()) return true;
  return now_ms_ < state_.agents.rbegin()->second.registered_ms + kGatherQuietMs &&
         now_ms_ < std::max(ready_ms, state_.agents.begin()->second.registered_ms) + kGatherLongestMs;
}

Crew& Fleet::crew(const std::string& type, const std::vector<std::string>& capabilities,
                  const core::Run* run) {
  const auto is_closed = [this, run](const core::Agent& worker) {
    return run != nullptr && !core::may_propose(state_, worker, *run);
  };
  std::string key = core::class_key(type, capabilities);
  for (const core::Agent* worker : restricted_[type]) {
    if (is_closed(*worker)) key += "\n\n" + to_text(worker->id);
  }
  const auto [slot, added] = crews_.try_emplace(std::move(key));
  Crew& found = slot->second;
  const auto workers = workers_.find(type);
  if (!added || workers == workers_.end()) return found;
  const auto id = state_.agent_type_ids.find(type);
  found.paused = id != state_.agent_type_ids.end() && state_.agent_types[id->second].paused;
  const bool of_bidder = std::any_of(capabilities.begin(), capabilities.end(), [](const std::string& one) {
    return one.starts_with(core::kBidderPrefix);
  });
  for (const core::Agent* worker : workers->second) {
    if (core::is_bidder(*worker) != of_bidder || is_closed(*worker)) continue;
    if (!std::includes(worker->capabilities.begin(), worker->capabilities.end(), capabilities.begin(),
                       capabilities.end()))
      continue;
    if (found.places == 0 || worker->rests_until_ms < found.rests_until_ms)
      found.rests_until_ms = worker->rests_until_ms;
    found.places += worker->subscription_agents == 0
                        ? worker->capacity
                        : std::min(worker->capacity, worker->subscription_agents);
    if (worker->rests_until_ms <= now_ms_) found.free += core::free_places(state_, *worker);
    if (!found.offers.empty()) continue;
    for (const auto& offer : worker->offers) found.offers.push_back(offer.get());
  }
  return found;
}

void Fleet::add(std::vector<AgentOption>& out, const std::string& name,
                const std::vector<std::string>& capabilities, const core::Run* run) {
  const auto [type, model, effort] = config::agent_name(name);
  Crew& workers = crew(type, capabilities, run);
  if (workers.places == 0) return;
  const std::size_t before = out.size();
  for (const core::pb::ModelOffer* offer : workers.offers) {
    if (model.empty() || offer->model() == model)
      out.push_back({type + "/" + offer->model() + (effort.empty() ? "" : "/" + effort), offer, &workers});
  }
  if (out.size() == before) out.push_back({name, unknown_offer(), &workers});
}

AgentOption Fleet::option(const std::string& name) {
  std::vector<AgentOption> found;
  add(found, name, {}, nullptr);
  return found.empty() ? AgentOption{name, unknown_offer(), &crew(core::type_part(name), {})} : found.front();
}

std::vector<const core::Agent*> Fleet::bidders(const core::Run& run,
                                               const orchestration::Task& definition) const {
  std::vector<const core::Agent*> out;
  if (!core::is_auctioned(run, definition)) return out;
  for (const auto& [id, agent] : state_.agents) {
    if (core::may_bid(agent, definition) && core::may_serve(agent, run)) out.push_back(&agent);
  }
  return out;
}

void Fleet::add_bids(std::vector<AgentOption>& out, const core::Run& run, const core::Task& task) {
  for (const core::pb::Bid& bid : task.get().selection->bids()) {
    if (bid.declined()) continue;
    Crew& worker =
        crew(bid.type(), core::with_bidder(run.definition_of(task).agent.capabilities, bid.worker()));
    if (worker.places > 0)
      out.push_back({core::bidder_name(bid.type(), bid.worker()), unknown_offer(), &worker, &bid});
  }
}

std::vector<AgentOption> Fleet::all_options(const std::vector<std::string>& capabilities,
                                            const core::Run* run) {
  std::vector<AgentOption> out;
  for (const auto& [type, workers] : workers_) {
    if (type != "exec" && !crew(type, capabilities, run).offers.empty()) add(out, type, capabilities, run);
  }
  return out;
}

std::vector<AgentOption> Fleet::options(const core::Run& run, const orchestration::Task& definition) {
  const orchestration::AgentNeed& need = definition.agent;
  std::string only = core::terms_of(run).agent();
  // A type that is served without models is something else than a coding agent: no optimizer replaces it.
  const Crew& named = crew(need.type, need.capabilities, &run);
  const bool special = !definition.automatic && named.places > 0 && named.offers.empty();
  if (only.empty() && (special || !core::selects_agent(run, definition)))
    only = need.model.empty() ? need.type : need.type + "/" + need.model;
  std::vector<AgentOption> out;
  if (!only.empty()) {
    add(out, only, need.capabilities, &run);
    if (out.size() > 1) out.erase(out.begin() + 1, out.end());
    return out;
  }
  if (need.choices.empty()) out = all_options(need.capabilities, &run);
  for (const std::string& name : need.choices) add(out, name, need.capabilities, &run);
  std::set<std::string> seen;
  std::erase_if(out, [&](const AgentOption& option) {
    return !seen.insert(option.agent).second || !task_allows(need, core::model_part(option.agent));
  });
  return out;
}

}  // namespace ez::engine
