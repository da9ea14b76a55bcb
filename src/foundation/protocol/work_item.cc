#include "protocol/work_item.h"

#include <algorithm>

#include "protocol/json_reader.h"
#include "protocol/json_writer.h"
#include "protocol/limits.h"

namespace ez::protocol {
namespace {

constexpr std::int64_t kAny = INT64_MAX;
// Keeps the arithmetic in bytes and milliseconds far from overflow.
constexpr std::int64_t kMaxSandbox = 1'000'000'000;
constexpr std::int64_t kMaxTries = 100;

bool is_task_id(std::string_view text) {
  if (text.empty() || text.size() > kMaxTaskKeyBytes || text[0] == '-' || text[0] == '_' || text[0] == '.')
    return false;
  bool dot = false;
  for (const char c : text) {
    if (c == '.') {
      if (dot) return false;
      dot = true;
      continue;
    }
    if ((c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' && c != '_') return false;
  }
  return text.back() != '.';
}

void check_path(JsonReader& reader, std::string_view key, std::string_view path) {
  if (!is_safe_path(path)) reader.fail(key, "must be a relative path without \"..\"");
}

template <typename Io, typename Item>
void describe_agent(Io& io, Item& item) {
  io.text("type", item.agent_type, Unset::kWritten);
  io.text("model", item.agent_model);
  io.number("max_turns", item.max_turns, 0, kAny, Unset::kLeftOut);
  io.number("max_tokens", item.max_tokens, 0, kAny, Unset::kLeftOut);
}

template <typename Io, typename Need>
void describe_resolver(Io& io, Need& need) {
  io.object("agent", true, [&](auto& agent) { describe_agent(agent, need); });
  io.text("run_command", need.run_command);
  io.text("prompt", need.prompt);
  io.number("tries", need.tries, 1, kMaxTries);
  io.number("timeout_ms", need.timeout_ms, 1, kAny);
}

template <typename Io, typename Artifacts>
void describe_artifacts(Io& io, Artifacts& artifacts) {
  io.list("artifacts", artifacts, kMaxListed, [](auto& each, auto& artifact) {
    each.text("name", artifact.name, Unset::kWritten);
    if constexpr (Io::kReads) check_path(each, "name", artifact.name);
    each.need_sha256("sha256", artifact.sha256);
    each.number("size", artifact.size, 0, kAny);
  });
}

template <typename Io, typename Item>
void describe_workspace(Io& io, Item& workspace) {
  const bool has = !workspace.repository.empty();
  const Unset unset = has ? Unset::kWritten : Unset::kLeftOut;
  io.text("mode", workspace.mode, Unset::kWritten);
  io.text("repository", workspace.repository);
  io.text("base", workspace.base, unset);
  io.text("run_branch", workspace.run_branch, unset);
  io.text("branch", workspace.branch, unset);
  io.text("run_head", workspace.run_head, unset);
  io.number("run_created_ms", workspace.run_created_ms, 0, kAny, unset);
  io.text("key", workspace.key);
  io.flag("of_goal", workspace.of_goal, Unset::kLeftOut);
  if (Io::kReads || !workspace.repositories.empty())
    io.texts("repositories", workspace.repositories, kMaxListed);
}

template <typename Io, typename Limits>
void describe_sandbox(Io& io, Limits& sandbox) {
  io.flag("network", sandbox.network);
  if (Io::kReads || !sandbox.hosts.empty()) io.texts("hosts", sandbox.hosts, kMaxListed);
  io.flag("shared_ports", sandbox.shared_ports, Unset::kLeftOut);
  io.number("memory_mb", sandbox.memory_mb, 1, kMaxSandbox);
  io.number("processes", sandbox.processes, 1, kMaxSandbox);
  io.number("output_mb", sandbox.output_mb, 1, kMaxSandbox);
  io.number("disk_mb", sandbox.disk_mb, 1, kMaxSandbox);
  io.number("cpu_s", sandbox.cpu_s, 0, kMaxSandbox);
}

template <typename Io, typename Merge>
void describe_merge_queue(Io& io, Merge& merge) {
  const auto describe_change = [](auto& each, auto& change) {
    each.need_line("run", change.run, kMaxRunBytes);
    each.need_line("task", change.task, kMaxTaskKeyBytes);
    each.need_number("attempt", change.attempt, 1, kMaxAttempt);
    each.number("run_created_ms", change.run_created_ms, 0, kAny);
    each.text("branch", change.branch);
    each.object_name("commit", change.commit);
    each.text("message", change.message);
    each.flag("by_agent", change.by_agent, Unset::kLeftOut);
    each.flag("ahead", change.ahead, Unset::kLeftOut);
    each.value("verdict", change.verdict);
  };
  const auto describe_check = [](auto& each, auto& check) {
    each.texts("tasks", check.tasks, kMaxListed);
    each.text("script", check.script);
    each.text("item", check.item);
    each.flag("required", check.required, Unset::kLeftOut);
    each.flag("gate", check.gate, Unset::kLeftOut);
    each.flag("in_force", check.in_force, Unset::kLeftOut);
    each.number("took_ms", check.took_ms, 0, kAny, Unset::kLeftOut);
  };
  io.list("changes", merge.changes, kMaxListed, describe_change, Unset::kLeftOut);
  io.flag("trial", merge.trial, Unset::kLeftOut);
  io.list("checks", merge.checks, kMaxListed, describe_check, Unset::kLeftOut);
  io.flag("hand_back", merge.hand_back, Unset::kLeftOut);
  io.value("verdict", merge.verdict);
}

template <typename Io, typename Merge>
void describe_merge(Io& io, Merge& merge) {
  io.text("branch", merge.branch, Unset::kWritten);
  io.text("commit", merge.commit, Unset::kWritten);
  io.text("into", merge.into, Unset::kWritten);
  io.text("message", merge.message, Unset::kWritten);
  io.text("verify", merge.verify);
  io.flag("final_check", merge.final_check, Unset::kLeftOut);
  io.text("green_at", merge.green_at);
  describe_merge_queue(io, merge);
  io.object("resolver", merge.resolver.has_value(), [&](auto& resolver) {
    if constexpr (Io::kReads) merge.resolver.emplace();
    describe_resolver(resolver, *merge.resolver);
  });
}

template <typename Io, typename Dependencies>
void describe_dependencies(Io& io, Dependencies& dependencies) {
  io.map("dependencies", dependencies, kMaxListed, [](auto& each, const std::string& task, auto& dependency) {
    if constexpr (Io::kReads) {
      if (!is_task_id(task)) each.fail("", "must be the id of a task");
    }
    each.text("state", dependency.state, Unset::kWritten);
    each.value("output", dependency.output, dependency.output_json);
    each.sha256("output_blob", dependency.output_blob);
    describe_artifacts(each, dependency.artifacts);
  });
}

template <typename Io, typename Item>
void describe_secrets(Io& io, Item& item) {
  const auto describe_need = [](auto& each, auto& need) {
    each.text("name", need.name, Unset::kWritten);
    each.text("env", need.variable, Unset::kWritten);
    if constexpr (Io::kReads) check_path(each, "env", need.variable);
    each.flag("file", need.as_file);
  };
  io.list("secrets", item.secrets, kMaxListed, describe_need, Unset::kLeftOut);
  io.text("secrets_key", item.secrets_key);
}

void check(JsonReader& io, const WorkItem& item) {
  if (!parse_run_id(item.run)) io.fail("run", "must be the id of a run");
  if (!is_task_id(item.task)) io.fail("task", "must be the id of a task");
  if (item.kind == WorkKind::kMerge && (item.merge.commit.empty() || item.merge.into.empty()))
    io.fail("merge", "needs commit and into");
  for (std::size_t i = 0; i < item.artifacts.size(); ++i) {
    if (!is_safe_path(item.artifacts[i]))
      io.fail("artifacts[" + std::to_string(i) + "]", "must be a relative pattern without \"..\"");
  }
  for (const auto& [name, text] : item.env) {
    if (name.empty() || name.find('=') != std::string::npos)
      io.fail("env." + name, "is no name of a variable");
  }
  const std::string& mode = item.workspace.mode;
  if (mode != "write" && mode != "read" && mode != "none")
    io.fail("workspace.mode", "must be write, read or none");
}

// A job's environment only refers to the repository. Older workers would refuse its keys, so it travels
// under a name that they ignore.
bool is_of_project(const Value& environment) {
  return environment.find("from") != nullptr &&
         std::ranges::all_of(environment.as_map(), [](const auto& one) {
           return one.first == "from" || one.first == "found_check" || one.first == "agent_time" ||
                  (one.first == "parts" && !one.second.is_map());
         });
}

}  // namespace

template <typename Io, Is<WorkItem> Item>
void describe(Io& io, Item& item) {
  io.need_line("run", item.run, kMaxRunBytes);
  io.need_line("task", item.task, kMaxTaskKeyBytes);
  io.need_number("attempt", item.attempt, 1, kMaxAttempt);
  io.need_number("fence", item.fence.value, 1, kAny);
  io.choice("kind", item.kind, kWorkKinds);
  io.text("namespace", item.namespace_name, Unset::kWritten);
  io.text("workflow", item.workflow, Unset::kWritten);
  io.number("workflow_version", item.workflow_version, 0, kAny);
  Value job = job_record_value(item.job);
  io.value("job", job);
  if constexpr (!std::is_const_v<std::remove_reference_t<decltype(item)>>)
    item.job = read_job_record(job, item.workflow);
  io.object("lease", true, [&](auto& lease) {
    lease.number("heartbeat_ms", item.heartbeat_ms, 1, kAny);
    lease.number("start_to_close_ms", item.start_to_close_ms, 0, kAny);
  });
  io.number("budget_microusd", item.budget_microusd, 0, kAny);
  io.object("model_gateway", !item.model_gateway.url.empty(), [&](auto& gateway) {
    gateway.text("url", item.model_gateway.url);
    gateway.text("key", item.model_gateway.key);
  });
  io.object("agent", true, [&](auto& agent) { describe_agent(agent, item); });
  io.value("output_schema", item.output_schema);
  io.value("mcp", item.mcp);
  io.value("conversation", item.conversation);
  io.value("instructions", item.instructions);
  Value goal = item.goal.to_value();
  io.value("goal", goal);
  if constexpr (Io::kReads) item.goal = GoalOfItem::read(goal);
  io.object("workspace", true, [&](auto& workspace) { describe_workspace(workspace, item.workspace); });
  if (Io::kReads || !is_of_project(item.environment)) io.value("environment", item.environment);
  if (Io::kReads || is_of_project(item.environment)) io.value("project", item.environment);
  io.text("knowledge", item.knowledge);
  io.object("sandbox", true, [&](auto& sandbox) { describe_sandbox(sandbox, item.sandbox); });
  io.object("merge", item.kind == WorkKind::kMerge, [&](auto& merge) { describe_merge(merge, item.merge); });
  io.text("verify", item.verify);
  io.value("checks", item.checks);
  io.value("quorum", item.quorum);
  io.text("overlap", item.overlap);
  io.text("run_command", item.run_command);
  io.text("prompt", item.prompt);
  io.text_map("env", item.env, kMaxListed);
  describe_secrets(io, item);
  io.value("inputs", item.inputs, Unset::kWritten);
  io.value("item", item.item, item.index.is_null() ? Unset::kLeftOut : Unset::kWritten);
  io.value("index", item.index);
  io.object("previous", !item.findings.empty(),
            [&](auto& previous) { previous.text("findings", item.findings); });
  describe_dependencies(io, item.dependencies);
  io.texts("artifacts", item.artifacts, kMaxListed);
  io.list("files", item.files, kMaxListed, [](auto& each, auto& file) {
    each.text("path", file.path, Unset::kWritten);
    if constexpr (Io::kReads) check_path(each, "path", file.path);
    each.need_sha256("sha256", file.sha256);
    each.number("mode", file.mode, 0, 0777);
  });
  io.line("traceparent", item.traceparent, 256);
  io.flag("takes_spans", item.takes_spans, Unset::kLeftOut);
  io.text("reply_topic", item.reply_topic);
  if constexpr (Io::kReads) check(io, item);
}

std::string_view to_text(WorkKind kind) { return kind == WorkKind::kMerge ? "merge" : "execute"; }

bool is_safe_path(std::string_view path) {
  if (path.empty() || path.size() > 1024 || path[0] == '/' || path.find('\0') != std::string_view::npos)
    return false;
  while (!path.empty()) {
    const std::size_t slash = std::min(path.find('/'), path.size());
    const std::string_view part = path.substr(0, slash);
    if (part.empty() || part == "." || part == "..") return false;
    if (slash + 1 == path.size()) return false;
    path.remove_prefix(std::min(slash + 1, path.size()));
  }
  return true;
}

Result<WorkItem> parse_work_item(std::string_view json) {
  EZ_ASSIGN(const JsonDocument document, JsonDocument::read(json, kAnswerLimits));
  return read_message<WorkItem>(document.root());
}

void append_json(std::string& out, const WorkItem& item) { append_message(out, item); }

std::string to_json(const WorkItem& item) {
  std::string out;
  append_json(out, item);
  return out;
}

}  // namespace ez::protocol
