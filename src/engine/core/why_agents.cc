#include "core/why_agents.h"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "base/clock.h"
#include "core/subscription.h"
#include "core/why.h"

namespace ez::core {
namespace {

std::string join(const std::vector<std::string>& words) {
  std::string out;
  for (const std::string& word : words) out += (out.empty() ? "" : ", ") + word;
  return out;
}

Value names(const std::vector<std::string>& words) { return Value(Value::List(words.begin(), words.end())); }

Value count(std::size_t value) { return Value(static_cast<std::int64_t>(value)); }

}  // namespace

AgentsSaid explain_agents(const State& state, const Run& run, ClassId id) {
  const AbilityClass& ability = state.classes[id];
  const std::string& type = serving_type(ability.type);
  struct Near {
    std::vector<std::string> lacks;
    const Agent* agent;
  };
  std::vector<Near> near;
  std::size_t able = 0;
  std::size_t free = 0;
  std::size_t resting = 0;
  std::int64_t rested_ms = INT64_MAX;  // when the first of them may work again
  std::size_t others = 0;
  const Agent* closed = nullptr;  // to this run
  const Agent* capped = nullptr;
  for (const auto& [number, agent] : state.agents) {
    const bool serves = std::binary_search(agent.serves.begin(), agent.serves.end(), id);
    if (!serves && agent.type != type) {
      ++others;
    } else if (serves && !may_serve(agent, run)) {
      closed = &agent;
    } else if (serves) {
      ++able;
      if (agent.rests_until_ms > state.now_ms) {
        ++resting;
        rested_ms = std::min(rested_ms, agent.rests_until_ms);
      } else if (free_places(state, agent) > 0) {
        ++free;
      } else if (agent.running < agent.capacity) {
        capped = &agent;
      }
    } else {
      Near one{{}, &agent};
      std::set_difference(ability.capabilities.begin(), ability.capabilities.end(),
                          agent.capabilities.begin(), agent.capabilities.end(),
                          std::back_inserter(one.lacks));
      near.push_back(std::move(one));
    }
  }
  if (able > 0) {
    std::string text = free == 0
                           ? "All agents that could do it (" + std::to_string(able) + ") are full."
                           : std::to_string(free) + " of the " + std::to_string(able) +
                                 " agents that could do it have room; they get it when they ask for work.";
    if (capped != nullptr) {
      text += " At most " + std::to_string(capped->subscription_agents) +
              " agents share the subscription (`ez agent --subscription-agents`).";
    }
    if (resting > 0) {
      text += " " + std::to_string(resting) +
              " of them rest, because a limit was reached; the first may work again at " +
              format_time(rested_ms) + ".";
    }
    return {true,
            std::move(text),
            {{"able", count(able)}, {"with_room", count(free)}, {"resting", count(resting)}}};
  }
  std::sort(near.begin(), near.end(), [](const Near& a, const Near& b) {
    return std::tuple(a.lacks.size(), a.agent->id) < std::tuple(b.lacks.size(), b.agent->id);
  });
  std::string text = "No agent of the type " + type;
  if (!ability.capabilities.empty()) text += " with " + join(ability.capabilities);
  text += " is registered.";
  const bool merge = ability.type == "merge";
  if (merge) {
    const MergeNeed& need = ability.merge;
    text = "No worker that can merge it is registered: it needs an exec worker";
    if (!need.author.empty()) text += ", or an `ez agent` of the task's own type " + need.author;
    if (!need.capabilities.empty()) text += " with " + join(need.capabilities);
    text += ".";
  }
  if (closed != nullptr) text = "No worker may take it: " + not_shared_text(*closed, requester_of(run)) + ".";
  Value::List close;
  for (const Near& one : near) {
    if (close.size() == kMaxNamed) break;
    if (close.size() < 3) text += " " + one.agent->name + " lacks " + join(one.lacks) + ".";
    close.push_back(Value(Value::Map{{"agent", Value(to_text(one.agent->id))},
                                     {"name", Value(one.agent->name)},
                                     {"lacks", names(one.lacks)}}));
  }
  if (near.empty() && others > 0 && !merge && closed == nullptr)
    text += " The agents that are (" + std::to_string(others) + ") have another type.";
  return {false,
          std::move(text),
          {{"type", Value(type)},
           {"capabilities", names(ability.capabilities)},
           {"close", Value(std::move(close))}}};
}

}  // namespace ez::core
