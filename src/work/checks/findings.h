// Doubts about a piece of work, as facts that clients render (docs/formats/proof.md).
//
// Threads: any.
#pragma once

#include "base/value.h"
#include "git/workspace/git.h"

namespace ez::agents::checks {

// Where `text` names several files or tests, the other members are about the first.
struct Finding {
  std::string kind;
  std::string text;
  std::string file = "";
  std::int64_t line = 0;  // in the work; 0: not known
  std::int64_t end_line = 0;
  std::string test = "";
};

// Gives it the place that the test "path::name" has in `commit`.
[[nodiscard]] Finding at_test(Finding finding, const std::string& title, const Git& git,
                              const std::string& commit);
[[nodiscard]] std::vector<std::string> finding_texts(const std::vector<Finding>& findings);
// The first ones, as far as their JSON fits into `room` bytes.
[[nodiscard]] Value finding_values(const std::vector<Finding>& findings, std::size_t room);

}  // namespace ez::agents::checks
