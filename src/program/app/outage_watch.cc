#include "app/outage_watch.h"

#include "app/ask_state.h"
#include "config/agent_name.h"
#include "core/outage.h"
#include "core/outage_view.h"
#include "engine/work_result.h"
#include "models/gateway/outage_of.h"

namespace ez::app {
namespace {

constexpr std::size_t kMaxWatchedTasks = 100;  // of one agent type and workflow

// None: one of its models is served.
Outage missing_keys(const models::ModelsConfig& config, const std::vector<std::string>& names) {
  const bool served =
      std::ranges::any_of(names, [&](const std::string& name) { return config.resolve(name).ok(); });
  return served || names.empty() ? Outage() : models::missing_key(config, names.front());
}

}  // namespace

std::optional<core::pb::Command> OutageWatch::report_of(const core::State& state, const core::ReadyKey& ready,
                                                        const orchestration::AgentType& type) const {
  const core::Run& run = *state.find_run(ready.run);
  const core::Task& task = run.tasks[ready.task];
  std::vector<std::string> names = type.models;
  if (const std::string own = config::agent_name("", run.definition_of(task).agent.model).model; !own.empty())
    names.insert(names.begin(), own);
  const Outage outage =
      missing_keys(*gateway_.config_of(shells_ != nullptr ? shells_->shell_of(state, run.id) : ""), names);
  core::pb::Command command;
  core::pb::ReportOutage& report = *command.mutable_report_outage();
  report.set_run(run.id.value);
  report.set_task(run.key_of(task));
  *report.mutable_outage() = engine::logged_outage(outage);
  if (!outage || core::has_never_worked(run, report.outage(), true)) return std::nullopt;
  const bool gives_up = run.goal && core::has_waited_too_long(run, report.outage(), system_clock().now_ms());
  if (core::find_outage_waiter(run, report.task()) && !gives_up) return std::nullopt;
  return command;
}

void OutageWatch::find_keyless(const core::State& state, std::vector<core::pb::Command>& out) const {
  for (const core::AbilityClass& ability : state.classes) {
    const orchestration::AgentType* type = ability.ready == 0 ? nullptr : types_.find(ability.type);
    if (type == nullptr || type->runner != "llm" || !missing_keys(gateway_.config(), type->models)) continue;
    for (const auto& lane : ability.lanes) {
      for (const auto& queue : lane.second.queues) {
        std::size_t seen = 0;
        for (auto at = queue.second.begin(); at != queue.second.end() && seen++ < kMaxWatchedTasks; ++at) {
          if (auto report = report_of(state, *at, *type)) out.push_back(std::move(*report));
        }
      }
    }
  }
}

void OutageWatch::look() {
  const engine::EngineCounters counters = engine_.counters();
  const std::int64_t full_since_ms = counters.kernel.disk_full_since_ms;
  const bool has_filled =
      std::exchange(told_full_since_ms_, full_since_ms) != full_since_ms && full_since_ms != 0;
  if (!has_filled && counters.ready_tasks == 0) return;
  const auto reports = ask_state<std::vector<core::pb::Command>>(engine_, [&](const core::State& state) {
    if (has_filled) {
      state.each_run([this](const Cow<core::Run>& run) {
        team_.notify(*run);
        return true;
      });
    }
    std::vector<core::pb::Command> found;
    find_keyless(state, found);
    return found;
  });
  if (!reports.ok()) return;
  // One that is refused is found again.
  for (const core::pb::Command& report : *reports) engine_.propose(report, [](const Result<core::Reply>&) {});
}

}  // namespace ez::app
