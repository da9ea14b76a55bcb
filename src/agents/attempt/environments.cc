#include "agents/attempt/environments.h"

#include <algorithm>

#include "agents/attempt/services.h"
#include "agents/attempt/shared_network.h"
#include "agents/attempt/steps.h"
#include "agents/sandbox/files.h"
#include "agents/sandbox/sandbox_image.h"
#include "environments/copy.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr std::size_t kMaxMeasured = 5'000'000;
constexpr std::size_t kMaxFailedGuesses = 1000;
constexpr milliseconds kServiceEnd{60'000};

std::string first_lines(std::string_view text) {
  std::string out;
  while (!text.empty() && out.size() < 200) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    if (end > 0) out += (out.empty() ? "" : "; ") + std::string(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out.substr(0, 200);
}

std::string seconds(Steady::duration took) {
  const auto ms = std::chrono::duration_cast<milliseconds>(took).count();
  return std::to_string(ms / 1000) + "." + std::to_string(ms % 1000 / 100) + " s";
}

// ENVIRONMENT_FAILED with the end of what it printed; TASK_CANCELLED; SANDBOX_UNAVAILABLE.
Status run_setup(const Sandbox& sandbox, SandboxSpec spec, const std::string& script, LogSpool& log,
                 const Cancellation& cancel) {
  spec.argv = {shell_of(spec.image), "-e", "/ez/setup.sh"};
  spec.files.emplace_back("/ez/setup.sh", script + "\n");
  std::string tail;
  const auto sink = [&](std::string_view bytes) {
    log.append(bytes);
    tail.append(bytes);
    if (tail.size() > 2 * kMaxSetupText) tail.erase(0, tail.size() - kMaxSetupText);
  };
  EZ_ASSIGN(const SandboxOutcome ran, sandbox.run(spec, sink, &cancel));
  const std::optional<Error>& stopped = ran.process.stopped;
  if (stopped && stopped->code() == Code::TaskCancelled) return *stopped;
  if (ran.process.succeeded()) return {};
  if (tail.size() > kMaxSetupText) tail.erase(0, tail.size() - kMaxSetupText);
  const std::string how =
      stopped ? stopped->message() : "it ended with status " + std::to_string(ran.process.exit_code);
  return Error(Code::EnvironmentFailed, "the setup failed: " + how + "\n" + tail);
}

}  // namespace

Environments::Environments(const Sandbox& sandbox, WorkspaceManager& workspaces, const std::string& root)
    : sandbox_(sandbox),
      workspaces_(workspaces),
      store_({root, kEnvironmentBudget, [](const std::string& folder) { return remove_tree(folder); },
              [](const std::string& folder) { return tree_size(folder, kMaxMeasured).bytes; }}) {}

bool Environments::failed_lately(const std::string& key) {
  const std::lock_guard lock(mutex_);
  const auto found = failed_.find(key);
  return found != failed_.end() && Steady::now() - found->second < kGuessPause;
}

Result<std::optional<Environments::Prepared>> Environments::of(const protocol::WorkItem& item,
                                                               WorkspaceRequest& request, LogSpool& log,
                                                               const Cancellation& cancel) {
  if (request.mode == WorkspaceMode::kNone || item.environment == Value("none"))
    return std::optional<Prepared>();
  const TimedStep timed("environment");
  EZ_ASSIGN(request.git, Git::open(request.repository));
  const Git& git = *request.git;
  EZ_ASSIGN(const std::string commit, workspaces_.start_of(git, request));
  if (commit.empty()) return std::optional<Prepared>();
  const auto image = [&](const std::string& name) { return cached_image(store_, name, renew_, log, cancel); };
  const PlanSources sources{item, git, commit, sandbox_.read_only(), image, log};
  EZ_ASSIGN(std::optional<EnvironmentPlan> plan, plan_environment(sources));
  if (!plan) return std::optional<Prepared>();
  if (plan->guessed && failed_lately(plan->key)) {
    log.note("without an environment: what " + plan->asked_by + " asks for could not be installed earlier");
    return std::optional<Prepared>();
  }
  environments::EnvironmentStore::Request wanted;
  wanted.key = plan->key;
  wanted.title = request.repository + ": " + first_lines(plan->wish.setup);
  wanted.make = [&](const std::string& folder) { return prepare(*plan, item, commit, folder, log, cancel); };
  wanted.tell = [&](std::string_view line) { log.note(line); };
  wanted.cancelled = [&] { return cancel.cancelled(); };
  if (renew_ && store_.find(plan->key).has_value()) EZ_TRY(store_.remove(plan->key));
  auto held = store_.get(wanted);
  if (held.ok()) {
    log.note("environment " + plan->key + (held->is_new() ? "" : ", prepared earlier") + ", as " +
             plan->asked_by + " asks");
    request.commit = commit;  // the run's branch may have moved on to other lock files meanwhile
    plan->image.reset();      // the environment has its own copy
    return std::optional(Prepared{std::move(*held), std::move(*plan)});
  }
  if (!plan->guessed || held.error().code() == Code::TaskCancelled) return held.error();
  {
    const std::lock_guard lock(mutex_);
    if (failed_.size() >= kMaxFailedGuesses) failed_.clear();
    failed_[plan->key] = Steady::now();
  }
  log.note("what " + plan->asked_by +
           " asks for could not be installed; the work goes on without it (`none` in "
           ".ez/environment.yaml asks for nothing)");
  return std::optional<Prepared>();
}

Status Environments::prepare(const EnvironmentPlan& plan, const protocol::WorkItem& item,
                             const std::string& commit, const std::string& folder, LogSpool& log,
                             const Cancellation& cancel) {
  const auto began = Steady::now();
  log.note("preparing an environment, once for all tasks that need it: " + first_lines(plan.wish.setup));
  for (const std::string& note : plan.notes) log.note(note);
  const std::string image = plan.image ? folder + "/image" : "";
  if (plan.image) {
    EZ_TRY(make_folders(image));
    EZ_TRY(environments::copy_tree(plan.image->files(), image));
  }
  EZ_ASSIGN(Workspace place,
            workspaces_.create(WorkspaceRequest{WorkspaceMode::kRead, item.run, item.task, item.attempt,
                                                item.workspace.repository, "", "", "", commit}));
  const auto make_spec = [&] {
    SandboxSpec spec;
    spec.directory = "/workspace";
    spec.environment = {{"LANG", "C.UTF-8"}, {"TMPDIR", "/tmp"}, {"USER", "ez"}};
    plan.apply(place, sandbox_.read_only(), spec);
    spec.environment.emplace_back("HOME", "/home/ez");
    place.show_in(spec);
    spec.image = {image, image};
    if (plan.image) spec.measured.push_back(image);
    spec.limits = item.sandbox;
    spec.limits.network = false;
    spec.limits.disk_mb = std::max<std::int64_t>(spec.limits.disk_mb, 16 * 1024);
    spec.timeout = plan.guessed ? milliseconds(kGuessLimit) : milliseconds(kSetupLimit);
    return spec;
  };
  if (const Status done = run_scripts(plan, make_spec, log, cancel); !done.ok()) {
    [[maybe_unused]] const Status best_effort = workspaces_.remove(std::move(place));
    return done;
  }
  EZ_ASSIGN(const std::vector<std::string> notes, workspaces_.become_ground(std::move(place), folder));
  for (const std::string& note : notes) log.note(note);
  log.note("the environment is ready after " + seconds(Steady::now() - began));
  return {};
}

// The setup; then the services are started for the first time, filled, and ended so that what they keep is
// whole.
Status Environments::run_scripts(const EnvironmentPlan& plan, const std::function<SandboxSpec()>& make_spec,
                                 LogSpool& log, const Cancellation& cancel) const {
  std::optional<SharedNetwork> network;
  if (!plan.wish.network.empty() || !plan.wish.services.empty()) {
    EZ_ASSIGN(network, SharedNetwork::open({}, plan.wish.network, "environment.network", log));
  }
  const auto in_place = [&] {
    SandboxSpec spec = make_spec();
    if (network) network->join(spec);
    return spec;
  };
  if (!plan.wish.setup.empty()) {
    SandboxSpec spec = in_place();
    spec.as_root = plan.wish.setup_as_root;
    EZ_TRY(run_setup(sandbox_, std::move(spec), plan.wish.setup, log, cancel));
  }
  Services services(sandbox_, in_place, kServiceEnd);
  EZ_TRY(services.start(plan.wish.services, cancel));
  for (const orchestration::Service& service : plan.wish.services) {
    if (service.setup.empty()) continue;
    log.note("setup of the service " + service.name + ": " + first_lines(service.setup));
    EZ_TRY(run_setup(sandbox_, in_place(), service.setup, log, cancel));
  }
  services.stop();
  return {};
}

}  // namespace ez::agents
