#include "app/shell_workers.h"

#include <algorithm>
#include <thread>

#include "app/ask_state.h"
#include "base/environment_text.h"
#include "base/fields.h"
#include "base/random.h"
#include "base/sha256.h"
#include "security/token_file.h"
#include "serving/model_gateway.h"

namespace ez::app {
namespace {

using ShellVariables = std::map<std::string, std::string>;

constexpr std::chrono::seconds kWorkerPatience{20};
constexpr std::size_t kMaxShellVariables = 10'000;
constexpr std::size_t kMaxEndedRuns = 1'000;

// They differ between the windows and folders of one person. One that is missing here costs a second worker.
bool describes_terminal(std::string_view name) {
  static constexpr std::string_view kPrefixes[] = {
      "_",       "PWD",        "OLDPWD",          "SHLVL",    "COLUMNS",      "LINES",      "TERM",
      "TMUX",    "WINDOWID",   "GNOME_TERMINAL_", "KONSOLE_", "KITTY_",       "WEZTERM_",   "WT_",
      "SSH_TTY", "SSH_CLIENT", "SSH_CONNECTION",  "GPG_TTY",  "XDG_SESSION_", "TRACEPARENT"};
  return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return name.starts_with(prefix); });
}

ShellVariables by_name(const std::vector<std::string>& entries) {
  ShellVariables all;
  for (const std::string& entry : entries) {
    if (const std::size_t equals = entry.find('='); equals != std::string::npos)
      all.emplace(entry.substr(0, equals), entry.substr(equals + 1));
  }
  return all;
}

personal::Variables reader_of(const ShellVariables& variables) {
  return [variables](const std::string& name) { return variables.contains(name) ? variables.at(name) : ""; };
}

std::string identity_of(const ShellVariables& variables) {
  std::string all = personal::fingerprint(reader_of(variables));
  for (const auto& [name, value] : variables) {
    if (!describes_terminal(name)) all.append(name).append("=").append(value).push_back('\0');
  }
  return sha256_hex(all);
}

bool has_all(const std::vector<std::string>& has, const std::vector<std::string>& wanted) {
  return std::ranges::all_of(wanted,
                             [&](const std::string& one) { return std::ranges::count(has, one) > 0; });
}

std::string_view worker_of(std::string_view agent) { return agent.substr(0, agent.find('-')); }

}  // namespace

ShellWorkers::ShellWorkers()
    : key_(std::to_string(system_random().next()) + "." + std::to_string(system_random().next())),
      own_identity_(identity_of(by_name(healing::present_environment()))) {}

std::string ShellWorkers::start(config::ServeOptions options, engine::Engine& engine,
                                models::Gateway& gateway, WorkerCommand command) {
  const std::lock_guard changing(changing_);
  const Accounts accounts = accounts_of(gateway.config(), environment_text);
  const RecordedRuns recorded = recorded_runs(engine, options.data);
  std::string notice = pause_runs_of_other_accounts(engine, options.data, recorded.with_agents, accounts);
  std::unique_lock lock(mutex_);
  options_ = std::move(options);
  engine_ = &engine;
  gateway_ = &gateway;
  command_ = std::move(command);
  shells_[std::string(kOwn)] = {own_identity_, options_.agent_types, options_.shown, accounts, {}, nullptr};
  for (const RunId run : recorded.ended) remember_ended(run, "");
  const std::map<RunId, RunId> early = held_;
  lock.unlock();
  for (const auto& [derived, origin] : early) inherit(origin, derived);
  return notice;
}

void ShellWorkers::stop() {
  const std::lock_guard changing(changing_);
  stopped_ = true;
  std::vector<std::jthread> stopping;
  for (const auto& entry : shells_) {
    if (auto* worker = entry.second.worker.get())
      stopping.emplace_back([worker] { worker->stop(kWorkerPatience); });
  }
}

std::string ShellWorkers::find(const Shell& wanted) {
  const std::lock_guard lock(mutex_);
  for (auto& [name, shell] : shells_) {
    if (shell.identity != wanted.identity || shell.accounts != wanted.accounts ||
        !has_all(shell.types, wanted.types) || !has_all(shell.shown, wanted.shown))
      continue;
    shell.used = std::chrono::steady_clock::now();
    return name;
  }
  return "";
}

std::string ShellWorkers::free_name() const {
  const std::lock_guard lock(mutex_);
  for (std::size_t number = 1; number <= kMaxShells; ++number) {
    if (std::string name = "shell" + std::to_string(number); !shells_.contains(name)) return name;
  }
  return "";
}

Result<std::string> ShellWorkers::attach(const Value& request) {
  Fields fields(request);
  if (!security::same_secret(fields.line("key", 64), key_))
    return Error(Code::PermissionDenied, "only a command that can read server.json may start a worker");
  Shell shell;
  shell.types = fields.lines("agent_types", 256, 63);
  shell.shown = fields.lines("show", 256, 4096);
  std::vector<std::string> entries;
  for (const Value& entry : fields.list("environment", kMaxShellVariables)) {
    if (entry.is_string()) entries.push_back(entry.as_string());
  }
  EZ_TRY(fields.done());
  ShellVariables variables = by_name(entries);
  shell.identity = identity_of(variables);

  std::unique_lock changing(changing_);
  const personal::Variables with_keys = reader_of(variables);
  EZ_ASSIGN(models::ModelsConfig models, serving::take_models_config(options_, variables));
  shell.accounts = accounts_of(models, with_keys);
  if (std::string known = find(shell); !known.empty()) return known;
  if (free_name().empty()) {
    changing.unlock();
    sweep(std::chrono::seconds(1));
    changing.lock();
  }
  const std::string name = free_name();
  if (stopped_) return Error(Code::ShuttingDown, "the server stops");
  if (name.empty()) {
    return Error(Code::ServerBusy,
                 "runs from " + std::to_string(kMaxShells) + " other environments are under way",
                 "Wait for one of them, or use `ez up`, whose runs all have its environment.");
  }
  models.price_store = gateway_->config().price_store;
  gateway_->set_config_of(name, std::move(models));
  config::ServeOptions options = options_;
  options.agent_types = shell.types;
  options.shown = shell.shown;
  entries.clear();
  for (const auto& [variable, value] : variables) entries.push_back(variable + "=" + value);
  const std::int64_t since_ms = system_clock().now_ms();
  std::unique_lock lock(mutex_);  // it is listed before it can ask for work
  Shell& added = shells_[name] = std::move(shell);
  added.worker = std::make_unique<healing::ChildAgent>(command_(options, name), std::move(entries));
  lock.unlock();
  const Status ready = await_worker(name, added, since_ms);
  if (!ready.ok()) added.worker->stop({});
  lock.lock();
  added.used = std::chrono::steady_clock::now();
  if (ready.ok()) return name;
  shells_.erase(name);
  return ready.error();
}

Status ShellWorkers::await_worker(const std::string& name, const Shell& shell, std::int64_t since_ms) const {
  const auto is_ours = [&](const auto& entry) {
    return worker_of(entry.second.name) == name && entry.second.registered_ms >= since_ms;
  };
  const auto until = std::chrono::steady_clock::now() + kWorkerPatience;
  while (std::chrono::steady_clock::now() < until) {
    EZ_ASSIGN(const bool all, ask_state<bool>(*engine_, [&](const core::State& state) {
                return std::ranges::count_if(state.agents, is_ours) >= std::ssize(shell.types);
              }));
    if (all) return {};
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return Error(Code::ServerBusy, "the worker for this terminal's environment did not start",
               "Look into " + options_.log_file + ".");
}

void ShellWorkers::bind(RunId run, std::string_view shell) {
  const std::lock_guard lock(mutex_);
  const auto found = shells_.find(shell.empty() ? kOwn : shell);
  if (found == shells_.end() || (shell.empty() && runs_.contains(run))) return;
  held_.erase(run);
  runs_[run] = found->first;
  record_accounts(options_.data, run, found->second.accounts);
}

void ShellWorkers::remember_ended(RunId run, const std::string& shell) {
  ended_[run] = shell;
  if (ended_.size() <= kMaxEndedRuns) return;
  record_accounts(options_.data, ended_.begin()->first, {});
  ended_.erase(ended_.begin());
}

std::string ShellWorkers::heir_of(RunId origin) const {
  if (runs_.contains(origin)) return runs_.at(origin);
  const Accounts accounts = recorded_accounts(options_.data, origin);
  std::string former = ended_.contains(origin) ? ended_.at(origin) : "";
  if (shells_.contains(former) && shells_.at(former).accounts == accounts) return former;
  for (const auto& [name, shell] : shells_) {
    if (shell.accounts == accounts) return name;
  }
  // After a restart, the rule for unfinished runs holds.
  const std::string own(kOwn);
  return former.empty() && changed_account(accounts, shells_.at(own).accounts).empty() ? own : "";
}

void ShellWorkers::inherit(RunId origin, RunId derived) {
  std::unique_lock lock(mutex_);
  held_[derived] = origin;
  if (engine_ == nullptr) return;  // start() comes back to it
  if (const auto shell = shells_.find(heir_of(origin)); shell != shells_.end()) {
    held_.erase(derived);
    runs_[derived] = shell->first;
    return record_accounts(options_.data, derived, shell->second.accounts);
  }
  record_accounts(options_.data, derived, recorded_accounts(options_.data, origin));
  lock.unlock();
  engine_->propose(pause_for_account(derived), [this, derived](const Result<core::Reply>& reply) {
    if (!reply.ok()) return;
    const std::lock_guard paused(mutex_);
    held_.erase(derived);
  });
}

bool ShellWorkers::serves(std::string_view agent, std::string_view shell) const {
  const std::lock_guard lock(mutex_);
  // A worker that somebody started themselves serves all.
  return worker_of(agent) == (shell.empty() ? kOwn : shell) || !shells_.contains(worker_of(agent));
}

std::string ShellWorkers::shell_of(const core::State& state, RunId run) const {
  const std::lock_guard lock(mutex_);
  for (const core::Run* at = state.find_run(run); at != nullptr;
       at = at->lineage ? state.find_run(at->lineage->parent) : nullptr) {
    if (const auto found = runs_.find(at->id); found != runs_.end()) return found->second;
  }
  return "";
}

bool ShellWorkers::may_take(const core::State& state, const core::Agent& agent, const core::Run& run) const {
  {
    const std::lock_guard lock(mutex_);
    if (held_.contains(run.id)) return false;
  }
  return serves(agent.name, shell_of(state, run.id));
}

void ShellWorkers::sweep(std::chrono::milliseconds unused) {
  const std::lock_guard changing(changing_);
  const auto over = ask_state<std::vector<std::string>>(*engine_, [&](const core::State& state) {
    const std::lock_guard lock(mutex_);
    const auto now = std::chrono::steady_clock::now();
    std::erase_if(runs_, [&](const auto& entry) {
      if (state.find_run(entry.first) != nullptr) return false;
      remember_ended(entry.first, entry.second);
      return true;
    });
    for (const auto& [run, name] : runs_) {
      if (const auto found = shells_.find(name); found != shells_.end()) found->second.used = now;
    }
    std::vector<std::string> names;
    for (const auto& [name, shell] : shells_) {
      if (shell.worker && now - shell.used >= unused) names.push_back(name);
    }
    return names;
  });
  if (!over.ok()) return;
  for (const std::string& name : *over) {
    shells_.at(name).worker->stop(kWorkerPatience);
    gateway_->set_config_of(name, gateway_->config());
    const std::lock_guard lock(mutex_);
    shells_.erase(name);
  }
}

}  // namespace ez::app
