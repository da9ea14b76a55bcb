// Seeds of the simulated world. EZ_SIM_SEEDS=N runs that many (default a few hundred), EZ_SIM_FIRST=S starts
// at S; a failure prints the one command that repeats it.
#include <gtest/gtest.h>

#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "goal_day.h"
#include "goal_world.h"
#include "queue_world.h"
#include "shared_budget.h"
#include "world.h"

namespace ez::sim {
namespace {

std::uint64_t from_environment(const char* name, std::uint64_t fallback) {
  const char* text = std::getenv(name);
  return text == nullptr ? fallback : std::strtoull(text, nullptr, 10);
}

// A broken invariant of the core aborts: the command that repeats it is said then, too.
char repeat_text[128];

void say_repeat(int signal) {
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, repeat_text, std::strlen(repeat_text));
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

void begin_seed(std::uint64_t seed) {
  std::snprintf(repeat_text, sizeof repeat_text, "repeat with: make sim SEEDS=1 FIRST=%llu\n",
                static_cast<unsigned long long>(seed));
  std::signal(SIGABRT, say_repeat);
  std::signal(SIGSEGV, say_repeat);
}

void print_tally(const std::map<std::string, std::uint64_t>& tally) {
  for (const auto& [what, times] : tally)
    std::printf("%9llu %s\n", static_cast<unsigned long long>(times), what.c_str());
}

TEST(Simulation, AGoalEndsHonestlyWhateverItsAgentsDo) {
  const std::uint64_t first = from_environment("EZ_SIM_FIRST", 1);
  const std::uint64_t count = from_environment("EZ_SIM_SEEDS", 200);
  GoalWorld::Tally tally;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    begin_seed(seed);
    const std::string found = GoalWorld(seed, GoalWorld::Kind::kTroubled, tally).play();
    ASSERT_EQ(found, "") << repeat_text;
  }
  print_tally(tally);
  if (count < 100) return;
  for (const char* what : {"succeeded",
                           "ended: budget",
                           "ended: deadline",
                           "ended: no_progress",
                           "approvals",
                           "batches",
                           "trials",
                           "crashes",
                           "decisions of people",
                           "edits by people",
                           "empty checks",
                           "findings",
                           "goals that go on in a new run",
                           "lies",
                           "lost leases",
                           "plans in circles",
                           "questions",
                           "raised budgets",
                           "red merges",
                           "wishes"})
    EXPECT_GT(tally[what], count / 100) << what;
}

TEST(Simulation, AGoalChecksTheHeadThatACancelledRecordHasLeft) {
  GoalWorld::Tally tally;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    GoalWorld world(seed, GoalWorld::Kind::kHalfRight, tally, kAttemptsOfGoalCommand);
    world.cancels_records = true;
    EXPECT_EQ(world.play(), "") << seed;
  }
  EXPECT_GT(tally["decisions of people"], 4U);
  EXPECT_GT(tally["succeeded"], 0U);
}

TEST(Simulation, GoalsAreMetByAgentsThatAreRightHalfOfTheTime) {
  const std::uint64_t first = from_environment("EZ_SIM_FIRST", 1);
  const std::uint64_t count = from_environment("EZ_SIM_SEEDS", 100);
  GoalWorld::Tally tally;
  const auto attempts = static_cast<int>(from_environment("EZ_SIM_ATTEMPTS", kAttemptsOfGoalCommand));
  std::uint64_t met = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    begin_seed(seed);
    GoalWorld world(seed, GoalWorld::Kind::kHalfRight, tally, attempts);
    const std::string found = world.play();
    ASSERT_EQ(found, "") << repeat_text;
    if (world.is_met()) ++met;
  }
  print_tally(tally);
  std::printf("%.1f %% of the goals were met\n",
              100.0 * static_cast<double>(met) / static_cast<double>(count));
  // A smaller sample says too little about the last few percent.
  if (count >= 100) {
    EXPECT_GE(met * 100, count * (count >= 1'000 ? 95 : 90));
  }
}

TEST(GoalDays, AGoalThatIsMetWithoutFaultsIsMetWithThem) {
  const std::uint64_t first = from_environment("EZ_SIM_FIRST", 1);
  const std::uint64_t count = from_environment("EZ_SIM_SEEDS", 60);
  GoalWorld::Tally calm, tally;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    begin_seed(seed);
    for (const bool has_faults : {false, true}) {
      const std::string found = GoalDay(seed, has_faults, has_faults ? tally : calm).play();
      EXPECT_TRUE(found.empty()) << (has_faults ? "with" : "without") << " faults, " << found << repeat_text;
    }
  }
  print_tally(tally);
  if (count < 60) return;
  for (const char* what : {"waits: provider",
                           "waits: network",
                           "waits: credit",
                           "waits: usage_limit",
                           "waits: key",
                           "waits: disk",
                           "attempts that are put off",
                           "sessions that go on",
                           "sleeps",
                           "full disks of the server",
                           "crashes",
                           "lost calls",
                           "lost leases",
                           "continued after: budget",
                           "continued after: deadline",
                           "continued after: interrupted",
                           "commits on the base",
                           "commits on the branch",
                           "commits that break a requirement",
                           "conflicts with people",
                           "forced merges",
                           "repairs"})
    EXPECT_GT(tally[what], count / 50) << what;
}

TEST(Simulation, WhatFitsTheBudgetOneByOneFitsItSideBySide) {
  const std::uint64_t first = from_environment("EZ_SIM_FIRST", 1);
  const std::uint64_t count = from_environment("EZ_SIM_SEEDS", 200);
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    begin_seed(seed);
    const std::string found = play_shared_budget(seed);
    ASSERT_EQ(found, "") << repeat_text;
  }
}

TEST(Simulation, TheMergeQueueLandsWhatPassesAndDrains) {
  const std::uint64_t first = from_environment("EZ_SIM_FIRST", 1);
  const std::uint64_t count = from_environment("EZ_SIM_SEEDS", 300);
  QueueWorld::Tally tally;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    begin_seed(seed);
    const std::string found = QueueWorld(seed, tally).play();
    ASSERT_EQ(found, "") << repeat_text;
  }
  print_tally(tally);
  if (count < 100) return;
  for (const char* what : {"batches",
                           "trials",
                           "plain merges",
                           "candidates of two runs",
                           "red batches",
                           "red trials",
                           "landings without another check",
                           "culprits",
                           "conflicts in candidates",
                           "conflicts sent back",
                           "settled by people",
                           "crashes",
                           "lost leases",
                           "late landings refused",
                           "timeouts",
                           "lies",
                           "cancelled tasks",
                           "cancelled runs",
                           "paused runs",
                           "migrations",
                           "upgrades with merges waiting"})
    EXPECT_GT(tally[what], count / 20) << what;
  EXPECT_GT(tally["queues beyond the window"], 0U);
}

TEST(Simulation, EverySeedKeepsThePromise) {
  const std::uint64_t first = from_environment("EZ_SIM_FIRST", 1);
  const std::uint64_t count = from_environment("EZ_SIM_SEEDS", 200);
  World::Tally sum;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    begin_seed(seed);
    World world(seed);
    std::string found = world.trouble(1'200);
    if (found.empty()) found = world.peace();
    ASSERT_EQ(found, "") << "repeat with: make sim SEEDS=1 FIRST=" << seed;
    sum.crashes += world.tally().crashes;
    sum.takeovers += world.tally().takeovers;
    sum.snapshots += world.tally().snapshots;
    sum.finished += world.tally().finished;
    sum.stale += world.tally().stale;
    sum.duplicate += world.tally().duplicate;
    sum.unknown += world.tally().unknown;
    sum.merges += world.tally().merges;
    sum.decisions += world.tally().decisions;
    sum.restarts += world.tally().restarts;
    sum.limited += world.tally().limited;
    sum.pauses += world.tally().pauses;
    sum.queued += world.tally().queued;
    sum.repeated += world.tally().repeated;
    sum.slow += world.tally().slow;
    sum.full += world.tally().full;
    sum.shares += world.tally().shares;
    sum.signals += world.tally().signals;
    sum.timers += world.tally().timers;
    sum.children += world.tally().children;
    sum.ticks += world.tally().ticks;
    sum.missed += world.tally().missed;
    sum.migrated += world.tally().migrated;
    sum.rolled_back += world.tally().rolled_back;
    sum.draws += world.tally().draws;
    sum.chosen += world.tally().chosen;
    sum.contracts += world.tally().contracts;
    sum.landed += world.tally().landed;
    sum.fenced += world.tally().fenced;
    sum.final_checks += world.tally().final_checks;
    sum.repairs += world.tally().repairs;
    sum.candidates += world.tally().candidates;
  }
  std::printf(
      "%llu seeds: %llu runs finished, %llu crashes, %llu changes of leader, %llu snapshots, %llu stale and "
      "%llu duplicate results, %llu unanswered starts, %llu merges, %llu decisions, "
      "%llu restarts, %llu records repeated, %llu slow and %llu full disks, %llu tasks of fair shares\n",
      static_cast<unsigned long long>(count), static_cast<unsigned long long>(sum.finished),
      static_cast<unsigned long long>(sum.crashes), static_cast<unsigned long long>(sum.takeovers),
      static_cast<unsigned long long>(sum.snapshots), static_cast<unsigned long long>(sum.stale),
      static_cast<unsigned long long>(sum.duplicate), static_cast<unsigned long long>(sum.unknown),
      static_cast<unsigned long long>(sum.merges), static_cast<unsigned long long>(sum.decisions),
      static_cast<unsigned long long>(sum.restarts), static_cast<unsigned long long>(sum.repeated),
      static_cast<unsigned long long>(sum.slow), static_cast<unsigned long long>(sum.full),
      static_cast<unsigned long long>(sum.shares));
  if (count >= 100) {
    // A world in which nothing goes wrong proves nothing.
    EXPECT_GT(sum.crashes, count);
    EXPECT_GT(sum.draws, count);
    EXPECT_GT(sum.chosen, count / 2);
    EXPECT_GT(sum.contracts, 0U);
    EXPECT_GT(sum.takeovers, count);
    EXPECT_GT(sum.snapshots, count / 2);
    EXPECT_GT(sum.stale, count / 4);
    EXPECT_GT(sum.duplicate, count / 4);
    EXPECT_GT(sum.unknown, count / 4);
    EXPECT_GT(sum.merges, count / 4);
    EXPECT_GT(sum.landed, count / 4);
    EXPECT_GT(sum.fenced, count / 10);
    EXPECT_GT(sum.final_checks, count / 10);
    EXPECT_GT(sum.repairs, count / 20);
    EXPECT_GT(sum.candidates, count / 10);
    EXPECT_GT(sum.restarts, count / 10);
    EXPECT_GT(sum.limited, count);
    EXPECT_GT(sum.pauses, count / 2);
    EXPECT_GT(sum.queued, count);
    EXPECT_GT(sum.repeated, count);
    EXPECT_GT(sum.slow, count / 2);
    EXPECT_GT(sum.full, count / 4);
    EXPECT_GT(sum.shares, count);
    EXPECT_GT(sum.signals, count / 10);
    EXPECT_GT(sum.timers, count / 4);
    EXPECT_GT(sum.children, count / 2);
    EXPECT_GT(sum.ticks, count / 2);
    EXPECT_GT(sum.missed, count / 20);
    EXPECT_GT(sum.migrated, count / 20);
    EXPECT_GT(sum.rolled_back, count / 20);
  }
}

}  // namespace
}  // namespace ez::sim
