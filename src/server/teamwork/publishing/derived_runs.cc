#include "teamwork/publishing/derived_runs.h"

#include <algorithm>

#include "base/future.h"
#include "base/json.h"
#include "core/stored_workflow.h"
#include "core/subscription.h"
#include "engine/engine.h"
#include "engine/resume.h"
#include "orchestration/file/parse.h"
#include "orchestration/issue_labels.h"
#include "orchestration/own_workflows.h"
#include "security/sealed_input.h"
#include "storage/history.h"

namespace ez::teamwork {
namespace {

// `origin`: of the run that the command starts.
Result<core::Reply> engine_reply(const Ports& ports, core::pb::Command command, RunId origin = {}) {
  const auto ask = [&](auto done) {
    ports.engine.propose(std::move(command), [&ports, origin, done](Result<core::Reply> made) {
      if (origin.valid() && made.ok() && made->created && ports.on_derived_run)
        ports.on_derived_run(origin, made->run);
      done(std::move(made));
    });
  };
  EZ_ASSIGN(core::Reply reply, future_of<core::Reply>(ask).get());
  if (reply.error) return *reply.error;
  return reply;
}

// With the files that were shipped for `run`. An equal version is used again.
Result<std::uint32_t> derived_version(const Ports& ports, const core::Run& run,
                                      const orchestration::Workflow& workflow) {
  const core::WorkflowVersion& origin = *run.workflow;
  core::pb::Command command;
  core::pb::RegisterWorkflow& registered = *command.mutable_register_workflow();
  registered.set_namespace_(origin.namespace_name);
  registered.set_canonical(orchestration::to_canonical(workflow));
  registered.set_source("# The server derived this workflow from " + run.definition().name + ".\n");
  for (const auto& file : origin.files) {
    core::pb::ShippedFile& shipped = *registered.add_files();
    shipped.set_path(file.path);
    shipped.set_sha256(file.sha256);
    shipped.set_mode(file.mode);
  }
  const auto ask = [&](auto done) {
    ports.engine.read([&, done](const core::State& state) {
      done(core::equal_version(core::versions_of(state, origin.namespace_name, workflow.name), registered));
    });
  };
  EZ_ASSIGN(const std::uint32_t version, future_of<std::uint32_t>(ask).get());
  if (version != 0) return version;
  EZ_ASSIGN(const core::Reply reply, engine_reply(ports, std::move(command)));
  return reply.version;
}

void label_start(core::pb::StartRun& start, std::string_view name, const std::string& value) {
  core::pb::Label& label = *start.add_labels();
  label.set_name(std::string(name));
  label.set_value(value);
}

void label_origin(core::pb::StartRun& start, const core::Run& run) {
  const std::string* origin = orchestration::find_label(run.get_labels(), orchestration::kDerivedFromLabel);
  const bool is_derived = origin != nullptr && orchestration::is_derived_workflow(run.definition().name);
  label_start(start, orchestration::kDerivedFromLabel, is_derived ? *origin : run.definition().name);
}

Result<RunId> start_derived(const Ports& ports, const core::Run& run, core::pb::StartRun start,
                            const std::string& key) {
  start.set_from_issue(core::requester_of(run).from_issue);
  if (start.principal() == run.principal) start.set_client(run.client);
  start.set_idempotency_key("ez/" + to_text(run.id) + "/" + key);
  core::pb::Command command;
  *command.mutable_start_run() = std::move(start);
  EZ_ASSIGN(const core::Reply reply, engine_reply(ports, std::move(command), run.id));
  return reply.run;
}

core::pb::StartRun continuation_of(const core::Run& run, const std::string& principal) {
  core::pb::StartRun start = engine::continue_command(run);
  start.set_principal(principal);
  // Zero would mean the workflow's whole budget.
  if (run.budget_microusd != 0)
    start.mutable_terms()->set_budget_microusd(
        std::max<std::int64_t>(1, run.budget_microusd - run.cost_microusd - run.subscription_microusd));
  return start;
}

// It opens only for the workflow that it was sealed for.
bool is_sealed_input(const core::Run& run, const orchestration::Input& input) {
  return run.inputs.string_or(input.name, "").starts_with(security::kSealedInputPrefix);
}

}  // namespace

Result<RunId> start_check_run(const Ports& ports, const core::Run& run,
                              std::vector<orchestration::Task> tasks, const std::string& commit,
                              const Value& texts, const std::string& title, const std::string& key) {
  orchestration::Workflow workflow;
  workflow.name = orchestration::kCheckWorkflow;
  workflow.description = "Checks a commit of a pull request";
  workflow.namespace_name = run.workflow->namespace_name;
  EZ_ASSIGN(workflow.repository, Template::parse(Template::escape(run.repository)));
  workflow.repositories = run.definition().repositories;
  workflow.files = run.definition().files;
  workflow.priority = run.priority;
  workflow.tasks = std::move(tasks);
  Value inputs = texts;
  for (const auto& text : texts.as_map()) {
    orchestration::Input& input = workflow.inputs.emplace_back();
    input.name = text.first;
    input.type = orchestration::InputType::kString;
  }
  for (const orchestration::Input& input : run.definition().inputs) {
    if (is_sealed_input(run, input) || texts.find(input.name) != nullptr) continue;
    workflow.inputs.push_back(input);
    inputs.set(input.name, member_at(run.inputs, input.name));
  }
  EZ_ASSIGN(const std::uint32_t version, derived_version(ports, run, workflow));
  core::pb::StartRun start;
  start.set_namespace_(workflow.namespace_name);
  start.set_workflow(workflow.name);
  start.set_version(version);
  start.set_inputs(to_json(inputs));
  start.set_principal(run.principal);
  start.set_resume_base(commit);
  start.set_start_commit(commit);
  label_start(start, orchestration::kIssueTitleLabel, title);
  label_origin(start, run);
  return start_derived(ports, run, std::move(start), key + "/" + std::to_string(version));
}

Result<RunId> start_follow_up(const Ports& ports, const core::Run& run, Value rules, const Value& record,
                              const std::string& principal) {
  orchestration::Workflow workflow = run.definition();
  const auto is_reserved = [](const auto& task) {
    return task.id.starts_with(orchestration::kPublishingPrefix);
  };
  if (run.state != core::RunState::kSucceeded || run.goal || rules.bool_or("stacked", false) ||
      std::ranges::any_of(workflow.tasks, is_reserved) ||
      std::ranges::any_of(workflow.inputs, [&](const auto& input) { return is_sealed_input(run, input); }))
    return RunId();
  workflow.deadline_ms = 0;
  workflow.concurrency.reset();
  rules.set("for_ms", orchestration::kUsualFollowingMs);
  workflow.publish = std::move(rules);
  orchestration::add_publishing_tasks(workflow, {});
  workflow.name = orchestration::kFollowWorkflow;
  if (!workflow.find_task(orchestration::review_task(1))) return RunId();
  EZ_ASSIGN(const std::uint32_t version, derived_version(ports, run, workflow));
  core::pb::StartRun start = continuation_of(run, principal);
  start.set_workflow(workflow.name);
  start.set_version(version);
  start.mutable_terms()->set_deadline_ms(0);
  label_origin(start, run);
  label_start(start, orchestration::kFollowsLabel, to_text(run.id));
  for (const orchestration::Task& task : workflow.tasks) {
    const bool opens = task.id == orchestration::kOpenTask;
    if (!opens && !task.id.starts_with(orchestration::kCheckTaskPrefix)) continue;
    core::pb::SeedTask& seed = *start.add_seeds();
    seed.set_task(task.id);
    seed.set_state(
        static_cast<std::uint32_t>(opens ? core::TaskState::kSucceeded : core::TaskState::kSkipped));
    if (opens) seed.set_output(to_json(record));
  }
  return start_derived(ports, run, std::move(start), "follow");
}

Status resume_following(const Ports& ports, const core::Run& run) {
  EZ_ASSIGN(const RunId successor, successor_of(ports, run.id));
  if (!successor.valid()) EZ_TRY(start_derived(ports, run, continuation_of(run, run.principal), "reopened"));
  return {};
}

Result<RunId> successor_of(const Ports& ports, RunId run) {
  const auto ask = [&](auto done) {
    ports.engine.read([run, done](const core::State& state) {
      RunId found;
      state.each_run([&](const Cow<core::Run>& each) {
        const std::string* follows =
            orchestration::find_label(each->get_labels(), orchestration::kFollowsLabel);
        if ((each->resumed_from == run || (follows != nullptr && *follows == to_text(run))) &&
            !core::is_terminal(each->state) && !each->definition().publish.is_null())
          found = each->id;
        return !found.valid();
      });
      done(found);
    });
  };
  return future_of<RunId>(ask).get();
}

Result<RunId> last_follower_of(const Ports& ports, const core::Run& run) {
  EZ_ASSIGN(const RunId live, successor_of(ports, run.id));
  if (live.valid()) return live;
  storage::HistoryFilter followers;
  followers.namespace_name = run.workflow->namespace_name;
  followers.labels.emplace_back(orchestration::kFollowsLabel, to_text(run.id));
  EZ_ASSIGN(const storage::HistoryPage ended, ports.engine.history().list(followers, 1, ""));
  return ended.rows.empty() ? RunId() : ended.rows.front().id;
}

Status cancel_as_publisher(const Ports& ports, RunId run, const std::string& comment) {
  core::pb::Command command;
  core::pb::ControlRun& cancel = *command.mutable_control_run();
  cancel.set_run(run.value);
  cancel.set_action(core::pb::ControlRun::CANCEL);
  cancel.set_principal(std::string(orchestration::kPublisher));
  cancel.set_comment(comment);
  return ports.propose(std::move(command));
}

}  // namespace ez::teamwork
