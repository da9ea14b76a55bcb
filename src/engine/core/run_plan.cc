#include "core/run_plan.h"

#include "core/selection.pb.h"
#include "orchestration/dag.h"

namespace ez::core {
namespace {

constexpr std::uint64_t kDurationMemory = 8;  // attempts

std::string duration_key(const Run& run, std::uint32_t definition) {
  return run.workflow->namespace_name + "/" + run.definition().name + "/" +
         run.definition().tasks[definition].id;
}

}  // namespace

const pb::RunTerms& terms_of(const Run& run) {
  return run.plan ? run.plan->terms() : pb::RunTerms::default_instance();
}

UsualDuration usual_duration(const State& state, const Run& run, std::uint32_t definition) {
  const auto& wait = run.definition().tasks[definition].wait;
  if (wait && wait->for_ms > 0) return {wait->for_ms, kDurationMemory};
  const auto found = state.experience.durations.find(duration_key(run, definition));
  return found == state.experience.durations.end() ? UsualDuration{orchestration::kTaskGuessMs, 0}
                                                   : found->second;
}

void plan_run(const State& state, Run& run, const pb::RunTerms& terms) {
  const auto& tasks = run.definition().tasks;
  const bool has_terms =
      terms.optimizer() || !terms.agent().empty() || terms.budget_microusd() != 0 || terms.deadline_ms() != 0;
  if (!run.plan && !has_terms && !run.definition().optimizer &&
      std::none_of(tasks.begin(), tasks.end(), [](const auto& task) { return task.automatic; }))
    return;
  auto plan = std::make_shared<pb::RunPlan>();
  *plan->mutable_terms() = terms;
  std::vector<std::int64_t> own(tasks.size()), below(tasks.size());
  const std::vector<std::uint32_t> order = orchestration::topological_order(tasks);
  for (auto at = order.rbegin(); at != order.rend(); ++at) {
    own[*at] = usual_duration(state, run, *at).ms;
    for (const std::uint32_t next : tasks[*at].dependents)
      below[*at] = std::max(below[*at], own[next] + below[next]);
  }
  plan->mutable_own_ms()->Add(own.begin(), own.end());
  plan->mutable_below_ms()->Add(below.begin(), below.end());
  run.plan = std::move(plan);
}

void plan_child(const State& state, const Run& parent, Run& child) {
  pb::RunTerms terms = terms_of(parent);
  terms.clear_budget_microusd();
  terms.clear_deadline_ms();
  plan_run(state, child, terms);
}

void note_duration(Context& context, const Run& run, const Lease& lease) {
  State& state = context.state;
  const std::string key = duration_key(run, run.tasks[lease.task].definition);
  auto& durations = state.experience.durations;
  if (durations.size() >= kMaxExperiences && !durations.contains(key)) return;
  const std::int64_t took_ms =
      std::max<std::int64_t>(context.now_ms - lease.granted_ms - state.slept_since(lease.granted_ms), 1);
  UsualDuration& usual = durations[key];
  if (const auto agent = state.agents.find(lease.agent); agent != state.agents.end() && usual.ms > 0) {
    const std::int64_t slower = std::clamp<std::int64_t>(took_ms * 1000 / usual.ms - 1000, -750, 3000);
    agent->second.slower_permille += static_cast<std::int32_t>((slower - agent->second.slower_permille) / 4);
  }
  ++usual.count;
  usual.ms += (took_ms - usual.ms) / static_cast<std::int64_t>(std::min(usual.count, kDurationMemory));
}

void add_plan(orchestration::RankInput& input, const Run& run, const Task& task) {
  const pb::RunPlan& plan = *run.plan;
  if (plan.terms().deadline_ms() != 0) input.deadline_ms = run.created_ms + plan.terms().deadline_ms();
  const auto index = static_cast<int>(task.definition);
  if (index >= plan.own_ms_size() || index >= plan.below_ms_size()) return;  // a record from elsewhere
  input.own_ms = plan.own_ms(index);
  input.below_ms = plan.below_ms(index);
}

}  // namespace ez::core
