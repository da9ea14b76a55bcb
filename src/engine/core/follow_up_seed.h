// A seed with both a comment and an output is a follow-up (engine/follow_up.h): the comment is its message,
// the output says where the earlier work is, and the artifacts are the agent's session and the attached
// files.
#pragma once

#include "base/json.h"
#include "core/run.h"

namespace ez::core {

// Null: the task continues no earlier work.
[[nodiscard]] inline const Seed* follow_up_seed(const Run& run, const Task& task) {
  if (!run.seeds) return nullptr;
  const auto found = run.seeds->find(run.key_of(task));
  if (found == run.seeds->end()) return nullptr;
  return found->second.comment.empty() || found->second.output.empty() ? nullptr : &found->second;
}

// Its own sentence of the job was given up, and it only looks after the work of the others.
[[nodiscard]] inline bool is_given_up(const Run& run, const Task& task) {
  const Seed* seed = follow_up_seed(run, task);
  return seed != nullptr && parsed_or_null(seed->output).bool_or("given_up", false);
}

}  // namespace ez::core
