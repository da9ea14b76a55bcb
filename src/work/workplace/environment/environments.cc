#include "workplace/environment/environments.h"

#include <algorithm>

#include "base/plain_output.h"
#include "environments/copy.h"
#include "environments/key.h"
#include "git/workspace/secret_mark.h"
#include "git/workspace/workspace_parts.h"
#include "languages/text.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/timed_step.h"
#include "workplace/environment/example_files.h"
#include "workplace/environment/kept_packages.h"
#include "workplace/environment/project_limits.h"
#include "workplace/environment/services.h"
#include "workplace/environment/setup_secrets.h"
#include "workplace/environment/setup_watch.h"
#include "workplace/environment/shared_network.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr std::size_t kMaxMeasured = 5'000'000;
constexpr std::size_t kMaxFailedGuesses = 200;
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

std::string title_of(const EnvironmentPlan& plan) {
  return first_lines(plan.title.empty() ? plan.wish.setup : plan.title);
}

// Install scripts set up hooks: they call `git config` and write into the hooks folder. They get a scratch
// folder for both, in which the read-only parts of the repository are mounted.
Status give_scratch_git(const std::string& scratch, SandboxSpec& spec) {
  const auto config =
      std::ranges::find_if(spec.files, [](const auto& file) { return file.first == "/git/config"; });
  if (config == spec.files.end()) return {};
  if (scratch.empty()) return Error(Code::IoFailed, "no temporary folder for the setup");
  EZ_TRY(write_file(scratch + "/config", replace_all(config->second, "\thooksPath = /dev/null\n", "")));
  EZ_TRY(make_folders(scratch + "/hooks"));
  spec.files.erase(config);
  spec.mounts.insert(spec.mounts.begin(), {scratch, "/git", true});
  spec.measured.push_back(scratch);
  return {};
}

std::string seconds(Steady::duration took) {
  const auto ms = std::chrono::duration_cast<milliseconds>(took).count();
  return std::to_string(ms / 1000) + "." + std::to_string(ms % 1000 / 100) + " s";
}

// It says nothing about the setup.
bool is_interruption(const Error& error) {
  return error.code() == Code::TaskCancelled || error.code() == Code::DiskFull;
}

// ENVIRONMENT_FAILED with the end of what it printed; TASK_CANCELLED; SANDBOX_UNAVAILABLE.
Status run_setup(const Sandbox& sandbox, SandboxSpec spec, const std::string& script, LogSpool& log,
                 const Cancellation& cancel, const AttemptSecrets* secrets = nullptr) {
  const TemporaryFolder scratch("setup-git");
  EZ_TRY(give_scratch_git(scratch.path(), spec));
  if (secrets != nullptr) secrets->show_in(spec);
  spec.argv = {shell_of(spec.image), "-e", "/ez/setup.sh"};
  spec.files.emplace_back("/ez/setup.sh", script + "\n");
  spec.core_wait = CoreWait::kFirst;
  std::string tail;
  const auto sink = [&](std::string_view bytes) {
    log.append(bytes);
    tail.append(bytes);
    if (tail.size() > 2 * kMaxSetupText) tail.erase(0, tail.size() - kMaxSetupText);
  };
  EZ_ASSIGN(const SandboxOutcome ran, secrets != nullptr ? secrets->run(sandbox, spec, sink, cancel)
                                                         : sandbox.run(spec, sink, &cancel));
  const std::optional<Error>& stopped = ran.process.stopped;
  if (stopped && stopped->code() == Code::TaskCancelled) return *stopped;
  if (ran.process.succeeded()) return {};
  tail = plain_output(tail);
  if (secrets != nullptr) tail = secrets->masked(tail);
  if (tail.size() > kMaxSetupText) tail.erase(0, tail.size() - kMaxSetupText);
  const std::string how = stopped ? stopped->message() + limit_advice(stopped->code(), spec.limits)
                                  : "it ended with status " + std::to_string(ran.process.exit_code);
  return Error(Code::EnvironmentFailed, "the setup failed: " + how + "\n" + tail);
}

// Those that run during the setup, since an install script may need them. A failure does not count yet: the
// setup may install the server. None where a secret could get into their files, or the setup handles a
// server.
std::vector<orchestration::Service> services_of_setup(const orchestration::Environment& wish) {
  if (wish.services.empty() || wish.setup.empty() || !wish.secrets.empty() ||
      languages::has_match(wish.setup, R"(initdb|pg_ctl|redis-server|(~|HOME\W*)/(postgres|redis))"))
    return {};
  std::vector<orchestration::Service> early = wish.services;
  std::erase_if(early, [](const auto& service) { return !service.run.empty() || !service.ready.empty(); });
  for (orchestration::Service& service : early) service.is_optional = true;
  return early;
}

// Empty: the folder holds no environment.
std::string prepared_commit(const std::string& folder) {
  auto commit = read_file(folder + "/commit", 200);
  return commit.ok() ? std::move(*commit) : std::string();
}

}  // namespace

// One call of of().
struct Environments::Search {
  const protocol::WorkItem& item;
  const Git& git;
  const std::string& commit;
  EnvironmentPlan& plan;
  const EnvironmentNeed& need;
  LogSpool& log;
  const Cancellation& cancel;
  environments::HostRecord& hosts;     // that its setup has asked for
  std::string refused = "";            // the key of the first variant that did not serve
  FitVerdict why = {};                 // likewise
  const KeptPackages* kept = nullptr;  // null: the setup runs in full

  [[nodiscard]] bool accepts(EnvironmentFit fit) const {
    return fit <= (need.certain ? EnvironmentFit::kHolds : EnvironmentFit::kUncertain);
  }
};

Environments::Environments(const Sandbox& sandbox, WorkspaceManager& workspaces, const std::string& root)
    : sandbox_(sandbox),
      workspaces_(workspaces),
      store_({root, kEnvironmentBudget, [](const std::string& folder) { return remove_tree(folder); },
              [](const std::string& folder) { return tree_size(folder, kMaxMeasured).bytes; }}) {}

Status Environments::earlier_failure(const Search& search) {
  std::vector<std::shared_ptr<const FailedGuess>> failures;
  {
    const std::lock_guard lock(mutex_);
    while (!failed_.empty() && Steady::now() - failed_.front()->at >= kGuessPause) failed_.pop_front();
    for (auto it = failed_.rbegin(); it != failed_.rend() && failures.size() < kMaxVariants; ++it) {
      if ((*it)->key == search.plan.key && (*it)->network == search.plan.wish.network)
        failures.push_back(*it);
    }
  }
  for (const auto& failure : failures) {
    if (failure->commit != search.commit &&
        failure->inputs.fit(search.git, failure->commit, search.commit, {}).fit == EnvironmentFit::kStale)
      continue;
    search.log.note("what " + search.plan.asked_by + " asks for could not be installed earlier");
    return failure->error;
  }
  return {};
}

FitVerdict Environments::fit_of(const std::string& folder, const Search& search) const {
  const std::string commit = prepared_commit(folder);
  if (commit == search.commit) return {};
  const std::optional<SetupInputs> inputs = SetupInputs::load(folder);
  if (commit.empty() || !inputs) return {EnvironmentFit::kStale, ""};
  return inputs->fit(search.git, commit, search.commit, search.plan.cached);
}

// The first of these that serves; the preferred one and one of this very commit are tried before the others.
std::optional<WorkspaceGround> Environments::find_variant(Search& search, std::vector<std::string> keys) {
  std::stable_partition(keys.begin(), keys.end(), [&](const std::string& key) {
    return prepared_commit(store_.folder_of(key)) == search.commit;
  });
  std::stable_partition(keys.begin(), keys.end(),
                        [&](const std::string& key) { return key == search.need.preferred; });
  for (const std::string& key : keys) {
    const std::string folder = store_.folder_of(key);
    const std::string compared = prepared_commit(folder);
    const FitVerdict verdict = fit_of(folder, search);
    if (search.accepts(verdict.fit)) {
      std::optional<WorkspaceGround> held = store_.find(key);
      if (!held || prepared_commit(folder) != compared) continue;
      search.plan.fit = verdict.fit;
      return held;
    }
    if (!search.refused.empty()) continue;
    search.refused = key;
    search.why = verdict;
  }
  return std::nullopt;
}

Result<WorkspaceGround> Environments::find_or_make(Search& search) {
  EnvironmentPlan& plan = search.plan;
  const std::string ending = environments::variant_ending(plan.key);
  if (renew_) {
    for (const std::string& key : store_.keys_ending(ending)) EZ_TRY(store_.remove(key));
  }
  const std::vector<std::string> keys = store_.keys_ending(ending);
  if (std::optional<WorkspaceGround> found = find_variant(search, keys)) return std::move(*found);
  environments::EnvironmentStore::Request wanted;
  wanted.title = search.item.workspace.repository + ": " + title_of(plan);
  wanted.source = search.commit;
  wanted.make = [&](const std::string& folder) { return prepare(search, folder); };
  wanted.tell = [&](std::string_view line) { search.log.note(line); };
  wanted.cancelled = [&] { return search.cancel.cancelled(); };
  if (search.refused.empty()) {
    // Until it is known what the setup reads, one setup runs and the tasks of all commits wait for it.
    wanted.key = environments::variant_key(plan.key, "");
    EZ_ASSIGN(WorkspaceGround first, store_.get(wanted));
    search.why = fit_of(first.folder(), search);
    if (search.accepts(search.why.fit)) {
      plan.fit = search.why.fit;
      return first;
    }
    search.refused = wanted.key;
  }
  wanted.key = environments::variant_key(plan.key, search.commit);
  EZ_ASSIGN(WorkspaceGround made, store_.get(wanted));
  const std::vector<std::string> all = store_.keys_ending(ending);
  for (std::size_t i = kMaxVariants; i < all.size(); ++i)
    [[maybe_unused]] const Status unless_in_use = store_.remove(all[i]);
  return made;
}

Result<std::optional<Environments::Prepared>> Environments::of(const protocol::WorkItem& item,
                                                               WorkspaceRequest& request, LogSpool& log,
                                                               const Cancellation& cancel,
                                                               EnvironmentNeed* need) {
  if (request.mode == WorkspaceMode::kNone || item.environment == Value("none"))
    return std::optional<Prepared>();
  const TimedStep timed("environment");
  EZ_ASSIGN(request.git, Git::open(request.repository));
  const Git& git = *request.git;
  EZ_ASSIGN(const WorkspaceStart start, workspaces_.find_start(git, request));
  const std::string& commit = start.commit;
  if (commit.empty()) return std::optional<Prepared>();
  const auto image = [&](const std::string& name) { return cached_image(store_, name, renew_, log, cancel); };
  const PlanSources sources{item,  git, commit,           sandbox_.read_only(),
                            image, log, sandbox_.tools(), request.mode == WorkspaceMode::kWrite};
  EZ_ASSIGN(std::optional<EnvironmentPlan> plan, plan_environment(sources));
  if (!plan) {
    request.start = start;  // a later commit might need an environment
    return std::optional<Prepared>();
  }
  const EnvironmentNeed usual;
  environments::HostRecord hosts;
  Search search{item, git, commit, *plan, need == nullptr ? usual : *need, log, cancel, hosts};
  auto held = find_or_make(search);
  if (need != nullptr) {
    need->lost_host = held.ok() ? "" : hosts.lost(hosts_);
    if (!need->lost_host.empty()) return held.error();
  }
  const bool broken = !held.ok() && held.error().code() == Code::EnvironmentFailed && !search.refused.empty();
  if (need != nullptr) need->tree_breaks_setup = broken;
  const bool may_fix =
      request.mode == WorkspaceMode::kWrite && (!item.prompt.empty() || !item.verify.empty());
  if (broken && may_fix) {
    if (std::optional<WorkspaceGround> older = store_.find(search.refused)) {
      log.note(
          "the setup fails on this commit; the work begins in an older environment, where no check counts");
      plan->fit = EnvironmentFit::kStale;
      held = std::move(*older);
    }
  }
  if (held.ok()) {
    log.note("environment " + held->key() + (held->is_new() ? "" : ", prepared earlier") + ", as " +
             plan->asked_by + " asks");
    request.commit = commit;  // the run's branch may have moved on to other lock files meanwhile
    if (!item.sandbox.network && item.sandbox.hosts.empty())
      plan->wish.env.insert(plan->wish.env.begin(), plan->offline.begin(), plan->offline.end());
    plan->image.reset();  // the environment has its own copy
    return std::optional(Prepared{std::move(*held), std::move(*plan)});
  }
  if (!plan->guessed || is_interruption(held.error())) return held.error();
  if (need != nullptr) need->failure = held.error().message();
  log.note("what " + plan->asked_by +
           " asks for could not be installed; the work goes on without it (`none` in "
           ".ez/environment.yaml asks for nothing)");
  return std::optional<Prepared>();
}

Status Environments::prepare(const Search& search, const std::string& folder) {
  const EnvironmentPlan& plan = search.plan;
  const protocol::WorkItem& item = search.item;
  LogSpool& log = search.log;
  if (plan.guessed) EZ_TRY(earlier_failure(search));
  if (!search.why.path.empty())
    log.note(line_safe(search.why.path) + " has changed, on which an earlier setup " +
             (search.why.fit == EnvironmentFit::kStale ? "depends" : "may depend"));
  if (const auto kept =
          renew_ ? std::nullopt : KeptPackages::find(store_, plan, search.git, item.workspace.base)) {
    log.note(
        "the dependencies are unchanged: their packages are kept, and only the project is installed again");
    Search renewal = search;
    renewal.kept = &*kept;
    Status renewed = install(renewal, folder);
    if (renewed.ok() || search.cancel.cancelled()) return renewed;
    const std::string& why = renewed.error().message();
    log.note("the kept packages do not serve: " + why.substr(0, why.find('\n')));
  }
  log.note("preparing an environment, once for all tasks that need it: " + title_of(plan));
  for (const std::string& note : plan.notes) log.note(note);
  return install(search, folder);
}

Status Environments::install(const Search& search, const std::string& folder) {
  const EnvironmentPlan& plan = search.plan;
  const protocol::WorkItem& item = search.item;
  LogSpool& log = search.log;
  const auto began = Steady::now();
  SetupSecrets secrets;
  EZ_TRY(secrets.load(search.need.secrets, item, plan, log, search.cancel));
  const std::string image = plan.image ? folder + "/image" : "";
  if (plan.image) {
    EZ_TRY(make_folders(image));
    EZ_TRY(environments::copy_tree(plan.image->files(), image));
  }
  EZ_ASSIGN(Workspace place,
            workspaces_.create(WorkspaceRequest{WorkspaceMode::kRead, item.run, item.task, item.attempt,
                                                item.workspace.repository, "", "", "", search.commit}));
  SetupWatch watch(place, plan);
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
    spec.limits.disk_mb = setup_disk_mb(item.sandbox);
    spec.timeout = plan.guessed ? milliseconds(kGuessLimit) : milliseconds(kSetupLimit);
    watch.apply(spec);
    return spec;
  };
  std::vector<std::string> written = {place.tree(), place.root() + "/home"};
  if (plan.image) written.push_back(image);
  Status ran = secrets.get() == nullptr ? Status() : write_file(secret_mark(place), "");
  if (ran.ok() && search.kept != nullptr) ran = search.kept->copy_into(place, plan);
  if (ran.ok()) ran = run_scripts(search, make_spec, watch, secrets, written, place);
  SetupInputs inputs = watch.finish(log);
  if (ran.ok() && search.kept != nullptr) ran = search.kept->complete(inputs, place);
  if (const Status room = check_disks(workspaces_, ""); !ran.ok() && !room.ok()) ran = room;
  const auto notes = [&]() -> Result<std::vector<std::string>> {
    if (ran.ok()) return workspaces_.become_ground(std::move(place), folder);
    [[maybe_unused]] const Status best_effort = workspaces_.remove(std::move(place));
    return ran.error();
  }();
  if (!notes.ok()) {
    if (!plan.guessed || search.kept != nullptr || is_interruption(notes.error()) ||
        !search.hosts.lost(hosts_).empty())
      return notes.error();
    inputs.shrink();
    const std::lock_guard lock(mutex_);
    if (failed_.size() >= kMaxFailedGuesses) failed_.pop_front();
    failed_.push_back(std::make_shared<const FailedGuess>(FailedGuess{
        plan.key, plan.wish.network, search.commit, std::move(inputs), notes.error(), Steady::now()}));
    return notes.error();
  }
  EZ_TRY(inputs.save(folder));
  EZ_TRY(KeptPackages::offer(folder, plan));
  for (const std::string& note : *notes) log.note(note);
  log.note("the environment is ready after " + seconds(Steady::now() - began));
  return {};
}

// The setup; then the services are started, filled, and ended so that what they keep is
// whole.
Status Environments::run_scripts(const Search& search, const std::function<SandboxSpec()>& make_spec,
                                 SetupWatch& watch, const SetupSecrets& secrets,
                                 const std::vector<std::string>& written, Workspace& place) const {
  const EnvironmentPlan& plan = search.plan;
  LogSpool& log = search.log;
  const Cancellation& cancel = search.cancel;
  const auto network_to = [&](const std::vector<std::string>& hosts) {
    environments::EgressRules rules{hosts, "environment.network", {}};
    rules.on_connect = [this, &search](const std::string& host, std::uint16_t port, bool reached) {
      for (auto* record : {&search.hosts, &hosts_}) record->note(host + ":" + std::to_string(port), reached);
    };
    return SharedNetwork::open({}, std::move(rules), log);
  };
  for (const orchestration::Service& service : plan.wish.services) {
    const std::string script = install_script_of(service);
    if (script.empty()) continue;
    EZ_ASSIGN(const SharedNetwork registry, network_to({"pypi"}));  // which the project's setup may lack
    SandboxSpec spec = make_spec();
    spec.directory = "/tmp";  // Python would load modules of the project
    registry.join(spec);
    EZ_TRY(run_setup(sandbox_, std::move(spec), script, log, cancel));
  }
  std::optional<SharedNetwork> network;
  if (!plan.wish.network.empty() || !plan.wish.services.empty()) {
    EZ_ASSIGN(network, network_to(plan.wish.network));
  }
  AbsentServices absent;
  const auto in_place = [&] {
    SandboxSpec spec = make_spec();
    if (network) network->join(spec);
    show_services(plan.wish, absent, spec);
    return spec;
  };
  const auto run = [&](const std::string& script) {
    if (script.empty()) return Status();
    SandboxSpec spec = in_place();
    spec.as_root = plan.wish.setup_as_root;
    return run_setup(sandbox_, std::move(spec), script, log, cancel, secrets.get());
  };
  Services services(sandbox_, in_place, kServiceEnd);
  AbsentServices failed;
  EZ_TRY(services.start(services_of_setup(plan.wish), cancel, failed));
  for (const AbsentService& one : failed) {
    log.note("before the setup, " + one.reason);
    if (std::ranges::find(plan.wish.services, one.service.name, &orchestration::Service::name)->is_optional)
      absent.push_back(one);
  }
  EZ_ASSIGN(const ExampleFiles files, reserve_examples(search.item, place, plan.wish.files, log));
  const std::string remove_files = remove_examples_script(files, absent);  // each workspace copies its own
  EZ_TRY(run(copy_examples_script(files, absent)));
  EZ_TRY(run(search.kept != nullptr ? plan.renewal : plan.wish.setup));
  services.stop();
  watch.set_paused(true);
  EZ_TRY(run(plan.build));
  EZ_TRY(secrets.cut_from(written, log));
  watch.set_paused(false);
  absent.clear();
  EZ_TRY(services.start(plan.wish.services, cancel, absent));
  for (const orchestration::Service& service : plan.wish.services) {
    if (service.setup.empty()) continue;
    log.note("setup of the service " + service.name + ": " + first_lines(service.setup));
    Status filled = run_setup(sandbox_, in_place(), service.setup, log, cancel);
    if (filled.ok()) continue;
    if (!service.is_optional || filled.error().code() != Code::EnvironmentFailed) return filled;
    log.note("the setup of the optional service " + service.name + " failed");
  }
  services.stop();
  return remove_files.empty() ? Status() : run_setup(sandbox_, in_place(), remove_files, log, cancel);
}

}  // namespace ez::agents
