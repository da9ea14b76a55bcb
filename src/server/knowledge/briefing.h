// What an agent is told: findings of the graph as a text of a bounded size, marked as data. Pure.
#pragma once

#include "knowledge/store/store.h"

namespace ez::knowledge {

// The best first.
struct Findings {
  std::vector<Node> lessons;
  std::vector<std::pair<Node, Node>> solutions;  // task and solution
  std::vector<Node> refusals;                    // tasks
  bool is_blank = false;  // nothing is known of the repository, so no other search would find more
};

struct Briefing {
  std::string text;   // empty: nothing helps
  Value::List given;  // "lesson l1f…", "solution r3/fix", "refusal r2/fix"
  bool is_blank = false;
};

// A token is counted as three bytes.
[[nodiscard]] Briefing write_briefing(const Findings& findings, std::size_t max_tokens);

}  // namespace ez::knowledge
