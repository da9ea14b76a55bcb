// The checks that a merged tree has to pass: those of its changes, the gate, those of the other side of a
// conflict that rules have settled, and those of earlier changes while they are cheap.
//
// Threads: one at a time.
#pragma once

#include <set>

#include "checks/judge/merged_check.h"
#include "worker/attempt/attempt.h"

namespace ez::agents {

struct MergeVerdict {
  Status status;  // VERIFY_FAILED: a check is red. Any other error: there is no verdict
  std::string printed = "";
  std::optional<std::int64_t> exit_code = {};
  std::int64_t took_ms = 0;  // of the checks that had to run, cached ones as they once took
  std::string broken = "";   // the task whose check is red, when that is not of the merged changes
  bool by_gate = false;      // it is the gate that is red
  bool retried = false;      // the failed tests have had their second chance

  // As evidence that the server keeps for the plain merge, and back again.
  [[nodiscard]] Value to_value(const std::string& tree) const;
  [[nodiscard]] static MergeVerdict of_value(const Value& failed);
};

class MergeChecks {
 public:
  explicit MergeChecks(const AttemptRequest& attempt);

  // `change`: as "r12/build".
  [[nodiscard]] bool has_check(const std::string& change) const;
  // Has the next run() include the checks of all tasks that changed these files on `ours` since the work of
  // `theirs` began. False: one of them is not at hand, or the change has no check itself.
  [[nodiscard]] Result<bool> add_other_side(const Git& git, const std::string& change,
                                            const std::string& ours, const std::string& theirs,
                                            const std::vector<std::string>& files);
  void forget_other_sides() { other_sides_.clear(); }

  // Stops at the first check that does not pass. `before`: the commit without the changes.
  [[nodiscard]] MergeVerdict run(const std::string& commit, const std::string& before);
  // Of the last run(); null: none has failed, though a step before them may have.
  [[nodiscard]] const checks::CheckRun* failed_run() const;
  // Whether a gate that is no change's own check is red on that commit.
  [[nodiscard]] bool gate_fails_on(const std::string& commit);
  // What the last run() says about that change (docs/formats/proof.md); null: it has no check.
  [[nodiscard]] Value evidence(const std::string& change) const;
  // Of the flaky tests in it.
  void add_remarks(const std::string& change, std::vector<Remark>& remarks) const;

 private:
  [[nodiscard]] bool is_only_gate(const protocol::MergeCheck& check) const;
  [[nodiscard]] Result<protocol::WorkItem> item_of(const protocol::MergeCheck& check) const;
  [[nodiscard]] MergeVerdict run_project_steps(const std::string& commit);
  void run_one(std::size_t index, const std::string& commit, MergeVerdict& verdict);
  void run_sample(std::size_t index, const Job& job, const std::string& commit, MergeVerdict& verdict);
  void run_while_cheap(const std::string& commit, const std::string& before, MergeVerdict& verdict);

  const AttemptRequest& attempt_;
  const Job& job_;
  std::vector<protocol::MergeCheck> checks_;
  std::set<std::size_t> other_sides_;
  std::set<std::string> conflicting_;               // changes on the other side of any conflict of this lease
  std::string before_;                              // of the last run()
  std::map<std::size_t, checks::MergedCheck> ran_;  // by place in checks_
  std::map<std::size_t, Value::List> project_tests_;  // likewise
  std::map<std::size_t, Value> sampled_;              // likewise
  Value steps_;                                       // evidence of the project's other steps
};

[[nodiscard]] inline std::string change_name(const std::string& run, const std::string& task) {
  return run + "/" + task;
}
// Whether the work of agents is played from a cassette, which knows no other attempts than those recorded.
[[nodiscard]] bool is_recorded(const protocol::WorkItem& item);
// Where the item's changes go, and how.
[[nodiscard]] MergeRequest merge_request(const AttemptRequest& attempt);
// Adds how it was settled to the evidence and the remarks of a change.
void note_settlement(const Settlement& settled, Value& evidence, std::vector<Remark>& remarks);

}  // namespace ez::agents
