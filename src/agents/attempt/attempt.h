// One attempt at a task, whoever does the work: the workspace, the inputs, the check, what is collected and
// the commit. Runners (exec_runner.h, llm/llm_runner.h) give it a Body that does the work in between.
//
// Order: workspace, inputs, Body::work(), $EZ_OUTPUT, `verify` (a Body may mend what the check found and has
// it run again), artifacts, Body::finish(), a commit on the attempt's branch, and the workspace is gone. An
// attempt that fails keeps what it had written as a commit on its branch too; when it broke the limit of the
// disk, without the files that are large and new.
//
// Inside the sandbox: /workspace (current directory), /home/ez, /tmp, /git (read-only), /ez/input.json,
// /ez/out/output.json, /ez/artifacts, /ez/dependencies, /ez/files. docs/agents/sandbox.md is the user's side.
//
// Time: start_to_close_ms bounds the whole item from the call of run_item(), after which a command gets
// SIGTERM, two seconds, SIGKILL. Threads: an Attempt belongs to the thread of run_item(); any number at once.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agents/attempt/artifacts.h"
#include "agents/attempt/log_spool.h"
#include "agents/sandbox/process.h"
#include "agents/sandbox/sandbox.h"
#include "agents/workspace/workspace.h"
#include "protocol/task_result.h"

namespace ez::agents {

class AttemptKnowledge;
class AgentTools;
class AttemptSecrets;
class Conversation;
class ConversationPort;
class Environments;
class KnowledgePort;
class McpSignIns;
class SealedInputs;
class SecretPort;
class ServerCalls;
class Services;
class SessionStore;
class SharedNetwork;
class WorkJudge;
struct Colleagues;
struct EnvironmentNeed;
struct EnvironmentPlan;

inline constexpr std::size_t kMaxEnvironmentBytes =
    64 * 1024;  // of one variable; the kernel's own bound is 128 KiB
inline constexpr std::size_t kMaxAllEnvironmentBytes = 1024 * 1024;  // of a task's variables together
inline constexpr std::chrono::milliseconds kLogWait{
    30'000};                                             // for the rest of the log after the work is done
inline constexpr std::size_t kMaxCheckText = 16 * 1024;  // of what a failed check printed, its end

// A check that is over so soon is repeated on the files as they were before, to see whether it says anything.
inline constexpr std::chrono::milliseconds kQuickCheck{5'000};

// What every attempt needs; all outlive it.
struct AttemptPorts {
  const Sandbox& sandbox;
  WorkspaceManager& workspaces;
  ArtifactPort& artifacts;
  const McpSignIns* mcp_sign_ins = nullptr;     // null: nobody is signed in at MCP servers
  Environments* environments = nullptr;         // null: workspaces hold the repository alone
  const Colleagues* colleagues = nullptr;       // null: no other agent can be asked
  ServerCalls* server = nullptr;                // null: nothing is known of other attempts
  std::vector<const AgentTools*> tools = {};    // that ez offers to every agent
  ConversationPort* conversations = nullptr;    // null: nobody talks to agents
  SessionStore* sessions = nullptr;             // null: no session outlives this process
  SecretPort* secret_source = nullptr;          // null: there is no lease to get secrets with
  const SealedInputs* sealed_inputs = nullptr;  // null: they stay sealed
  const AttemptSecrets* secrets = nullptr;      // of one attempt, set by run_item(); null: it has none
  KnowledgePort* knowledge_source = nullptr;    // null: there is no graph to ask
  AttemptKnowledge* knowledge = nullptr;        // of one attempt, set by run_item(); null: it asks nothing
};

class Attempt {
 public:
  class Body {
   public:
    virtual ~Body() = default;
    virtual Status work(Attempt& attempt) = 0;
    // What its work is called in the trace (steps.h).
    [[nodiscard]] virtual std::string_view step() const { return "agent"; }
    // The check failed; `text` is the end of what it printed. True: there is new work, check it again.
    virtual Result<bool> mend(Attempt&, const Error& failure, const std::string& text) {
      (void)failure;
      (void)text;
      return false;
    }
    // Once, however it ended, while the workspace is still there; may add artifacts.
    virtual void finish(Attempt&) {}
  };

  Attempt(const AttemptPorts& ports, const protocol::WorkItem& item, LogSpool& log,
          const Cancellation& cancel, std::chrono::steady_clock::time_point began);
  ~Attempt();

  [[nodiscard]] protocol::TaskResult execute(Body& body);
  // `bodies` makes the body of the item's resolver, if it comes to that (resolver.h).
  using MakeBody = std::function<Result<std::unique_ptr<Body>>(const protocol::WorkItem& item)>;
  [[nodiscard]] protocol::TaskResult merge(const MakeBody& bodies);
  // The check of a merge once more, on a clean tree of `commit`; nothing is merged or kept.
  [[nodiscard]] protocol::TaskResult recheck(const std::string& commit);

  // Before work_in(): the place stands on the environment that `host` has asked for last.
  void share_environment(const Attempt& host) { plan_ = host.plan_; }
  // A body's work alone, in a place that the caller made and keeps: no check, no output, no commit.
  struct Guest {
    Status status;
    bool final = false;                            // of make_final()
    std::vector<protocol::ArtifactRef> artifacts;  // of add_artifact()
  };
  [[nodiscard]] Guest work_in(Workspace& place, Body& body);
  // Before execute(), for an item that only reads: that commit in place of the run's branch.
  void look_at(std::string commit) { looks_at_ = std::move(commit); }
  // Before execute(): people can talk to its agent. The conversation outlives that call.
  void set_conversation(Conversation* conversation) { conversation_ = conversation; }
  [[nodiscard]] Conversation* conversation() const { return conversation_; }  // may be null
  // A check has passed here: the next one of the run may have what it left (workspace.h).
  void keep_ignored() { WorkspaceManager::keep_ignored(*workspace_); }
  // False: the environment of the last workspace was made from another tree, and its setup may have read
  // something that differs.
  [[nodiscard]] bool environment_is_certain() const;
  // After ENVIRONMENT_FAILED: the same setup has worked on another tree.
  [[nodiscard]] bool tree_breaks_setup() const { return tree_breaks_setup_; }
  [[nodiscard]] std::chrono::steady_clock::time_point began() const { return began_; }
  // More that every command of this attempt sees.
  void show(SandboxMount mount) { shown_.push_back(std::move(mount)); }
  void set_variable(std::string name, std::string value) {
    variables_.emplace_back(std::move(name), std::move(value));
  }

  [[nodiscard]] const protocol::WorkItem& item() const { return item_; }
  [[nodiscard]] LogSpool& log() { return log_; }
  [[nodiscard]] const Cancellation& cancel() const { return cancel_; }
  [[nodiscard]] const Workspace& workspace() const { return *workspace_; }
  [[nodiscard]] std::string ez_dir() const { return workspace_->root() + "/ez"; }
  [[nodiscard]] const AttemptPorts& ports() const { return ports_; }
  // What is left of start_to_close; nullopt: no limit. Not positive: the time is over.
  [[nodiscard]] std::optional<std::chrono::milliseconds> time_left() const;
  [[nodiscard]] Error timed_out() const;

  // Mounts, variables and limits of every command of this attempt; argv is the caller's.
  [[nodiscard]] SandboxSpec sandbox_spec() const;
  // A shell script in the sandbox with at most `timeout` (0: none) and never beyond time_left(). What stopped
  // it is in the outcome; COMMAND_TIMEOUT as an error: the attempt's own time is over.
  // `strict`: the first command that fails ends it (bash -eo pipefail); otherwise as a terminal would.
  // `left`: gets the names of what it left running, which ended with it (leftovers.h).
  [[nodiscard]] Result<SandboxOutcome> run_shell(const std::string& script, std::chrono::milliseconds timeout,
                                                 const Sandbox::Sink& sink, bool strict = true,
                                                 std::vector<std::string>* left = nullptr);
  // A command of the caller's in its sandbox_spec(), with the same bounds of time.
  [[nodiscard]] Result<SandboxOutcome> run_command(SandboxSpec spec, std::chrono::milliseconds timeout,
                                                   const Sandbox::Sink& sink,
                                                   std::vector<std::string>* left = nullptr);
  // The same with the task's log as sink, where an end of any other kind than exit 0 is an error: `failure`.
  // The end of what it printed goes to `tail` when that is given.
  [[nodiscard]] Status run_script(const std::string& script, Code failure, const std::string& what,
                                  std::string* tail = nullptr);
  // So many processes that the work left running were ended; the log names them.
  void remark_on_ended(std::size_t processes);
  void remark_on_question(const std::string& question);  // which the agent had to answer itself
  // No retry mends what goes wrong now.
  void make_final() { result_.final = true; }
  // The account that this worker's agent works with has reached a limit until then: the attempt counts as
  // none.
  void put_off(std::int64_t until_ms) { put_off_until_ms_ = until_ms; }
  // The number of the last message of people that has reached its agent.
  void set_heard(std::int64_t number) { result_.heard = number; }
  [[nodiscard]] std::int64_t heard() const { return result_.heard; }
  void set_exit_code(int code) { result_.exit_code = code; }
  // What the agent says that the attempt cost; counted when the gateway metered nothing of it.
  void claim_cost(std::int64_t microusd) { result_.cost_microusd = microusd; }

  // Becomes the task's output, in place of $EZ_OUTPUT.
  void set_output(Value output) { given_output_ = std::move(output); }
  // Stored and reported, also when the attempt fails; a file of the same name that the task made stays as
  // it is, and this one gets a prefix.
  [[nodiscard]] Status add_artifact(const std::string& name, const std::string& path);

 private:
  void succeed();
  void fail(const Error& error);
  [[nodiscard]] Status prepare_and_run(Body& body);
  [[nodiscard]] Status check(Body& body);
  [[nodiscard]] Status check_protected(Body& body);
  // `verify` once, in the present workspace; with what earlier checks of the run have installed there, and
  // when it fails so, also without. `text` gets the end of what it printed.
  [[nodiscard]] Status run_check(const std::string& script, const std::string& what, std::string& text);
  // To look at a commit.
  [[nodiscard]] WorkspaceRequest request_of(const std::string& commit) const;
  // The prepared environment for such a workspace, whose variables are those of every command from then on.
  // For a merge, a tree that breaks the setup is VERIFY_FAILED.
  [[nodiscard]] Result<std::optional<WorkspaceGround>> ground_for(WorkspaceRequest& request);
  [[nodiscard]] Result<std::optional<WorkspaceGround>> ground_for(WorkspaceRequest& request,
                                                                  EnvironmentNeed& need);
  [[nodiscard]] Status write_inputs() const;
  // For the present workspace; says which versions they are, where its files ask for some.
  void choose_tools();
  // The workspace is there: its inputs are laid out, and the services of its environment run. end_services()
  // before its files are looked at.
  [[nodiscard]] Status move_in();
  [[nodiscard]] Status start_services();
  void end_services();
  // Of the files that decide what the environment holds.
  [[nodiscard]] std::string key_stamps() const;
  // False: the work has touched neither those files nor what the setup read.
  [[nodiscard]] bool may_need_new_environment() const;
  // The verdict that counts after a check that ended as `first`: where the environment no longer holds for
  // the work, that of one more check in an environment that does.
  [[nodiscard]] Status check_in_new_environment(const Status& first, std::string& text);
  [[nodiscard]] Status read_output();
  [[nodiscard]] Status keep_output(const Value& value);
  void remark_on(const std::string& before, const std::string& after);
  [[nodiscard]] bool check_passes_on(const std::string& commit);
  // The message for the commit of an agent's work; empty: there is nothing to say.
  [[nodiscard]] std::string describe_work() const;
  void finish_workspace();
  void note_largest();
  void keep_loose_files();
  void keep_commit(const Commit& commit, bool succeeded);
  void tell_next_attempt();

  const AttemptPorts ports_;
  const protocol::WorkItem& item_;
  LogSpool& log_;
  const Cancellation& cancel_;
  const std::chrono::steady_clock::time_point began_;
  std::optional<Workspace> workspace_;
  protocol::TaskResult result_;
  std::optional<Value> given_output_;
  std::string looks_at_;
  Conversation* conversation_ = nullptr;
  std::shared_ptr<WorkJudge> judge_;  // of an item with `checks`
  std::vector<SandboxMount> shown_;
  std::vector<std::pair<std::string, std::string>> variables_;
  std::shared_ptr<const EnvironmentPlan> plan_;  // of the last ground_for(); null: it gave none
  std::shared_ptr<const ToolView> tools_;        // of choose_tools()
  std::string key_stamps_;                       // as the work found them
  std::unique_ptr<SharedNetwork> network_;       // null: each command has a loopback of its own
  std::unique_ptr<Services> services_;
  std::vector<protocol::ArtifactRef> kept_;  // of add_artifact()
  std::string findings_;                     // of the last check that failed
  std::int64_t put_off_until_ms_ = 0;
  bool final_tree_ = false;  // ground_for() gives only an environment that is certain to hold for its commit
  bool tree_breaks_setup_ = false;
  bool checked_clean_ = false;  // a check that failed has been repeated without what others had left
  bool disk_overrun_ = false;   // the workspace holds more than it may
  std::chrono::milliseconds check_took_{0};
};

// One item to its result, with its log. Never throws, always gives a result of this item; what went wrong is
// in its error.
[[nodiscard]] protocol::TaskResult run_item(const AttemptPorts& ports, const protocol::WorkItem& item,
                                            LogPort& log, const Cancellation& cancel, Attempt::Body& body);
// The same with a body that is made for it; a final failure when there is none. Not for merges.
[[nodiscard]] protocol::TaskResult run_made(const AttemptPorts& ports, const protocol::WorkItem& item,
                                            LogPort& log, const Cancellation& cancel,
                                            const Attempt::MakeBody& bodies);
// The same for a merge.
[[nodiscard]] protocol::TaskResult run_merge(const AttemptPorts& ports, const protocol::WorkItem& item,
                                             LogPort& log, const Cancellation& cancel,
                                             const Attempt::MakeBody& bodies);
// The check of a merge item (merge.verify) on a clean tree of `commit`, in the place and with the variables
// that it had when it was merged. Succeeded, or VERIFY_FAILED and what else may end a command.
[[nodiscard]] protocol::TaskResult recheck_item(const AttemptPorts& ports, const protocol::WorkItem& item,
                                                const std::string& commit, LogPort& log,
                                                const Cancellation& cancel);

}  // namespace ez::agents
