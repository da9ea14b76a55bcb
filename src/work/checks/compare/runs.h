// All that a judgement asks of the world: to run a step on a tree, and to read trees. The worker answers
// with sandboxes and git (run/sandbox_runs.h), and tests with tables (test_project.h).
#pragma once

#include <functional>
#include <map>
#include <set>
#include "checks/compare/check_run.h"
#include "checks/plan/step_plan.h"
#include "git/workspace/changes.h"
#include "languages/file_tree.h"

namespace ez::agents::checks {

struct StepTree {
  std::string commit;
  std::string staged_from;            // the HEAD that hooks see
  std::vector<Change> restaged = {};  // hooks see these files as staged too, with no line changed
};

struct StepRun {
  int status = 0;
  std::string output;
  bool is_cut = false;
  std::string stopped;                          // why it did not run to its end
  std::map<std::string, std::string> rewrites;  // diffs by path
  std::function<void()> forget;  // so that it runs again when it is next asked for; may be empty
};

using StepRuns = std::map<std::size_t, StepRun>;  // by place in the plan

struct TestRequest {
  bool on_base = false;   // otherwise on the tip
  TestList only = {};     // runners that can be told run just these; empty: all
  TestList excused = {};  // runners that can be told go on past their failures, and past no others
  int repetition = 0;     // against flakiness: each number is another run
  std::optional<std::size_t> suite = {};  // of several, only this one is needed
  std::chrono::milliseconds usual{0};     // what the check has taken on the tip
};
using RunTests = std::function<Result<CheckRun>(const TestRequest&)>;

class Runs {
 public:
  virtual ~Runs() = default;

  [[nodiscard]] virtual Result<StepPlan> plan() = 0;
  // Has all that are `wanted`.
  [[nodiscard]] virtual Result<StepRuns> run_steps(const StepPlan& plan, const std::set<std::size_t>& wanted,
                                                   const StepTree& tree) = 0;
  [[nodiscard]] virtual Result<CheckRun> run_tests(const TestRequest& request) = 0;
  // The same with the steps, variables and services that the tip names. Null: they are those of the base.
  [[nodiscard]] virtual Result<std::unique_ptr<Runs>> with_own_settings(const std::string& base,
                                                                        const std::string& tip) = 0;

  [[nodiscard]] virtual bool has_time_for(std::chrono::milliseconds time) const = 0;
  [[nodiscard]] virtual bool is_known_flaky(const TestResult& test) const = 0;
  virtual void remember_flaky(const TestResult& test) = 0;
  // For the task's log: a line of ez, and what a command has printed.
  virtual void note(const std::string& line) = 0;
  virtual void print(const std::string& output) = 0;
};

// The tip with the files that may configure steps as the base has them.
struct EarlierSettings {
  std::vector<std::string> files;  // that differ; empty: there is no such tree
  std::int64_t line = 0;           // the first that is changed in the first of them
  std::string commit = "";
};

class Trees {
 public:
  virtual ~Trees() = default;

  [[nodiscard]] virtual Result<std::vector<Change>> diff(const std::string& from,
                                                         const std::string& to) const = 0;
  [[nodiscard]] virtual Result<Changes> patches(const std::string& from, const std::string& to) const = 0;
  [[nodiscard]] virtual Result<languages::FileTree> files(const std::string& commit) const = 0;
  [[nodiscard]] virtual bool is_lock_file(const std::string& path) const = 0;
  // `scripts`: the files that the steps name.
  [[nodiscard]] virtual Result<EarlierSettings> with_earlier_settings(
      const std::string& base, const std::string& tip, const std::set<std::string>& scripts) const = 0;
};

}  // namespace ez::agents::checks
