#include "app/run_accounts.h"

#include <algorithm>
#include <filesystem>

#include "app/ask_state.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/sha256.h"
#include "cli/server_file.h"
#include "telemetry/log.h"

namespace ez::app {
namespace {

std::filesystem::path accounts_folder(const std::string& data) { return data + "/run-accounts"; }

bool may_use_agents(const orchestration::Workflow& workflow) {
  return workflow.starts_runs || !workflow.goal.is_null() ||
         std::ranges::any_of(workflow.tasks, [](const auto& task) {
           return !task.agent.type.empty() && task.agent.type != "exec";
         });
}

// The new server's worker would otherwise go on with the attempts of a killed one.
void end_leases_of(engine::Engine& engine, RunId run) {
  const auto command = ask_state<core::pb::Command>(engine, [run](const core::State& state) {
    core::pb::Command made;
    core::pb::ExpireLeases& expire = *made.mutable_expire_leases();
    expire.set_reason("the server was started again with another account");
    for (const auto& [fence, lease] : state.leases) {
      if (lease.run == run) expire.add_fences(lease.fence.value);
    }
    return made;
  });
  if (command.ok() && command->expire_leases().fences_size() > 0)
    future_of<core::Reply>([&](auto done) { engine.propose(*command, std::move(done)); }).wait();
}

}  // namespace

Accounts accounts_of(const models::ModelsConfig& models, const personal::Variables& variables) {
  Accounts accounts;
  for (const models::Provider& provider : models.providers) {
    std::string secrets = provider.base_url;
    for (const models::ProviderKey& key : provider.keys) secrets += key.secret.value() + "\n";
    accounts[provider.name + " key"] = sha256_hex(secrets).substr(0, 12);
  }
  for (const personal::Program program : personal::kPrograms)
    accounts[name_of(program) + " sign-in"] =
        sha256_hex(personal::folder_of(program, variables("HOME"), variables)).substr(0, 12);
  return accounts;
}

void record_accounts(const std::string& data, RunId run, const Accounts& accounts) {
  const std::string path = accounts_folder(data) / to_text(run);
  std::error_code failed;
  if (accounts.empty()) {
    std::filesystem::remove(path, failed);
    return;
  }
  std::filesystem::create_directory(accounts_folder(data), failed);
  const Status written =
      cli::write_private_file(path, to_json(Value(Value::Map(accounts.begin(), accounts.end()))));
  if (!written.ok())
    EZ_LOG(kWarning, "up", "a run's accounts were not recorded", {"error", written.error().to_string()});
}

Accounts recorded_accounts(const std::string& data, RunId run) {
  const std::string path = accounts_folder(data) / to_text(run);
  const auto text = read_input_file(path, kMaxSettingsFileBytes, Code::IoFailed);
  const auto recorded = parse_json(text.ok() ? *text : "");
  Accounts accounts;
  if (!recorded.ok() || !recorded->is_map()) return accounts;
  for (const auto& [name, digest] : recorded->as_map())
    accounts[name] = digest.is_string() ? digest.as_string() : "";
  return accounts;
}

std::string changed_account(const Accounts& recorded, const Accounts& present) {
  for (const auto& [name, digest] : recorded) {
    if (!present.contains(name) || digest != present.at(name)) return name;
  }
  return "";
}

RecordedRuns recorded_runs(engine::Engine& engine, const std::string& data) {
  std::vector<RunId> all;
  std::error_code failed;
  for (const auto& file : std::filesystem::directory_iterator(accounts_folder(data), failed)) {
    const RunId run = parse_run_id(file.path().filename().string()).value_or(RunId());
    if (run.valid()) {
      all.push_back(run);
    } else {
      std::filesystem::remove(file.path(), failed);
    }
  }
  const auto sorted = ask_state<RecordedRuns>(engine, [all, data](const core::State& state) {
    RecordedRuns runs;
    for (const RunId run : all) {
      if (const core::Run* live = state.find_run(run); live == nullptr) {
        runs.ended.push_back(run);
      } else if (may_use_agents(live->definition())) {
        runs.with_agents.push_back(run);
      } else {
        record_accounts(data, run, {});
      }
    }
    return runs;
  });
  return sorted.ok() ? *sorted : RecordedRuns();
}

core::pb::Command pause_for_account(RunId run) {
  core::pb::Command command;
  core::pb::ControlRun& pause = *command.mutable_control_run();
  pause.set_run(run.value);
  pause.set_action(core::pb::ControlRun::PAUSE);
  pause.set_principal("ez");
  pause.set_comment("the account with which this work began is not at hand");
  return command;
}

std::string pause_runs_of_other_accounts(engine::Engine& engine, const std::string& data,
                                         const std::vector<RunId>& runs, const Accounts& present) {
  constexpr std::size_t kMaxNoticeBytes = 4096;
  std::string notice;
  for (const RunId run : runs) {
    const std::string changed = changed_account(recorded_accounts(data, run), present);
    if (changed.empty()) continue;
    if (notice.size() < kMaxNoticeBytes)
      notice += to_text(run) + " is paused: it was started with another " + changed + ". `ez resume " +
                to_text(run) + "` continues it with that of the terminal where you type it.\n";
    future_of<core::Reply>([&](auto done) {
      engine.propose(pause_for_account(run), std::move(done));
    }).wait();
    end_leases_of(engine, run);
  }
  return notice;
}

}  // namespace ez::app
