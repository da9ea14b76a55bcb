#include "core/migration.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "base/json.h"
#include "core/final_check.h"
#include "core/goal_run.h"
#include "core/ready.h"
#include "core/run_plan.h"
#include "orchestration/file/parse.h"
#include "orchestration/file/schema.h"

namespace ez::core {
namespace {

using Definition = orchestration::Task;

std::string source_of(const std::optional<Template>& text) { return text ? text->source() : std::string(); }
std::string source_of(const std::optional<Expression>& text) { return text ? text->source() : std::string(); }

// Members of a task's canonical form that may change under work that has begun: how it is named, tried again
// and limited. When it begins is checked apart.
constexpr std::string_view kFree[] = {"id",           "name",       "dependencies", "when",
                                      "on_failure",   "checkpoint", "retry",        "timeout",
                                      "sandbox",      "priority",   "compensate",   "worth_microusd",
                                      "conversation", "supersedes", "conflicts"};
// Those that records of MigrateRun without `compare_all` do not look at either.
constexpr std::string_view kFreeBefore[] = {"output_schema",
                                            "mcp",
                                            "resolver",
                                            "agent.models",
                                            "agent.model",
                                            "agent.max_turns",
                                            "agent.max_tokens",
                                            "approval.message",
                                            "concurrency.when_full"};

std::string named_for_people(const std::string& member) {
  if (member == "max_parallel") return "for_each";
  if (member == "artifacts") return "workspace";
  if (member == "budget_microusd") return "budget";
  return member.substr(0, member.find('.'));
}

bool is_free_text(std::string_view key) {
  const auto texts = orchestration::plain_texts();
  return std::any_of(texts.begin(), texts.end(),
                     [key](const auto& text) { return text.free && text.key == key; });
}

// The first member that is different, "agent.model" for one of a map.
std::string first_difference(const Value& a, const Value& b, const std::string& prefix, bool compare_all) {
  std::set<std::string> members;
  for (const Value* map : {&a, &b}) {
    for (const auto& [name, value] : map->as_map()) members.insert(name);
  }
  const auto is_in = [](const auto& list, const std::string& name) {
    return std::find(std::begin(list), std::end(list), name) != std::end(list);
  };
  for (const std::string& name : members) {
    const std::string whole = prefix + name;
    if (is_in(kFree, whole) || is_free_text(whole) || (!compare_all && is_in(kFreeBefore, whole))) continue;
    const Value* x = a.find(name);
    const Value* y = b.find(name);
    const bool is_map = prefix.empty() && x != nullptr && y != nullptr && x->is_map() && y->is_map();
    if (is_map) {
      if (std::string inner = first_difference(*x, *y, name + ".", compare_all); !inner.empty()) return inner;
    } else if (x == nullptr || y == nullptr || !(*x == *y)) {
      return whole;
    }
  }
  return "";
}

// What is different about the work of a task that has begun; empty: nothing that matters.
std::string difference(const Definition& a, const Definition& b, bool compare_all) {
  if (a.compensates.has_value() != b.compensates.has_value()) return "compensate";
  if (source_of(a.run) != source_of(b.run)) return "run";  // the first thing to name, whatever else there is
  const auto form = [](const Definition& task) { return *parse_json(orchestration::to_canonical(task)); };
  return named_for_people(first_difference(form(a), form(b), "", compare_all));
}

// Whether a task that has not begun is another one in the new version, for the preview.
bool is_changed(const orchestration::Workflow& a, const Definition& x, const orchestration::Workflow& b,
                const Definition& y) {
  if (!difference(x, y, true).empty() || source_of(x.when) != source_of(y.when) ||
      x.on_failure != y.on_failure)
    return true;
  const auto names = [](const orchestration::Workflow& of, const Definition& task) {
    std::vector<std::string> out;
    for (const std::uint32_t dependency : task.dependencies) out.push_back(of.tasks[dependency].id);
    return out;
  };
  return names(a, x) != names(b, y);
}

bool has_begun(const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  return task.state != TaskState::kWaiting && !run.definition().tasks[index].compensates;
}

Error refused(const Run& run, const WorkflowVersion& to, const std::string& why) {
  return Error(Code::MigrationRefused,
               to_text(run.id) + " cannot move to version " + std::to_string(to.version) + ": " + why);
}

bool same(const std::optional<orchestration::Concurrency>& a,
          const std::optional<orchestration::Concurrency>& b) {
  if (!a || !b) return a.has_value() == b.has_value();
  return a->key.source() == b->key.source() && a->limit == b->limit;
}

Status check_run(const Run& run, const WorkflowVersion& to) {
  const auto& a = run.definition();
  const auto& b = *to.definition;
  if (!b.goal.is_null()) return refused(run, to, "it is a goal");
  if (!same(a.concurrency, b.concurrency)) return refused(run, to, "it has another concurrency key or limit");
  if (source_of(a.repository) != source_of(b.repository) || source_of(a.branch) != source_of(b.branch) ||
      source_of(a.base) != source_of(b.base)) {
    return refused(run, to, "it works in another repository or on another branch");
  }
  return {};
}

Result<Value> bind(const Run& run, const WorkflowVersion& to) {
  Value given(Value::Map{});
  for (const orchestration::Input& input : to.definition->inputs) {
    if (const Value* value = run.inputs.find(input.name)) given.set(input.name, *value);
  }
  auto bound = orchestration::bind_inputs(*to.definition, given);
  if (!bound.ok()) return refused(run, to, bound.error().message());
  return bound;
}

// The run's tasks as the new version has them, and where each of the old ones went.
struct Moved {
  TaskTable tasks;
  std::vector<std::uint32_t> place;  // by old index; kNoInstance: gone
};

Moved move_tasks(const Run& run, const MigrationPlan& plan) {
  Moved out;
  out.place.assign(run.tasks.size(), kNoInstance);
  const auto& definitions = plan.to->definition->tasks;
  for (std::uint32_t i = 0; i < definitions.size(); ++i) {
    const std::uint32_t origin = plan.origin[i];
    Task task;
    // Also of one that has not begun: attempts of an earlier restart keep their numbers.
    if (origin != kNoInstance) {
      task = run.tasks[origin];
      out.place[origin] = i;
    }
    const bool was_undo = origin != kNoInstance && run.definition().tasks[origin].compensates.has_value();
    task.definition = i;
    if (definitions[i].compensates) task.state = TaskState::kSkipped;
    if (!definitions[i].compensates && was_undo) task.state = TaskState::kWaiting;
    out.tasks.add(std::move(task));
  }
  for (std::uint32_t i = 0; i < definitions.size(); ++i) {
    const Task group = out.tasks[i];
    if (group.child_count == 0) continue;
    out.tasks.write(i).first_child = out.tasks.size();
    for (std::uint32_t child = 0; child < group.child_count; ++child) {
      Task instance = run.tasks[group.first_child + child];
      instance.definition = i;
      out.place[group.first_child + child] = out.tasks.add(std::move(instance));
    }
  }
  return out;
}

void count(Run& run) {
  run.counts.fill(0);
  run.open = 0;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    ++run.counts[static_cast<int>(task.state)];
    if (!is_terminal(task.state)) ++run.open;
  }
}

// Tasks that have not begun wait for what is not over; those that wait for nothing begin.
void wait_anew(Context& context, Run& run) {
  for (std::uint32_t i = 0; i < run.definition().tasks.size(); ++i) {
    if (run.tasks[i].state != TaskState::kWaiting) continue;
    if (recount_missing(run, i) == 0 && run.admitted) context.activate.push_back(i);
  }
}

}  // namespace

Result<MigrationPlan> plan_migration(const State& state, const Run& run, std::uint32_t to_version,
                                     bool compare_all) {
  EZ_TRY(refuse_for_goal(run));
  const WorkflowVersion& from = *run.workflow;
  MigrationPlan plan;
  plan.to = state.find_workflow(from.namespace_name, from.definition->name, to_version);
  if (!plan.to) {
    return Error(Code::WorkflowNotFound,
                 "no version " + std::to_string(to_version) + " of workflow " + from.definition->name);
  }
  if (plan.to->version == from.version) {
    return Error(Code::WrongState,
                 to_text(run.id) + " has version " + std::to_string(from.version) + " already");
  }
  if (run.rollback) return Error(Code::WrongState, to_text(run.id) + " is being rolled back");
  EZ_TRY(check_run(run, *plan.to));
  EZ_ASSIGN(plan.inputs, bind(run, *plan.to));
  const auto& a = *from.definition;
  const auto& b = *plan.to->definition;
  const auto begun_in_new = [&](std::uint32_t index) {
    const auto old = a.find_task(b.tasks[index].id);
    return old && has_begun(run, *old);
  };
  for (std::uint32_t i = 0; i < a.tasks.size(); ++i) {
    const std::string& id = a.tasks[i].id;
    const auto found = b.find_task(id);
    if (!has_begun(run, i)) {
      if (!found) plan.removed.push_back(id);
      continue;
    }
    const std::string what = "task " + id + " has begun, and ";
    if (!found) return refused(run, *plan.to, what + "that version has no such task");
    if (const std::string other = difference(a.tasks[i], b.tasks[*found], compare_all); !other.empty())
      return refused(run, *plan.to, what + "its " + other + " is another one there");
    for (const std::uint32_t dependency : b.tasks[*found].dependencies) {
      if (!begun_in_new(dependency))
        return refused(run, *plan.to,
                       what + "there it waits for " + b.tasks[dependency].id + ", which has not");
    }
    plan.kept.push_back(id);
  }
  for (const Definition& task : b.tasks) {
    const auto old = a.find_task(task.id);
    plan.origin.push_back(old.value_or(kNoInstance));
    if (!old) plan.added.push_back(task.id);
    if (old && !has_begun(run, *old) && is_changed(a, a.tasks[*old], b, task))
      plan.changed.push_back(task.id);
  }
  return plan;
}

void move_run(Context& context, Run& run, const MigrationPlan& plan) {
  State& state = context.state;
  if (!run.final_check || run.final_check->repairing.empty()) stop_final_check(context, run);
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].due_ms != 0) state.timers.erase({run.tasks[i].due_ms, run.id, i});
    underive_places(state, run, i, context.freed_keys);
  }
  Moved moved = move_tasks(run, plan);
  run.workflow = plan.to;
  run.inputs = plan.inputs;
  plan_run(state, run, terms_of(run));
  run.tasks = std::move(moved.tasks);
  for (std::uint32_t& index : run.merge_queue) index = moved.place[index];
  for (auto& [fence, lease] : state.leases) {
    if (lease.run != run.id) continue;
    // That of a cancelled one may be gone; nobody looks it up any more.
    lease.task = lease.task < moved.place.size() ? moved.place[lease.task] : kNoInstance;
  }
  count(run);
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].due_ms != 0) state.timers.insert({run.tasks[i].due_ms, run.id, i});
    derive_places(state, run, i);
  }
  wait_anew(context, run);
}

Value migration_view(const Run& run, const MigrationPlan& plan) {
  const auto list = [](const std::vector<std::string>& ids) {
    Value::List out(ids.begin(),
                    ids.begin() + static_cast<std::ptrdiff_t>(std::min<std::size_t>(ids.size(), 1000)));
    return Value(std::move(out));
  };
  return Value(Value::Map{{"run", Value(to_text(run.id))},
                          {"from", Value(static_cast<std::int64_t>(run.workflow->version))},
                          {"to", Value(static_cast<std::int64_t>(plan.to->version))},
                          {"kept", list(plan.kept)},
                          {"added", list(plan.added)},
                          {"removed", list(plan.removed)},
                          {"changed", list(plan.changed)}});
}

}  // namespace ez::core
