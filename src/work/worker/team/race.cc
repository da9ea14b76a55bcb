#include "worker/team/race.h"

#include <poll.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "base/shortened.h"
#include "sandbox/timed_step.h"
#include "worker/attempt/colleagues.h"

namespace ez::agents::checks {
namespace {

struct Racer {
  std::string agent;
  protocol::WorkItem item;
  protocol::TaskResult result;
  std::int64_t duration_ms = 0;
};

Racer racer_for(const protocol::WorkItem& item, const std::string& agent, std::size_t number) {
  Racer racer{agent, item, {}};
  const std::size_t slash = agent.find('/');
  racer.item.agent_type = agent.substr(0, slash);
  racer.item.agent_model = slash == std::string::npos ? "" : agent.substr(slash + 1);
  racer.item.workspace.branch += "-racer-" + std::to_string(number);
  return racer;
}

// The winner; null when there is none.
Racer* hold_race(const AttemptRequest& attempt, std::vector<Racer>& racers) {
  const auto began = std::chrono::steady_clock::now();
  Cancellation over;
  std::atomic<Racer*> winner = nullptr;
  std::atomic<std::size_t> running = racers.size();
  const auto run = [&](Racer* racer) {
    racer->result = run_colleague(attempt.of(attempt.job.of(racer->item, over)), racer->item);
    racer->duration_ms = (std::chrono::steady_clock::now() - began) / std::chrono::milliseconds(1);
    const bool passed = racer->result.outcome == protocol::Outcome::kSucceeded;
    if (!passed && over.cancelled())
      set_failure(racer->result, Error(Code::TaskCancelled, "the race is over"));
    // Doing nothing is the quickest way past a check that passed before.
    Racer* nobody = nullptr;
    const bool wins =
        passed && !racer->result.commit.empty() && winner.compare_exchange_strong(nobody, racer);
    if (--running == 0 || wins) over.cancel();
  };
  std::vector<std::thread> threads;
  for (Racer& racer : racers) threads.push_back(step_thread("candidate", [&run, &racer] { run(&racer); }));
  pollfd ends[] = {{over.fd(), POLLIN, 0}, {attempt.job.cancel.fd(), POLLIN, 0}};
  while (!over.cancelled() && !attempt.job.cancel.cancelled()) (void)::poll(ends, 2, -1);
  over.cancel();
  for (std::thread& thread : threads) thread.join();
  return winner;
}

// Of a race without a winner: who speaks for it.
Racer& furthest_racer(std::vector<Racer>& racers) {
  using protocol::Outcome;
  for (const Outcome outcome : {Outcome::kConflict, Outcome::kSucceeded, Outcome::kCancelled}) {
    for (Racer& racer : racers) {
      if (racer.result.outcome == outcome) return racer;
    }
  }
  return racers.front();
}

void drop_lost_work(const AttemptRequest& attempt, const Racer& racer) {
  if (racer.result.commit.empty()) return;
  const auto git = Git::open(racer.item.workspace.repository);
  const Status gone = git.ok() ? rename_branch(*git, racer.result, "") : Status(git.error());
  if (!gone.ok()) attempt.job.log.note(gone.error().to_string());
}

}  // namespace

protocol::TaskResult run_race(const AttemptRequest& attempt, const protocol::WorkItem& item,
                              const std::vector<std::string>& agents) {
  std::vector<Racer> racers;
  for (const std::string& agent : agents) racers.push_back(racer_for(item, agent, racers.size() + 1));
  const Racer* winner = hold_race(attempt, racers);
  const Racer& taken = winner != nullptr ? *winner : furthest_racer(racers);
  attempt.job.log.note((winner != nullptr ? winner->agent : "nobody") + " has won the race");
  protocol::TaskResult result = taken.result;
  const std::size_t most_findings = protocol::kMaxFindings / racers.size() - 400;
  result.findings = shortened(result.findings, most_findings);
  Value::List ends;
  for (const Racer& racer : racers) {
    ends.emplace_back(
        Value::Map{{"agent", racer.agent},
                   {"taken", &racer == &taken},
                   {"error", racer.result.error_code.empty() ? Value() : racer.result.error_code},
                   {"duration_ms", racer.duration_ms}});
    if (&racer == &taken) continue;
    add_share(result, racer.result, "racers/" + std::to_string(ends.size()) + "/");
    if (winner != nullptr) drop_lost_work(attempt, racer);
    if (result.outcome == protocol::Outcome::kFailed && !racer.result.findings.empty())
      result.findings += "\n\nSo did " + racer.agent + ". " + shortened(racer.result.findings, most_findings);
  }
  result.evidence.set("race", std::move(ends));
  return result;
}

}  // namespace ez::agents::checks
