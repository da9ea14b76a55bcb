#include "worker/team/voters.h"

#include <poll.h>

#include <thread>

#include "checks/plan/colleagues.h"
#include "sandbox/timed_step.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kUnlimitedVoteTime = std::chrono::hours(1);

protocol::WorkItem item_of_voter(protocol::WorkItem item, const std::string& agent,
                                 const std::string& number) {
  checks::give_to(item, agent);
  item.workspace.branch += "-voter-" + number;
  item.env.emplace_back("EZ_VOTER", number);
  item.overlap = "off";
  // Nor may equal requests be given one and the same answer.
  if (!item.prompt.empty())
    item.prompt += "\n\nYou are number " + number + " of several who do this independently.";
  return item;
}

// One voter's runner. It has one go: a fix would come after the others have committed.
class VotingBooth final : public Runner {
 public:
  Cancellation stop;
  Cancellation answered;
  Cancellation may_leave;
  Cancellation left;

  void run(const AttemptRequest& host, Voter& voter, const std::string& commit) {
    AttemptRequest own = host.of(host.job.of(voter.item, stop), commit);
    own.knowledge = nullptr;  // notes and questions would reach the others
    const auto made = host.agents.make(voter.item);
    if (made.ok()) inner_ = made->get();
    voter.result = made.ok() ? run_attempt(own, *this)
                             : failure_of(voter.item, protocol::Outcome::kFailed, made.error());
    answered.cancel();
    left.cancel();
  }
  [[nodiscard]] std::chrono::steady_clock::time_point answered_at() const { return answered_at_; }

 private:
  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    Status worked = inner_->work(request, response);
    answered_at_ = std::chrono::steady_clock::now();
    answered.cancel();
    while (!may_leave.wait_for(kUnlimitedVoteTime)) continue;
    return worked;
  }
  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    inner_->finish(request, response);
  }

  Runner* inner_ = nullptr;
  std::chrono::steady_clock::time_point answered_at_;
};

// Stops those who are not that far in time.
void await_booths(const AttemptRequest& attempt, std::vector<VotingBooth>& booths,
                  Cancellation VotingBooth::*stage, std::chrono::milliseconds patience) {
  const auto until = std::chrono::steady_clock::now() + patience;
  for (VotingBooth& booth : booths) {
    const Cancellation& reached = booth.*stage;
    pollfd ends[] = {{reached.fd(), POLLIN, 0}, {attempt.job.cancel.fd(), POLLIN, 0}};
    while (!reached.cancelled() && !attempt.job.cancel.cancelled()) {
      const std::int64_t left_ms = (until - std::chrono::steady_clock::now()) / std::chrono::milliseconds(1);
      if (left_ms <= 0) break;
      (void)::poll(ends, 2, static_cast<int>(std::min<std::int64_t>(left_ms, INT32_MAX)));
    }
    if (!reached.cancelled()) booth.stop.cancel();
  }
}

}  // namespace

std::vector<Voter> hear_voters(const AttemptRequest& attempt, const orchestration::vote::Quorum& quorum,
                               const protocol::WorkItem& item, const std::string& commit) {
  std::vector<Voter> voters(quorum.agents.size());
  std::vector<VotingBooth> booths(voters.size());
  AttemptRequest voting = attempt;
  voting.job.may_wait = false;  // a quorum is there to do without some of its voters
  std::vector<std::thread> threads;
  for (std::size_t i = 0; i < voters.size(); ++i) {
    voters[i].item = item_of_voter(item, quorum.agents[i], std::to_string(i + 1));
    threads.push_back(step_thread("voter", [&, i] { booths[i].run(voting, voters[i], commit); }));
  }
  // One who stalls must leave time for the count.
  const auto half_of_rest = [&] { return attempt.job.time_left().value_or(2 * kUnlimitedVoteTime) / 2; };
  await_booths(attempt, booths, &VotingBooth::answered,
               quorum.timeout_ms > 0 ? std::chrono::milliseconds(quorum.timeout_ms) : half_of_rest());
  for (VotingBooth& booth : booths) booth.may_leave.cancel();
  await_booths(attempt, booths, &VotingBooth::left, half_of_rest());
  for (std::thread& thread : threads) thread.join();
  for (std::size_t i = 0; i < voters.size(); ++i) {
    voters[i].stalled = booths[i].stop.cancelled();
    for (const VotingBooth& other : booths)
      voters[i].arrival += other.answered_at() < booths[i].answered_at() ? 1 : 0;
  }
  return voters;
}

}  // namespace ez::agents
