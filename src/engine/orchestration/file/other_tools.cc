#include "orchestration/file/other_tools.h"

#include <algorithm>
#include <initializer_list>
#include <vector>

namespace ez::orchestration {
namespace {

struct Entry {
  std::string_view place;
  std::vector<std::string_view> words;
  OtherWord meant;
};

const std::vector<Entry>& entries() {
  static const std::vector<Entry> all{
      {"a task",
       {"needs", "need", "depends", "depends_on", "depends-on", "dependsOn", "dependency", "after",
        "requires", "require", "upstream", "deps"},
       {"`dependencies`", "Write `dependencies: [build, test]`."}},
      {"a task",
       {"if", "condition", "only_if", "unless", "only", "rules"},
       {"`when`", "Write `when: ${{ tasks.build.output.changed }}`."}},
      {"a task",
       {"steps", "script", "scripts", "command", "commands", "cmd", "shell", "bash", "sh", "exec", "args"},
       {"`run`", "Write `run: make test`, or `run: |` and the script below it: one task is one script."}},
      {"a task",
       {"instructions", "instruction", "goal", "task", "description", "message", "ask"},
       {"`prompt`", "Write `prompt: Fix the failing test.`, with an `agent` that is a model."}},
      {"a task",
       {"checks", "test", "tests", "validate", "validation", "verification", "assert"},
       {"`verify`", "Write `verify: make test`: the task is done only when that passes."}},
      {"a task",
       {"matrix", "strategy", "foreach", "for-each", "forEach", "each", "loop", "with_items", "items", "map"},
       {"`for_each`", "Write `for_each: ${{ [\"18\", \"20\"] }}`; `${{ item }}` is the one at hand."}},
      {"a task",
       {"parallel", "parallelism", "max-parallel", "max_concurrency"},
       {"`max_parallel`", "Write `max_parallel: 4` beside `for_each`."}},
      {"a task",
       {"variables", "vars", "with", "inputs"},
       {"`env`", "Write `env: {NODE_ENV: test}`; the script reads \"$NODE_ENV\"."}},
      {"a task",
       {"retries", "retry_count", "attempts", "max_attempts", "max_retries"},
       {"`retry`", "Write `retry: {max_attempts: 3}`."}},
      {"a task",
       {"timeout-minutes", "timeout_minutes", "timeout_seconds", "deadline", "activeDeadlineSeconds"},
       {"`timeout`", "Write `timeout: {start_to_close: 10m}`."}},
      {"a task",
       {"continue-on-error", "continue_on_error", "allow_failure", "ignore_errors", "on_error", "on-failure"},
       {"`on_failure`", "Write `on_failure: continue`; there are pause, fail, continue and rollback."}},
      {"a task",
       {"network", "memory", "cpus", "resources"},
       {"in `sandbox`", "Write `sandbox: {network: true}`."}},
      {"a task",
       {"model", "type", "runs-on", "runs_on", "tags", "labels"},
       {"`agent`", "Write `agent: {type: claude}`."}},
      {"a task", {"cost_usd", "max_cost"}, {"in `budget`", "Write `budget: {cost_usd: 2}`."}},
      {"a task",
       {"approve", "manual", "confirm", "gate"},
       {"`approval`", "Write `approval: {message: Go on?}`."}},
      {"a task", {"sleep", "delay", "pause", "wait_for"}, {"`wait`", "Write `wait: {for: 10m}`."}},
      {"a task",
       {"title", "label", "key"},
       {"`name`", "`id` is what others refer to, `name` what people read."}},
      {"a task", {"files", "produces", "artifact"}, {"`artifacts`", "Write `artifacts: [report.html]`."}},
      {"a task",
       {"output", "outputs", "result", "results", "register"},
       {"nothing",
        "The script writes JSON to the file \"$EZ_OUTPUT\"; others read `${{ tasks.ID.output }}`."}},
      {"a task",
       {"working-directory", "working_directory", "workdir", "workingDir", "cwd", "directory", "dir"},
       {"nothing", "Begin the script with `cd FOLDER`; it starts at the top of the repository."}},
      {"a task",
       {"repository", "repo", "branch"},
       {"a key of the workflow", "Write `repository: ${{ inputs.repo }}` at the top of the file."}},
      {"a task",
       {"image", "container", "services"},
       {"in `environment`", "Write `environment: {image: \"node:22\", services: {postgres: {}}}`."}},
      {"a task",
       {"uses"},
       {"nothing", "A task is a shell script or a prompt; it sees the programs of the machine."}},
      {"a workflow",
       {"steps", "jobs", "stages", "nodes", "pipeline", "templates", "dag", "activities"},
       {"`tasks`", "Write `tasks:` and below it `- id: build`."}},
      {"a workflow",
       {"params", "parameters", "arguments", "args", "input", "variables", "vars"},
       {"`inputs`", "Write `inputs: {depth: {type: int, default: 5}}`."}},
      {"a workflow", {"title", "id", "workflow"}, {"`name`", "Write `name: nightly`."}},
      {"a workflow", {"repo", "git", "source"}, {"`repository`", "Write `repository: ${{ inputs.repo }}`."}},
      {"a workflow",
       {"on", "schedule", "cron", "trigger", "triggers"},
       {"a command", "`ez schedule set` starts runs by the clock, `ez trigger set` when a message comes."}},
      {"a workflow",
       {"env"},
       {"a key of each task", "Write `env: {NODE_ENV: test}` in the task that needs it."}},
      {"a workflow",
       {"retry", "timeout", "sandbox", "agent", "on_failure"},
       {"in `defaults`", "Write `defaults: {timeout: {start_to_close: 1h}}`: it holds for every task."}},
      {"a workflow",
       {"deadline", "cost_usd", "max_cost"},
       {"in `budget`", "Write `budget: {cost_usd: 5, deadline: 2h}`."}},
      {"a workflow",
       {"version", "apiVersion", "schema"},
       {"nothing", "ez numbers the versions of a workflow itself; leave it out."}},
      {"`retry`",
       {"attempts", "max", "count", "times", "limit", "retries", "max_retries"},
       {"`max_attempts`", "Write `retry: {max_attempts: 3}`; the first try counts."}},
      {"`retry`",
       {"delay", "interval", "wait", "initial_interval"},
       {"`backoff`", "Write `retry: {backoff: 5s}`."}},
      {"`timeout`",
       {"run", "total", "minutes", "seconds", "execution", "max"},
       {"`start_to_close`", "Write `timeout: {start_to_close: 10m}`."}},
      {"`sandbox`",
       {"memory", "ram", "mem", "memory_limit"},
       {"`memory_mb`", "Write `sandbox: {memory_mb: 2048}`."}},
      {"`sandbox`", {"disk", "storage"}, {"`disk_mb`", "Write `sandbox: {disk_mb: 4096}`."}},
      {"`sandbox`", {"internet", "net"}, {"`network`", "Write `sandbox: {network: true}`."}},
      {"`budget`",
       {"cost", "usd", "max_cost", "limit", "dollars"},
       {"`cost_usd`", "Write `budget: {cost_usd: 5}`."}},
      {"`budget`", {"time", "timeout", "duration"}, {"`deadline`", "Write `budget: {deadline: 2h}`."}},
      {"an input", {"required"}, {"nothing", "An input without a `default` is required."}},
      {"an input", {"value"}, {"`default`", "Write `depth: {type: int, default: 5}`."}},
  };
  return all;
}

bool has(const config::SourceTree& tree, std::initializer_list<std::string_view> keys) {
  return std::all_of(keys.begin(), keys.end(),
                     [&](std::string_view key) { return tree.find(tree.root(), key).has_value(); });
}

// Whether any value below the top is a map that has one of these keys.
bool any_member_has(const config::SourceTree& tree, std::initializer_list<std::string_view> keys) {
  const config::NodeId root = tree.root();
  for (std::size_t i = 1; i < tree.size(root); i += 2) {
    for (const std::string_view key : keys) {
      if (tree.find(tree.child(root, i), key)) return true;
    }
  }
  return false;
}

}  // namespace

std::optional<OtherWord> find_other_word(std::string_view place, std::string_view word) {
  for (const Entry& entry : entries()) {
    if (entry.place != place) continue;
    if (std::find(entry.words.begin(), entry.words.end(), word) != entry.words.end()) return entry.meant;
  }
  return std::nullopt;
}

bool has_other_word(const config::SourceTree& tree, config::NodeId map, std::string_view place,
                    std::string_view ours) {
  for (std::size_t i = 0; i < tree.size(map); i += 2) {
    const auto word = find_other_word(place, tree.text(tree.child(map, i)));
    if (word && word->ours == ours) return true;
  }
  return false;
}

std::string_view other_file(const config::SourceTree& tree) {
  if (tree.kind(tree.root()) != config::SourceTree::Kind::kMap || has(tree, {"tasks"})) return {};
  if (has(tree, {"apiVersion", "kind"})) {
    const std::string_view api = tree.text(*tree.find(tree.root(), "apiVersion"));
    if (api.starts_with("argoproj.io")) return "a workflow of Argo";
    if (api.starts_with("tekton.dev")) return "a pipeline of Tekton";
    return "a manifest of Kubernetes";
  }
  if (has(tree, {"jobs"}) && (has(tree, {"on"}) || has(tree, {"true"})))
    return "a workflow of GitHub Actions";
  if (has(tree, {"jobs"}) && (has(tree, {"workflows"}) || has(tree, {"orbs"})))
    return "a configuration of CircleCI";
  if (has(tree, {"jobs"})) return "a workflow of GitHub Actions, or of a tool like it";
  if (has(tree, {"runs"}) && !has(tree, {"steps"})) return "an action of GitHub Actions";
  if (has(tree, {"repos"}) && !has(tree, {"name"})) return "a configuration of pre-commit";
  if (has(tree, {"services"}) && !has(tree, {"steps"})) return "a file of Docker Compose";
  if (has(tree, {"pool"}) || (has(tree, {"trigger"}) && has(tree, {"steps"}))) return "a pipeline of Azure";
  if (has(tree, {"pipelines"})) return "a pipeline of Bitbucket";
  if (has(tree, {"language"}) || has(tree, {"before_install"})) return "a configuration of Travis CI";
  if (has(tree, {"kind", "steps"})) return "a pipeline of Drone";
  if (has(tree, {"stages"}) || any_member_has(tree, {"script", "stage"})) return "a pipeline of GitLab";
  if (has(tree, {"steps"}) && !has(tree, {"name"})) return "a pipeline of Buildkite, or of a tool like it";
  if (has(tree, {"scripts", "version"})) return "a package.json";
  return {};
}

}  // namespace ez::orchestration
