#include "engine/selection/selector.h"

#include "base/json.h"
#include "base/sha256.h"
#include "core/auction.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "core/variables.h"
#include "engine/selection/check_trust.h"
#include "engine/selection/task_choice.h"
#include "orchestration/file/check_rules.h"

namespace ez::engine {
namespace {

constexpr int kTasksOfWindow = 64;
constexpr int kLessonsOfLook = 100;
constexpr std::size_t kVerdictsOfLook = 1'000;
constexpr std::int64_t kLookAgainUs =
    250'000;  // although nothing happened: limits end, deadlines come nearer
constexpr std::int64_t kRestPerTaskUs = 100;
constexpr std::int64_t kRestPerBidderUs = 10;
constexpr std::int64_t kCollectMs = 10'000;  // for a winner with a free place to come for its task

using UncollectedContracts = std::map<std::pair<RunId, std::uint32_t>, std::int64_t>;

const std::string& untouched_commit(const core::Run& run) {
  return run.head.empty() ? run.start_commit : run.head;
}

class SelectorLook {
 public:
  using Decision = core::pb::SelectAgents::Decision;

  SelectorLook(const core::State& state, std::int64_t now_ms, core::pb::SelectAgents& command,
               UncollectedContracts& uncollected)
      : state_(state),
        survey_(state, now_ms),
        command_(command),
        uncollected_before_(std::exchange(uncollected, {})),
        uncollected_(uncollected) {
    const auto& verdicts = state.experience.verdicts;
    command.set_revision(state.experience.revision);
    command.set_learned(static_cast<std::uint32_t>(std::min(verdicts.size(), kVerdictsOfLook)));
    for (std::uint32_t i = 0; i < command.learned(); ++i) survey_.scores.learn(*verdicts[i]);
    learn_facts();
    for (const core::ReadyKey& key : state.chosen) review(*state.find_run(key.run), key.task);
    for (const auto& [fence, lease] : state.leases) {
      if (!lease.cancelled) note_baseline(state.find_run(lease.run)->tasks[lease.task]);
    }
    rest_us_ = static_cast<std::int64_t>(state.agents.size() + state.leases.size() + state.chosen.size());
  }

  void consider(const core::ReadyKey& key) {
    const core::Run& run = *state_.find_run(key.run);
    const core::Task& task = run.tasks[key.task];
    rest_us_ += kRestPerTaskUs;
    if (survey_.fleet.is_gathering(task.ready_ms) || core::holding_pause(state_, run, task) != nullptr)
      return;
    std::vector<AgentOption> options = survey_.fleet.options(run, run.definition_of(task));
    const auto bidders = survey_.fleet.bidders(run, run.definition_of(task));
    rest_us_ += kRestPerBidderUs * std::ssize(bidders);
    if ((options.empty() && bidders.empty()) || awaits_bids(task, bidders)) return;
    Decision decision = decision_about(run, task);
    decision.set_check(known_check(run, task, decision));
    const bool decided = decision.check() == core::pb::CHECK_OPEN
                             ? ask_for_baseline(run, decision)
                             : choose(run, task, std::move(options), decision);
    if (decided) *command_.add_decisions() = std::move(decision);
  }

  // How long to rest.
  std::int64_t finish() {
    survey_.scores.write_changes(command_);
    return rest_us_;
  }

 private:
  static Decision decision_about(const core::Run& run, const core::Task& task) {
    Decision decision;
    decision.set_run(run.id.value);
    decision.set_task(run.key_of(task));
    decision.set_attempt(task.attempt);
    return decision;
  }

  void learn_facts() {
    const core::Experience& experience = state_.experience;
    for (const auto& start : experience.starts) survey_.scores.learn(*start);
    command_.set_learned_starts(static_cast<std::uint32_t>(experience.starts.size()));
    for (const std::string& key : experience.unlearned_pulls) {
      if (command_.lessons_size() == kLessonsOfLook) break;
      *command_.add_lessons() = survey_.scores.learn(*experience.pulls.at(key));
    }
  }

  void note_baseline(const core::Task& task) {
    if (core::runs_baseline(task)) baselines_under_way_.insert(task.get().selection->baseline_key());
  }

  [[nodiscard]] bool awaits_bids(const core::Task& task,
                                 const std::vector<const core::Agent*>& bidders) const {
    return survey_.now_ms < task.get().selection->closes_ms() &&
           !std::all_of(bidders.begin(), bidders.end(),
                        [&](const core::Agent* one) { return core::has_answered(*one, task); });
  }

  bool has_lapsed(const core::Run& run, std::uint32_t index, const Crew& crew) {
    if (core::contract_of(run.tasks[index]) == nullptr || crew.free <= 0 ||
        state_.namespaces[run.workflow->name_space].is_full())
      return false;
    const auto before = uncollected_before_.find({run.id, index});
    const std::int64_t since_ms = before == uncollected_before_.end() ? survey_.now_ms : before->second;
    if (survey_.now_ms - since_ms - state_.slept_since(since_ms) >= kCollectMs) return true;
    uncollected_[{run.id, index}] = since_ms;
    return false;
  }

  // A task that was chosen and has not begun.
  void review(const core::Run& run, std::uint32_t index) {
    const core::Task& task = run.tasks[index];
    const orchestration::AgentNeed need = core::agent_need(run, task);
    Crew& crew = survey_.fleet.crew(need.type, need.capabilities, &run);
    if (crew.places == 0 || core::holding_pause(state_, run, task) != nullptr ||
        survey_.away_until_ms(task.get().selection->agent(), crew) > survey_.now_ms) {
      Decision& decision = *command_.add_decisions() = decision_about(run, task);
      return decision.set_action(Decision::REOPEN);
    }
    if (has_lapsed(run, index, crew)) {
      Decision& decision = *command_.add_decisions() = decision_about(run, task);
      return decision.set_action(Decision::LAPSE);
    }
    note_baseline(task);
    --crew.free;
    crew.in_line.insert(run.workflow->name_space);
  }

  core::pb::CheckBefore known_check(const core::Run& run, const core::Task& task, Decision& decision) {
    if (const auto check = task.get().selection->check(); check != core::pb::CHECK_OPEN) return check;
    const orchestration::Task& definition = run.definition_of(task);
    if (!definition.verify) return core::pb::CHECK_NONE;
    const orchestration::CheckRules rules = orchestration::check_rules_of(definition.checks);
    if (rules.write || rules.red_green) return core::pb::CHECK_RED;
    decision.set_baseline_key(baseline_key(run, task));
    for (const auto& [key, passed] : state_.experience.baselines) {
      if (key == decision.baseline_key()) return passed ? core::pb::CHECK_GREEN : core::pb::CHECK_RED;
    }
    return survey_.fleet.crew("exec", {}).places == 0 ? core::pb::CHECK_UNKNOWN : core::pb::CHECK_OPEN;
  }

  bool ask_for_baseline(const core::Run& run, Decision& decision) {
    Crew& crew = survey_.fleet.crew("exec", {});
    decision.set_action(Decision::BASELINE);
    decision.set_baseline_commit(untouched_commit(run));
    return survey_.away_until_ms("", crew) <= survey_.now_ms &&
           baselines_under_way_.insert(decision.baseline_key()).second &&
           take_turn(crew, run.workflow->name_space);
  }

  bool choose(const core::Run& run, const core::Task& task, std::vector<AgentOption> options,
              Decision& decision) {
    if (core::is_auctioned(run, run.definition_of(task))) {
      if (!core::is_on_offer(task)) {
        decision.set_action(Decision::CALL_FOR_BIDS);
        return true;
      }
      survey_.fleet.add_bids(options, run, task);
      if (options.empty()) return false;
    }
    const auto [remaining, added] = remaining_.try_emplace(run.id, state_, run, survey_.now_ms);
    if (added) rest_us_ += static_cast<std::int64_t>(run.definition().tasks.size());
    const core::pb::CheckEstimate estimate = estimate_check(state_.experience, run, task, decision.check());
    if (estimate.accepts_wrong() > 0) *decision.mutable_choice()->mutable_trust() = estimate;
    const Contest contest = contest_for(survey_, run, task, remaining->second, std::move(options),
                                        trust_in(decision.check(), estimate));
    std::int64_t& reserved = reserved_microusd_.try_emplace(run.id, run.reserved_microusd).first->second;
    return decide_task(survey_, run, task, remaining->second, contest, reserved, decision);
  }

  const core::State& state_;
  Survey survey_;
  core::pb::SelectAgents& command_;
  const UncollectedContracts uncollected_before_;
  UncollectedContracts& uncollected_;
  std::set<std::string> baselines_under_way_;
  std::map<RunId, Remaining> remaining_;
  std::map<RunId, std::int64_t> reserved_microusd_;
  std::int64_t rest_us_ = 0;
};

}  // namespace

std::string baseline_key(const core::Run& run, const core::Task& task) {
  const orchestration::Task& definition = run.definition_of(task);
  const auto rendered = [&](const Template& text) {
    const auto out = core::render(run, &task, text, Template::Quoting::kShell);
    return (out.ok() ? *out : text.source()) + '\0';
  };
  std::string text = rendered(*definition.verify);
  for (const auto& [name, value] : definition.env) text += name + "=" + rendered(value);
  if (definition.environment) text += to_json(*definition.environment);
  if (definition.sandbox.network) text += "network";
  for (const std::string& host : definition.sandbox.hosts) text += host + '\0';
  for (const orchestration::SecretNeed& secret : definition.secrets) text += secret.name + '\0';
  const bool of_task = text.find("EZ_") != std::string::npos || text.find("/ez/") != std::string::npos;
  if (of_task) text += run.key_of(task) + '\0';
  if (of_task || untouched_commit(run).empty()) text += to_text(run.id) + '\0';
  return sha256_hex(text + run.workflow->namespace_name + '\0' + run.repository + '\0' +
                    untouched_commit(run));
}

std::int64_t Selector::due_us(const core::State& state) const {
  if (state.unchosen.empty() && state.chosen.empty() && state.experience.verdicts.empty() &&
      state.experience.starts.empty() && state.experience.unlearned_pulls.empty())
    return INT64_MAX;
  return state.applied != seen_ || window_ ? rested_us_ : rested_us_ + kLookAgainUs;
}

bool Selector::look(const core::State& state, std::int64_t now_ms, std::int64_t now_us,
                    core::pb::SelectAgents& command) {
  SelectorLook one(state, now_ms, command, uncollected_ms_);
  const auto end = state.unchosen.end();
  auto at = state.unchosen.begin();
  for (int i = 0; i < kTasksOfWindow && at != end; ++i) one.consider(*at++);
  if (at != end && window_ && *at < *window_) at = state.unchosen.lower_bound(*window_);
  for (int i = 0; i < kTasksOfWindow && at != end; ++i) one.consider(*at++);
  window_ = at == end ? std::nullopt : std::optional(*at);
  seen_ = state.applied;
  rested_us_ = now_us + one.finish();
  return command.learned() > 0 || command.learned_starts() > 0 || !command.lessons().empty() ||
         !command.decisions().empty();
}

}  // namespace ez::engine
