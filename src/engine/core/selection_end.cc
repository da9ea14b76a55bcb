// What the end of an attempt says of its agent, and the step to the next one; see selection.h.
#include "base/json.h"
#include "core/auction.h"
#include "core/blame.h"
#include "core/command.pb.h"
#include "core/delay.h"
#include "core/outage.h"
#include "core/ready.h"
#include "core/selection.h"
#include "orchestration/selection/blame.h"

namespace ez::core {
namespace {

constexpr std::int64_t kAwayMs = 60'000;

using orchestration::selection::Blame;
using orchestration::selection::blame_for;

// At most that many bytes of its beginning, and no part of a character.
std::string whole_characters(std::string text, std::size_t most) {
  if (text.size() <= most) return text;
  while (most > 0 && (static_cast<unsigned char>(text[most]) & 0xC0) == 0x80) --most;
  text.resize(most);
  return text;
}

class SelectedEnd {
 public:
  SelectedEnd(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result,
              const TaskError& error)
      : context_(context),
        experience_(context.state.experience),
        run_(run),
        lease_(lease),
        result_(result),
        error_(error),
        task_(run.tasks.write(lease.task)),
        selection_(edit_selection(task_)) {}

  bool end() {
    const pb::Selection::Stage stage = selection_.stage();
    selection_.set_stage(pb::Selection::OPEN);
    if (stage == pb::Selection::BASELINE) {
      take_baseline();
    } else if (stage != pb::Selection::CHOSEN || !take_attempt()) {
      return false;
    }
    release_places(context_.state, run_, task_, lease_.task, context_.freed_keys);
    move(context_, run_, lease_.task,
         stage == pb::Selection::BASELINE ? TaskEvent::kRestart : TaskEvent::kBackOff);
    enqueue(context_, run_, lease_.task);
    if (context_.semantics >= kLongGoalSemantics && result_.has_outage() &&
        blame_for(error_.code) == Blame::kPassing && run_.tasks[lease_.task].state == TaskState::kReady)
      begin_outage_wait(context_, run_, lease_.task, result_.outage(), 0);  // until some agent takes it
    return true;
  }

 private:
  [[nodiscard]] bool succeeded() const { return result_.outcome() == pb::ReportResult::SUCCEEDED; }

  void take_baseline() {
    task_.paid = true;  // no start of its rate
    const bool lost = result_.outcome() == pb::ReportResult::CANCELLED || error_.code == "SHUTTING_DOWN";
    const bool once = run_.definition_of(task_).retry.ends_when_lost();
    if (lost && !once && ++task_.losses < kMaxLosses) return;
    task_.losses = 0;
    if (!succeeded() && (lost || error_.code != "COMMAND_FAILED"))
      return selection_.set_check(pb::CHECK_UNKNOWN);
    selection_.set_check(succeeded() ? pb::CHECK_GREEN : pb::CHECK_RED);
    const std::string& meant = selection_.baseline_commit();
    if (!meant.empty() && result_.base() != meant) return;  // a merge came in between
    auto& known = experience_.baselines;
    if (known.size() >= kMaxBaselines) known.erase(known.begin());
    known.emplace_back(selection_.baseline_key(), succeeded());
  }

  // Whether another agent comes next.
  bool take_attempt() {
    pb::Choice& choice = *selection_.mutable_choices()->rbegin();
    if (choice.has_contract()) return take_contract(choice);
    const std::int64_t reserve = choice.reserve_microusd();
    choice.set_spent_microusd(lease_.metered ? reserve - lease_.reserve_microusd + lease_.open_microusd
                                             : std::clamp<std::int64_t>(result_.cost_microusd(), 0, reserve));
    selection_.set_spent_microusd(selection_.spent_microusd() + choice.spent_microusd());
    if (result_.outcome() == pb::ReportResult::CANCELLED) return false;
    if (lease_.refused_microusd > 0 && result_.not_before_ms() > 0) return false;  // limit_stop.h
    const int refused_before = selection_.refused_size();
    judge_starters(choice);
    const Blame blame = blame_for(error_.code);
    if (result_.outcome() != pb::ReportResult::FAILED || blame == Blame::kNobody) return false;
    if (blame == Blame::kPassing) note_limit();
    if (selection_.refused_size() > refused_before) {
      if (!count_failure()) return false;
    } else {
      if (task_.delays >= kMaxLosses) return false;
      ++task_.delays;
    }
    tell_next_agent(blame);
    return true;
  }

  // False: it was the last attempt.
  bool count_failure() {
    const orchestration::Task& definition = run_.definition_of(task_);
    const std::int64_t close_ms = definition.timeout.schedule_to_close_ms;
    if (task_.failures + 1 >= definition.retry.max_attempts ||
        (close_ms != 0 && context_.now_ms >= task_.scheduled_ms + close_ms))
      return false;
    ++task_.failures;
    task_.delays = task_.losses = 0;
    return true;
  }

  // A bidder answers for whatever goes wrong.
  bool take_contract(pb::Choice& choice) {
    const orchestration::Task& definition = run_.definition_of(task_);
    if (delivers_work(result_)) {
      choice.set_spent_microusd(choice.reserve_microusd());
      selection_.set_spent_microusd(selection_.spent_microusd() + choice.spent_microusd());
      if (definition.workspace != orchestration::WorkspaceMode::kWrite || result_.commit().empty())
        judge_contract(context_, run_, selection_,
                       succeeded() ? pb::Considered::ACCEPTED : pb::Considered::REFUSED);
      return false;
    }
    const bool gone = result_.outcome() == pb::ReportResult::CANCELLED || error_.code == "SHUTTING_DOWN";
    const bool late = error_.code == "TASK_TIMEOUT" || error_.code == "COMMAND_TIMEOUT";
    judge_contract(context_, run_, selection_,
                   gone || late ? pb::Considered::BREACHED : pb::Considered::REFUSED);
    if ((gone && definition.retry.ends_when_lost()) || !count_failure()) return false;
    tell_next_agent(Blame::kAgent);
    return true;
  }

  void judge_starters(pb::Choice& choice) {
    const std::int64_t took_ms = std::max<std::int64_t>(
        context_.now_ms - lease_.granted_ms - context_.state.slept_since(lease_.granted_ms), 0);
    const auto evidence = parse_json(choice.starters() > 1 ? result_.evidence() : "null");
    const Value* race = evidence.ok() ? evidence->find("race") : nullptr;
    if (race == nullptr || !race->is_list() || race->as_list().size() != choice.starters())
      return judge(choice, *choice.mutable_agents(0), succeeded() ? "" : error_.code, took_ms);
    int place = 0;
    for (const Value& racer : race->as_list()) {
      pb::Considered& agent = *choice.mutable_agents(place++);
      judge(choice, agent, racer.string_or("error", ""),
            std::clamp<std::int64_t>(racer.int_or("duration_ms", took_ms), 0, took_ms));
      if (racer.bool_or("taken", false)) selection_.set_agent(agent.agent());
    }
  }

  // An empty code: its work was accepted.
  void judge(const pb::Choice& choice, pb::Considered& agent, std::string_view code, std::int64_t took_ms) {
    const Blame blame = code.empty() ? Blame::kAgent : blame_for(code);
    if (blame == Blame::kNobody) return;
    if (blame == Blame::kLasting) selection_.add_unusable(agent.agent());
    if (blame != Blame::kAgent) return agent.set_outcome(pb::Considered::UNAVAILABLE);
    agent.set_outcome(code.empty() ? pb::Considered::ACCEPTED : pb::Considered::REFUSED);
    if (!code.empty()) selection_.add_refused(agent.agent());
    if (experience_.verdicts.size() >= kMaxExperiences) return;
    auto verdict = std::make_shared<pb::AgentVerdict>();
    verdict->set_namespace_(run_.workflow->namespace_name);
    verdict->set_agent(agent.agent());
    verdict->set_accepted(code.empty());
    verdict->set_expected(agent.accepted());
    verdict->set_check(selection_.check());
    verdict->set_cost_microusd(choice.shared_cost() ? -1 : choice.spent_microusd());
    verdict->set_time_ms(took_ms);
    verdict->set_after_refusal(choice.after_refusal());
    if (choice.has_trust()) *verdict->mutable_trust() = choice.trust();
    experience_.verdicts.push_back(std::move(verdict));
  }

  // That of one worker's account, or of the provider.
  void note_limit() {
    const std::int64_t now = context_.now_ms;
    const std::int64_t until_ms =
        result_.not_before_ms() > 0
            ? std::clamp(result_.not_before_ms() + context_.ahead_ms, now, now + kMaxDelayMs)
            : now + kAwayMs;
    const auto worker = context_.state.agents.find(lease_.agent);
    if (result_.agent_rests() && worker != context_.state.agents.end()) {
      worker->second.rests_until_ms = until_ms;
      return;
    }
    std::erase_if(experience_.away_until_ms, [now](const auto& away) { return away.second <= now; });
    experience_.away_until_ms[selection_.agent()] = until_ms;
  }

  void tell_next_agent(Blame blame) {
    TaskDetail& detail = task_.edit();
    record_attempt(context_, detail, task_, error_, result_.exit_code());
    detail.error = error_;
    if (blame == Blame::kAgent || !result_.findings().empty()) {
      std::string text = "The agent " + selection_.agent() + " tried this task. " +
                         (result_.findings().empty() ? error_.message : result_.findings());
      if (!detail.findings.empty()) text += "\n\nBefore that: " + detail.findings;
      detail.findings = whole_characters(std::move(text), kMaxFindingsBytes);
    }
  }

  Context& context_;
  Experience& experience_;
  Run& run_;
  const Lease& lease_;
  const pb::ReportResult& result_;
  const TaskError& error_;
  Task& task_;
  pb::Selection& selection_;
};

}  // namespace

bool is_fault_of_agent(std::string_view code) { return blame_for(code) == Blame::kAgent; }

bool end_selected_attempt(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result,
                          const TaskError& error) {
  return run.tasks[lease.task].get().selection && SelectedEnd(context, run, lease, result, error).end();
}

}  // namespace ez::core
