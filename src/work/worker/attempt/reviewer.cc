#include "worker/attempt/reviewer.h"

#include <algorithm>

#include "checks/plan/colleagues.h"
#include "orchestration/agent_types/reviewers.h"
#include "orchestration/file/check_rules.h"
#include "prompts/prompts.h"
#include "runners/conversation/conversation.h"
#include "runners/programs/usage_check.h"
#include "worker/attempt/judges.h"
#include "worker/attempt/kept_review.h"
#include "worker/attempt/probe_command.h"
#include "worker/attempt/roles.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kReviewerTime = std::chrono::hours(2);

class ReviewerRunner final : public Runner {
 public:
  // `is_program`: it learns neither that its answer is malformed, nor that its turns run out.
  ReviewerRunner(Runner& agent, const checks::ReviewerCall& call, KeptReview& kept, bool is_program)
      : agent_(agent), call_(call), kept_(kept), is_program_(is_program) {}

  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    kept_.begin_session(request.place, call_.subject);
    const auto role = request.place.item().job.is_change() ? Inbox::Role::kReviewer : Inbox::Role::kGuest;
    request_.emplace(request).conversation = &talk_.emplace(request, response, role);
    has_gone_on = talk_->has_session();
    if (has_gone_on) talk_->brief(prompts::text("team/prober-go-on"));
    ProbeCommand command;
    EZ_TRY(command.offer(request.place, call_.try_probe));
    if (const Status done = agent_.work(*request_, response); !done.ok()) {
      EZ_ASSIGN(const bool has_answered, ask_once_more(done.error(), response));
      if (!has_answered) return done;
    }
    answer = std::exchange(response.output, Value()).value_or(Value());
    return answer.is_map() ? Status() : Status(Error(Code::OutputInvalid, "its output is no object"));
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    agent_.finish(request_ ? *request_ : request, response);
    if (!talk_) return;
    if (const auto limit = talk_->hurried_by()) hurried_by = limit_error(*limit, "");
    kept_.end_session(request.place, call_.subject, *talk_);
  }

  Value answer;
  bool has_gone_on = false;  // with an earlier conversation
  std::optional<Error> hurried_by;

 private:
  Result<bool> ask_once_more(const Error& failure, RunnerResponse& response) {
    if (!is_program_) return false;
    if (failure.code() == Code::OutputInvalid)
      return agent_.fix(*request_, response, Error(Code::CheckRefused, failure.message()), "");
    if (failure.code() != Code::AgentTurnLimit || !talk_->has_session()) return false;
    talk_->note_hurry(Limit::kTurns);
    return agent_.fix(*request_, response, failure, hand_in_prompt(Limit::kTurns, true));
  }

  Runner& agent_;
  const checks::ReviewerCall& call_;
  KeptReview& kept_;
  const bool is_program_;
  std::optional<Conversation> talk_;
  std::optional<RunnerRequest> request_;  // with that conversation
};

bool may_blame_conversation(const protocol::TaskResult& result) {
  constexpr Code kCodes[] = {Code::ModelRequestRefused, Code::ModelContextFull, Code::ModelDeclined,
                             Code::ModelReplyInvalid,   Code::AgentFailed,      Code::AgentStuck,
                             Code::AgentBlocked,        Code::OutputInvalid,    Code::CommandFailed};
  const Status ended = checks::status_of(result);
  return !ended.ok() && std::ranges::count(kCodes, ended.error().code()) > 0;
}

// By the gateway's figures. Nullopt also where other authors use the lease at the same time.
std::optional<std::int64_t> cost_of_lease(const AttemptRequest& attempt) {
  const protocol::WorkItem& item = attempt.job.item;
  const orchestration::CheckRules rules = orchestration::check_rules_of(item.checks);
  if (attempt.agents.web == nullptr || item.model_gateway.url.empty() || !rules.race.empty() ||
      !rules.candidates.empty())
    return std::nullopt;
  const auto used = ask_usage(*attempt.agents.web, item, attempt.job.cancel);
  return used.ok() ? used->usage.cost_microusd : std::nullopt;
}

checks::ReviewerAnswer ask_reviewer(const AttemptRequest& attempt, const std::shared_ptr<KeptReview>& kept,
                                    const checks::ReviewerCall& call) {
  protocol::WorkItem item = call.item;
  item.max_turns = 0;  // the task's limit is for its author
  const auto left = attempt.job.time_left();
  item.start_to_close_ms =
      std::max<std::int64_t>(1, (left ? std::min(*left / 2, kReviewerTime) : kReviewerTime).count());
  const auto agent = attempt.agents.make(item);
  if (!agent.ok()) return {failure_of(item, protocol::Outcome::kFailed, agent.error())};
  const orchestration::AgentType* type = attempt.agents.types.find(item.agent_type);
  const Result<std::string> commit = commit_for_judge(attempt, call.base, call.commit, item);
  if (!commit.ok()) return {failure_of(item, protocol::Outcome::kFailed, commit.error())};
  ReviewerRunner runner(**agent, call, *kept, type != nullptr && type->runner == "cli");
  AttemptRequest own = attempt.of(
      attempt.job.of(item, call.cancel != nullptr ? *call.cancel : attempt.job.cancel).restarted(), *commit);
  own.on_call = call.on_call;
  // Elsewhere a person waits for the result of the checks.
  if (!attempt.job.item.goal) own.job.may_wait = false;
  const std::optional<std::int64_t> before = cost_of_lease(attempt);
  checks::ReviewerAnswer answer{run_attempt(own, runner)};
  const std::int64_t metered = before ? cost_of_lease(attempt).value_or(0) - *before : 0;
  if (runner.has_gone_on && may_blame_conversation(answer.result)) kept->drop_session();
  answer.result.output = runner.answer;
  answer.cost_microusd = metered > 0 ? metered : answer.result.cost_microusd;
  answer.hurried_by = runner.hurried_by;
  return answer;
}

}  // namespace

checks::Reviewer reviewer_of(const AttemptRequest& attempt) {
  const orchestration::AgentType* own = attempt.agents.types.find(attempt.job.item.agent_type);
  const auto kept = std::make_shared<KeptReview>(attempt);
  return {own != nullptr && orchestration::can_review(*own) ? own->name : "",
          ReviewerChoice(attempt, std::bind_front(ask_reviewer, std::cref(attempt), kept)),
          own != nullptr && (own->runner != "cli" || own->cli.acp || !own->cli.resume.empty()), kept};
}

}  // namespace ez::agents
