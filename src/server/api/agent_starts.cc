#include "api/agent_starts.h"

#include <algorithm>
#include <set>

namespace ez::api {
namespace {

constexpr const char* kViaLabel = "via";
constexpr const char* kViaMcp = "mcp";

bool is_of_calling_agent(const core::Run& run) {
  return run.labels && std::ranges::any_of(*run.labels, [](const auto& label) {
           return label.first == kViaLabel && label.second == kViaMcp;
         });
}

}  // namespace

Value AgentStarts::labels() { return Value::Map{{kViaLabel, kViaMcp}}; }

Status AgentStarts::admit(const core::State& state, Start start) {
  if (state.idempotency.contains(start.key)) return {};
  std::erase_if(pending_, [&](const Start& one) {
    return one.request.expired() || state.idempotency.contains(one.key);
  });
  std::set<std::string> starting;
  for (const Start& other : pending_) {
    if (other.principal == start.principal && other.key != start.key) starting.insert(other.key);
  }
  std::size_t count = starting.size();
  std::string names;
  state.each_run([&](const Cow<core::Run>& run) {
    if (is_of_calling_agent(*run) && run->principal == start.principal && !core::is_terminal(run->state)) {
      ++count;
      names += (names.empty() ? ": " : ", ") + to_text(run->id);
    }
    return count < kMaxRuns;
  });
  if (count >= kMaxRuns) {
    return Error(Code::WrongState,
                 "the limit of " + std::to_string(kMaxRuns) +
                     " unfinished runs started through MCP is reached" + names,
                 "Wait until one ends, or ask the user which to cancel. One run can take several tasks.");
  }
  pending_.push_back(std::move(start));
  return {};
}

}  // namespace ez::api
