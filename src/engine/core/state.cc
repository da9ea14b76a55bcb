#include "core/state.h"

#include <algorithm>

#include "core/merge_line.h"
#include "core/ready.h"
#include "core/stored_workflow.h"
#include "orchestration/rank.h"

namespace ez::core {
namespace {

bool can_serve(const AbilityClass& ability, const Agent& agent) {
  if (ability.type != "merge")
    return agent.type == ability.type && std::ranges::includes(agent.capabilities, ability.capabilities);
  const MergeNeed& need = ability.merge;
  if (agent.type == serving_type(ability.type)) return agent.merges || !need.trial;
  return agent.merges && could_do(agent, need);
}

void add_class(State& state, const std::string& type, const std::vector<std::string>& capabilities,
               const MergeNeed& merge) {
  AbilityClass ability;
  ability.type = type;
  ability.capabilities = capabilities;
  ability.merge = merge;
  ability.agents = state.agent_type_of(serving_type(type));
  for (auto& [id, agent] : state.agents) {
    if (can_serve(ability, agent)) agent.serves.push_back(static_cast<ClassId>(state.classes.size()));
  }
  state.classes.push_back(std::move(ability));
}

void set_running(State& state, Agent& agent, std::uint32_t running) {
  const std::uint32_t before = std::exchange(agent.running, running);
  if (agent.subscription_agents == 0) return;
  const auto all = state.subscription_leases.try_emplace({agent.principal, agent.type}).first;
  all->second = all->second + running - before;
  if (all->second == 0) state.subscription_leases.erase(all);
}

}  // namespace

const Run* State::find_run(RunId id) const {
  const auto page = pages.find(id.value / RunPage::kRuns);
  if (page == pages.end()) return nullptr;
  const Cow<Run>& slot = page->second->runs[id.value % RunPage::kRuns];
  return slot ? &slot.read() : nullptr;
}

Cow<Run> State::share_run(RunId id) const {
  const auto page = pages.find(id.value / RunPage::kRuns);
  return page == pages.end() ? Cow<Run>() : page->second->runs[id.value % RunPage::kRuns];
}

Run* State::write_run(RunId id) {
  const auto page = pages.find(id.value / RunPage::kRuns);
  if (page == pages.end() || !page->second->runs[id.value % RunPage::kRuns]) return nullptr;
  return &page->second.write().runs[id.value % RunPage::kRuns].write();
}

void State::add_run(Cow<Run> run) {
  const std::uint64_t id = run->id.value;
  Cow<RunPage>& page = pages[id / RunPage::kRuns];
  if (!page) page = Cow<RunPage>(RunPage{});
  RunPage& writable = page.write();
  EZ_CHECK(!writable.runs[id % RunPage::kRuns], "a run number was given twice");
  writable.runs[id % RunPage::kRuns] = std::move(run);
  ++writable.used;
  ++live_runs;
  ++namespaces[writable.runs[id % RunPage::kRuns]->workflow->name_space].live_runs;
}

Cow<Run> State::remove_run(RunId id) {
  const auto page = pages.find(id.value / RunPage::kRuns);
  EZ_CHECK(page != pages.end(), "removal of a run that is not live");
  RunPage& writable = page->second.write();
  Cow<Run> run = std::move(writable.runs[id.value % RunPage::kRuns]);
  EZ_CHECK(static_cast<bool>(run), "removal of a run that is not live");
  if (--writable.used == 0) pages.erase(page);
  --live_runs;
  --namespaces[run->workflow->name_space].live_runs;
  return run;
}

void State::each_run(const std::function<bool(const Cow<Run>&)>& visit) const {
  for (const auto& [number, page] : pages) {
    for (const Cow<Run>& run : page->runs) {
      if (run && !visit(run)) return;
    }
  }
}

NamespaceId State::namespace_of(const std::string& name) {
  const auto [slot, added] = namespace_ids.try_emplace(name, static_cast<NamespaceId>(namespaces.size()));
  if (added) {
    namespaces.emplace_back();
    namespaces.back().name = name;
  }
  return slot->second;
}

AgentTypeId State::agent_type_of(const std::string& name) {
  const auto [slot, added] = agent_type_ids.try_emplace(name, static_cast<AgentTypeId>(agent_types.size()));
  if (added) {
    agent_types.emplace_back();
    agent_types.back().name = name;
  }
  return slot->second;
}

std::string class_key(const std::string& type, const std::vector<std::string>& capabilities) {
  std::string key = type;
  for (const std::string& capability : capabilities) {
    key += '\n';
    key += capability;
  }
  return key;
}

std::string class_key(const MergeNeed& need) {
  return class_key((need.trial ? "merge\n\ntrial " : "merge\n\nfront ") + need.author, need.capabilities);
}

ClassId State::class_of(const std::string& type, const std::vector<std::string>& capabilities) {
  const auto [slot, added] =
      class_ids.try_emplace(class_key(type, capabilities), static_cast<ClassId>(classes.size()));
  if (added) add_class(*this, type, capabilities, {});
  return slot->second;
}

ClassId State::merge_class(const MergeNeed& need) {
  const auto [slot, added] = class_ids.try_emplace(class_key(need), static_cast<ClassId>(classes.size()));
  if (added) add_class(*this, "merge", {}, need);
  return slot->second;
}

std::shared_ptr<const WorkflowVersion> State::find_workflow(const std::string& namespace_name,
                                                            const std::string& name,
                                                            std::uint32_t version) const {
  const auto found = workflows.find({namespace_name, name});
  if (found == workflows.end() || version > found->second.size()) return nullptr;
  return (version == 0 ? found->second.back() : found->second[version - 1])->load();
}

void State::add_workflow(std::shared_ptr<WorkflowVersion> version) {
  version->classes.clear();
  for (const orchestration::Task& task : version->definition->tasks) {
    version->classes.push_back(class_of(task.agent.type, task.agent.capabilities));
  }
  auto& versions = workflows[{version->namespace_name, version->definition->name}];
  version->name_space = namespace_of(version->namespace_name);
  if (versions.empty()) {
    version->queue = static_cast<QueueId>(queues.size());
    queues.push_back({version->name_space, version->definition->name, false, {}});
  } else {
    version->queue = versions.back()->queue;
  }
  EZ_CHECK(version->version == versions.size() + 1, "workflow versions must follow one another");
  versions.push_back(std::make_shared<StoredWorkflow>(std::move(version), workflow_archive));
}

void State::add_agent(Agent agent) {
  agent.serves.clear();
  for (ClassId id = 0; id < classes.size(); ++id) {
    if (can_serve(classes[id], agent)) agent.serves.push_back(id);
  }
  agent_names[agent.name] = agent.id;
  agents[agent.id] = std::move(agent);
}

void State::remove_agent(AgentId id) {
  const auto found = agents.find(id);
  if (found == agents.end()) return;
  const auto name = agent_names.find(found->second.name);
  if (name != agent_names.end() && name->second == id) agent_names.erase(name);
  set_running(*this, found->second, 0);
  agents.erase(found);
}

void State::add_lease(Lease lease) {
  if (const auto agent = agents.find(lease.agent); agent != agents.end())
    set_running(*this, agent->second, agent->second.running + 1);
  if (lease.cancelled) cancelled_leases.insert({lease.agent, lease.fence});
  if (lease.has_calls()) open_allowances.insert({lease.run, lease.fence});
  leases.emplace(lease.fence, std::move(lease));
}

void State::cancel_lease(Lease& lease) {
  lease.cancelled = true;
  cancelled_leases.insert({lease.agent, lease.fence});
}

void State::remove_lease(Fence fence) {
  const auto found = leases.find(fence);
  if (found == leases.end()) return;
  if (const auto agent = agents.find(found->second.agent); agent != agents.end())
    set_running(*this, agent->second, agent->second.running - 1);
  if (found->second.cancelled) cancelled_leases.erase({found->second.agent, fence});
  if (found->second.has_calls()) open_allowances.erase({found->second.run, fence});
  leases.erase(found);
}

std::int64_t State::slept_since(std::int64_t since_ms) const {
  std::int64_t slept = 0;
  for (auto at = sleeps.rbegin(); at != sleeps.rend() && at->at_ms > since_ms; ++at) slept += at->slept_ms;
  return slept;
}

void State::set_timer(RunId run, std::uint32_t task, std::int64_t& slot, std::int64_t due_ms) {
  if (slot == due_ms) return;
  if (slot != 0) timers.erase({slot, run, task});
  slot = due_ms;
  if (due_ms != 0) timers.insert({due_ms, run, task});
}

void State::derive_run(const Run& run) {
  if (run.deadline_ms != 0) timers.insert({run.deadline_ms, run.id, kRunTimer});
  if (run.warn_ms != 0) timers.insert({run.warn_ms, run.id, kRunWarnTimer});
  derive_run_place(*this, run);
  if (!run.merge_queue.empty()) merge_queues[merge_queue_key(run)].insert(run.id);
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    if (task.due_ms != 0) timers.insert({task.due_ms, run.id, i});
    if (task.is_leased()) ++namespaces[run.workflow->name_space].running;
    derive_places(*this, run, i);
  }
}

bool could_do(const Agent& agent, const MergeNeed& need) {
  return agent.type == need.author && std::ranges::includes(agent.capabilities, need.capabilities);
}

const std::string& serving_type(const std::string& class_type) {
  // Merging needs git and the sandbox, which every agent that runs commands has.
  static const std::string exec = "exec";
  return class_type == "merge" ? exec : class_type;
}

}  // namespace ez::core
