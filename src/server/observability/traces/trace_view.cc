#include "observability/traces/trace_view.h"

#include <algorithm>
#include <map>
#include "core/trace_ids.h"

namespace ez::observability {
namespace {

using Amounts = std::map<std::string, std::int64_t>;

// [{name: …, unit: …}], the largest first.
Value ranked_amounts(const Amounts& amounts, const char* name, const char* unit) {
  std::multimap<std::int64_t, std::string, std::greater<>> order;
  for (const auto& [key, amount] : amounts) {
    if (amount > 0) order.emplace(amount, key);
  }
  Value::List out;
  for (const auto& [amount, key] : order) out.emplace_back(Value::Map{{name, key}, {unit, amount}});
  return out;
}

class SpanTree {
 public:
  explicit SpanTree(const Trace& trace) {
    for (const Span& span : trace.spans) {
      if (by_id_.emplace(span.id, &span).second && &span != trace.spans.data())
        children_[span.parent].emplace(std::pair(span.start_us, span.end_us), &span);
    }
  }

  [[nodiscard]] const Span* find(std::uint64_t id) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? nullptr : found->second;
  }

  // Parents before their children, these by time.
  void list(const Span& span, int depth, Value::List& out) {
    out.emplace_back(Value::Map{{"id", span_id_text(span.id)},
                                {"parent", span.parent == 0 ? Value() : Value(span_id_text(span.parent))},
                                {"name", span.name},
                                {"depth", depth},
                                {"start_us", span.start_us},
                                {"duration_us", span.duration_us()},
                                {"error", span.error.empty() ? Value() : Value(span.error)},
                                {"attributes", span.attributes}});
    for (const auto& [time, child] : children_[span.id]) list(*child, depth + 1, out);
  }

  // Gives each microsecond from `from_us` to `to_us` to one step. A sandbox counts for whoever started it.
  void share_out(const Span& span, std::int64_t from_us, std::int64_t to_us, std::string step, Amounts& out) {
    if (const std::string_view own = span.text(kStepKey); own != "sandbox")
      step = own == "waiting" ? std::string_view(span.name) : own;
    for (const auto& [time, child] : children_[span.id]) {
      const std::int64_t begin = std::max(from_us, child->start_us);
      const std::int64_t end = std::min(to_us, child->end_us);
      if (begin >= end || child->text(kStepKey).empty()) continue;
      out[step] += begin - from_us;
      share_out(*child, begin, end, step, out);
      from_us = end;
    }
    out[step] += to_us - from_us;
  }

 private:
  std::map<std::uint64_t, const Span*> by_id_;
  std::map<std::uint64_t, std::multimap<std::pair<std::int64_t, std::int64_t>, const Span*>> children_;
};

// A goal adds a task when another one ends, and no dependency says so: it is the one that ended last before.
std::vector<std::uint32_t> cause_in_goal(const core::Run& run, const core::Task& task, const Span& span) {
  std::vector<std::uint32_t> cause;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& other = run.tasks[i];
    const bool ran = other.state == core::TaskState::kSucceeded || other.state == core::TaskState::kFailed;
    const bool earlier = task.done_index == 0 || other.done_index < task.done_index;
    if (!ran || !earlier || other.done_index == 0 || other.finished_ms > span.start_us / 1000) continue;
    if (cause.empty() || other.done_index > run.tasks[cause[0]].done_index) cause = {i};
  }
  return cause;
}

// From the task that ended last, back over the dependency that it waited for longest.
std::vector<const Span*> critical_tasks(const core::Run& run, const SpanTree& tree) {
  const TraceContext context = core::run_context(run);
  const auto range = [](std::uint32_t first, std::size_t count) {
    std::vector<std::uint32_t> indexes(count);
    for (std::uint32_t& index : indexes) index = first++;
    return indexes;
  };
  std::vector<const Span*> path;
  std::vector<std::uint32_t> candidates = range(0, run.definition().tasks.size());
  while (true) {
    const core::Task* task = nullptr;
    const Span* last = nullptr;
    for (const std::uint32_t index : candidates) {
      const Span* span = tree.find(core::task_context(context, run.key_of(run.tasks[index])).span);
      if (span == nullptr) continue;
      if (last != nullptr &&
          std::pair(span->end_us, span->duration_us()) < std::pair(last->end_us, last->duration_us()))
        continue;
      last = span;
      task = &run.tasks[index];
    }
    if (task == nullptr) return {path.rbegin(), path.rend()};
    if (task->child_count > 0) {
      candidates = range(task->first_child, task->child_count);
    } else {
      path.push_back(last);
      candidates = run.goal ? cause_in_goal(run, *task, *last) : run.definition_of(*task).dependencies;
    }
  }
}

void add_trace_costs(const core::Run& run, Value& view) {
  Amounts by_task, by_model;
  if (run.costs) {
    for (const auto& [key, sum] : *run.costs) {
      by_task[key.task < run.tasks.size() ? run.key_of(run.tasks[key.task]) : "other"] += sum.microusd;
      by_model[key.model.empty() ? std::string(core::to_text(key.source)) : key.model] += sum.microusd;
    }
  }
  view.set("cost_microusd", run.cost_microusd);
  view.set("cost_by_task", ranked_amounts(by_task, "task", "cost_microusd"));
  view.set("cost_by_model", ranked_amounts(by_model, "model", "cost_microusd"));
}

}  // namespace

Value trace_view(const core::Run& run, const Trace& trace) {
  const Span& root = trace.spans[0];
  SpanTree tree(trace);
  Value::List spans, path;
  tree.list(root, 0, spans);
  Amounts all;
  std::int64_t reached_us = root.start_us;
  for (const Span* task : critical_tasks(run, tree)) {
    const std::int64_t begin_us = std::max(reached_us, task->start_us);
    all["run"] += begin_us - reached_us;
    reached_us = std::max(begin_us, task->end_us);
    Amounts own;
    tree.share_out(*task, begin_us, reached_us, "", own);
    for (const auto& [step, us] : own) all[step] += us;
    path.emplace_back(Value::Map{{"task", task->text("ez.task")},
                                 {"offset_us", begin_us - root.start_us},
                                 {"duration_us", reached_us - begin_us},
                                 {"time", ranked_amounts(own, "step", "duration_us")}});
  }
  all["run"] += root.end_us - reached_us;
  Value view(Value::Map{{"run", to_text(run.id)},
                        {"workflow", run.definition().name},
                        {"state", core::to_text(run.state)},
                        {"trace_id", trace_id_text(trace.id)},
                        {"duration_us", root.duration_us()},
                        {"outline", root.text("ez.detail") == "outline"},
                        {"critical_path", std::move(path)},
                        {"time", ranked_amounts(all, "step", "duration_us")},
                        {"spans", std::move(spans)}});
  add_trace_costs(run, view);
  return view;
}

}  // namespace ez::observability
