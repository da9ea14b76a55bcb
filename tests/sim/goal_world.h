// A goal under one seed: the real core and the real engine's work items, a model product, and agents that do
// with it what worker/goal does with a real one. docs/contributing/testing.md explains it.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "bare_core.h"
#include "base/random.h"
#include "model_product.h"
#include "orchestration/goal/edits.h"
#include "protocol/work_item.h"

namespace ez::sim {

namespace goals = orchestration::goals;

class GoalWorld {
 public:
  using Tally = std::map<std::string, std::uint64_t>;
  enum class Kind : std::uint8_t {
    kTroubled,  // anything may go wrong
    kDay,       // agents make a few mistakes, the same in any order of events; GoalDay plays it
    kHalfRight  // every paid attempt is wrong with probability 1/2; nothing else is, and nobody helps
  };
  GoalWorld(std::uint64_t seed, Kind kind, Tally& tally, int attempts = 3);

  // Until the goal is over. Empty: fine; otherwise what was found broken.
  [[nodiscard]] std::string play();
  // The run has succeeded, and all that the description asks for works.
  [[nodiscard]] bool is_met() const;

  bool cancels_records = false;  // a person cancels each record of the requirements while it lands

 private:
  friend class GoalDay;
  using Report = core::pb::ReportResult;
  struct Worker {
    std::string name;
    std::string type;
    std::uint32_t capacity = 1;
    bool old = false;  // it knows neither goals nor candidates
    AgentId id = {};
  };
  // A lease as its worker has it.
  struct Job {
    enum class Stage : std::uint8_t { kWork, kLand, kReport };
    core::Lease lease;
    bool old = false;
    std::string base;
    std::shared_ptr<const goals::Goal> goal;  // when it was granted
    std::shared_ptr<protocol::WorkItem> item;
    Stage stage = Stage::kWork;
    int calls = 0;
    Report result = {};
    std::int64_t waited_ms = 0;  // in a row, for an outage
    std::int64_t wake_ms = 0;
    [[nodiscard]] const goals::Step& step() const { return goal->steps[lease.task]; }
  };

  // goal_world.cc: the run, people and faults
  void describe_product();
  [[nodiscard]] std::string workflow_text(int attempts);
  void start_run(core::pb::StartRun start);
  void continue_run();
  void enrol(Worker& worker);
  void step();
  void disturb();
  void interfere();
  void change_goal();
  void help();
  void control_run(core::pb::ControlRun::Action action);
  void control_task(const std::string& key, core::pb::ControlTask::Action action, const std::string& comment);
  void tell(const std::string& key, core::pb::Said::Kind kind);
  core::Reply send(core::pb::Command command);
  [[nodiscard]] const core::Run& run() const { return core_.run(run_); }
  [[nodiscard]] bool troubled(std::uint64_t one_in) { return trouble_ && random_.chance(1, one_in); }

  // goal_workers.cc
  static void fail_attempt(Report& result, const std::string& code, bool final = false);
  void hand_out(const Worker& worker);
  void work(std::size_t index);
  [[nodiscard]] bool is_stopped(const Job& job) const;
  void interrupt(Job& job);
  [[nodiscard]] bool has_calls_left(const Job& job) const;
  [[nodiscard]] std::int64_t price_of_call(const Job& job) const;
  void pay(Job& job);
  [[nodiscard]] bool is_wrong(const Job& job);
  void do_task(Job& job);
  void write_check(Job& job);
  void implement(Job& job);
  void verify(Job& job);

  // goal_merges.cc
  void find_new_commits(Job& job);
  [[nodiscard]] bool run_sample(const Value& request, const std::string& before, const std::string& head,
                                Value& evidence);
  [[nodiscard]] bool check_merge(Job& job, const std::string& before, const std::string& head);
  [[nodiscard]] bool needs_resolver(const Job& job) const;
  void merge(Job& job);
  void land(Job& job);

  // goal_planner.cc
  class Planner;
  void plan(Job& job);
  [[nodiscard]] Value random_edit(const goals::Goal& goal);
  [[nodiscard]] Value::List given_plan();

  // goal_promises.cc
  void expect(bool holds, const std::string& text);
  void observe(bool by_person = false);
  void check_requirements(const goals::Goal& before, const goals::Goal& after);
  void check_lease(const Job& job);
  void check_end();
  [[nodiscard]] std::string failure_text(int steps) const;

  SeededRandom random_;
  Tally& tally_;
  const Kind kind_;
  bool trouble_;
  std::uint64_t right_percent_ = 50;
  bool metered_ = true;
  bool sketches_ = false;  // the first plan has only titles for the later milestones
  bool has_suite_ = false;
  bool lacks_money_ = false;  // of a day: its budget is below the ideal cost
  int wanted_ = 0;            // the description asks for the features below this one
  int milestones_ = 1;
  int next_feature_ = 0;  // for wishes
  int next_name_ = 0;
  Features listed_ = 0;  // they have had a requirement, or a plan for their milestone has left them out
  std::vector<std::int64_t> prices_;          // of the work, by feature
  std::int64_t metered_microusd_ = 0;         // the provider's ledger of this run
  std::map<goals::Role, Features> mistakes_;  // of a day: the next attempt at these is wrong
  std::vector<std::string> commits_to_keep_;  // of people
  int step_ = 0;
  BareCore core_;
  ModelProduct product_;
  RunId run_;
  std::vector<Worker> workers_;
  std::vector<Job> jobs_;
  std::map<std::string, int> sessions_;           // by task: calls that an interrupted attempt has paid for
  std::map<std::string, std::string> handed_in_;  // by task: the session that its next attempt has to get
  std::set<std::string> finished_;                // tasks that have succeeded
  std::shared_ptr<const goals::Goal> seen_;
  std::string seen_tip_;
  std::string broken_;
};

inline constexpr int kAttemptsOfGoalCommand = 5;
inline constexpr std::int64_t kPlanMicrousd = 500'000;
inline constexpr std::int64_t kCheckMicrousd = 250'000;

}  // namespace ez::sim
