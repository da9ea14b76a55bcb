#include "core/view.h"

#include "base/clock.h"
#include "base/json.h"
#include "core/budget.h"
#include "core/compensation.h"
#include "core/conversation.h"
#include "core/each_view.h"
#include "core/final_check.h"
#include "core/goal_view.h"
#include "core/held_work.h"
#include "core/merged_head.h"
#include "core/outage_view.h"
#include "core/run_digest.h"
#include "core/selection.h"
#include "core/task_label.h"
#include "core/variables.h"
#include "core/verdict_view.h"
#include "core/view_number.h"
#include "core/view_queue.h"
#include "orchestration/file/schema.h"

namespace ez::core {
namespace {

Value time_view(std::int64_t unix_ms) { return unix_ms == 0 ? Value() : Value(format_time(unix_ms)); }

// Each that the schema declares; null where the task has none.
Value with_plain_texts(Value view, const orchestration::Task& definition) {
  for (const orchestration::PlainText& declared : orchestration::plain_texts()) {
    const Value* text = definition.texts.find(declared.key);
    view.set(declared.key, text == nullptr ? Value() : *text);
  }
  return view;
}

Value artifact_list(const Task& task) {
  Value::List out;
  for (const Artifact& artifact : task.get().artifacts) {
    out.push_back(Value(Value::Map{{"name", Value(artifact.name)},
                                   {"sha256", Value(artifact.sha256)},
                                   {"size", number(artifact.size)}}));
  }
  return Value(std::move(out));
}

std::string approval_message(const Run& run, const Task& task) {
  if (has_open_question(task))
    return (task.state == TaskState::kPaused ? "Its question needs `ez answer`: " : "") +
           task.get().error.message;
  const auto& definition = run.definition_of(task);
  if (task.state == TaskState::kConflict) {
    if (holds_work(task.get().error.code)) return held_work_message(task.get());
    const bool check = task.get().error.code == "VERIFY_FAILED";
    return "The work of this task does not merge into " + run.branch +
           (check ? ": its check fails on the merged tree. Settle it on " : ". Settle the conflict on ") +
           task.get().branch + " and approve, or retry the task.";
  }
  if (task.state == TaskState::kPaused && is_repairing(run, task)) {
    return "Its work is merged, and " + broken_check_text(run) +
           ". Retry the task to repair that, approve it if that check is outdated, or reject it to fail the "
           "run.";
  }
  if (task.state == TaskState::kPaused) {
    return "All attempts failed: " + task.get().error.message +
           ". Retry the task, or reject it to fail the run.";
  }
  if (!definition.approval || !definition.approval->message) return definition.name;
  auto text = render(run, &task, *definition.approval->message, Template::Quoting::kPlain);
  return text.ok() ? std::move(text).value() : definition.name + " (" + text.error().message() + ")";
}

Value resolution_view(const Task& task) {
  const auto& resolution = task.get().resolution;
  if (!resolution) return Value();
  Value::List tries;
  for (const TaskError& error : resolution->tries) {
    tries.push_back(Value(Value::Map{{"number", number(tries.size() + 1)}, {"error", error_view(error)}}));
  }
  return Value(Value::Map{{"agent_type", Value(resolution->agent_type)}, {"tries", Value(std::move(tries))}});
}

Value remarks_view(const Task& task) {
  Value::List out;
  for (const Remark& remark : task.get().remarks) {
    out.push_back(Value(Value::Map{{"kind", Value(remark.kind)},
                                   {"text", Value(remark.text)},
                                   {"files", Value(Value::List(remark.files.begin(), remark.files.end()))}}));
  }
  return Value(std::move(out));
}

// What its attempts were given by the knowledge graph.
Value::List knowledge_view(const TaskDetail& detail) {
  Value::List out;
  for (const auto& [attempt, text] : detail.knowledge) {
    const auto report = parse_json(text);
    const Value* given = report.ok() ? report->find("given") : nullptr;
    if (given == nullptr || !given->is_list()) continue;
    Value::List names = given->as_list();
    std::erase_if(names, [](const Value& name) { return !name.is_string(); });
    if (!names.empty())
      out.emplace_back(Value::Map{{"attempt", number(attempt)}, {"given", std::move(names)}});
  }
  return out;
}

std::string_view approval_kind(TaskState state) {
  if (state == TaskState::kConflict) return "conflict";
  return state == TaskState::kPaused ? "failure" : "approval";
}

Value counts_view(const Run& run) {
  Value::Map map;
  map.emplace_back("total", number(run.tasks.size()));
  map.emplace_back("open", number(run.open));
  for (int i = 0; i < kTaskStates; ++i) {
    if (run.counts[i] != 0)
      map.emplace_back(std::string(to_text(static_cast<TaskState>(i))), number(run.counts[i]));
  }
  return Value(std::move(map));
}

Value labels_view(const Run& run) {
  Value::Map map;
  for (const auto& [name, value] : run.get_labels()) map.emplace_back(name, Value(value));
  return Value(std::move(map));
}

Value warnings_view(const Run& run) {
  Value::List out;
  if ((run.warned & kCostWarned) != 0) out.emplace_back("cost");
  if ((run.warned & kDeadlineWarned) != 0) out.emplace_back("deadline");
  return Value(std::move(out));
}

Value migrations_view(const Run& run) {
  Value::List out;
  if (run.migrations) {
    for (const Migration& migration : *run.migrations) {
      out.push_back(Value(Value::Map{{"from", number(migration.from_version)},
                                     {"to", number(migration.to_version)},
                                     {"at", time_view(migration.at_ms)},
                                     {"by", Value(migration.principal)}}));
    }
  }
  return Value(std::move(out));
}

Value parent_view(const Run& run) {
  if (!run.lineage) return Value();
  return Value(Value::Map{{"run", Value(to_text(run.lineage->parent))}, {"task", Value(run.lineage->task)}});
}

// Those that no task has taken yet.
Value signals_view(const Run& run) {
  Value::List out;
  if (!run.mail) return Value(std::move(out));
  for (const Signal& signal : run.mail->kept) {
    out.push_back(Value(Value::Map{{"name", Value(signal.name)},
                                   {"id", signal.id.empty() ? Value() : Value(signal.id)},
                                   {"sent_by", Value(signal.principal)},
                                   {"sent_at", time_view(signal.at_ms)},
                                   {"bytes", number(signal.payload.size())}}));
  }
  return Value(std::move(out));
}

}  // namespace

Value error_view(const TaskError& error) {
  if (error.code.empty()) return Value();
  return Value(Value::Map{{"code", Value(error.code)}, {"message", Value(error.message)}});
}

Value run_summary(const Run& run) {
  std::int64_t waiting = 0;
  for (const TaskState state :
       {TaskState::kApproval, TaskState::kConflict, TaskState::kPaused, TaskState::kQuestion}) {
    waiting += run.counts[static_cast<int>(state)];
  }
  Value summary(
      Value::Map{{"id", Value(to_text(run.id))},
                 {"namespace", Value(run.workflow->namespace_name)},
                 {"workflow", Value(run.definition().name)},
                 {"version", number(run.workflow->version)},
                 {"state", Value(to_text(run.state))},
                 {"priority", Value(orchestration::to_text(run.priority))},
                 {"created_at", time_view(run.created_ms)},
                 {"finished_at", time_view(run.finished_ms)},
                 {"duration_ms", run.finished_ms == 0 ? Value() : Value(run.finished_ms - run.created_ms)},
                 {"deadline_at", time_view(run.deadline_ms)},
                 {"cost_microusd", Value(run.cost_microusd)},
                 {"budget_microusd", shown_budget(run)},
                 {"reserved_microusd", Value(run.reserved_microusd)},
                 {"chooses_agents", Value(selects_any(run))},
                 {"warnings", warnings_view(run)},
                 {"counts", counts_view(run)},
                 {"waiting_for_person", Value(waiting)},
                 {"concurrency_key", run.concurrency_key.empty() ? Value() : Value(run.concurrency_key)},
                 {"repository", run.repository.empty() ? Value() : Value(run.repository)},
                 {"branch", run.branch.empty() ? Value() : Value(run.branch)},
                 {"head", run.head.empty() ? Value() : Value(run.head)},
                 {"final_check", final_check_view(run)},
                 {"error", error_view(run.error)},
                 {"rollback", rollback_view(run)},
                 {"migrations", migrations_view(run)},
                 {"started_by", Value(run.principal)},
                 {"labels", labels_view(run)},
                 {"schedule", run.schedule.empty() ? Value() : Value(run.schedule)},
                 {"scheduled_at", time_view(run.schedule_ms)},
                 {"resumed_from", run.resumed_from.valid() ? Value(to_text(run.resumed_from)) : Value()},
                 {"parent", parent_view(run)}});
  if (run.outages) summary.set("outages", outages_view(run, false));
  if (Value::List open = outages_view(run, true); !open.empty()) summary.set("waiting_for", std::move(open));
  show_digest(run_digest(run), summary);
  if (run.goal) summary.set("goal", goal_summary(run));
  if (Value items = items_view(run); !items.is_null()) summary.set("items", std::move(items));
  return summary;
}

Value run_view(const Run& run) {
  Value view = run_summary(run);
  view.set("inputs", run.inputs);
  Value::List tasks;
  tasks.reserve(run.tasks.size());
  const Verdicts verdicts(run);
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    tasks.push_back(task_view(run, i));
    if (Value verdict = verdicts.of_task(i); !verdict.is_null())
      tasks.back().set("verdict", std::move(verdict));
  }
  view.set("verdict", verdicts.of_run());
  view.set("tasks", Value(std::move(tasks)));
  view.set("signals", signals_view(run));
  auto outputs = parse_json(run.outputs.empty() ? "null" : run.outputs);
  view.set("outputs", outputs.ok() ? std::move(outputs).value() : Value());
  return view;
}

Value task_view(const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  const TaskDetail& detail = task.get();
  const orchestration::Task& definition = run.definition_of(task);
  Value::List dependencies;
  for (const std::uint32_t dependency : definition.dependencies) {
    dependencies.emplace_back(run.definition().tasks[dependency].id);
  }
  const bool group = definition.for_each && task.instance == kNoInstance;
  const std::int64_t end = task.finished_ms != 0 ? task.finished_ms : 0;
  auto output = parse_json(detail.output.empty() ? "null" : detail.output);
  Value::Map map{{"id", Value(run.key_of(task))},
                 {"name", Value(definition.name)},
                 {"state", Value(to_text(task.state))},
                 {"attempt", number(task.attempt)},
                 {"max_attempts", number(definition.retry.max_attempts)},
                 {"dependencies", Value(std::move(dependencies))},
                 {"agent_type", definition.needs_agent() ? Value(agent_need(run, task).type) : Value()},
                 {"agent", task.agent.valid() ? Value(to_text(task.agent)) : Value()},
                 {"scheduled_at", time_view(task.scheduled_ms)},
                 {"started_at", time_view(task.started_ms)},
                 {"finished_at", time_view(task.finished_ms)},
                 {"duration_ms", task.started_ms != 0 && end != 0 ? Value(end - task.started_ms) : Value()},
                 {"next_at", time_view(task.due_ms)},
                 {"output", output.ok() ? std::move(output).value() : Value()},
                 {"output_sha256", detail.output_blob.empty() ? Value() : Value(detail.output_blob)},
                 {"artifacts", artifact_list(task)},
                 {"error", error_view(detail.error)},
                 {"checkpoint", Value(definition.checkpoint)},
                 {"seeded", Value(task.seeded)},
                 {"branch", detail.branch.empty() ? Value() : Value(detail.branch)},
                 {"commit", detail.commit.empty() ? Value() : Value(detail.commit)},
                 {"merged_head", merged_head(task).empty() ? Value() : Value(detail.head)},
                 {"changed_files", number(detail.changed_files)},
                 {"conflict", detail.conflict.empty() ? Value() : Value(detail.conflict)},
                 {"resolver", resolution_view(task)},
                 {"findings", detail.findings.empty() ? Value() : Value(detail.findings)},
                 {"remarks", remarks_view(task)},
                 {"decided_by", detail.decided_by.empty() ? Value() : Value(detail.decided_by)},
                 {"comment", detail.comment.empty() ? Value() : Value(detail.comment)},
                 {"group", task.instance == kNoInstance ? Value() : Value(definition.id)},
                 {"instances", group ? number(task.child_count) : Value()},
                 {"item", task.instance == kNoInstance ? Value() : item_of(run, task)}};
  if (auto given = knowledge_view(detail); !given.empty()) map.emplace_back("knowledge", std::move(given));
  if (!detail.evidence.empty()) {
    if (auto evidence = parse_json(detail.evidence); evidence.ok())
      map.emplace_back("evidence", std::move(*evidence));
  }
  if (Value check = merge_check_view(task); !check.is_null())
    map.emplace_back("merge_check", std::move(check));
  if (Value verdict = final_verdict(task); !verdict.is_null())
    map.emplace_back("final_check", std::move(verdict));
  if (Value outage = task_outage_view(run, index); !outage.is_null())
    map.emplace_back("waiting_for", std::move(outage));
  if (run.goal) map.emplace_back("label", task_label(run, index));
  if (is_unused_task(run, task)) map.emplace_back("unused", true);
  if (detail.selection) map.emplace_back("selection", selection_view(*detail.selection));
  if (definition.compensates)
    map.emplace_back("compensates", Value(run.definition().tasks[*definition.compensates].id));
  if (waits_for_person(task.state) || has_open_question(task))
    map.emplace_back("message", Value(approval_message(run, task)));
  if (definition.workflow)
    map.emplace_back("child", detail.child.valid() ? Value(to_text(detail.child)) : Value());
  if (definition.wait && !definition.wait->signal.empty())
    map.emplace_back("signal", Value(definition.wait->signal));
  return with_plain_texts(std::move(map), definition);
}

Value attempts_view(const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  Value::List out;
  std::uint32_t newest = 0;
  for (const AttemptRecord& record : task.get().attempts) {
    newest = record.number;
    out.push_back(Value(Value::Map{{"number", number(record.number)},
                                   {"agent", record.agent.valid() ? Value(to_text(record.agent)) : Value()},
                                   {"started_at", time_view(record.started_ms)},
                                   {"finished_at", time_view(record.finished_ms)},
                                   {"state", Value("failed")},
                                   {"exit_code", Value(static_cast<std::int64_t>(record.exit_code))},
                                   {"error", error_view(record.error)}}));
  }
  if (task.attempt > newest) {
    out.push_back(Value(Value::Map{{"number", number(task.attempt)},
                                   {"agent", task.agent.valid() ? Value(to_text(task.agent)) : Value()},
                                   {"started_at", time_view(task.started_ms)},
                                   {"finished_at", time_view(task.finished_ms)},
                                   {"state", Value(to_text(task.state))},
                                   {"exit_code", Value()},
                                   {"error", Value()}}));
  }
  return Value(std::move(out));
}

Value workflow_view(const WorkflowVersion& version, bool with_source) {
  Value::Map map{{"name", Value(version.definition->name)},
                 {"namespace", Value(version.namespace_name)},
                 {"version", number(version.version)},
                 {"description", Value(version.definition->description)},
                 {"registered_at", time_view(version.registered_ms)},
                 {"tasks", number(version.definition->tasks.size())}};
  if (with_source) {
    map.emplace_back("source", Value(version.source));
    auto canonical = parse_json(version.canonical);
    map.emplace_back("definition", canonical.ok() ? std::move(canonical).value() : Value());
    Value::List files;
    for (const ShippedFile& file : version.files) {
      files.push_back(Value(Value::Map{
          {"path", Value(file.path)}, {"sha256", Value(file.sha256)}, {"mode", number(file.mode)}}));
    }
    map.emplace_back("files", Value(std::move(files)));
  }
  return Value(std::move(map));
}

Value pause_view(const Pause& pause) {
  return Value(Value::Map{{"kind", Value(to_text(pause.kind))},
                          {"namespace", pause.name_space.empty() ? Value() : Value(pause.name_space)},
                          {"name", Value(pause.name)},
                          {"by", Value(pause.principal)},
                          {"comment", pause.comment.empty() ? Value() : Value(pause.comment)},
                          {"since", time_view(pause.since_ms)}});
}

Value namespace_view(const Namespace& name_space) {
  return Value(
      Value::Map{{"name", Value(name_space.name)},
                 {"weight", number(name_space.weight)},
                 {"max_running", name_space.max_running == 0 ? Value() : number(name_space.max_running)},
                 {"runs", number(name_space.live_runs)},
                 {"ready", number(name_space.ready)},
                 {"running", number(name_space.running)},
                 {"paused", Value(name_space.paused)}});
}

Value agent_view(const Agent& agent) {
  Value subscription;
  if (agent.subscription_agents != 0) {
    subscription =
        Value::Map{{"owner", agent.principal},
                   {"agents", number(agent.subscription_agents)},
                   {"shared_with", Value::List(agent.shared_with.begin(), agent.shared_with.end())}};
  }
  Value::List capabilities(agent.capabilities.begin(), agent.capabilities.end());
  return Value(Value::Map{{"id", Value(to_text(agent.id))},
                          {"name", Value(agent.name)},
                          {"type", Value(agent.type)},
                          {"capabilities", Value(std::move(capabilities))},
                          {"capacity", number(agent.capacity)},
                          {"merges", Value(agent.merges || agent.type == serving_type("merge"))},
                          {"subscription", std::move(subscription)},
                          {"running", number(agent.running)},
                          {"completed", number(agent.completed)},
                          {"failed", number(agent.failed)},
                          {"registered_at", time_view(agent.registered_ms)},
                          {"rests_until", time_view(agent.rests_until_ms)}});
}

Value::List approvals_view(const Run& run) {
  Value::List out;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    if (!waits_for_person(task.state)) continue;
    const auto& definition = run.definition_of(task);
    out.push_back(
        Value(Value::Map{{"run", Value(to_text(run.id))},
                         {"task", Value(run.key_of(task))},
                         {"kind", Value(approval_kind(task.state))},
                         {"message", Value(approval_message(run, task))},
                         {"role", definition.approval ? Value(definition.approval->role) : Value("")},
                         {"workflow", Value(run.definition().name)},
                         {"conflict", task.get().conflict.empty() ? Value() : Value(task.get().conflict)},
                         {"resolver", resolution_view(task)},
                         {"error", error_view(task.get().error)}}));
    out.back() = with_plain_texts(std::move(out.back()), definition);
  }
  return out;
}

}  // namespace ez::core
