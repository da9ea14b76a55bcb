// WorkItem: what the control plane gives to an agent, and what a consumer takes from a topic.
// docs/reference/worker-api.md describes the fields; names here are the JSON names unless a comment says
// otherwise. work_item.cc declares how they stand in the JSON.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/job_record.h"
#include "base/result.h"
#include "base/value.h"
#include "protocol/fields.h"
#include "protocol/goal_work.h"
#include "protocol/task_kind.h"

namespace ez::protocol {

enum class WorkKind { kExecute, kMerge };
inline constexpr std::pair<WorkKind, std::string_view> kWorkKinds[] = {{WorkKind::kExecute, "execute"},
                                                                       {WorkKind::kMerge, "merge"}};
[[nodiscard]] std::string_view to_text(WorkKind kind);

struct ArtifactRef {
  std::string name;  // relative path, no "..", unique within its task
  std::string sha256;
  std::int64_t size = 0;
  friend bool operator==(const ArtifactRef&, const ArtifactRef&) = default;
};

struct Dependency {
  std::string state;
  Value output;             // when small
  std::string output_json;  // the same as JSON text, of who has it so; never read
  std::string output_blob;  // sha256, when large
  std::vector<ArtifactRef> artifacts;
};

struct WorkflowFile {
  std::string path;
  std::string sha256;
  std::uint32_t mode = 0644;
};

// A secret that the task names; its value is fetched apart.
struct SecretNeed {
  std::string name;
  std::string variable;
  bool as_file = false;  // the variable has the path of a file, not the value
};

// Who settles what does not merge, of a merge's item.
struct ResolverNeed {
  std::string agent_type = "exec";
  std::string agent_model;  // the other members of `agent` as in a WorkItem
  std::int64_t max_turns = 0;
  std::int64_t max_tokens = 0;
  OptionalText run_command;  // exec
  OptionalText prompt;       // all others, besides what resolver.h tells them
  std::int64_t tries = 1;
  std::int64_t timeout_ms = 600'000;  // of one try
};

// One change of a candidate of the merge queue.
struct QueuedChange {
  std::string run;
  std::string task;
  std::uint64_t attempt = 0;
  std::int64_t run_created_ms = 0;
  std::string branch;
  std::string commit;
  std::string message;
  bool by_agent = false;  // the subject of its commit says more than a message that ends with its id
  bool ahead = false;     // it is only merged in: another lease answers for it
  Value verdict;          // the evidence of the trial that it has passed; null: none
};

// A distinct check that bears on a merge.
struct MergeCheck {
  std::vector<std::string> tasks;  // that have it, as "r12/build"
  std::string script;              // empty: they have none, or it is superseded
  std::string item;                // JSON text of the work item that it runs with; empty: the merge's own
  bool required = false;           // otherwise it is of changes that have landed, or are ahead
  bool gate = false;
  bool in_force = false;     // not required, but run while that is cheap
  std::int64_t took_ms = 0;  // when it last ran; 0: not known
};

// What a task may use (docs/agents/workspaces.md).
struct SandboxLimits {
  bool network = false;       // true: what the machine reaches, with ports of its own (sandbox_network.h)
  bool shared_ports = false;  // with network: the machine's own network, ports and all
  std::int64_t memory_mb = 2048;
  std::int64_t processes = 512;
  std::int64_t output_mb = 16;
  std::int64_t disk_mb = 4096;          // of SandboxSpec::measured together; also the largest single file
  std::int64_t cpu_s = 0;               // of all processes together; 0: no limit
  std::vector<std::string> hosts = {};  // without network: ecosystems and hosts that a proxy leads to
  friend bool operator==(const SandboxLimits&, const SandboxLimits&) = default;
};

struct WorkItem {
  std::string run;
  std::string task;
  std::uint64_t attempt = 0;
  Fence fence;
  WorkKind kind = WorkKind::kExecute;
  std::string namespace_name = "default";  // JSON "namespace"
  std::string workflow;
  std::int64_t workflow_version = 0;
  JobRecord job;
  std::int64_t heartbeat_ms = 30'000;           // lease.heartbeat_ms
  std::int64_t start_to_close_ms = 0;           // lease.start_to_close_ms; 0: no limit
  std::optional<std::int64_t> budget_microusd;  // that the attempt may cost; none: no limit
  std::string agent_type = "exec";              // agent.type
  std::string agent_model;                      // agent.model; empty: the type's
  std::int64_t max_turns = 0;                   // agent.max_turns; 0: the type's
  std::int64_t max_tokens = 0;                  // agent.max_tokens; 0: the type's
  struct {
    std::string url;  // base of the Messages API, without /v1/messages; empty: none
    std::string key;  // ends with the lease
  } model_gateway;
  Value output_schema;  // JSON Schema of the output; null: none
  Value mcp;            // servers by name; null: none
  Value conversation;   // its rules, what was said, the session to go on with; null: nothing of these
  Value instructions;   // standing instructions that the task adds and leaves out; null: none
  GoalOfItem goal;
  OptionalText run_command;
  OptionalText prompt;
  std::vector<std::pair<std::string, std::string>> env;
  std::vector<SecretNeed> secrets;
  std::string secrets_key;  // what POST /v1/work/secrets asks for; ends with the lease
  OptionalText verify;
  Value checks;          // how the work is judged; null: by `verify` in its own workspace
  Value quorum;          // who votes, and how; null: nobody
  std::string overlap;   // off, tell or order; empty: the workflow says nothing
  std::string findings;  // of the attempt before this one; JSON "previous": {"findings"}
  Value inputs;
  Value item;  // of for_each
  Value index;
  std::map<std::string, Dependency> dependencies;
  struct {
    std::string mode = "none";  // write, read, none
    std::string repository;
    std::string base;
    std::string run_branch;
    std::string branch;
    std::string run_head;                   // of run_branch after the run's last merge; empty: none yet
    std::int64_t run_created_ms = 0;        // tells runs of one number apart; 0: an older server
    std::string key;                        // opens the repository at the server; ends with the lease
    std::vector<std::string> repositories;  // of a run on several: those that the task may change
    bool of_goal = false;  // work goes on from run_head, whatever a person does with run_branch
  } workspace;
  struct {
    std::string branch;
    std::string commit;
    std::string into;
    std::string message;
    OptionalText verify;
    std::optional<ResolverNeed> resolver = std::nullopt;
    bool final_check = false;  // nothing is merged: `commit` is the run's final tree, and is only checked
    std::string green_at =
        "";  // of a final check: where the search for a red check's cause begins; empty: none
    // Not empty: a candidate. Its changes are merged in this order, in the place of `commit`.
    std::vector<QueuedChange> changes = {};
    bool trial = false;                   // the candidate is only checked
    std::vector<MergeCheck> checks = {};  // in the place of `verify`, unless none is required
    bool hand_back = false;               // what does not land goes to the task's agent, not to the resolver
    Value verdict = {};                   // the evidence of a trial that this change alone has failed
  } merge;                                // kind merge
  std::vector<std::string> artifacts;     // globs
  SandboxLimits sandbox;
  Value environment;  // as the workflow has it; null: the repository says it
  // "report": the result tells the graph of the work; "ask": and the graph may be asked. Empty: off.
  std::string knowledge;
  std::vector<WorkflowFile> files;
  std::string traceparent;   // W3C: the span of this attempt or merge
  bool takes_spans = false;  // the gateway takes the agent's own, by OTLP
  std::string reply_topic;   // of a dispatched task: where its result goes

  // For those who run the work; not in the JSON.
  TaskKind task_kind;
  std::string settings_from;  // the commit that names the project's steps and variables; empty: the base

  template <typename Kind>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<Kind>(task_kind);
  }
};

// Ids and paths are within the bounds of the contract, so that they may be used as parts of paths and
// branches. What is absent keeps the defaults above. Errors: JSON_INVALID, REQUEST_INVALID with the field.
[[nodiscard]] Result<WorkItem> parse_work_item(std::string_view json);
void append_json(std::string& out, const WorkItem& item);
[[nodiscard]] std::string to_json(const WorkItem& item);

// Whether a path names something below a folder: relative, no empty, "." or ".." part, no zero byte, at most
// 1024 bytes.
[[nodiscard]] bool is_safe_path(std::string_view path);

}  // namespace ez::protocol
