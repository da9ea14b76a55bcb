// The runs of a task's check in one judgement, on the trees that judged_work.h names.
//
// Threads: of the Workplace.
#pragma once

#include "checks/reading/work_changes.h"
#include "checks/run/clean_check.h"
#include "checks/run/excuses.h"
#include "verdict/evidence.h"

namespace ez::agents::checks {

// False for a `verify` of `true`, which passes on every tree and is not tried on other ones.
[[nodiscard]] bool has_check(const protocol::WorkItem& item);
[[nodiscard]] bool lacks_environment(const Result<CheckRun>& ran);
[[nodiscard]] verdict::RunRecord run_record(std::string_view tree, const CheckRun& ran);

class TreeRuns {
 public:
  // All outlive it. `work` is where the deciding run on the work will be.
  TreeRuns(const Workplace& place, const orchestration::CheckRules& rules, const WorkChanges& changes,
           CheckRun& work);

  [[nodiscard]] Result<CheckRun> run(std::string_view tree, const std::string& commit,
                                     const CheckOptions& options);
  // Goes on past the work's old failures. COMMAND_TIMEOUT: it was ended to leave the attempt time to finish.
  [[nodiscard]] Result<CheckRun> run_trial(std::string_view tree, const std::string& commit,
                                           const TestList& only = {}, int repetition = 0);
  // A trial that gets only `time` and the spare time, unless the whole check is quick. Nullopt: it needs
  // more.
  [[nodiscard]] Result<std::optional<CheckRun>> run_briefly(std::string_view tree, const std::string& commit,
                                                            const TestList& only,
                                                            std::chrono::milliseconds time);
  // For a judgement of that tree, whose whole runs have `options`.
  [[nodiscard]] RunTests runs_on(std::string_view tree, const std::string& commit,
                                 const CheckOptions& options);
  [[nodiscard]] Excuses excuses(decltype(Excuses::may_stay) may_stay) const;
  // `first` has run with `options`.
  [[nodiscard]] CheckRun settle(std::string_view tree, const std::string& commit, const CheckOptions& options,
                                const CheckRun& first, decltype(Excuses::may_stay) may_stay);
  // With no more old failures than the work has.
  [[nodiscard]] Result<CheckRun> run_settled(std::string_view tree, const std::string& commit,
                                             CheckOptions options);
  // Runs at most once, for before().
  [[nodiscard]] Status run_before();
  // Of a person's change: as much of that as shows whether the failed tests of `earlier` had passed. Unless a
  // reviewer needs the answer, there may be none.
  [[nodiscard]] Status run_before_for(const CheckRun& earlier);
  [[nodiscard]] bool knows_before() const { return before_.process.exit_code >= 0; }
  // A run on that tree for the sake of its tests; it need not go on past old failures to list them.
  [[nodiscard]] Result<CheckRun> list_earlier_tests();
  // Before the run on the work: foreseen_failures(), as the run's baseline has shown them.
  [[nodiscard]] TestList failures_of_baseline();

  // Only runs that decide something are made.
  [[nodiscard]] bool is_lean() const;
  // Fewer still: it is a person's own change (own_change.h).
  [[nodiscard]] bool is_own() const { return is_own_; }
  [[nodiscard]] bool has_reviewer() const { return rules_.review && !rules_.review->agents.empty(); }
  // For one more run: what is only measured must not cost good work its time.
  [[nodiscard]] bool has_time() const;
  // Whether only `before` can still show which tests have vanished.
  [[nodiscard]] bool lacks_earlier_tests() const;
  // Whether old failures may fail in another way than before.
  [[nodiscard]] bool accepts_changes() const;

  [[nodiscard]] const CheckRun& work() const { return work_; }
  [[nodiscard]] const CheckRun& before() const { return before_; }
  [[nodiscard]] const std::vector<verdict::RunRecord>& listed() const { return runs_; }  // for the evidence
  [[nodiscard]] const auto& elsewhere() const { return elsewhere_; }
  [[nodiscard]] const Workplace& place() const { return place_; }
  [[nodiscard]] const orchestration::CheckRules& rules() const { return rules_; }
  [[nodiscard]] const WorkChanges& changes() const { return changes_; }
  // The check is slow, and runs only given tests that ez has counted and seen fail where the work began.
  [[nodiscard]] bool is_known_red() const;

 private:
  void record(std::string_view tree, const CheckRun& ran, const CheckOptions& options);

  const Workplace& place_;
  const orchestration::CheckRules& rules_;
  const WorkChanges& changes_;
  CheckRun& work_;
  const bool is_own_;
  CheckRun before_;
  bool ran_before_ = false;
  std::optional<CheckRun> plain_before_;                                 // with nothing excused
  bool recorded_before_ = false;                                         // that one
  std::map<std::string, std::shared_ptr<const TestResults>> elsewhere_;  // the tests of other trees, by tree
  std::vector<verdict::RunRecord> runs_;
};

}  // namespace ez::agents::checks
