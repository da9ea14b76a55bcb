#include "base/json.h"
#include "base/sha256.h"
#include "config/text.h"
#include "core/budget.h"
#include "core/budget_shares.h"
#include "core/commands/command.h"
#include "core/each_budget.h"
#include "core/goal_run.h"
#include "core/ready.h"
#include "core/run_plan.h"
#include "core/spending.h"
#include "core/start.h"
#include "core/take_over.h"
#include "core/variables.h"
#include "orchestration/each_job.h"
#include "orchestration/file/parse.h"
#include "orchestration/job_workflow.h"

namespace ez::core {
namespace {

// What must be equal for two requests with one idempotency key to be the same request.
std::string request_hash(const pb::StartRun& command) {
  std::string labels;
  for (const pb::Label& label : command.labels()) {
    if (label.name() != orchestration::kBranchLabel) labels += "\n" + label.name() + "=" + label.value();
  }
  const std::string terms = command.has_terms() ? "\n" + command.terms().SerializeAsString() : "";
  return sha256_hex(command.workflow() + "\n" + std::to_string(command.version()) + "\n" + command.inputs() +
                    "\n" + std::to_string(command.priority()) + "\n" +
                    std::to_string(command.resumed_from()) + labels + terms);
}

void forget_old_keys(Context& context) {
  auto& ages = context.state.idempotency_ages;
  while (!ages.empty() && ages.begin()->first + kIdempotencyMs < context.now_ms) {
    context.state.idempotency.erase(ages.begin()->second);
    ages.erase(ages.begin());
  }
}

// The labels that the workflow gives to its runs.
Status render_labels(Run& run) {
  const auto& declared = run.definition().labels;
  if (declared.empty()) return {};
  auto labels = std::make_shared<orchestration::Labels>();
  for (const auto& [name, value] : declared) {
    EZ_ASSIGN(const std::string text, render(run, nullptr, value, Template::Quoting::kPlain));
    EZ_TRY(orchestration::set_label(*labels, name, text));
  }
  run.labels = std::move(labels);
  return {};
}

// Those of the start come over them.
Status take_labels(const pb::StartRun& command, Run& run) {
  if (command.labels().empty()) return {};
  auto labels = std::make_shared<orchestration::Labels>(run.get_labels());
  for (const pb::Label& label : command.labels())
    EZ_TRY(orchestration::set_label(*labels, label.name(), label.value()));
  run.labels = std::move(labels);
  return {};
}

Status render_repository(Run& run) {
  const orchestration::Workflow& definition = run.definition();
  if (!definition.repository) return {};
  EZ_ASSIGN(run.repository, render(run, nullptr, *definition.repository, Template::Quoting::kPlain));
  if (run.repository.empty() || run.repository.find('\0') != std::string::npos) {
    return Error(Code::InputInvalid, "repository: it is empty", "Give the path of a git repository.");
  }
  run.branch = "ez/" + to_text(run.id);
  if (definition.branch) {
    EZ_ASSIGN(run.branch, render(run, nullptr, *definition.branch, Template::Quoting::kPlain));
  }
  if (definition.base) {
    EZ_ASSIGN(run.base, render(run, nullptr, *definition.base, Template::Quoting::kPlain));
  }
  return {};
}

// Whether there is a place under the workflow's concurrency key, and whether the run may come at all.
Status admit(const State& state, Run& run) {
  const auto& concurrency = run.definition().concurrency;
  if (!concurrency) return {};
  auto key = render(run, nullptr, concurrency->key, Template::Quoting::kPlain);
  if (!key.ok()) return key.error().in("concurrency.key");
  run.concurrency_key = key->empty() ? "-" : std::move(key).value();
  run.admitted = false;
  if (concurrency->when_full != orchestration::WhenFull::kReject || has_run_room(state, run)) return {};
  return Error(Code::ConcurrencyFull,
               "no place is free under the concurrency key " + run.concurrency_key + " of the workflow");
}

// A run under a concurrency key begins, waits, takes another's place or goes.
void enter(Context& context, Run& run) {
  if (run.concurrency_key.empty()) return begin_run(context, run);
  if (has_run_room(context.state, run)) {
    take_run_place(context.state, run);
    return begin_run(context, run);
  }
  if (run.definition().concurrency->when_full == orchestration::WhenFull::kCancelNewest) {
    return stop_run(
        context, run, RunState::kCancelled,
        {"CONCURRENCY_FULL", "no place is free under the concurrency key " + run.concurrency_key});
  }
  run.state = RunState::kQueued;
  enter_run_line(context.state, run);
  if (run.definition().concurrency->when_full == orchestration::WhenFull::kCancelOldest)
    context.clearing.emplace_back(run.id, kRunTimer);
}

Status take_terms(const State& state, const pb::RunTerms& terms, Run& run) {
  if (terms.budget_microusd() < 0 || terms.budget_microusd() > config::kMaxMoneyMicrousd ||
      terms.deadline_ms() < 0 || terms.deadline_ms() > config::kMaxDurationMs)
    return Error(Code::InvalidArgument, "the budget or the deadline of the run is out of bounds");
  if (terms.budget_microusd() != 0) {
    run.budget_microusd = terms.budget_microusd();
    run.cap_microusd = 0;
  }
  plan_run(state, run, terms);
  return {};
}

Status take_requester(const Context& context, const pb::StartRun& command, Run& run) {
  run.client = command.client();
  run.from_issue = command.from_issue();
  if (context.semantics >= kUsualLimitsSemantics) set_usual_limits(run);
  if (context.semantics >= kItemPriceSemantics &&
      orchestration::each::is_closing(run.definition().job, run.inputs))
    return {};
  const Status within = check_spending(context.state, run, 1);
  return within.ok() || std::ranges::any_of(run.definition().tasks, asks_agents) ? within : Status();
}

Status prepare(Context& context, const pb::StartRun& command, Run& run) {
  EZ_ASSIGN(const Value given, parse_json(command.inputs().empty() ? "{}" : command.inputs()));
  EZ_TRY(prepare_run(context, {command.namespace_(), command.workflow(), command.version()}, given, run));
  if (command.priority() != 0 && command.priority() <= 5)
    run.priority = static_cast<orchestration::Priority>(command.priority() - 1);
  run.principal = command.principal();
  run.schedule = command.schedule();
  if (context.semantics >= kSpendingSemantics) EZ_TRY(take_requester(context, command, run));
  run.traceparent = command.traceparent();
  run.resumed_from = RunId{command.resumed_from()};
  run.schedule_ms = command.schedule_ms();
  EZ_TRY(take_labels(command, run));
  EZ_TRY(take_terms(context.state, command.terms(), run));
  if (!command.resume_base().empty()) run.base = command.resume_base();
  run.start_commit = command.start_commit();
  if (!command.goal().empty() && !run.definition().goal.is_null()) {
    EZ_ASSIGN(const Value earlier, parse_json(command.goal()));
    EZ_TRY(open_goal(context, run, earlier, parsed_or_null(command.goal_sources())));
  } else if (context.semantics >= kLongGoalSemantics && !command.goal_sources().empty() &&
             !run.definition().goal.is_null()) {
    EZ_TRY(open_goal(context, run, {}, parsed_or_null(command.goal_sources())));
  }
  return admit(context.state, run);
}

void take_seeds(const Context& context, const pb::StartRun& command, Run& run) {
  if (command.seeds().empty()) return;
  auto seeds = std::make_shared<std::map<std::string, Seed>>();
  for (const pb::SeedTask& seed : command.seeds()) {
    Seed& slot = (*seeds)[seed.task()];
    slot.state = static_cast<TaskState>(seed.state());
    slot.output = seed.output();
    slot.output_blob = seed.output_blob();
    slot.output_whole = seed.output_whole();
    slot.comment = seed.comment();
    if (context.semantics >= kStrictChecksSemantics) slot.evidence = seed.evidence();
    for (const pb::Artifact& artifact : seed.artifacts()) {
      slot.artifacts.push_back({artifact.name(), artifact.sha256(), artifact.size()});
    }
  }
  run.seeds = std::move(seeds);
}

}  // namespace

Result<std::shared_ptr<const WorkflowVersion>> need_workflow(const State& state, const WorkflowName& wanted) {
  if (auto found = state.find_workflow(wanted.name_space, wanted.name, wanted.version)) return found;
  const std::string version = wanted.version == 0 ? "" : " version " + std::to_string(wanted.version);
  return Error(Code::WorkflowNotFound,
               "no workflow " + wanted.name + version + " in namespace " + wanted.name_space);
}

Status prepare_run(Context& context, const WorkflowName& workflow, const Value& inputs, Run& run) {
  run.id = RunId{context.state.next_run};
  EZ_ASSIGN(run.workflow, need_workflow(context.state, workflow));
  if (context.state.live_runs >= kMaxLiveRuns) {
    return Error(Code::Overloaded, std::to_string(kMaxLiveRuns) + " runs are live already");
  }
  constexpr std::size_t kMostBefore4 = 1024 * 1024;
  const std::size_t most = context.semantics < 4 ? kMostBefore4 : orchestration::kMaxInputsBytes;
  EZ_ASSIGN(run.inputs, orchestration::bind_inputs(run.definition(), inputs, most));
  price_by_items(context, run);
  run.priority = run.definition().priority;
  run.created_ms = context.now_ms;
  run.budget_microusd = run.definition().budget_microusd;
  EZ_TRY(render_labels(run));
  return render_repository(run);
}

void launch_run(Context& context, Run draft, std::int64_t deadline_ms) {
  State& state = context.state;
  ++state.next_run;
  const RunId id = draft.id;
  // A plan that was registered has been tried by the parser.
  if (!draft.goal && !draft.definition().goal.is_null() && !open_goal(context, draft, {}).ok())
    draft.error = {"PLAN_INVALID", "the plan of the goal cannot be used", true};
  intern_goal_classes(state, draft);
  if (draft.goal) plan_run(state, draft, terms_of(draft));
  const auto& tasks = draft.definition().tasks;
  for (std::uint32_t i = draft.tasks.size(); i < tasks.size(); ++i) {
    Task task;
    task.definition = i;
    task.missing = static_cast<std::uint32_t>(tasks[i].dependencies.size());
    if (tasks[i].compensates) {
      // Skipped, unless a rollback comes to it.
      task.state = TaskState::kSkipped;
      task.missing = 0;
    }
    ++draft.counts[static_cast<int>(task.state)];
    draft.tasks.add(std::move(task));
  }
  draft.open = draft.counts[static_cast<int>(TaskState::kWaiting)];
  state.add_run(Cow<Run>(std::move(draft)));
  Run& run = *state.write_run(id);
  if (deadline_ms != 0) {
    state.set_timer(id, kRunTimer, run.deadline_ms, deadline_ms);
    state.set_timer(id, kRunWarnTimer, run.warn_ms, deadline_warning_ms(run));
  }
  set_budget_shares(context, run);
  if (run.error.code.empty()) {
    enter(context, run);
  } else {
    stop_run(context, run, RunState::kFailed, TaskError(run.error));
  }
  if (!is_terminal(run.state)) announce(context, run);
  settle(context, run);
}

Status apply_start_run(Context& context, const pb::StartRun& command) {
  State& state = context.state;
  Reply& reply = context.effects.reply;
  forget_old_keys(context);
  const std::string key = command.idempotency_key().empty()
                              ? std::string()
                              : command.namespace_() + "/" + command.idempotency_key();
  if (!key.empty()) {
    if (const auto known = state.idempotency.find(key); known != state.idempotency.end()) {
      reply.run = known->second.run;
      if (known->second.request_hash == request_hash(command)) return {};
      return Error(Code::IdempotencyConflict, "the idempotency key " + command.idempotency_key() +
                                                  " started " + to_text(known->second.run) +
                                                  " with another request");
    }
  }
  Run draft;
  EZ_TRY(prepare(context, command, draft));
  if (takes_over(draft)) {
    EZ_TRY(refuse_second_successor(state, draft.resumed_from));
    EZ_TRY(take_over_tasks(context, command, draft));
  } else {
    take_seeds(context, command, draft);
  }
  const RunId id = draft.id;
  if (!key.empty()) {
    state.idempotency[key] = {id, context.now_ms, request_hash(command)};
    state.idempotency_ages.insert({context.now_ms, key});
  }
  reply.run = id;
  reply.created = true;
  const std::int64_t deadline =
      command.terms().deadline_ms() != 0 ? command.terms().deadline_ms() : draft.definition().deadline_ms;
  launch_run(context, std::move(draft), deadline == 0 ? 0 : context.now_ms + deadline);
  return {};
}

}  // namespace ez::core
