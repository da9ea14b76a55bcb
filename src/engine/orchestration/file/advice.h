// What a checked workflow may say and its author hardly wants. Nothing of it keeps the workflow from running.
#pragma once

#include <string>
#include <vector>

#include "orchestration/file/definition.h"

namespace ez::orchestration {

struct Advice {
  std::string message;  // what will happen
  std::string hint;     // what to write instead
};

// Scripts of which the shell takes the end for text, because a here-document is not ended, or that hold a
// carriage return; tasks that will wait for one another, because the run has a budget and none of them a part
// of it. Pure; O((tasks + dependencies) × tasks / 512 + scripts).
[[nodiscard]] std::vector<Advice> advice_on(const Workflow& workflow);

}  // namespace ez::orchestration
