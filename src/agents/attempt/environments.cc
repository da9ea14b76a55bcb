#include "agents/attempt/environments.h"

#include <unistd.h>

#include <algorithm>

#include "agents/attempt/services.h"
#include "agents/sandbox/files.h"
#include "agents/workspace/git_diff.h"
#include "environments/egress.h"
#include "environments/guess.h"
#include "environments/key.h"
#include "orchestration/network_list.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr std::size_t kMaxTreeBytes = 64 * 1024 * 1024;
constexpr std::size_t kMaxMeasured = 5'000'000;
constexpr std::size_t kMaxFailedGuesses = 1000;
constexpr milliseconds kServiceEnd{60'000};
constexpr std::uint16_t kProxyPort = 3128;
constexpr std::string_view kPath = "/usr/local/bin:/usr/bin:/bin";

// One registry that does not answer must not hold a task for long that has not asked for it.
const std::vector<std::pair<std::string, std::string>>& impatient() {
  static const std::vector<std::pair<std::string, std::string>> list = {{"npm_config_fetch_retries", "1"},
                                                                        {"npm_config_fetch_timeout", "30000"},
                                                                        {"PIP_RETRIES", "1"},
                                                                        {"CARGO_NET_RETRY", "1"}};
  return list;
}

struct Entry {
  std::string path;
  std::string id;
  bool is_file = false;
};

// "100644 blob <id>\t<path>", each ended by NUL.
std::vector<Entry> entries_of(const std::string& listing) {
  std::vector<Entry> out;
  for (const std::string& line : split_zero(listing)) {
    const std::size_t tab = line.find('\t');
    const std::size_t blank = line.rfind(' ', tab);
    if (tab == std::string::npos || blank == std::string::npos) continue;
    out.push_back({line.substr(tab + 1), line.substr(blank + 1, tab - blank - 1),
                   line.find(" blob ") < tab && !line.starts_with("120000")});
  }
  return out;
}

Result<std::vector<Entry>> list_tree(const Git& git, const std::string& commit,
                                     const std::vector<std::string>& paths) {
  GitCall call;
  call.arguments = {"ls-tree", "-z", "--full-tree", commit};
  if (!paths.empty()) {
    call.arguments = {"--literal-pathspecs", "ls-tree", "-r", "-z", "--full-tree", commit, "--"};
    call.arguments.insert(call.arguments.end(), paths.begin(), paths.end());
  }
  call.max_output_bytes = kMaxTreeBytes;
  EZ_ASSIGN(const std::string listing, git.text(call));
  return entries_of(listing);
}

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
  spec.argv = {::access("/bin/bash", X_OK) == 0 ? "/bin/bash" : "/bin/sh", "-e", "/ez/setup.sh"};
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

// The setup reaches the hosts of its list, through a proxy of ours, and nothing else.
Status run_with_hosts(const Sandbox& sandbox, SandboxSpec spec, const orchestration::Environment& wish,
                      LogSpool& log, const Cancellation& cancel) {
  if (wish.network.empty()) return run_setup(sandbox, std::move(spec), wish.setup, log, cancel);
  EZ_ASSIGN(const environments::Place network, environments::Place::make({}));
  EZ_ASSIGN(UniqueFd listener, environments::listen_in(network.door(), kProxyPort));
  environments::EgressRules rules;
  rules.allow = wish.network;
  rules.setting = "network in " + std::string(orchestration::kEnvironmentFile);
  EZ_ASSIGN(const auto proxy,
            environments::Egress::serve(std::move(listener), rules,
                                        [&log](const std::string& line) { log.note(line); }));
  spec.place = network.door();
  spec.place_network = true;
  for (auto& variable : environments::egress_variables(kProxyPort, spec.environment))
    spec.environment.push_back(std::move(variable));
  return run_setup(sandbox, std::move(spec), wish.setup, log, cancel);
}

// A task may have written the file: hosts that it did not name when the run began are left out. Ecosystems
// are harmless.
Status keep_trusted_hosts(const Git& git, const std::string& base, std::vector<std::string>& network,
                          LogSpool& log) {
  const auto is_ecosystem = [](const std::string& entry) {
    const auto& all = orchestration::ecosystems();
    return std::any_of(all.begin(), all.end(), [&](const auto& one) { return one.name == entry; });
  };
  if (std::all_of(network.begin(), network.end(), is_ecosystem)) return {};
  EZ_ASSIGN(const std::string start, git.start_of(base));
  GitCall show;
  show.arguments = {"cat-file", "blob", start + ":" + std::string(orchestration::kEnvironmentFile)};
  EZ_ASSIGN(const ProcessOutcome text, git.run(show));
  const auto before = orchestration::parse_environment_file(text.exit_code == 0 ? text.out : "none");
  const std::vector<std::string> trusted = before.ok() ? before->network : std::vector<std::string>();
  std::erase_if(network, [&](const std::string& entry) {
    if (is_ecosystem(entry) || std::find(trusted.begin(), trusted.end(), entry) != trusted.end())
      return false;
    log.note("the setup may not ask " + entry + ": a task of this run has added it to " +
             std::string(orchestration::kEnvironmentFile));
    return true;
  });
  return {};
}

}  // namespace

struct Environments::Plan {
  orchestration::Environment wish;
  std::string key;
  std::string asked_by;  // for the log
  bool guessed = false;
};

Environments::Environments(const Sandbox& sandbox, WorkspaceManager& workspaces, const std::string& root)
    : sandbox_(sandbox),
      workspaces_(workspaces),
      store_({root, kEnvironmentBudget, [](const std::string& folder) { return remove_tree(folder); },
              [](const std::string& folder) { return tree_size(folder, kMaxMeasured).bytes; }}) {}

Result<std::optional<Environments::Plan>> Environments::plan(const protocol::WorkItem& item, const Git& git,
                                                             const std::string& commit, LogSpool& log) const {
  Plan plan;
  EZ_ASSIGN(const std::vector<Entry> top, list_tree(git, commit, {}));
  const auto has = [&](std::string_view name) {
    return std::any_of(top.begin(), top.end(), [&](const Entry& entry) { return entry.path == name; });
  };
  if (!wish_.is_null()) {
    EZ_ASSIGN(plan.wish, orchestration::parse_environment(wish_));
    plan.asked_by = "--setup";
  } else if (has(".ez")) {
    GitCall show;
    show.arguments = {"cat-file", "blob", commit + ":" + std::string(orchestration::kEnvironmentFile)};
    EZ_ASSIGN(const ProcessOutcome text, git.run(show));
    if (text.exit_code == 0) {
      EZ_ASSIGN(plan.wish, orchestration::parse_environment_file(text.out));
      plan.asked_by = orchestration::kEnvironmentFile;
      EZ_TRY(keep_trusted_hosts(git, item.workspace.base, plan.wish.network, log));
    }
  }
  if (plan.wish.none) return std::optional<Plan>();
  std::vector<std::string> names;
  for (const Entry& entry : top) {
    if (entry.is_file) names.push_back(entry.path);
  }
  const environments::Guess guess = environments::guess(
      names, [](std::string_view program) { return !find_program(program, kPath).empty(); });
  if (plan.asked_by.empty()) {
    if (guess.setup.empty()) {
      for (const std::string& note : guess.notes) log.note("environment: " + note);
      return std::optional<Plan>();
    }
    plan.guessed = true;
    plan.asked_by = first_lines(guess.key[0]);
    plan.wish.env = impatient();
  }
  if (plan.wish.setup.empty()) plan.wish.setup = guess.setup;
  if (plan.wish.setup.empty() && plan.wish.services.empty()) return std::optional<Plan>();
  if (plan.wish.key.empty()) plan.wish.key = guess.key;
  if (plan.wish.network.empty()) plan.wish.network = guess.network;

  environments::KeyParts parts;
  parts.base = environments::machine_base(sandbox_.read_only());
  parts.setup = plan.wish.setup;
  parts.variables = plan.wish.env;
  for (const orchestration::Service& service : plan.wish.services)
    parts.services += service.name + "\n" + service.run + "\n" + service.setup + "\n";
  if (!plan.wish.key.empty()) {
    EZ_ASSIGN(const std::vector<Entry> files, list_tree(git, commit, plan.wish.key));
    for (const Entry& file : files) parts.files.emplace_back(file.path, file.id);
  }
  // Two repositories may have the same lock file, and setups that read more than that.
  parts.files.emplace_back("", git.common_dir());
  plan.key = environments::environment_key(std::move(parts));
  return std::optional(std::move(plan));
}

bool Environments::failed_lately(const std::string& key) {
  const std::lock_guard lock(mutex_);
  const auto found = failed_.find(key);
  return found != failed_.end() && Steady::now() - found->second < kGuessPause;
}

Result<std::optional<Environments::Prepared>> Environments::of(const protocol::WorkItem& item,
                                                               WorkspaceRequest& request, LogSpool& log,
                                                               const Cancellation& cancel) {
  if (request.mode == WorkspaceMode::kNone || wish_ == Value("none")) return std::optional<Prepared>();
  EZ_ASSIGN(request.git, Git::open(request.repository));
  const Git& git = *request.git;
  EZ_ASSIGN(const std::string commit, workspaces_.start_of(git, request));
  if (commit.empty()) return std::optional<Prepared>();
  EZ_ASSIGN(std::optional<Plan> plan, this->plan(item, git, commit, log));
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
  if (renew_) {
    const Status gone = store_.remove(plan->key);
    if (!gone.ok() && gone.error().code() != Code::EnvironmentNotFound) return gone.error();
  }
  auto held = store_.get(wanted);
  if (held.ok()) {
    log.note("environment " + plan->key + (held->is_new() ? "" : ", prepared earlier") + ", as " +
             plan->asked_by + " asks");
    return std::optional(
        Prepared{std::move(*held), std::move(plan->wish.env), std::move(plan->wish.services)});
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

Status Environments::prepare(const Plan& plan, const protocol::WorkItem& item, const std::string& commit,
                             const std::string& folder, LogSpool& log, const Cancellation& cancel) {
  const auto began = Steady::now();
  log.note("preparing an environment, once for all tasks that need it: " + first_lines(plan.wish.setup));
  EZ_ASSIGN(Workspace place,
            workspaces_.create(WorkspaceRequest{WorkspaceMode::kRead, item.run, item.task, item.attempt,
                                                item.workspace.repository, "", "", "", commit}));
  const auto make_spec = [&] {
    SandboxSpec spec;
    spec.directory = "/workspace";
    spec.environment = {
        {"PATH", std::string(kPath)}, {"LANG", "C.UTF-8"}, {"TMPDIR", "/tmp"}, {"USER", "ez"}};
    spec.environment.insert(spec.environment.end(), plan.wish.env.begin(), plan.wish.env.end());
    spec.environment.emplace_back("HOME", "/home/ez");
    place.show_in(spec);
    spec.limits = item.sandbox;
    spec.limits.network = false;
    spec.limits.disk_mb = std::max<std::int64_t>(spec.limits.disk_mb, 16 * 1024);
    spec.timeout = plan.guessed ? milliseconds(kGuessLimit) : milliseconds(kSetupLimit);
    return spec;
  };
  Status done;
  if (!plan.wish.setup.empty()) done = run_with_hosts(sandbox_, make_spec(), plan.wish, log, cancel);
  if (done.ok() && !plan.wish.services.empty()) done = seed_services(plan, make_spec, log, cancel);
  if (!done.ok()) {
    [[maybe_unused]] const Status best_effort = workspaces_.remove(std::move(place));
    return done;
  }
  EZ_ASSIGN(const std::vector<std::string> notes, workspaces_.become_ground(std::move(place), folder));
  for (const std::string& note : notes) log.note(note);
  log.note("the environment is ready after " + seconds(Steady::now() - began));
  return {};
}

// Starts the services for the first time, lets each be filled, and ends them so that what they keep is whole.
Status Environments::seed_services(const Plan& plan, const std::function<SandboxSpec()>& make_spec,
                                   LogSpool& log, const Cancellation& cancel) const {
  EZ_ASSIGN(const environments::Place network, environments::Place::make({}));
  const auto in_place = [&] {
    SandboxSpec spec = make_spec();
    spec.place = network.door();
    spec.place_network = true;
    return spec;
  };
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
