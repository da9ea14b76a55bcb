#include "worker/team/voted_attempt.h"

#include "base/as_text.h"
#include "base/json.h"
#include "base/shortened.h"
#include "checks/plan/colleagues.h"
#include "checks/reading/check_text.h"
#include "prompts/prompts.h"
#include "sandbox/timed_step.h"
#include "worker/attempt/judges.h"
#include "worker/calls/server_calls.h"
#include "worker/team/ballots.h"
#include "worker/team/candidates.h"
#include "worker/team/checked_attempt.h"

namespace ez::agents {
namespace {

namespace vote = orchestration::vote;

constexpr std::size_t kMaxJudgedText = 24 * 1024;
constexpr std::string_view kJudgmentSchema = R"({
  "type": "object", "required": ["approved", "reason"],
  "properties": {"approved": {"type": "boolean"}, "reason": {"type": "string", "maxLength": 2000}}})";

Result<protocol::WorkItem> item_for_judges(const protocol::WorkItem& item, const protocol::TaskResult& work) {
  if (!work.output_blob.empty())
    return Error(Code::PayloadTooLarge, "judges are given an output of 16 KiB at most");
  std::string prompt = prompts::text("team/judge") + "\n";
  prompt += checks::quoted_section(
      "The task", shortened(item.prompt.empty() ? item.run_command : item.prompt, kMaxJudgedText));
  if (!work.output.is_null()) prompt += checks::quoted_section("Its output", to_json(work.output));
  if (!work.commit.empty()) {
    EZ_ASSIGN(const Git git, Git::open(item.workspace.repository));
    GitCall diff;
    diff.arguments = {"diff-tree", "-p", work.base, work.commit};
    EZ_ASSIGN(const ProcessOutcome shown, git.run(diff));
    prompt += checks::quoted_section("The change, which the workspace has",
                                     shortened(as_text(shown.out), kMaxJudgedText));
  }
  protocol::WorkItem judging = checks::side_item(item);
  if (item.workspace.mode == "none") judging.workspace.mode = item.workspace.mode;
  judging.secrets.clear();
  if (auto artifacts = made_artifacts(item, work); !artifacts.empty()) {
    judging.dependencies["_judged"].artifacts = std::move(artifacts);
    prompt += "\n\nThe files in /ez/dependencies/_judged are a part of the work.\n";
  }
  judging.prompt = prompt;
  judging.output_schema = *parse_json(kJudgmentSchema);
  return judging;
}

class VotedAttempt {
 public:
  VotedAttempt(const AttemptRequest& attempt, Runner& runner, vote::Quorum quorum)
      : attempt_(attempt),
        runner_(runner),
        quorum_(std::move(quorum)),
        result_(unfinished_result(attempt.job)) {}

  protocol::TaskResult run() {
    Status held = fetch_weights();
    if (held.ok()) held = quorum_.by == vote::By::kJudge ? have_it_judged() : have_all_do_it();
    if (!held.ok()) {
      checks::set_failure(result_, held.error());
      attempt_.job.log.note(held.error().to_string());
    }
    for (std::size_t i = 0; i < voters_.size(); ++i) {
      if (is_taken(i)) continue;
      if (held.ok()) {  // later tasks get all artifacts, and must find none that was outvoted
        auto& artifacts = voters_[i].result.artifacts;
        artifacts.erase(artifacts.begin(),
                        artifacts.begin() + std::ssize(made_artifacts(voters_[i].item, voters_[i].result)));
      }
      checks::add_share(result_, voters_[i].result, "voters/" + std::to_string(i + 1) + "/");
      if (voters_[i].result.commit.empty()) continue;
      if (const auto git = Git::open(attempt_.job.item.workspace.repository); git.ok())
        checks::set_aside(attempt_, *git, voters_[i].result);
    }
    if (!ballots_.empty()) report_ballots();
    return std::move(result_);
  }

 private:
  [[nodiscard]] bool is_taken(std::size_t seat) const {
    return seat == tally_.winner && quorum_.by != vote::By::kJudge;
  }

  // Before anything is paid for.
  Status fetch_weights() {
    if (attempt_.calls() == nullptr) return {};
    const auto fence = static_cast<std::int64_t>(attempt_.job.item.fence.value);
    EZ_ASSIGN(weights_,
              attempt_.calls()->call("/v1/work/voters", Value::Map{{"fence", fence}}, attempt_.job.cancel));
    return {};
  }

  Status have_all_do_it() {
    EZ_TRY(TimedStep("vote").ends_with(hold_vote(attempt_.job.item, "")));
    result_ = voters_[*tally_.winner].result;
    result_.output = compared_part(result_.output, quorum_.compare);
    return {};
  }

  Status have_it_judged() {
    result_ = checks::execute_checked(attempt_, runner_);
    if (result_.outcome != protocol::Outcome::kSucceeded) return {};
    EZ_ASSIGN(protocol::WorkItem judging, item_for_judges(attempt_.job.item, result_));
    EZ_ASSIGN(const std::string commit, commit_for_judge(attempt_, result_.base, result_.commit, judging));
    const Status decided = TimedStep("vote").ends_with(hold_vote(judging, commit));
    if (decided.ok() && voters_[*tally_.winner].result.output.bool_or("approved", false)) return {};
    for (const Voter& judge : voters_) {
      if (!judge.result.output.bool_or("approved", true))
        result_.findings +=
            checks::quoted_section("A judge refused the last attempt",
                                   shortened(judge.result.output.string_or("reason", ""), 1'000));
    }
    EZ_TRY(decided);
    return Error(Code::QuorumNotReached, "the judges refuse the work: " + summary());
  }

  // Fails without a winner.
  Status hold_vote(const protocol::WorkItem& item, const std::string& commit) {
    voters_ = hear_voters(attempt_, quorum_, item, commit);
    if (attempt_.job.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during the vote");
    EZ_ASSIGN(ballots_, ballots_of(attempt_, quorum_, voters_));
    for (vote::Ballot& ballot : ballots_) {
      for (const Value& known : list_at(weights_, "items")) {
        if (known.string_or("agent", "") == ballot.agent)
          ballot.weight = known.int_or("weight_permille", ballot.weight);
      }
    }
    tally_ = vote::count(ballots_, quorum_.agree);
    if (tally_.winner) return {};
    const protocol::TaskResult& first = voters_.front().result;
    const auto ends_alike = [&](const Voter& voter) {
      return !voter.stalled && voter.result.error_code == first.error_code;
    };
    if (first.outcome == protocol::Outcome::kFailed &&
        std::all_of(voters_.begin(), voters_.end(), ends_alike)) {
      result_.not_before_ms = first.not_before_ms;
      result_.outage = first.outage;
      result_.findings = first.findings;
      return checks::status_of(first).error().in("all voters");
    }
    return Error(Code::QuorumNotReached,
                 (tally_.votes >= quorum_.agree ? "the majority weighs too little: " : "") + summary());
  }

  [[nodiscard]] std::string conduct_text(std::size_t seat) const {
    const vote::Conduct conduct = ballots_[seat].conduct;
    const std::string& code = voters_[seat].result.error_code;
    const std::string voter = "voter " + std::to_string(seat + 1) + " (" + ballots_[seat].agent + ") ";
    if (conduct == vote::Conduct::kLied) return voter + "was refuted";  // which shows no intent
    return voter + std::string(vote::kConductWords[static_cast<std::size_t>(conduct)]) +
           (conduct != vote::Conduct::kFailed ? ""
            : code.empty()                    ? " to answer"
                                              : " with " + code);
  }

  [[nodiscard]] std::string summary() const {
    std::string text = std::to_string(tally_.votes) + " of " + std::to_string(ballots_.size()) + " agree, " +
                       std::to_string(quorum_.agree) + " have to";
    for (std::size_t i = 0; i < ballots_.size(); ++i) {
      if (ballots_[i].conduct > vote::Conduct::kAgreed) text += "; " + conduct_text(i);
    }
    return text;
  }

  void report_ballots() {
    Value::List listed;
    for (std::size_t i = 0; i < ballots_.size(); ++i) {
      const Value& output = voters_[i].result.output;
      attempt_.job.log.note(conduct_text(i) +
                            (output.is_null() ? "" : ": " + shortened(to_json(output), 2'000)));
      listed.emplace_back(
          Value::Map{{"agent", ballots_[i].agent},
                     {"conduct", vote::kConductWords[static_cast<std::size_t>(ballots_[i].conduct)]},
                     {"taken", is_taken(i)},
                     {"weight_permille", ballots_[i].weight}});
    }
    result_.evidence.set("ballots", std::move(listed));
    result_.remarks.push_back({"vote", summary(), {}});
  }

  const AttemptRequest& attempt_;
  Runner& runner_;
  const vote::Quorum quorum_;
  protocol::TaskResult result_;
  Value weights_;
  std::vector<Voter> voters_;
  std::vector<vote::Ballot> ballots_;
  vote::Tally tally_;
};

}  // namespace

protocol::TaskResult execute_voted(const AttemptRequest& attempt, Runner& runner) {
  vote::Quorum quorum = vote::quorum_of(attempt.job.item.quorum);
  if (quorum.agents.empty()) return checks::execute_checked(attempt, runner);
  return VotedAttempt(attempt, runner, std::move(quorum)).run();
}

}  // namespace ez::agents
