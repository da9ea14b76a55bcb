#include "previews/source.h"

#include <algorithm>

#include "base/sha256.h"
#include "http/preview_host.h"
#include "orchestration/file/parse.h"

namespace ez::previews {
namespace {

constexpr std::int64_t kPastLifetimeMs = 60'000;  // the server stops it first

// Of the tasks with a workspace, the one that has merged last; one that declares a product comes first.
const orchestration::Task* model_task(const core::Run& run) {
  const orchestration::Task* best = nullptr;
  std::tuple<bool, bool, std::uint64_t> best_rank;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    const orchestration::Task& definition = run.definition_of(task);
    if (definition.workspace == orchestration::WorkspaceMode::kNone) continue;
    const std::tuple rank{definition.environment && definition.environment->find("product") != nullptr,
                          !task.get().head.empty(), task.done_index};
    if (best != nullptr && rank <= best_rank) continue;
    best = &definition;
    best_rank = rank;
  }
  return best;
}

std::shared_ptr<const Value> without_secrets(const std::shared_ptr<const Value>& environment) {
  if (!environment || !environment->is_map()) return environment;
  Value::Map members = environment->as_map();
  std::erase_if(members, [](const auto& member) { return member.first == "secrets"; });
  return std::make_shared<const Value>(std::move(members));
}

std::string canonical_for(const core::Run& run, const orchestration::Task* model, const Settings& settings) {
  static const std::shared_ptr<const orchestration::Workflow> plain =
      orchestration::parse_workflow(workflow_text()).workflow;
  EZ_CHECK(plain && plain->job.is_preview(), "the workflow of previews is not valid");
  orchestration::Workflow workflow = *plain;
  workflow.namespace_name = run.workflow->namespace_name;
  orchestration::Task& task = workflow.tasks.front();
  if (model != nullptr) {
    task.environment = without_secrets(model->environment);
    task.sandbox = model->sandbox;
    // Those of an agent say what it can do, not what its machine has.
    if (model->agent.type == "exec") task.agent.capabilities = model->agent.capabilities;
  }
  task.sandbox.network = task.sandbox.shared_ports = false;  // a list of hosts stays
  // A job's limit is not in its definition: its worker sets it.
  const bool has_own_limit = !task.environment || task.environment->find("from") == nullptr ||
                             task.sandbox.memory_mb != plain->tasks.front().sandbox.memory_mb;
  const auto most = static_cast<std::uint32_t>(settings.memory_mb);
  task.sandbox.memory_mb = has_own_limit ? std::min(task.sandbox.memory_mb, most) : most;
  task.timeout.start_to_close_ms = settings.lifetime_ms + kPastLifetimeMs;
  return orchestration::to_canonical(workflow);
}

}  // namespace

std::string_view workflow_text() {
  return R"(name: ez-preview
description: Runs a product for a preview. The server registers and starts it.
inputs:
  repository: {type: string}
  run: {type: string}
  workflow: {type: string}
  started_by: {type: string}
repository: ${{ inputs.repository }}
priority: high
retention: {days: 7}
tasks:
  - id: product
    workspace: read
    run: echo "this worker cannot serve previews; upgrade it"; exit 1
    retry: {max_attempts: 1}
    timeout: {schedule_to_start: 10m}
    on_failure: fail
)";
}

Value Source::inputs() const {
  return Value::Map{
      {"repository", repository}, {"run", to_text(run)}, {"workflow", workflow}, {"started_by", started_by}};
}

Result<Source> source_of(const core::Run& run, const std::string& task, const Settings& settings,
                         const FindUnmerged& unmerged) {
  const std::string id = to_text(run.id);
  if (run.repository.empty() || run.definition().job.is_preview())
    return Error(Code::WrongState, id + " has no repository to preview", "Name a run that works on one.");
  Source source{"",
                run.id,
                task,
                "",
                run.workflow->namespace_name,
                run.definition().name,
                run.principal,
                run.repository,
                ""};
  const orchestration::Task* model = nullptr;
  if (task.empty()) {
    source.commit = !run.head.empty() ? run.head : run.resumed_from.valid() ? run.base : "";
    if (source.commit.empty() && !(run.goal && core::is_terminal(run.state)))
      source.commit = run.start_commit;
    model = model_task(run);
  } else {
    const std::uint32_t index = run.find(task);
    if (index == UINT32_MAX) return Error(Code::TaskNotFound, id + " has no task " + task);
    source.commit = run.tasks[index].get().head;
    if (source.commit.empty()) {
      EZ_ASSIGN(source.commit, unmerged(run.tasks[index]));
    }
    model = &run.definition_of(run.tasks[index]);
  }
  if (source.commit.empty()) {
    return Error(Code::WrongState, (task.empty() ? id : id + "/" + task) + " has no commit to preview",
                 "A preview needs a task that has changed files.");
  }
  // With its time: another data directory has the same numbers, and browsers keep what a host has stored.
  const std::string tag = sha256_hex(std::to_string(run.created_ms) + " " + source.commit + " " + task);
  source.name = id + "-" + tag.substr(0, http::kPreviewTagDigits);
  source.canonical = canonical_for(run, model, settings);
  return source;
}

}  // namespace ez::previews
