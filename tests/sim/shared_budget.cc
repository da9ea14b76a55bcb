#include "shared_budget.h"

#include "bare_core.h"
#include "base/random.h"
#include "core/budget.h"
#include "core/budget_shares.h"
#include "core/invariants.h"

namespace ez::sim {
namespace {

struct PaidTask {
  std::int64_t call_microusd = 0;
  std::int64_t calls = 0;  // that are still to be made: a session goes on where it was stopped
  bool metered = false;    // otherwise nothing stops it, and it reports its cost at the end
};

struct PaidWorkflow {
  std::string text;
  std::vector<PaidTask> tasks;
  std::int64_t cost_microusd = 0;
};

// The gateway draws twice the cost of a call in advance.
PaidWorkflow paid_workflow(SeededRandom& random) {
  PaidWorkflow made;
  std::int64_t headroom = 0;
  const bool some_have_budgets = random.chance(1, 2);
  for (std::uint64_t i = 0, count = 2 + random.below(14); i < count; ++i) {
    const auto price = static_cast<std::int64_t>(1 + random.below(random.chance(1, 4) ? 300 : 10)) * 10'000;
    const PaidTask task{price, static_cast<std::int64_t>(1 + random.below(5)), random.chance(1, 2)};
    made.text += "  - {id: t" + std::to_string(i) + ", prompt: work, agent: {type: coder}";
    if (i > 0 && random.chance(1, 4))
      made.text += ", dependencies: [t" + std::to_string(random.below(i)) + "]";
    if (some_have_budgets && random.chance(1, 3))
      made.text += ", budget: {cost_usd: " + core::dollars((task.calls + 1) * price).substr(1) + "}";
    made.text += "}\n";
    made.tasks.push_back(task);
    made.cost_microusd += task.calls * price;
    headroom = std::max(headroom, price);
  }
  const std::int64_t spare =
      random.chance(1, 2) ? 0 : made.cost_microusd / static_cast<std::int64_t>(1 + random.below(8));
  made.text =
      "name: paid\nbudget: {cost_usd: " + core::dollars(made.cost_microusd + headroom + spare).substr(1) +
      ", when_exceeded: fail}\ndefaults: {on_failure: fail, retry: {max_attempts: 1}}\ntasks:\n" + made.text;
  return made;
}

// Whether the attempt is over.
bool make_call(BareCore& core, const core::Lease& lease, PaidTask& task) {
  core::pb::ReportResult result;
  result.set_outcome(core::pb::ReportResult::SUCCEEDED);
  if (!task.metered) {
    result.set_cost_microusd(task.calls * task.call_microusd);
  } else if (!core.call_model(lease, 2 * task.call_microusd, task.call_microusd)) {
    result.set_outcome(core::pb::ReportResult::FAILED);
    result.set_error_code("BUDGET_EXCEEDED");
    result.set_final(true);
  } else if (--task.calls > 0) {
    return false;
  }
  core.report(lease, result);
  return true;
}

std::string play_paid(PaidWorkflow workflow, std::uint32_t semantics, SeededRandom& random) {
  BareCore core;
  core.semantics = semantics;
  core.add_workflow(workflow.text);
  const AgentId agent =
      core.add_agent("coder", "coder", static_cast<std::uint32_t>(1 + random.below(16)), false);
  const RunId id = core.start_run("paid");
  std::vector<core::Lease> leases;
  while (core.state().live_runs != 0) {
    if (leases.empty() || random.chance(1, 2)) {
      for (const core::Lease& lease : core.assign(agent, core.ready_tasks())) leases.push_back(lease);
    }
    if (leases.empty()) return "no task can begin";
    const auto lease = leases.begin() + static_cast<std::ptrdiff_t>(random.below(leases.size()));
    if (make_call(core, *lease, workflow.tasks[lease->task])) leases.erase(lease);
    if (random.chance(1, 40) && !core.crash()) return "the state differs after a snapshot";
    if (const auto findings = core::find_broken_invariants(core.state()); !findings.empty())
      return findings[0];
  }
  if (core.run(id).state != core::RunState::kSucceeded)
    return "the run has failed: " + core.run(id).error.message;
  return core.run(id).cost_microusd == workflow.cost_microusd ? "" : "its cost is counted wrongly";
}

}  // namespace

std::string play_shared_budget(std::uint64_t seed) {
  SeededRandom random(seed);
  const PaidWorkflow workflow = paid_workflow(random);
  for (const std::uint32_t semantics : {core::kBudgetSharesSemantics - 1, core::kSemantics}) {
    if (const std::string found = play_paid(workflow, semantics, random); !found.empty())
      return "semantics " + std::to_string(semantics) + ": " + found + "\n" + workflow.text;
  }
  return "";
}

}  // namespace ez::sim
