// The member `goal` of a work item: its role in a goal, and what that needs.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>
#include "base/value.h"

namespace ez::protocol {

// kNone: a merge. kUnknown: of a newer server.
enum class GoalRole {
  kNone,
  kPlan,
  kCheck,
  kWork,
  kVerify,
  kRecord,
  kSync,
  kTests,
  kDispute,
  kExplore,
  kRequirements,
  kUnknown
};
[[nodiscard]] GoalRole goal_role_named(std::string_view name);

// For the one commit as which a step lands.
struct PlannedMessage {
  std::string title;
  std::string label;
  std::string requirements;

  static void fields(auto& io, auto& it) {
    io("title", it.title, true);
    io("label", it.label, true);
    io("requirements", it.requirements, true);
  }
};

// The project's own tests, which every merge of a goal runs.
struct GoalTests {
  std::string command;  // that the goal began with
  bool in_gate = false;
  std::string start;                 // the goal's first commit
  std::vector<std::string> earlier;  // commands that earlier merges have found
  std::vector<std::string> tested;   // requirements whose tests have to run
  bool skips_records = false;        // a commit that only records the requirements has its parent's results

  static void fields(auto& io, auto& it) {
    io("command", it.command);
    io("in_gate", it.in_gate, !it.command.empty());
    io("start", it.start);
    io("earlier", it.earlier, true);
    io("tested", it.tested, true);
    io("skips_records", it.skips_records);
  }
};

// Work whose author writes its own tests.
struct GoalJob {
  bool runs_suite = false;  // the project's tests are its check

  std::string examples_path;         // of a judge's file that it has to pass; empty: none
  std::string examples;              // its text
  std::vector<std::string> failing;  // requirements whose examples stay in it

  static void fields(auto& io, auto& it) {
    io("runs_suite", it.runs_suite, true);

    io("examples_path", it.examples_path);
    io("examples", it.examples);
    io("failing", it.failing);
  }
};

struct GoalJudge {
  bool looks = false;  // at the pages
  // {path, text, requirements, impossible, hidden, merges, reply} each. `hidden`: the authors' test files.
  // `merges`: commits whose edits of tests are to be settled. `reply`: of the author, to earlier findings.
  Value::List files{};

  static void fields(auto& io, auto& it) {
    io("looks", it.looks);
    io("files", it.files, true);
  }
};

struct GoalWork {
  GoalRole role = GoalRole::kNone;

  // Of several roles.
  std::string description{};  // the goal in the words of its person; empty: the step has no agent
  std::string changes{};      // what they have asked for since
  std::string commit{};       // on which checks are tried
  Value test_files{};         // that test writers have handed in
  Value::List checks{};       // of requirements
  std::optional<PlannedMessage> message{};
  std::string design{};  // text for DESIGN.md
  std::string format{};  // a starter's command, which formats an agent's work

  // kPlan
  Value state{};       // the whole goal
  bool leads = false;  // its conversation goes on as a job

  // kWork
  std::string task_text{};
  std::vector<std::string> specifications{};  // files that requirements come from
  std::vector<std::string> disputable{};      // ids of requirements
  std::optional<GoalTests> tests{};
  Value::List must_fail{};  // checks that have to fail before the work
  bool probed = false;      // its checks are only those of requirements, and were seen to fail
  std::string red_on{};     // the commit on which its given tests failed
  bool skeleton = false;
  std::string stack{};
  std::string environment{};  // text for .ez/environment.yaml
  Value files{};              // of a starter, to be written
  bool drafts = false;        // the attempt ends without a check
  Value failed_work{};        // {commit} of the task that this one tries again
  std::optional<GoalJob> job{};

  // kCheck and kDispute
  std::string requirement{};
  std::string script{};
  bool may_hold = false;  // the check may pass before the work
  bool has_held = false;
  bool is_optional = false;
  Value test{};     // the tests that the check has to run
  Value relayed{};  // a test writer's verdict, which is only handed on

  // kDispute
  std::int64_t check = 0;   // the step that wrote it
  std::string path{};       // of its test file; empty: it is a script
  std::string failed_on{};  // a commit, like the next three
  std::string base{};
  std::string head{};
  std::string looks_at{};
  bool of_explorer = false;
  Value::List trials{};  // of the tests that it may correct

  // kTests, as a step
  Value::List asked{};
  Value::List retired{};
  std::vector<std::string> shared{};  // files with tests that wait for their task
  Value access{};
  std::string test_file{};  // a starter's command for one file
  bool beside =
      false;  // others write tests meanwhile, so it changes no shared file. Of kWork: it is of a wave

  // kExplore
  std::string requirements{};  // that are built
  Value::List journeys{};      // to be repeated
  std::optional<GoalJudge> judge{};

  // kRecord
  std::string text{};  // of the requirements file
  Value::List boxes{};
  std::vector<std::string> synced{};     // commits of people
  std::optional<Value::List> scripts{};  // acceptance scripts that stay

  // kSync
  Value::List sources{};

  // Of a merge and its checks.
  bool final_tree = false;
  bool of_people = false;
  bool forced = false;
  Value test_versions{};
  Value::List watched{};  // {requirement, path} to be read from the suite's report. No path: all tests
  GoalTests suite{};      // of kTests
};

// Most items are of no goal, and pay only for this pointer. Theirs reads as an empty GoalWork.
class GoalOfItem {
 public:
  GoalOfItem() = default;
  explicit GoalOfItem(GoalWork work);
  [[nodiscard]] static GoalOfItem read(const Value& value);
  [[nodiscard]] Value to_value() const;

  explicit operator bool() const { return work_ != nullptr; }
  const GoalWork& operator*() const;
  const GoalWork* operator->() const { return &**this; }

 private:
  std::shared_ptr<const GoalWork> work_;
};

}  // namespace ez::protocol
