// What a judge says, held against what ez has seen. Pure.
#pragma once

#include "worker/explore/examples.h"

namespace ez::agents {

struct WeighedFindings {
  Value files;                        // by path, for the step's output. It stands even if there are problems
  std::vector<std::string> problems;  // that the judge may correct
  std::string details;
  Value::List unplaced = {};  // faults of requirements that it was not given
};

[[nodiscard]] WeighedFindings weigh_findings(const protocol::GoalWork& goal,
                                             const std::vector<JudgedFile>& files, const Value& said);

}  // namespace ez::agents
