// A workspace in which commands can run: with its inputs, tools, secrets and services. Agents and checks do
// all that they do through it.
//
// Inside the sandbox: /workspace (current directory), /home/ez, /tmp, /git (read-only), /ez/input.json,
// /ez/out/output.json, /ez/artifacts, /ez/dependencies, /ez/files, /ez/pictures.
// docs/agents/sandbox.md is the user's side.
//
// Time: no command runs beyond the job's start_to_close; it then gets SIGTERM, two seconds, SIGKILL.
// Threads: one at a time; sandbox_spec() from any while nothing is being started or stopped.
#pragma once

#include "workplace/steps/environment.h"
#include "workplace/steps/services.h"

namespace ez::agents {

class AgentNetwork;
class FinishedFolders;
class ProductOnDemand;
class RunningProduct;

struct PlaceOptions {
  std::shared_ptr<const EnvironmentPlan> plan;  // of the workspace's ground; null: it has none
  std::vector<SandboxMount> mounts = {};        // for every command, like the next
  std::vector<std::pair<std::string, std::string>> variables = {};
  bool quiet = false;  // the log has been told about this tree before
  std::shared_ptr<AgentNetwork> agent_network = {};
  bool defers_services = false;  // until start_deferred_services()
  bool is_check = false;         // no agent works in it
  std::string ez_dir = "";       // in place of the workspace's own
};
[[nodiscard]] PlaceOptions options_for(const EnvironmentResponse& environment);

struct ScriptEnd {
  Status status;
  std::optional<std::int64_t> exit_code = {};  // nullopt: it did not run to its end
};
// Any other end than exit 0 is an error: `failure` with "<what> with status N", or what stopped it.
[[nodiscard]] ScriptEnd end_of(const ProcessOutcome& process, Code failure, const std::string& what);

class Workplace {
 public:
  // The workspace outlives every command and service.
  Workplace(const Job& job, Workspace& workspace, PlaceOptions options);
  ~Workplace();
  Workplace(const Workplace&) = delete;
  Workplace& operator=(const Workplace&) = delete;

  struct Prepared {
    Status status;
    std::optional<std::int64_t> exit_code;  // of a start script that failed
    std::optional<Remark> remark;
  };
  // Runs the steps inputs, tools and services, then the environment's start script. Once, before any command.
  [[nodiscard]] Prepared prepare();
  // Ends the services and their network, so that nothing writes in the workspace any more.
  void stop();
  // For a while, with the network left as it is. False: none were running.
  bool pause_services() { return std::exchange(services_.services, nullptr) != nullptr; }
  [[nodiscard]] Status resume_services();
  // With their migrations. False: there were none to start.
  [[nodiscard]] Result<bool> start_deferred_services();
  // Why optional services are missing, one line for each.
  [[nodiscard]] std::string absent_services() const { return reasons_of(services_.absent); }
  // Applies the migrations that the work has added here. Returns why those of this tree fail, if those of the
  // run's base commit do not; otherwise an empty text.
  [[nodiscard]] std::string migrate_for_check();
  // From now on all commands have one loopback. SANDBOX_UNAVAILABLE.
  [[nodiscard]] Status share_network() { return open_network(job_, sandbox_spec(), services_); }

  // Starts the product of this tree, unless it runs. Later commands find it at $EZ_PRODUCT_URL, until
  // stop_product() or stop(). Null: the tree has none. The errors of RunningProduct::start().
  [[nodiscard]] Result<RunningProduct*> start_product();
  void stop_product();
  // From now on, an agent's /ez/check and /ez/browser can have the product started.
  [[nodiscard]] Status offer_product();
  // After that, for a command that is not run by run_shell(), while the result lives. Null: there is no need.
  [[nodiscard]] Result<std::unique_ptr<ProductOnDemand>> serve_product(SandboxSpec& spec);

  [[nodiscard]] const Job& job() const { return job_; }
  [[nodiscard]] const protocol::WorkItem& item() const { return job_.item; }
  [[nodiscard]] LogSpool& log() const { return job_.log; }
  [[nodiscard]] const Cancellation& cancel() const { return job_.cancel; }
  [[nodiscard]] Workspace& workspace() const { return workspace_; }
  [[nodiscard]] const EnvironmentPlan* plan() const { return options_.plan.get(); }
  // Null: its commands reach what the checks do.
  [[nodiscard]] AgentNetwork* agent_network() const { return options_.agent_network.get(); }
  [[nodiscard]] std::string ez_dir() const {
    return options_.ez_dir.empty() ? workspace_.root() + "/ez" : options_.ez_dir;
  }
  [[nodiscard]] bool over_disk() const { return over_disk_; }  // after the last command

  // Tells the person, once, of something in the repository that the agent does not get, and what to do.
  void note_not_given(const std::string& text);
  [[nodiscard]] const std::vector<std::string>& not_given() const { return not_given_; }

  // Takes that much from the time of later commands and model calls; a negative time gives it back.
  void reserve_time(std::chrono::milliseconds time) { job_.began -= time; }
  // One more mount for every later command.
  void show(SandboxMount mount) { options_.mounts.push_back(std::move(mount)); }
  // Mounts, variables and limits of every command; argv is the caller's.
  [[nodiscard]] SandboxSpec sandbox_spec() const;
  // A command with at most `timeout` (0: none). What stopped it is in the outcome; COMMAND_TIMEOUT as an
  // error means that the job's own time is over. `left` gets the names of what it left running (leftovers.h).
  // It waits for room on the disk, and for a core.
  // One that fails after the disk was full has no outcome: DISK_FULL.
  [[nodiscard]] Result<SandboxOutcome> run_command(SandboxSpec spec, std::chrono::milliseconds timeout,
                                                   const Sandbox::Sink& sink,
                                                   std::vector<std::string>* left = nullptr);
  // The same for a shell script. `strict`: the first command that fails ends it (bash -eo pipefail). One that
  // asks for the product (product/product_use.h) has it while it runs; if that does not start, a strict
  // script fails with status 1 and the sink gets the reason.
  [[nodiscard]] Result<SandboxOutcome> run_shell(const std::string& script, std::chrono::milliseconds timeout,
                                                 const Sandbox::Sink& sink, bool strict = true,
                                                 std::vector<std::string>* left = nullptr,
                                                 const std::function<void(SandboxSpec&)>& amend = {});
  // A strict script that prints into the task's log; see end_of().
  [[nodiscard]] ScriptEnd run_script(const std::string& script, Code failure, const std::string& what,
                                     std::vector<std::string>* left = nullptr);

 private:
  // What a command with that text needs: `ez-accept`, and the product. With `may_wait`, one that only
  // `ez-accept` needs is not started; the answer is then true. PRODUCT_FAILED.
  [[nodiscard]] Result<bool> provide_product(std::string_view text, bool may_wait);
  [[nodiscard]] Status provide_needs();
  [[nodiscard]] Status run_preparation();
  [[nodiscard]] Status take_lent();
  void show_lent(SandboxSpec& spec) const;
  [[nodiscard]] Result<bool> base_migrates(const std::string& service) const;

  Job job_;
  Workspace& workspace_;
  PlaceOptions options_;
  std::shared_ptr<const ToolView> tools_;
  std::vector<std::string> not_given_;
  bool over_disk_ = false;
  bool has_acceptance_tools_ = false;
  bool offers_product_ = false;
  bool seeded_ = false;
  std::optional<Error> product_failure_;  // that kept the last script from running
  std::string migration_failure_;
  std::unique_ptr<FinishedFolders> finished_;  // may be null
  ServicesResponse services_;
  std::unique_ptr<RunningProduct> product_;  // ends first
};

}  // namespace ez::agents
