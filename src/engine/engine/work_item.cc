#include "engine/work_item.h"

#include "base/json.h"
#include "config/text.h"
#include "core/auction.h"
#include "core/command.pb.h"
#include "core/conversation.h"
#include "core/each_view.h"
#include "core/final_check.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "core/test_terms.h"
#include "core/trace_ids.h"
#include "core/variables.h"
#include "core/view.h"
#include "engine/check_items.h"
#include "engine/each_items.h"
#include "engine/follow_up.h"
#include "engine/goal_gate.h"
#include "engine/goal_items.h"
#include "engine/tests_added_in.h"
#include "engine/untrusted_flow.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/environment.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/job_workflow.h"
#include "orchestration/publishing.h"
#include "prompts/prompts.h"
#include "protocol/session.h"

namespace ez::engine {
namespace {

using orchestration::WorkspaceMode;
using protocol::WorkItem;

std::vector<protocol::ArtifactRef> artifacts_of(const core::Task& task) {
  std::vector<protocol::ArtifactRef> out;
  out.reserve(task.get().artifacts.size());
  for (const core::Artifact& artifact : task.get().artifacts)
    out.push_back({artifact.name, artifact.sha256, static_cast<std::int64_t>(artifact.size)});
  return out;
}

void add_dependency(WorkItem& item, const core::Run& run, const core::Task& task) {
  const core::TaskDetail& detail = task.get();
  protocol::Dependency& dependency = item.dependencies[run.key_of(task)];
  dependency.state = core::to_text(task.state);
  dependency.output_json = detail.output;
  dependency.output_blob = detail.output_blob;
  dependency.artifacts = artifacts_of(task);
  if (is_job(run) || run.goal)
    std::erase_if(dependency.artifacts,
                  [](const auto& one) { return one.name == protocol::kSessionArtifact; });
}

void add_dependencies(WorkItem& item, const core::Run& run, const orchestration::Task& definition) {
  for (const std::uint32_t index : definition.dependencies) {
    const core::Task& task = run.tasks[index];
    add_dependency(item, run, task);
    for (std::uint32_t i = 0; i < task.child_count; ++i)
      add_dependency(item, run, run.tasks[task.first_child + i]);
  }
}

protocol::SandboxLimits sandbox_of(const orchestration::Sandbox& sandbox) {
  return {sandbox.network,   sandbox.shared_ports, sandbox.memory_mb, sandbox.processes,
          sandbox.output_mb, sandbox.disk_mb,      sandbox.cpu_s,     sandbox.hosts};
}

// For a WorkItem and for the resolver of a merge.
template <typename Needing>
void set_agent(Needing& out, const orchestration::AgentNeed& need) {
  out.agent_type = need.type;
  out.agent_model = need.model;
  out.max_turns = need.max_turns;
  out.max_tokens = need.max_tokens;
}

Status render(protocol::OptionalText& out, const core::Run& run, const core::Task& task, UntrustedFlow& flow,
              const std::optional<Template>& text, Template::Quoting quoting, std::string_view key) {
  if (!text) return {};
  const bool is_script = quoting == Template::Quoting::kShell;
  auto rendered = is_script ? core::render(run, &task, *text, quoting) : flow.render_prompt(*text);
  if (!rendered.ok()) return rendered.error().in(key);
  if (is_script) EZ_TRY(keep_from_shell(flow, *text, *rendered, key));
  out = std::move(rendered).value();
  return {};
}

Result<protocol::ResolverNeed> resolver_of(const core::Run& run, const core::Task& task, UntrustedFlow& flow,
                                           const orchestration::Resolver& resolver) {
  protocol::ResolverNeed out;
  set_agent(out, resolver.agent);
  EZ_TRY(render(out.run_command, run, task, flow, resolver.run, Template::Quoting::kShell, "resolver.run"));
  EZ_TRY(render(out.prompt, run, task, flow, resolver.prompt, Template::Quoting::kPlain, "resolver.prompt"));
  out.tries = resolver.tries;
  out.timeout_ms = resolver.timeout_ms;
  // The resolver that ez adds to a goal has as much time as the goal's other agents.
  const auto& environment = run.definition_of(task).environment;
  const auto& written = run.workflow->registered;
  if (run.goal && environment && written && !written->definition->tasks.front().resolver)
    out.timeout_ms =
        config::parse_duration_ms(environment->string_or("agent_time", "")).value_or(out.timeout_ms);
  return out;
}

std::string attempt_branch(const std::string& run, const core::Lease& lease) {
  return "ez/" + run + "/" + lease.task_key + "." + std::to_string(lease.attempt);
}

void set_workspace(WorkItem& item, const core::Run& run, const core::Lease& lease, WorkspaceMode mode) {
  if (run.repository.empty()) return;
  item.workspace.mode = orchestration::to_text(mode);
  item.workspace.repository = run.repository;
  item.workspace.base = run.start_commit.empty() ? run.base : run.start_commit;
  item.workspace.run_branch = run.branch;
  item.workspace.branch = attempt_branch(item.run, lease);
  item.workspace.run_head = run.head;
  item.workspace.run_created_ms = run.created_ms;
  item.workspace.of_goal = run.goal != nullptr;
}

void set_repositories(WorkItem& item, const orchestration::Workflow& workflow,
                      const orchestration::Task& task) {
  if (workflow.repositories.empty() || task.workspace != WorkspaceMode::kWrite) return;
  item.workspace.repositories = task.repositories.empty() ? workflow.repositories : task.repositories;
  if (!item.prompt.given()) return;
  item.prompt += "\n\n" + prompts::text("task/repositories");
  for (const std::string& name : item.workspace.repositories) item.prompt += " " + name + "/";
}

Status set_merge(WorkItem& item, const core::Run& run, const core::Task& task, UntrustedFlow& flow,
                 const orchestration::Task& definition) {
  const core::TaskDetail& detail = task.get();
  item.merge.branch = detail.branch;
  // A person settled the conflict on the branch: whatever stands there now is merged.
  item.merge.commit = detail.commit.empty() ? "refs/heads/" + detail.branch : detail.commit;
  item.merge.into = run.branch;
  item.merge.message = merge_message(run, task);
  item.merge.verify = item.verify;
  if (definition.resolver == nullptr) return {};
  EZ_ASSIGN(item.merge.resolver, resolver_of(run, task, flow, *definition.resolver));
  return {};
}

// The texts of the task, rendered.
Status set_texts(WorkItem& item, const core::Run& run, const core::Task& task, UntrustedFlow& flow,
                 const orchestration::Task& definition) {
  EZ_TRY(render(item.verify, run, task, flow, definition.verify, Template::Quoting::kShell, "verify"));
  EZ_TRY(render(item.run_command, run, task, flow, definition.run, Template::Quoting::kShell, "run"));
  EZ_TRY(render(item.prompt, run, task, flow, definition.prompt, Template::Quoting::kPlain, "prompt"));
  item.env.reserve(definition.env.size());
  for (const auto& [name, text] : definition.env) {
    auto rendered = core::render(run, &task, text, Template::Quoting::kPlain);
    if (!rendered.ok()) return rendered.error().in("env." + name);
    EZ_TRY(keep_from_shell(flow, text, *rendered, name));
    item.env.emplace_back(name, std::move(rendered).value());
  }
  return {};
}

// The rules as the file has them, and what earlier attempts have left.
void set_conversation(WorkItem& item, const core::Task& task, const orchestration::Task& definition) {
  const core::TaskDetail& detail = task.get();
  Value& out = item.conversation = definition.conversation;
  if (detail.conversation) {
    out.set("said", core::said_view(task, 0));
    out.set("asked", std::int64_t{detail.conversation->questions()});
  }
  if (!detail.error.code.empty()) out.set("last_error", detail.error.code);
  if (!detail.commit.empty())
    out.set("last_work", Value::Map{{"base", detail.base}, {"commit", detail.commit}});
  for (const core::Artifact& artifact : detail.artifacts) {
    if (artifact.name == protocol::kSessionArtifact) out.set("session", artifact.sha256);
  }
}

// Providers can cache the lines of the prompt that all items of a for_each have in common.
void mark_shared_prompt(WorkItem& item, const core::Run& run, const core::Task& task, UntrustedFlow& flow) {
  const Template& prompt = *run.definition_of(task).prompt;
  const auto names_item = [](const Expression& expression) {
    return std::ranges::any_of(expression.variables(),
                               [](const std::string& name) { return name == "item" || name == "index"; });
  };
  std::string source;
  for (std::size_t i = 0; i < prompt.pieces().size(); ++i) {
    source += Template::escape(prompt.pieces()[i]);
    if (i == prompt.expressions().size() || names_item(prompt.expressions()[i])) break;
    source += "${{ " + prompt.expressions()[i].source() + " }}";
  }
  const auto start = Template::parse(source);
  const auto shared = start.ok() ? flow.render_prompt(*start) : start.error();
  if (!shared.ok() || !item.prompt.starts_with(*shared)) return;
  if (const std::size_t end = shared->rfind('\n'); end != std::string::npos)
    item.conversation.set("shared_bytes", static_cast<std::int64_t>(end));
}

// So that the agent can run it. A gate that cannot be made fails the merge, not the attempt.
void show_gate(WorkItem& item, const core::Run& run, std::uint32_t task, UntrustedFlow& flow) {
  auto gate = gate_script(run, {});
  if (const std::string sample = check_sample(run, {&task, 1}, {}).script; gate.ok() && !sample.empty())
    *gate = check_step(*gate) + sample;
  if (gate.ok() && *gate != std::string_view(item.verify) &&
      keep_from_shell(flow, *run.definition().gate, *gate, "gate").ok())
    item.conversation.set("gate", *gate);
}

// A revision may take out tests that the pull request's own authors added (ADR 306). Tests that were written
// to judge an author, as all those of a goal, stay protected.
void add_request_work(WorkItem& item, const core::Run& run) {
  constexpr std::size_t kMaxRequestWork = 64;
  if (run.goal || item.checks.is_null() || !orchestration::is_publishing_task(run.definition(), item.task))
    return;
  Value::List all;
  for (std::uint32_t i = 0; i < run.tasks.size() && all.size() < kMaxRequestWork; ++i) {
    const core::Task& task = run.tasks[i];
    const orchestration::Task& definition = run.definition_of(task);
    if (task.state != core::TaskState::kSucceeded || !definition.prompt ||
        orchestration::check_rules_of(definition.checks).write)
      continue;
    if (Value work = tests_added_in(parsed_or_null(task.get().evidence)); !work.is_null())
      all.push_back(std::move(work));
  }
  item.checks.set("request_work", std::move(all));
}

// The task's check as a command that changes nothing.
void make_baseline(WorkItem& item) {
  item.run_command = std::exchange(item.verify, {});
  item.prompt = {};
  item.model_gateway = {};
  item.checks = item.quorum = item.output_schema = item.mcp = {};
  item.goal = {};
  item.artifacts.clear();
  item.workspace.mode = orchestration::to_text(WorkspaceMode::kRead);
}

void set_selection(WorkItem& item, const core::Run& run, const core::Task& task) {
  const core::pb::Selection& selection = *task.get().selection;
  set_agent(item, core::agent_need(run, task));
  if (core::runs_baseline(task)) return make_baseline(item);
  if (selection.stage() != core::pb::Selection::CHOSEN || selection.choices().empty()) return;
  const core::pb::Choice& choice = *selection.choices().rbegin();
  if (choice.has_contract()) item.model_gateway = {};  // its models are in its price
  if (choice.starters() < 2) return;
  orchestration::CheckRules rules = orchestration::check_rules_of(item.checks);
  rules.protect = rules.protect && !item.checks.is_null();
  for (const core::pb::Considered& agent : choice.agents()) {
    if (rules.race.size() < choice.starters()) rules.race.push_back(agent.agent());
  }
  item.checks = orchestration::check_rules_value(rules);
}

}  // namespace

Status fill_work_item(WorkItem& item, const core::Run& run, const core::Lease& lease,
                      const ModelAccess* models, std::span<const Cow<core::Run>> ancestors) {
  const core::Task& task = run.tasks[lease.task];
  const orchestration::Task& definition = run.definition_of(task);
  UntrustedFlow flow(run, task, ancestors);
  EZ_TRY(set_texts(item, run, task, flow, definition));
  if (definition.merges && !lease.merge) item.verify = {};  // there is nothing to check before the merge
  item.run = to_text(run.id);
  item.task = lease.task_key;
  item.attempt = lease.attempt;
  item.fence = lease.fence;
  item.traceparent = traceparent_text(core::lease_context(
      core::task_context(core::run_context(run), lease.task_key), lease.attempt, lease.merge));
  item.kind = lease.merge ? protocol::WorkKind::kMerge : protocol::WorkKind::kExecute;
  item.namespace_name = run.workflow->namespace_name;
  item.workflow = run.definition().name;
  item.job = run.definition().job;
  item.workflow_version = run.workflow->version;
  item.heartbeat_ms = lease.heartbeat_ms;
  item.start_to_close_ms = core::lease_limit_ms(run, task, lease.merge);
  if (lease.reserve_microusd >= 0) item.budget_microusd = lease.reserve_microusd;
  const bool asks_models =
      !lease.merge || (definition.resolver != nullptr && definition.resolver->agent.type != "exec");
  if (models != nullptr && asks_models) {
    item.model_gateway.url = models->url;
    item.model_gateway.key = models->key;
  }
  for (const orchestration::SecretNeed& need : definition.secrets)
    item.secrets.push_back({need.name, need.variable, need.as_file});
  const bool has_secrets =
      !item.secrets.empty() || !orchestration::setup_secrets_of(definition.environment.get()).empty();
  if (models != nullptr && has_secrets) item.secrets_key = models->key;
  set_agent(item, task.get().named_agent.empty() ? definition.agent : core::agent_need(run, task));
  item.output_schema = definition.output_schema;
  if (auto rules = orchestration::rules_in_force(definition)) {
    rules->test = task.get().approved_test;
    if (rules->write && !rules->test.empty()) {
      // Who was chosen to write it stays on record.
      const auto earlier = parse_json(task.get().evidence);
      if (earlier.ok()) rules->write->agent = earlier->string_or("test_writer", "");
    }
    item.checks = orchestration::check_rules_value(*rules);
    if (!lease.merge && !rules->scenarios.empty()) item.verify = orchestration::without_replay(item.verify);
  } else if (lease.merge) {
    item.checks = definition.checks;  // what `protect` frees, it frees for the resolver too
  }
  item.mcp = definition.mcp;
  item.quorum = definition.quorum;
  item.overlap = definition.overlap;
  item.instructions = definition.instructions;
  if (definition.prompt && !lease.merge) set_conversation(item, task, definition);
  if (definition.prompt && !lease.merge && task.instance != core::kNoInstance)
    mark_shared_prompt(item, run, task, flow);
  set_agent_network(item.conversation, run, task);
  if (core::is_each_job(run)) {
    item.conversation.set("list_form", core::list_form_of(run));
    if (run.head.empty()) item.conversation.set("lacks_branch", true);
  }
  if (definition.prompt || !definition.quorum.is_null() || !definition.checks.is_null()) {
    // Agents are shown the task's data beside their prompt.
    if (Value derived = flow.derived_data(); !derived.is_null())
      item.conversation.set("untrusted", std::move(derived));
  }
  add_dependencies(item, run, definition);
  EZ_TRY(add_goal(item, run, lease, flow));
  if (!lease.merge) add_left_out_edits(item, run, task);
  add_messages(item, run, task);
  set_workspace(item, run, lease, definition.workspace);
  set_repositories(item, run.definition(), definition);
  if (models != nullptr && definition.workspace != WorkspaceMode::kNone) item.workspace.key = models->key;
  if (definition.environment != nullptr) item.environment = *definition.environment;
  item.sandbox = sandbox_of(definition.sandbox);
  if (lease.merge) EZ_TRY(set_merge(item, run, task, flow, definition));
  item.inputs = run.inputs;
  if (task.instance != core::kNoInstance) {
    item.item = core::item_of(run, task);
    item.index = std::int64_t{task.instance};
  }
  // How the last attempt that was made ended. Those that were put off are none.
  if (!lease.merge) item.findings = task.get().findings;
  item.artifacts = definition.artifacts;
  item.files.reserve(run.workflow->files.size());
  for (const core::ShippedFile& file : run.workflow->files)
    item.files.push_back({file.path, file.sha256, file.mode});
  const bool leased = lease.fence.valid();  // check_item() has no lease
  const bool repairs = leased && !task.rechecks && core::is_repairing(run, task);
  if (repairs) EZ_TRY(add_broken_checks(item, run, task));
  if (lease.merge || task.rechecks || repairs) {
    if (Value terms = core::test_terms(task); !terms.is_null())
      item.checks.set("test_terms", std::move(terms));
  }
  if (leased && task.rechecks) return make_final_check(item, run, task, flow);
  if (task.get().selection) set_selection(item, run, task);
  if (run.definition().gate && !lease.merge && !item.checks.is_null()) {
    item.checks.set("gated", true);
    const bool checks_own_item = task.instance != core::kNoInstance && definition.verify;
    if (definition.prompt && !checks_own_item) show_gate(item, run, lease.task, flow);
  }
  // Only `ez apply` takes such work further, and it checks the tree that it lands (ADR 332).
  if (item.job.is_own_change() && definition.prompt && !item.checks.is_null() && !definition.for_each &&
      run.workflow->authors.size() == 1 && run.definition().publish.is_null() &&
      orchestration::find_label(run.get_labels(), orchestration::kOwnCheckLabel) == nullptr)
    item.checks.set("shares_with", run.principal);
  if (lease.merge) return add_gate(item, run, flow);
  add_request_work(item, run);
  add_earlier_work(item, run, task);
  return {};
}

std::string merge_message(const core::Run& run, const core::Task& task) {
  return "Merge " + run.key_of(task) + " of run " + to_text(run.id) + ": " + run.definition_of(task).name;
}

Result<WorkItem> check_item(const core::Run& run, std::uint32_t index,
                            std::span<const Cow<core::Run>> ancestors) {
  const core::Task& task = run.tasks[index];
  core::Lease lease;
  lease.run = run.id;
  lease.task = index;
  lease.attempt = task.attempt;
  lease.merge = true;
  lease.task_key = run.key_of(task);
  WorkItem item;
  EZ_TRY(fill_work_item(item, run, lease, nullptr, ancestors));
  return item;
}

}  // namespace ez::engine
