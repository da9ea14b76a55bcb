#include "engine/selection/reports.h"

#include <cmath>

#include "core/auction.h"
#include "core/run_plan.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "engine/selection/check_trust.h"
#include "engine/selection/contest.h"
#include "orchestration/dag.h"

namespace ez::engine {
namespace {

constexpr std::size_t kMaxForecastLines = 100;
constexpr std::uint32_t kMaxSeenInstances = 1'000;

Value score_view(const core::pb::AgentScore& record, bool offered) {
  const double solves = selection::Difficulty().chance_of(record.rating());
  Value view = Value::Map{{"agent", record.agent()},
                          {"version", record.version()},
                          {"state", !offered             ? "absent"
                                    : record.suspended() ? "suspended"
                                                         : "ready"},
                          {"rating", std::round(record.rating() * 1000) / 1000},
                          {"solves_percent", static_cast<std::int64_t>(std::round(100 * solves))},
                          {"attempts", static_cast<std::int64_t>(record.verdicts())},
                          {"attempts_of_version", static_cast<std::int64_t>(record.attempts())},
                          {"accepted", static_cast<std::int64_t>(record.accepted())},
                          {"pull_requests", record.pull_requests()},
                          {"cost_microusd", record.cost_microusd()},
                          {"time_ms", record.time_ms()}};
  if (core::type_part(record.agent()).find('@') != std::string::npos) {
    view.set("contracts", Value::Map{{"breaches", static_cast<std::int64_t>(record.breaches())},
                                     {"earned_microusd", record.earned_microusd()},
                                     {"penalties_microusd", record.penalties_microusd()}});
  }
  return view;
}

class OpenWorkReader {
 public:
  OpenWorkReader(const core::State& state, const core::Run& run, std::int64_t now_ms)
      : run_(run), survey_(state, now_ms), remaining_(state, run, now_ms) {
    if (!run.costs) return;
    for (const auto& [key, sum] : *run.costs) spent_[key.task] += sum.microusd;
  }

  // `line` gets what it rests on.
  selection::OpenWork read(std::uint32_t index, Value& line) {
    const orchestration::Task& definition = run_.definition().tasks[index];
    selection::OpenWork work;
    work.count = open_instances(run_, index);
    if (work.count == 0) return work;
    const Seen seen = look_at_instances(index, work);
    const core::UsualDuration usual = core::usual_duration(survey_.state, run_, index);
    work.ladder = {{1, 0, to_hours(usual.ms), usual.count}};
    const Crew* crew = definition.run ? &survey_.fleet.crew("exec", definition.agent.capabilities) : nullptr;
    if (definition.prompt) crew = add_ladder(*seen.example, work, line);
    if (definition.workflow) work.ladder[0].cost_usd = to_usd(definition.budget_microusd.value_or(0));
    if (seen.done.attempts > 0 && !core::selects_agent(run_, definition)) work.ladder = {seen.done};
    work.places =
        crew == nullptr ? UINT32_MAX : static_cast<std::uint32_t>(std::max<std::int64_t>(crew->places, 1));
    work.pool = pools_.try_emplace(crew, static_cast<std::uint32_t>(pools_.size())).first->second;
    work.side_by_side =
        std::min(work.places, definition.max_parallel == 0 ? UINT32_MAX : definition.max_parallel);
    line.set("task", definition.id);
    line.set("open", std::int64_t{work.count});
    line.set("cost_microusd", to_microusd(work.ladder[0].cost_usd));
    line.set("time_ms", to_ms(work.ladder[0].hours));
    line.set("attempts_seen", static_cast<std::int64_t>(work.ladder[0].attempts));
    if (const std::string_view gap = gap_of(index, crew); !gap.empty()) line.set("unknown", gap);
    return work;
  }

 private:
  struct Seen {
    const core::Task* example;  // of the open ones
    selection::Rung done;       // the means of those that have succeeded
  };

  Seen look_at_instances(std::uint32_t index, selection::OpenWork& work) {
    const core::Task& group = run_.tasks[index];
    Seen seen{&group, {}};
    const std::uint32_t first = group.child_count == 0 ? index : group.first_child;
    for (std::uint32_t i = first; i < first + std::clamp(group.child_count, 1U, kMaxSeenInstances); ++i) {
      const core::Task& task = run_.tasks[i];
      const auto& past = task.get().selection;
      if (task.state == core::TaskState::kSucceeded && task.started_ms != 0) {
        const auto count = static_cast<double>(++seen.done.attempts);
        seen.done.cost_usd += (to_usd(spent_[i]) - seen.done.cost_usd) / count;
        seen.done.hours += (to_hours(task.finished_ms - task.started_ms) - seen.done.hours) / count;
      }
      if (core::is_terminal(task.state)) continue;
      seen.example = &task;
      work.spent_usd += to_usd(std::max<std::int64_t>(spent_[i] - (past ? past->spent_microusd() : 0), 0));
      if (task.state == core::TaskState::kRunning)
        work.spent_hours += to_hours(survey_.now_ms - task.started_ms);
      if (task.state == core::TaskState::kTimer)
        work.spent_hours += to_hours(survey_.now_ms - task.scheduled_ms);
    }
    return seen;
  }

  const Crew* add_ladder(const core::Task& task, selection::OpenWork& work, Value& line) {
    const orchestration::Task& definition = run_.definition_of(task);
    auto check = task.get().selection ? task.get().selection->check() : core::pb::CHECK_OPEN;
    if (check == core::pb::CHECK_OPEN) check = definition.verify ? core::pb::CHECK_RED : core::pb::CHECK_NONE;
    const Contest contest =
        contest_for(survey_, run_, task, remaining_, survey_.fleet.options(run_, definition),
                    trust_in(check, estimate_check(survey_.state.experience, run_, task, check)));
    if (contest.options.empty()) {
      work.ladder = {{1, selection::kUnknownCostUsd, selection::kUnknownHours, 0}};
      return nullptr;
    }
    const std::size_t most = definition.retry.max_attempts;
    std::size_t first = 0;
    work.ladder = selection::ladder_of(contest.candidates, contest.difficulty, contest.terms,
                                       contest.task_room_usd, most * contest.racers, first);
    if (core::selects_agent(run_, definition)) {
      work.ladder = selection::in_races(work.ladder, contest.racers);
    } else {
      work.ladder.resize(most, selection::Rung(work.ladder[0]));
    }
    line.set("agent", contest.options[first].agent);
    return contest.options[first].crew;
  }

  [[nodiscard]] std::string_view gap_of(std::uint32_t index, const Crew* crew) const {
    const orchestration::Task& definition = run_.definition().tasks[index];
    if (definition.prompt && crew == nullptr) return "its agent";
    if (definition.for_each && run_.tasks[index].child_count == 0) return "the number of its items";
    if (definition.workflow) return "the run that it starts";
    const bool waits = (definition.approval && !run_.tasks[index].approved) ||
                       (definition.wait && definition.wait->for_ms == 0);
    return waits ? "how long it waits" : "";
  }

  const core::Run& run_;
  Survey survey_;
  const Remaining remaining_;
  std::map<std::uint32_t, std::int64_t> spent_;  // by task
  std::map<const Crew*, std::uint32_t> pools_;
};

}  // namespace

Value::List scores_view(const core::State& state, const std::string& name_space) {
  Survey survey(state, state.now_ms);
  std::map<std::string, Value> views;
  for (const auto& start : state.experience.starts) survey.scores.learn(*start);
  for (const auto& [agent, record] : survey.scores.all(name_space))
    views[agent] = score_view(*record, survey.fleet.crew(core::type_part(agent), {}).places > 0);
  for (const AgentOption& option : survey.fleet.all_options({}))
    views[option.agent] = score_view(*survey.scores.current(name_space, option.agent, *option.offer), true);
  for (const auto& [id, worker] : state.agents) {
    if (const auto record = survey.scores.find(name_space, core::bidder_name(worker.type, worker.name)))
      views[record->agent()] = score_view(*record, true);
  }
  Value::List items;
  for (auto& [agent, view] : views) items.push_back(std::move(view));
  return items;
}

bool has_options(const core::State& state, const core::Run& run, std::uint32_t task) {
  Fleet fleet(state, state.now_ms);
  const orchestration::Task& definition = run.definition_of(run.tasks[task]);
  return !fleet.options(run, definition).empty() || !fleet.bidders(run, definition).empty();
}

RunForecast::RunForecast(const core::State& state, const core::Run& run, std::int64_t now_ms) {
  const auto& tasks = run.definition().tasks;
  OpenWorkReader reader(state, run, now_ms);
  std::vector<std::uint32_t> places(tasks.size());
  Value::List lines;
  for (const std::uint32_t index : orchestration::topological_order(tasks)) {
    Value line;
    places[index] = static_cast<std::uint32_t>(work_.size());
    work_.push_back(reader.read(index, line));
    for (const std::uint32_t before : tasks[index].dependencies) work_.back().after.push_back(places[before]);
    if (!line.is_null() && lines.size() < kMaxForecastLines) lines.push_back(std::move(line));
  }
  known_ = Value::Map{{"run", to_text(run.id)},
                      {"state", core::to_text(run.state)},
                      {"spent_microusd", run.cost_microusd},
                      {"budget_microusd", run.budget_microusd == 0 ? Value() : Value(run.budget_microusd)},
                      {"deadline_in_ms", run.deadline_ms == 0 ? Value() : Value(run.deadline_ms - now_ms)},
                      {"workers_coming", Fleet(state, now_ms).is_gathering(run.created_ms)},
                      {"rests_on", std::move(lines)}};
}

Value RunForecast::view() const {
  const selection::Forecast rest = selection::forecast(work_);
  const std::int64_t spent = known_.int_or("spent_microusd", 0);
  Value out = known_;
  out.set("likely_microusd", spent + to_microusd(rest.cost_usd.likely));
  out.set("worst_in_ten_microusd", spent + to_microusd(rest.cost_usd.worst_in_ten));
  out.set("likely_ms", to_ms(rest.hours.likely));
  out.set("worst_in_ten_ms", to_ms(rest.hours.worst_in_ten));
  return out;
}

}  // namespace ez::engine
