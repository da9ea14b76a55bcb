// The canonical form: format 1, compact JSON. Settings that many tasks share (agents, retries, timeouts,
// sandboxes) stand once in a table and tasks name them by index; dependencies are indexes of tasks.
// docs/formats/workflow.md lists the members.
#include <algorithm>

#include "base/json.h"
#include "config/text.h"
#include "orchestration/compensation.h"
#include "orchestration/dag.h"
#include "orchestration/file/canonical_io.h"
#include "orchestration/file/implied_job.h"
#include "orchestration/file/parse.h"
#include "orchestration/file/schema.h"
#include "orchestration/resolver.h"

namespace ez::orchestration {
namespace {

constexpr std::int64_t kFormat = 1;

// `T` is const where it is written. One line for each member, in the order in which they are written.

template <typename Io, typename T>
void describe_concurrency(Io& io, T& concurrency) {
  io.source("key", concurrency.key);
  io.number("limit", concurrency.limit, UINT32_MAX);
  io.word_if_set("when_full", concurrency.when_full, WhenFull::kReject, WhenFull::kWait);
}

template <typename Io, typename T>
void describe_rate(Io& io, T& rate) {
  io.source("key", rate.key);
  io.number("limit", rate.limit, 1'000'000);
  io.number("per_ms", rate.per_ms, config::kMaxDurationMs);
  if constexpr (Io::kReads) {
    if (rate.limit == 0) io.fail("limit");
  }
}

template <typename Io, typename T>
void describe_wait(Io& io, T& wait) {
  io.number_if_set("for_ms", wait.for_ms, config::kMaxDurationMs);
  io.source("until", wait.until);
  io.text_if_set("signal", wait.signal);
  io.number_if_set("timeout_ms", wait.timeout_ms, config::kMaxDurationMs);
  if constexpr (Io::kReads) {
    if ((wait.for_ms > 0) + wait.until.has_value() + config::is_name(wait.signal) != 1) io.fail("wait");
  }
}

template <typename Io, typename T>
void describe_sub_workflow(Io& io, T& workflow) {
  io.text("name", workflow.name);
  io.number("version", workflow.version, UINT32_MAX);
  io.named("inputs", workflow.inputs);
  if constexpr (Io::kReads) {
    if (!config::is_name(workflow.name)) io.fail("workflow");
  }
}

template <typename Io>
void describe_setting(Io& io,
                      auto& value) requires std::is_same_v<std::remove_cvref_t<decltype(value)>, AgentNeed> {
  io.text("type", value.type);
  io.texts("capabilities", value.capabilities);
  io.texts_if_set("models", value.models);
  io.text_if_set("model", value.model);
  io.texts_if_set("choices", value.choices);
  io.number_if_set("max_turns", value.max_turns, UINT32_MAX);
  io.number_if_set("max_tokens", value.max_tokens, UINT32_MAX);
}

template <typename Io>
void describe_setting(Io& io,
                      auto& value) requires std::is_same_v<std::remove_cvref_t<decltype(value)>, Retry> {
  io.number("max_attempts", value.max_attempts, UINT32_MAX);
  io.number("backoff_ms", value.backoff_ms, config::kMaxDurationMs);
  io.number("max_backoff_ms", value.max_backoff_ms, config::kMaxDurationMs);
  io.number("multiplier_permille", value.multiplier_permille, UINT32_MAX);
  io.number("jitter_permille", value.jitter_permille, UINT32_MAX);
  io.word_if_set("lost", value.lost, WhenLost::kFail, WhenLost::kByAttempts);
}

template <typename Io>
void describe_setting(Io& io,
                      auto& value) requires std::is_same_v<std::remove_cvref_t<decltype(value)>, Timeouts> {
  io.number("schedule_to_start_ms", value.schedule_to_start_ms, config::kMaxDurationMs);
  io.number("start_to_close_ms", value.start_to_close_ms, config::kMaxDurationMs);
  io.number("schedule_to_close_ms", value.schedule_to_close_ms, config::kMaxDurationMs);
  io.number("heartbeat_ms", value.heartbeat_ms, config::kMaxDurationMs);
}

template <typename Io>
void describe_setting(Io& io,
                      auto& value) requires std::is_same_v<std::remove_cvref_t<decltype(value)>, Sandbox> {
  io.flag("network", value.network);
  io.texts_if_set("hosts", value.hosts);
  io.flag_if_set("shared_ports", value.shared_ports);
  io.number("memory_mb", value.memory_mb, UINT32_MAX);
  io.number("processes", value.processes, UINT32_MAX);
  io.number("output_mb", value.output_mb, UINT32_MAX);
  io.number("disk_mb", value.disk_mb, UINT32_MAX);
  io.number("cpu_s", value.cpu_s, UINT32_MAX);
}

// The settings that tasks share, while a form is written.
struct WrittenTables {
  SettingsTable agents, retries, timeouts, sandboxes, resolvers, environments;
};
// The same while one is read.
struct ReadTables {
  std::vector<AgentNeed> agents;
  std::vector<Retry> retries;
  std::vector<Timeouts> timeouts;
  std::vector<Sandbox> sandboxes;
  std::vector<std::shared_ptr<const Resolver>> resolvers;
  std::vector<std::shared_ptr<const Value>> environments = {};
};
// Each setting in its place: the form of one task alone.
struct InPlace {
  struct {
  } agents, retries, timeouts, sandboxes, resolvers, environments;
};

template <typename T>
std::string setting_text(const T& value) {
  std::string out;
  {
    CanonicalWriter writer(out);
    describe_setting(writer, value);
  }
  return out;
}
std::string setting_text(const std::shared_ptr<const Value>& value) { return to_json(*value); }
std::string setting_text(const std::shared_ptr<const Resolver>& resolver) { return resolver_text(*resolver); }

template <typename T>
void setting(CanonicalWriter& io, std::string_view name, const T& value, SettingsTable& table) {
  io.number(name, table.index_of(setting_text(value)), 0);
}
template <typename T>
void setting(CanonicalReader& io, std::string_view name, T& value, const std::vector<T>& table) {
  std::size_t index = 0;
  io.number(name, index, INT64_MAX);
  if (index < table.size()) {
    value = table[index];
  } else {
    io.fail(name);
  }
}
template <typename T, typename Table>
void setting(CanonicalWriter& io, std::string_view name, const T& value, Table&) {
  io.key(name) += setting_text(value);
}

void describe_dependencies(CanonicalWriter& io, const Task& task) {
  io.list("dependencies", task.dependencies, [&](std::uint32_t index) { io.append(std::to_string(index)); });
}
void describe_dependencies(CanonicalReader& io, Task& task) {
  for (const Value& index : io.list("dependencies")) {
    if (index.is_int() && index.as_int() >= 0 && index.as_int() < static_cast<std::int64_t>(kMaxTasks)) {
      task.dependencies.push_back(static_cast<std::uint32_t>(index.as_int()));
    } else {
      io.fail("dependencies");
    }
  }
}

template <typename Io, typename T, typename Tables>
void describe_task(Io& io, T& task, Tables& tables) {
  io.text("id", task.id);
  io.text("name", task.name);
  describe_dependencies(io, task);
  io.source("when", task.when);
  io.source("for_each", task.for_each);
  io.number("max_parallel", task.max_parallel, static_cast<std::int64_t>(kMaxForEach));
  setting(io, "agent", task.agent, tables.agents);
  io.flag_if_set("automatic", task.automatic);
  io.number_if_set("worth_microusd", task.worth_microusd, config::kMaxMoneyMicrousd);
  io.number_if_set("race", task.race, kMaxRacers);
  io.number_if_set("auction_ms", task.auction_ms, config::kMaxDurationMs);
  io.number_if_set("penalty_permille", task.penalty_permille, 1'000);
  io.value_if_set("quorum", task.quorum);
  io.text_if_set("overlap", task.overlap);
  io.source("run", task.run);
  io.source("prompt", task.prompt);
  io.named("env", task.env);
  io.source("verify", task.verify);
  io.texts_if_set("supersedes", task.supersedes);
  io.source("merges", task.merges);
  io.word("workspace", task.workspace, WorkspaceMode::kWrite);
  io.texts_if_set("repositories", task.repositories);
  io.texts("artifacts", task.artifacts);
  io.object_if_set("concurrency", task.concurrency,
                   [](auto& inner, auto& value) { describe_concurrency(inner, value); });
  io.object_if_set("rate", task.rate, [](auto& inner, auto& value) { describe_rate(inner, value); });
  setting(io, "retry", task.retry, tables.retries);
  setting(io, "timeout", task.timeout, tables.timeouts);
  io.word("on_failure", task.on_failure, OnFailure::kRollback);
  io.flag("checkpoint", task.checkpoint);
  io.text_if_set("knowledge", task.knowledge);
  io.word_if_set("priority", task.priority, Priority::kDeferred);
  setting(io, "sandbox", task.sandbox, tables.sandboxes);
  bool has_environment = task.environment != nullptr;
  if constexpr (Io::kReads) has_environment = io.find("environment") != nullptr;
  if (has_environment) setting(io, "environment", task.environment, tables.environments);
  io.object_if_set("approval", task.approval, [](auto& inner, auto& value) {
    inner.text("role", value.role);
    inner.source("message", value.message);
  });
  io.number_if_set("budget_microusd", task.budget_microusd, config::kMaxMoneyMicrousd);
  io.object_if_set("workflow", task.workflow,
                   [](auto& inner, auto& value) { describe_sub_workflow(inner, value); });
  io.object_if_set("wait", task.wait, [](auto& inner, auto& value) { describe_wait(inner, value); });
  io.value_if_set("output_schema", task.output_schema);
  io.value_if_set("checks", task.checks);
  io.value_if_set("mcp", task.mcp);
  io.value_if_set("conversation", task.conversation);
  io.value_if_set("instructions", task.instructions);
  io.number_if_set("compensate", task.compensate, static_cast<std::int64_t>(kMaxTasks));
  bool has_secrets = !task.secrets.empty();
  if constexpr (Io::kReads) has_secrets = io.find("secrets") != nullptr;
  if (has_secrets) {
    io.objects("secrets", task.secrets, [](auto& inner, auto& need) {
      inner.text("name", need.name);
      inner.text("env", need.variable);
      inner.flag_if_set("file", need.as_file);
    });
  }
  bool has_resolver = task.resolver != nullptr;
  if constexpr (Io::kReads) has_resolver = io.find("resolver") != nullptr;
  if (has_resolver) setting(io, "resolver", task.resolver, tables.resolvers);
  const auto plain_text = [&](std::string_view key) {
    std::string text(task.texts.string_or(key, ""));
    io.text_if_set(key, text);
    if constexpr (Io::kReads) {
      if (!text.empty()) task.texts.set(key, std::move(text));
    }
  };
  for (const PlainText& declared : plain_texts()) plain_text(declared.key);
  plain_text(kConflictsKey);
}

// Whatever stands before the tasks.
template <typename Io, typename T>
void describe_head(Io& io, T& workflow) {
  io.text("name", workflow.name);
  io.text("description", workflow.description);
  io.text("namespace", workflow.namespace_name);
  io.objects("inputs", workflow.inputs, [](auto& inner, auto& input) {
    inner.text("name", input.name);
    inner.word("type", input.type, InputType::kGit);
    inner.text("description", input.description);
    inner.value_if_set("default", input.fallback);
  });
  io.source("repository", workflow.repository);
  io.texts_if_set("repositories", workflow.repositories);
  io.source("branch", workflow.branch);
  io.source("base", workflow.base);
  io.source("gate", workflow.gate);
  io.text("files", workflow.files);
  io.word("priority", workflow.priority, Priority::kDeferred);
  io.flag_if_set("optimizer", workflow.optimizer);
  io.number("budget_microusd", workflow.budget_microusd, config::kMaxMoneyMicrousd);
  io.number("deadline_ms", workflow.deadline_ms, config::kMaxDurationMs);
  io.number_if_set("warn_permille", workflow.warn_permille, 1'000, Workflow().warn_permille);
  io.word_if_set("when_exceeded", workflow.when_exceeded, WhenExceeded::kFail, WhenExceeded::kPause);
  io.object_if_set("retention", workflow.retention, [](auto& inner, auto& value) {
    inner.number("days", value.days, kMaxRetainDays);
    inner.number("runs", value.runs, kMaxRetainRuns);
  });
  io.object_if_set("concurrency", workflow.concurrency,
                   [](auto& inner, auto& value) { describe_concurrency(inner, value); });
  // Left out where the rest says the same, so that registered versions keep their bytes.
  Value job = workflow.job == implied_job(workflow) ? Value() : job_record_value(workflow.job);
  io.value_if_set("job", job);
  if constexpr (Io::kReads) workflow.job = read_job_record(job, workflow.name);
  io.value_if_set("publish", workflow.publish);
  io.value_if_set("goal", workflow.goal);
  io.named_if_set("outputs", workflow.outputs);
  io.named_if_set("queries", workflow.queries);
}

template <typename T>
std::vector<T> read_table(CanonicalReader& io, std::string_view name) {
  std::vector<T> out;
  io.objects(name, out, [](auto& inner, auto& value) { describe_setting(inner, value); });
  return out;
}

ReadTables read_tables(CanonicalReader& io) {
  ReadTables tables{read_table<AgentNeed>(io, "agents"),
                    read_table<Retry>(io, "retries"),
                    read_table<Timeouts>(io, "timeouts"),
                    read_table<Sandbox>(io, "sandboxes"),
                    {}};
  if (io.find("environments") != nullptr) {
    for (const Value& item : io.list("environments"))
      tables.environments.push_back(std::make_shared<const Value>(item));
  }
  if (io.find("resolvers") == nullptr) return tables;
  for (const Value& item : io.list("resolvers")) {
    tables.resolvers.push_back(parse_resolver(item));
    if (tables.resolvers.back() == nullptr) io.fail("resolvers");
  }
  return tables;
}

void read_labels(CanonicalReader& io, Workflow& workflow) {
  const Value* labels = io.find("labels");
  if (labels == nullptr || !labels->is_map()) return;
  for (const auto& [name, text] : labels->as_map()) {
    auto parsed = Template::parse(text.is_string() ? text.as_string() : std::string());
    if (!text.is_string() || !parsed.ok()) return io.fail("labels");
    workflow.labels.emplace_back(name, std::move(parsed).value());
  }
}

Error wrong(std::string_view member) {
  return Error(Code::WorkflowInvalid,
               "the canonical form of a workflow is damaged or newer: " + std::string(member));
}

// What is computed from what was read; the member that is wrong, or nothing.
std::string link(Workflow& workflow) {
  for (const Task& task : workflow.tasks) {
    for (const std::uint32_t dependency : task.dependencies) {
      if (dependency >= workflow.tasks.size()) return "dependencies";
    }
  }
  for (std::uint32_t i = 0; i < workflow.tasks.size(); ++i) workflow.by_id.push_back(i);
  const auto id_of = [&](std::uint32_t i) -> const std::string& { return workflow.tasks[i].id; };
  std::sort(workflow.by_id.begin(), workflow.by_id.end(),
            [&](std::uint32_t a, std::uint32_t b) { return id_of(a) < id_of(b); });
  for (std::size_t i = 1; i < workflow.by_id.size(); ++i) {
    if (id_of(workflow.by_id[i - 1]) == id_of(workflow.by_id[i])) return "id";
  }
  if (topological_order(workflow.tasks).size() != workflow.tasks.size()) return "dependencies";
  if (!link_compensations(workflow).empty()) return "compensate";
  if (!workflow.goal.is_null() && !workflow.tasks[0].prompt) return "goal";
  link_tasks(workflow.tasks);
  return "";
}

}  // namespace

std::string to_canonical(const Workflow& workflow) {
  std::string out;
  {
    CanonicalWriter io(out);
    io.number("format", kFormat, kFormat);
    describe_head(io, workflow);
    if (!workflow.labels.empty()) {
      CanonicalWriter labels(io.key("labels"));
      for (const auto& [name, value] : workflow.labels) labels.source(name, value);
    }
    WrittenTables tables;
    io.objects("tasks", workflow.tasks,
               [&](CanonicalWriter& inner, const Task& task) { describe_task(inner, task, tables); });
    const auto write = [&](std::string_view name, const SettingsTable& table) {
      io.list(name, table.texts(), [&](const std::string& text) { io.append(text); });
    };
    write("agents", tables.agents);
    write("retries", tables.retries);
    write("timeouts", tables.timeouts);
    write("sandboxes", tables.sandboxes);
    if (!tables.environments.texts().empty()) write("environments", tables.environments);
    if (!tables.resolvers.texts().empty()) write("resolvers", tables.resolvers);
  }
  return out;
}

std::string to_canonical(const Task& task) {
  std::string out;
  {
    CanonicalWriter io(out);
    InPlace tables;
    describe_task(io, task, tables);
  }
  return out;
}

Result<std::shared_ptr<const Workflow>> from_canonical(std::string_view canonical) {
  JsonLimits limits;
  limits.max_bytes = 2 * kMaxCanonicalBytes;
  limits.max_values = 4'000'000;
  const Result<Value> root = parse_json(canonical, limits);
  if (!root.ok()) return root.error().in("the canonical form of a workflow");
  if (!root->is_map()) return wrong("the document");
  if (root->int_or("format", 0) != kFormat) return wrong("format");
  auto workflow = std::make_shared<Workflow>();
  std::string problem;
  CanonicalReader io(*root, problem);
  describe_head(io, *workflow);
  read_labels(io, *workflow);
  const ReadTables tables = read_tables(io);
  const Value::List& items = io.list("tasks");
  if (items.empty() || items.size() > kMaxTasks) io.fail("tasks");
  workflow->tasks.reserve(std::min(items.size(), kMaxTasks));
  for (const Value& item : items) {
    if (!problem.empty()) break;
    CanonicalReader inner(item, problem);
    Task& task = workflow->tasks.emplace_back();
    describe_task(inner, task, tables);
    if (!config::is_name(task.id)) inner.fail("id");
  }
  if (!config::is_name(workflow->name) || !config::is_name(workflow->namespace_name)) io.fail("name");
  if (problem.empty()) problem = link(*workflow);
  if (!problem.empty()) return wrong(problem);
  if (workflow->job.kind == JobKind::kNone) workflow->job = implied_job(*workflow);
  return std::shared_ptr<const Workflow>(std::move(workflow));
}

}  // namespace ez::orchestration
