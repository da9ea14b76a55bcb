// A check on a merged tree, in a workplace of its own: at a merge, on the final tree, or for a person
// (docs/adr/0223-the-last-check-is-strict.md).
//
// Threads: any number at once.
#pragma once

#include "checks/run/verdict_cache.h"

namespace ez::agents::checks {

struct MergedRequest {
  std::string commit;
  std::string before;  // the commit without the changes; empty: there is none
  std::string script;
  bool of_change = false;     // as in Excuses
  bool with_outputs = false;  // of earlier checks; otherwise it has a clean checkout
  bool certain = false;       // as in VisitRequest
  bool shared = true;         // the script is also the check of work that `before` has
  Reuse reuse = Reuse::kPassed;
  const Value* agent_work = nullptr;  // of the lease's `checks`; null: no tests are compared
};

struct MergedCheck {
  CheckRun run;
  TestList lost;         // passed earlier, and nobody has accepted that they no longer run
  bool compared = true;  // false: the tests of an earlier tree could not be had

  // Adds to what other checks of the same tree have put there (docs/formats/proof.md).
  void add_facts(Value& evidence) const;
};

// The member `tests` of that evidence.
[[nodiscard]] Value test_counts(const TestResults& tests);

[[nodiscard]] MergedCheck check_merged(const Job& job, const MergedRequest& request);
// Of a person's branch, the first parent of `commit`, with the checked work of a run.
[[nodiscard]] Result<CheckRun> check_applied(const Job& job, const Git& git, const std::string& commit);

}  // namespace ez::agents::checks
