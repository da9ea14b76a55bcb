#include "app/capacity.h"

#include <algorithm>

namespace ez::app {
namespace {

constexpr std::int64_t kUsualConversations = 32;
constexpr std::int64_t kProgramMemoryMb = 400;  // of a command-line agent
constexpr std::int64_t kLoopMemoryMb = 64;      // of the built-in one, with its commands

}  // namespace

std::int64_t capacity_of(const config::AgentOptions& options, const orchestration::AgentType* type,
                         const MachineSize& machine) {
  if (options.capacity > 0) return options.capacity;
  if (type == nullptr) return machine.cores;
  if (!type->cli.sign_in.empty()) return std::max(machine.cores, options.subscription.agents);
  const std::int64_t fit = machine.memory_mb / 2 / (type->runner == "llm" ? kLoopMemoryMb : kProgramMemoryMb);
  return std::max(machine.cores, std::min(fit, kUsualConversations));
}

}  // namespace ez::app
