#include "workplace/workplace.h"

#include <algorithm>

#include "base/display_text.h"
#include "base/json.h"
#include "base/shortened.h"
#include "git/workspace/repository_path.h"
#include "sandbox/leftovers.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/shell_script.h"
#include "sandbox/timed_step.h"
#include "sandbox/tool_chains.h"
#include "workplace/agent_network.h"
#include "workplace/checkout/own_path.h"
#include "workplace/ci_shell.h"
#include "workplace/environment/described.h"
#include "workplace/environment/finished_folders.h"
#include "workplace/environment/project_limits.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/outage_wait.h"
#include "workplace/kept_database.h"
#include "workplace/product/product_on_demand.h"
#include "workplace/steps/inputs.h"
#include "workplace/steps/tools.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;

// For the project's own browser tests. At the front, so that the project's value holds.
void name_chromium(SandboxSpec& spec) {
  for (const char* name : {"chromium-headless-shell", "chromium", "chromium-browser"}) {
    std::string path = find_program_in(spec.image, name, kSystemPath);
    if (path.empty()) continue;
    spec.environment.emplace(spec.environment.begin(), "CHROMIUM_PATH", std::move(path));
    return;
  }
}

// Scripts of a workflow may wait for each other, and `--agents` limits them already. So may a program with
// which ez has begun to talk.
CoreWait core_wait_of(const protocol::WorkItem& item, const SandboxSpec& spec) {
  if (item.kind == protocol::WorkKind::kMerge) return CoreWait::kFirst;
  const bool is_script = item.is<protocol::WorkflowTask>() && !item.run_command.empty();
  return is_script || spec.ask_to_end ? CoreWait::kNone : CoreWait::kInLine;
}

}  // namespace

PlaceOptions options_for(const EnvironmentResponse& environment) {
  PlaceOptions options{environment.plan};
  if (!environment.failure.empty()) options.variables.emplace_back("EZ_SETUP_FAILED", "1");
  return options;
}

ScriptEnd end_of(const ProcessOutcome& process, Code failure, const std::string& what) {
  if (process.stopped) return {*process.stopped};
  if (process.exit_code == 0) return {{}, 0};
  return {Error(failure, what + " with status " + std::to_string(process.exit_code)), process.exit_code};
}

Workplace::Workplace(const Job& job, Workspace& workspace, PlaceOptions options)
    : job_(job), workspace_(workspace), options_(std::move(options)) {}

Workplace::~Workplace() = default;

Workplace::Prepared Workplace::prepare() {
  Prepared prepared;
  prepared.status = write_inputs(job_, {workspace_, ez_dir()});
  if (!prepared.status.ok()) return prepared;

  if (plan() != nullptr) prepared.status = take_lent();
  if (!prepared.status.ok()) return prepared;

  ToolsResponse tools = choose_tools(job_, {workspace_, plan(), options_.quiet});
  tools_ = std::move(tools.view);
  prepared.remark = std::move(tools.remark);

  if (plan() != nullptr && workspace_.cloning() != environments::Cloning::kOverlay) {
    job_.log.note("prepared files are here by " + std::string(to_text(workspace_.cloning())) +
                  "; `ez doctor` says why");
  }
  if (plan() != nullptr && !plan()->start.empty()) options_.defers_services = false;  // it may need them
  const bool defers = std::exchange(options_.defers_services, true);
  prepared.status = resume_services();  // so far only their network and variables
  options_.defers_services = defers;
  if (prepared.status.ok() && !defers) prepared.status = start_on_kept_databases(*this, services_, true);
  if (prepared.status.ok()) prepared.status = provide_needs();
  if (prepared.status.ok() && plan() != nullptr && !plan()->start.empty()) {
    const ScriptEnd started = run_script(plan()->start, Code::EnvironmentFailed, "postStartCommand failed");
    prepared.status = started.status;
    if (!started.status.ok()) prepared.exit_code = started.exit_code;
  }
  // An MCP server lives as long as the work, and so does its product.
  if (!prepared.status.ok() || job_.item.mcp.is_null()) return prepared;
  if (const auto provided = provide_product(to_json(job_.item.mcp), false); !provided.ok())
    prepared.status = provided.error();
  return prepared;
}

Result<RunningProduct*> Workplace::start_product() {
  if (product_) return product_.get();
  EZ_ASSIGN(std::optional<FoundProduct> found, find_product(job_.item, workspace_.tree()));
  if (!found) return static_cast<RunningProduct*>(nullptr);
  EZ_TRY(open_network(job_, sandbox_spec(), services_));
  if (is_joined(found->product) && !has_acceptance_tools_) {
    EZ_TRY(write_acceptance_tools(ez_dir()));
    has_acceptance_tools_ = true;
  }
  if (seeded_) found->product.seed.clear();
  EZ_ASSIGN(product_, RunningProduct::start(job_, *found, sandbox_spec(), seeded_));
  return product_.get();
}

void Workplace::note_not_given(const std::string& text) {
  constexpr std::size_t kMaxNotes = 64;
  std::string line = "not given to the agent: " +
                     printable(shortened(job_.secrets.masked(text), protocol::kMaxRemarkBytes - 100));
  if (not_given_.size() == kMaxNotes || std::ranges::count(not_given_, line) > 0) return;
  log().note(line);
  not_given_.push_back(std::move(line));
}

void Workplace::stop_product() { product_.reset(); }

Status Workplace::offer_product() {
  EZ_ASSIGN(offers_product_, provide_product("ez-accept", true));
  return {};
}

Result<std::unique_ptr<ProductOnDemand>> Workplace::serve_product(SandboxSpec& spec) {
  if (!offers_product_ || product_) return std::unique_ptr<ProductOnDemand>();
  return ProductOnDemand::open({[this] { return start_product(); }, [this] { stop_product(); }}, spec);
}

Result<bool> Workplace::provide_product(std::string_view text, bool may_wait) {
  ProductUse use = product_use_of(text);
  if (offers_product_ && (text.find("/ez/check") != text.npos || text.find("/ez/browser") != text.npos))
    use.acceptance = true;
  if (use.acceptance && !has_acceptance_tools_) {
    EZ_TRY(write_acceptance_tools(ez_dir()));
    has_acceptance_tools_ = true;
  }
  if ((!use.acceptance && !use.address) || use.live || names_live_product(job_.item)) return false;
  if (has_machine_ports(job_.item.sandbox)) {
    return Error(Code::ProductFailed, "the product is not started: this task has the machine's own ports",
                 "Give the task a list as its `sandbox.network`, or none.");
  }
  // A command with a network of its own is shown only the ports that are open when it starts.
  if (may_wait && !use.address && !product_ && !job_.item.sandbox.network) {
    EZ_TRY(open_network(job_, sandbox_spec(), services_));
    return true;
  }
  EZ_ASSIGN(const RunningProduct* product, start_product());
  if (product == nullptr && use.address) return no_product();  // scenarios in a terminal need no server
  return false;
}

Status Workplace::resume_services() {
  if (agent_network() != nullptr && !services_.network) {
    EZ_ASSIGN(services_.network, SharedNetwork::open(sandbox_spec().place, agent_network()->rules(), log()));
  }
  return start_services(job_, {plan(), [this] { return sandbox_spec(); }, options_.defers_services},
                        services_);
}

Result<bool> Workplace::start_deferred_services() {
  if (!std::exchange(options_.defers_services, false) || plan() == nullptr || plan()->wish.services.empty())
    return false;
  EZ_TRY(start_on_kept_databases(*this, services_, false));
  EZ_TRY(provide_needs());
  return true;
}

void Workplace::stop() {
  stop_product();
  services_.services.reset();
  services_.network.reset();
}

SandboxSpec Workplace::sandbox_spec() const {
  const Sandbox& sandbox = job_.host.sandbox;
  const protocol::WorkItem& item = job_.item;
  SandboxSpec spec;
  spec.directory = "/workspace";
  spec.tools = tools_ ? tools_ : sandbox.tools().view();
  spec.environment = {{"PATH", spec.tools->path + shown_search_path(sandbox.read_only())},
                      {"LANG", "C.UTF-8"},
                      {"LSAN_OPTIONS", "detect_leaks=0"},  // that search needs ptrace
                      {"TMPDIR", "/tmp"},
                      {"USER", "ez"}};
  spec.environment.insert(spec.environment.end(), spec.tools->variables.begin(), spec.tools->variables.end());
  if (options_.plan) options_.plan->apply(workspace_, sandbox.read_only(), spec);
  if (options_.plan && options_.agent_network) {
    for (const auto& variable : options_.plan->offline) std::erase(spec.environment, variable);
  }
  if (!item.traceparent.empty()) spec.environment.emplace_back("TRACEPARENT", item.traceparent);
  spec.environment.insert(spec.environment.end(), item.env.begin(), item.env.end());
  if (!item.secrets.empty()) job_.secrets.show_in(spec);
  // After the task's own variables, so that it cannot be misled about itself.
  spec.environment.insert(spec.environment.end(), {{"HOME", "/home/ez"},
                                                   {"EZ_RUN", item.run},
                                                   {"EZ_TASK", item.task},
                                                   {"EZ_ATTEMPT", std::to_string(item.attempt)},
                                                   {"EZ_INPUT", "/ez/input.json"},
                                                   {"EZ_OUTPUT", "/ez/out/output.json"},
                                                   {"EZ_ARTIFACTS", "/ez/artifacts"},
                                                   {"EZ_DEPENDENCIES", "/ez/dependencies"},
                                                   {"EZ_FILES", "/ez/files"}});
  workspace_.show_in(spec);
  name_chromium(spec);
  show_ci_job_file(item, spec);
  show_lent(spec);
  show_inputs(job_, {workspace_, ez_dir()}, spec);
  spec.mounts.insert(spec.mounts.end(), options_.mounts.begin(), options_.mounts.end());
  show_repository_path(workspace_, sandbox.read_only(), spec);
  spec.environment.insert(spec.environment.end(), options_.variables.begin(), options_.variables.end());
  spec.limits = item.sandbox;
  if (has_acceptance_tools_) show_acceptance_tools(ez_dir(), spec);
  services_.join(spec);
  if (product_) product_->show_in(spec);
  return spec;
}

Result<SandboxOutcome> Workplace::run_command(SandboxSpec spec, milliseconds timeout,
                                              const Sandbox::Sink& sink, std::vector<std::string>* left) {
  wait_for_disk(job_);
  const TimedStep step("sandbox");
  const DiskPeriod period(job_);
  spec.watch = [&period, inner = std::move(spec.watch)] {
    (void)period.look();
    return inner ? inner() : Status();
  };
  if (left != nullptr) watch_leftovers(spec);
  const std::optional<milliseconds> remaining = job_.time_left();
  if (remaining && remaining->count() <= 0) return job_.timed_out();
  const bool own_end = remaining && (timeout.count() == 0 || *remaining <= timeout);
  spec.timeout = own_end ? *remaining : timeout;
  spec.waited = [this, inner = std::move(spec.waited)](CoreQueue::Clock::time_point since) {
    if (job_.waits != nullptr) job_.waits->add(since);
    if (inner) inner(since);
  };
  spec.core_wait = core_wait_of(job_.item, spec);
  std::optional<OwnPathFilter> filter;
  if (finished_ && finished_->wants_own_path() &&
      move_to_own_path(workspace_, plan()->own->top, job_.host.sandbox.read_only(), spec))
    filter.emplace(plan()->own->top);
  const Sandbox::Sink filtered = [&](std::string_view bytes) { sink(filter->feed(bytes)); };
  auto outcome = job_.secrets.run(job_.host.sandbox, std::move(spec), filter ? filtered : sink, job_.cancel);
  if (filter) sink(filter->flush());
  if (left != nullptr) *left = take_leftovers(ez_dir());
  if (!outcome.ok()) return blame_full_disk(job_, outcome.error()).error();
  job_.host.workspaces.note_usage(workspace_, outcome->disk_bytes);
  over_disk_ = outcome->over_disk;
  const std::optional<Error>& stopped = outcome->process.stopped;
  if (!stopped && outcome->process.exit_code != 0) EZ_TRY(period.look());
  if (own_end && stopped && stopped->code() == Code::CommandTimeout) return job_.timed_out();
  if (stopped && learns_from_repository(job_.item)) {
    if (const std::string advice = limit_advice(stopped->code(), job_.item.sandbox); !advice.empty())
      outcome->process.stopped = Error(stopped->code(), stopped->message() + advice);
  }
  return outcome;
}

Result<SandboxOutcome> Workplace::run_shell(const std::string& script, milliseconds timeout,
                                            const Sandbox::Sink& sink, bool strict,
                                            std::vector<std::string>* left,
                                            const std::function<void(SandboxSpec&)>& amend) {
  const bool had_product = product_ != nullptr;
  product_failure_.reset();
  const Result<bool> provided = provide_product(script, true);
  if (!provided.ok()) {
    if (provided.error().code() != Code::ProductFailed) return provided.error();
    sink("[ez] " + provided.error().message() + "\n");
    if (strict) {
      product_failure_ = provided.error();
      SandboxOutcome failed;
      failed.process.exit_code = 1;
      return failed;
    }
  }
  SandboxSpec spec = sandbox_spec();
  if (amend) amend(spec);
  set_script(spec, strict ? on_ci_machine(item(), script, spec) : script, strict);
  std::unique_ptr<ProductOnDemand> on_demand;
  if (provided.ok() && *provided) {
    EZ_ASSIGN(on_demand,
              ProductOnDemand::open({[this] { return start_product(); }, [this] { stop_product(); }}, spec));
  }
  auto outcome = run_command(std::move(spec), timeout, sink, left);
  on_demand.reset();
  if (had_product || !product_) return outcome;
  if (outcome.ok() && !outcome->process.succeeded()) sink("\n[ez] " + product_->report() + "\n");
  stop_product();
  return outcome;
}

ScriptEnd Workplace::run_script(const std::string& script, Code failure, const std::string& what,
                                std::vector<std::string>* left) {
  const auto outcome = run_shell(
      script, milliseconds(0), [this](std::string_view bytes) { job_.log.append(bytes); }, true, left);
  if (left != nullptr && !left->empty())
    job_.log.note("processes that still ran were ended with the command: " + names_of_leftovers(*left));
  if (product_failure_) return {*product_failure_};
  return outcome.ok() ? end_of(outcome->process, failure, what) : ScriptEnd{outcome.error()};
}

}  // namespace ez::agents
