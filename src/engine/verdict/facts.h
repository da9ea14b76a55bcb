// What the record of a run holds for its verdict.
#pragma once

#include <map>

#include "verdict/evidence.h"
#include "verdict/verdict.h"

namespace ez::verdict {

enum class Progress {
  kUnderWay,
  kFlagged,      // its work waits for a review
  kConflicting,  // its work does not merge, and waits for a person
  kCheckFailed,
  kFailed,
  kBlocked,
  kCancelled,
  kAnswered,
  kUnchanged,
  kMerged
};

struct CheckFacts {
  std::string command;
  CheckRecord last_run = {};  // on a merged tree
  std::string name = "";      // in place of a command that ez has generated
  StepKind kind = StepKind::kCheck;
};

struct TaskFacts {
  std::string id;
  Progress progress = Progress::kUnderWay;
  std::vector<CheckFacts> checks = {};  // its own first
  Evidence evidence = {};
  std::vector<Finding> remarks = {};  // with kind, text and locations
  std::string error_code = "";
  // Of `ez review`. Its commit is the tree that is judged, so it counts as merged, but nobody has accepted
  // it.
  bool only_reviews = false;
  std::string item = "";      // its value, in a task with `for_each`; its sentence, in a job with several
  bool is_whole_job = false;  // so its id means nothing to the person
};

struct GoalFacts {
  std::int64_t requirements = 0;
  std::int64_t holding = 0;
  bool met = false;
  std::vector<CheckFacts> checks = {};  // the project's tests
  std::string unexplored = "";          // why the product lacks its exploration
};

// Of `ez do --each`.
struct ItemFacts {
  std::int64_t total = 0;
  std::int64_t left = 0;
  std::map<std::string, std::vector<std::string>> left_by_cause =
      {};  // the first ones, once the job has ended
};

struct RunFacts {
  std::string commit;                       // the tree that is judged
  std::vector<TaskFacts> tasks = {};        // that may change it
  bool is_settled = true;                   // no task or check is left that decides about it
  std::string failure = "";                 // the code that the run has failed with
  std::optional<GoalFacts> goal = {};       // its checks stand for those of the tasks
  std::optional<StepsEvidence> steps = {};  // of the project, on that commit
  std::optional<ItemFacts> items = {};
};

}  // namespace ez::verdict
