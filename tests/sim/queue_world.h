// The merge queue under one seed: the real core, a model of git, and workers that do with it what
// worker/merge/candidate.cc and merge.cc do with the real one. docs/contributing/testing.md explains it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "bare_core.h"
#include "model_git.h"

namespace ez::sim {

class QueueWorld {
 public:
  // How often each kind of event happened, so that a test can see that the worlds are not idle.
  using Tally = std::map<std::string, std::uint64_t>;
  QueueWorld(std::uint64_t seed, Tally& tally);

  // Trouble, then peace until all runs are over. Empty: fine; otherwise what was found broken.
  [[nodiscard]] std::string play();

 private:
  struct Worker {
    std::string name;
    std::string type;
    std::uint32_t capacity = 1;
    bool merges = false;
    AgentId id = {};
  };
  // A lease as its worker has it.
  struct Job {
    enum class Stage : std::uint8_t { kBuild, kLand, kReport };
    core::Lease lease;
    std::string branch = {};
    History ahead = {};
    History own = {};                        // empty: the lease merges nothing
    std::vector<std::string> verdicts = {};  // JSON, for each of `own`
    bool candidate = false, trial = false, gate = false, hands_back = false;
    Stage stage = Stage::kBuild;
    int frozen_until = 0;
    History base = {}, head = {};
    core::pb::ReportResult result = {};
  };
  // A change that was accepted, and has not been seen to leave the queue.
  struct Waiting {
    ChangeId id = 0;
    std::uint64_t ticket = 0;
    bool in_order = false;  // also among the changes of other runs
    bool moved = false;     // to the back
    bool plain = false;     // before the last command it had the lease of a plain merge
  };
  enum class Cause : std::uint8_t { kOther, kPerson, kConflict };

  // queue_world.cc: runs, people and faults
  void start_run();
  void enrol(Worker& worker);
  [[nodiscard]] std::vector<core::pb::Assign::Item> ready_tasks();
  void pile_up();
  void step();
  void disturb();
  void interfere();
  void control_run(RunId id, core::pb::ControlRun::Action action);
  void control_task(RunId id, const std::string& key, core::pb::ControlTask::Action action);
  void pause_workflow(RunId id, bool paused);
  void migrate(RunId id);
  void help();
  void send(core::pb::Command command, Cause cause = Cause::kOther);

  // queue_workers.cc
  void hand_out();
  [[nodiscard]] Job job_of(const core::Lease& lease) const;
  void work(std::size_t index);
  void do_task(Job& job);
  [[nodiscard]] bool passes(const Job& job);
  [[nodiscard]] bool take_trials(Job& job, const std::vector<std::string>& commits);
  void add_change(Job& job, ChangeId id, const std::string& commit, const std::string& tree) const;
  void build_candidate(Job& job);
  void build_plain(Job& job);
  void land(Job& job);
  void lie(Job& job);
  void report(const Job& job);

  // queue_promises.cc
  void expect(bool holds, const char* text, ChangeId id);
  void note_arrival(ChangeId id);
  void observe(Cause cause);
  void check_place(Waiting& waiting, const core::Task& task, Cause cause);
  void check_departure(const Waiting& waiting, const core::Task& task, Cause cause);
  void check_lease(const Job& job);
  void check_move(const Job& job);
  void check_records();
  [[nodiscard]] const core::Task& task_of(ChangeId id) const;
  [[nodiscard]] bool is_held(RunId id) const;

  SeededRandom random_;
  Tally& tally_;
  const bool long_;   // a queue is longer than the window
  const bool calm_;   // nothing goes wrong but the changes
  const bool flaky_;  // checks fail now and then for no reason
  const std::int64_t check_ms_;
  const std::uint64_t bad_percent_;
  bool trouble_ = true;
  int step_ = 0;
  BareCore core_;
  ModelGit git_;
  std::vector<Worker> workers_;
  std::vector<Job> jobs_;
  std::map<RunId, std::string> sources_;               // of the runs' workflows
  std::vector<Waiting> waiting_;                       // oldest first
  std::set<std::string> green_trees_;                  // on which a worker's checks have passed
  std::set<std::pair<ChangeId, std::string>> passed_;  // and for which changes
  std::map<RunId, ChangeId> last_landed_;
  std::string broken_;
};

}  // namespace ez::sim
