#include "worker/attempt/reviewer.h"

#include <algorithm>

#include "checks/plan/colleagues.h"
#include "orchestration/agent_types/reviewers.h"
#include "orchestration/file/check_rules.h"
#include "runners/programs/usage_check.h"
#include "worker/attempt/judges.h"
#include "worker/attempt/probe_command.h"
#include "worker/attempt/roles.h"

namespace ez::agents {
namespace {

constexpr std::int64_t kReviewerTurns = 16;
constexpr std::chrono::milliseconds kReviewerTime = std::chrono::minutes(30);
constexpr std::chrono::milliseconds kReviewerCancelPoll{50};
constexpr std::chrono::seconds kReviewerUsagePoll{1};

class ReviewerRunner final : public Runner {
 public:
  // `reminds`: the agent does not learn by itself that its answer is malformed.
  ReviewerRunner(Runner& agent, const checks::TryProbe& try_probe, bool reminds)
      : agent_(agent), try_probe_(try_probe), reminds_(reminds) {}

  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    ProbeCommand command;
    EZ_TRY(command.offer(request.place, try_probe_));
    if (const Status done = agent_.work(request, response); !done.ok()) {
      if (!reminds_ || done.error().code() != Code::OutputInvalid) return done;
      EZ_ASSIGN(const bool mended,
                agent_.fix(request, response, Error(Code::CheckRefused, done.error().message()), ""));
      if (!mended) return done;
    }
    answer = std::exchange(response.output, Value()).value_or(Value());
    return answer.is_map() ? Status() : Status(Error(Code::OutputInvalid, "its output is no object"));
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    agent_.finish(request, response);
  }

  Value answer;

 private:
  Runner& agent_;
  const checks::TryProbe& try_probe_;
  const bool reminds_;
};

// What the reviewer has used, by the gateway's figures for the whole lease.
class ReviewerShare {
 public:
  ReviewerShare(const AttemptRequest& attempt, std::int64_t spent_earlier)
      : attempt_(attempt),
        item_(attempt.job.item),
        spent_earlier_(spent_earlier),
        start_(usage(attempt.job.cancel)) {}

  [[nodiscard]] std::int64_t cost() const {
    const auto now = usage(attempt_.job.cancel);
    return now && start_ ? cost_of(*now) - cost_of(*start_) : 0;
  }

  [[nodiscard]] Status check(const Cancellation& cancel) const {
    const auto now = usage(cancel);
    if (!now || !start_) return {};
    // Some programs take no limit of turns, and some make calls beside their turns.
    if ((now->calls - now->failed_calls) - (start_->calls - start_->failed_calls) > 2 * kReviewerTurns)
      return Error(Code::AgentTurnLimit, "it made too many calls of its model");
    if (!item_.budget_microusd || item_.prompt.empty()) return {};
    const std::int64_t of_author = cost_of(*start_) - spent_earlier_;
    const std::int64_t share =
        reviewer_share(*item_.budget_microusd, of_author, static_cast<bool>(item_.goal));
    if (cost_of(*now) - of_author <= share) return {};
    return Error(Code::BudgetExceeded, "it has used its share of the budget");
  }

 private:
  [[nodiscard]] static std::int64_t cost_of(const GatewayUsage& used) {
    return used.usage.cost_microusd.value_or(0);
  }

  // Nullopt also where other authors use the lease at the same time.
  [[nodiscard]] std::optional<GatewayUsage> usage(const Cancellation& cancel) const {
    const orchestration::CheckRules rules = orchestration::check_rules_of(item_.checks);
    if (attempt_.agents.web == nullptr || item_.model_gateway.url.empty() || !rules.race.empty() ||
        !rules.candidates.empty())
      return std::nullopt;
    const auto used = ask_usage(*attempt_.agents.web, item_, cancel);
    return used.ok() ? std::optional(*used) : std::nullopt;
  }

  const AttemptRequest& attempt_;
  const protocol::WorkItem& item_;
  const std::int64_t spent_earlier_;
  const std::optional<GatewayUsage> start_;
};

checks::ReviewerAnswer ask_reviewer(const AttemptRequest& attempt, const checks::ReviewerCall& call) {
  protocol::WorkItem item = call.item;
  item.max_turns = kReviewerTurns;
  const auto left = attempt.job.time_left();
  item.start_to_close_ms =
      std::max<std::int64_t>(1, (left ? std::min(*left / 2, kReviewerTime) : kReviewerTime).count());
  const ReviewerShare share(attempt, call.spent_microusd);
  Status within = share.check(attempt.job.cancel);
  const auto agent = within.ok() ? attempt.agents.make(item) : within.error();
  if (!agent.ok()) return {failure_of(item, protocol::Outcome::kFailed, agent.error())};
  const orchestration::AgentType* type = attempt.agents.types.find(item.agent_type);
  const Result<std::string> commit = commit_for_judge(attempt, call.base, call.commit, item);
  if (!commit.ok()) return {failure_of(item, protocol::Outcome::kFailed, commit.error())};
  ReviewerRunner runner(**agent, call.try_probe, type != nullptr && type->runner == "cli");
  Cancellation over;
  checks::ReviewerAnswer answer;
  {
    const std::jthread relay([&] {
      while (!over.wait_for(kReviewerCancelPoll)) {
        if (attempt.job.cancel.cancelled()) over.cancel();
      }
    });
    // It is stopped one pause later, because the call that crossed the limit may have been its last.
    const std::jthread watch([&] {
      while (!over.wait_for(kReviewerUsagePoll) && within.ok()) within = share.check(over);
      over.cancel();
    });
    AttemptRequest own = attempt.of(attempt.job.of(item, over).restarted(), *commit);
    // Elsewhere a person waits for the result of the checks.
    if (!attempt.job.item.goal) own.job.may_wait = false;
    answer.result = run_attempt(own, runner);
    over.cancel();
  }
  if (answer.result.outcome == protocol::Outcome::kCancelled && !within.ok())
    checks::set_failure(answer.result, within.error());
  answer.result.output = runner.answer;
  const std::int64_t metered = share.cost();
  answer.cost_microusd = metered > 0 ? metered : answer.result.cost_microusd;
  return answer;
}

}  // namespace

// A goal's task has only a first share of the run's budget, and borrows what it needs. Its author may have
// worked in an earlier attempt.
std::int64_t reviewer_share(std::int64_t budget, std::int64_t of_author, bool is_of_goal) {
  constexpr std::int64_t kEnoughForReview = 3'000'000;
  const std::int64_t half = (budget - of_author) / 2, like_author = of_author * 3 / 5;
  if (is_of_goal) return std::max({half, like_author, 4 * std::min(budget, kEnoughForReview / 4)});
  return half < 0 ? like_author : half;
}

checks::Reviewer reviewer_of(const AttemptRequest& attempt) {
  const orchestration::AgentType* own = attempt.agents.types.find(attempt.job.item.agent_type);
  return {own != nullptr && orchestration::can_review(*own) ? own->name : "",
          ReviewerChoice(attempt, std::bind_front(ask_reviewer, std::cref(attempt))),
          own != nullptr && (own->runner != "cli" || own->cli.acp || !own->cli.resume.empty())};
}

}  // namespace ez::agents
