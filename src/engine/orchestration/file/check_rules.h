// How the work of a task is judged: its keys `protect`, `proof`, `check`, `review`, `accept` and
// `candidates` (docs/workflows/checks.md). Definitions and work items hold them as the Value that is written
// here.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/value.h"

namespace ez::orchestration {

struct Task;

inline constexpr std::uint32_t kMaxTaskCandidates = 5;
inline constexpr std::uint32_t kMaxReviewers = 4;
inline constexpr std::uint32_t kMaxReviewRounds = 5;
inline constexpr std::uint32_t kMaxReviewFocus = 20;
inline constexpr std::uint32_t kMaxProtectPatterns = 100;

struct TestWriting {
  std::string agent;     // a type; empty: the worker chooses
  bool approve = false;  // a person looks at the test before the work begins
};

struct ReviewRules {
  std::vector<std::string> agents;  // types; empty: the worker chooses one
  std::vector<std::string> focus;
  std::uint32_t rounds = 2;
  bool probes = false;  // only what ez reproduces is a finding, and work without a reviewer does not wait
};

// Whether tests that failed before the work may go on failing.
enum class OldFailures { kUnrelated, kAccept, kRefuse };

struct CheckRules {
  bool protect = true;
  std::vector<std::string> patterns;  // besides the conventions; "!…" frees
  bool red_green = false;
  bool strong = false;  // with red_green: no hunk may be untested
  std::optional<TestWriting> write;
  std::optional<ReviewRules> review;
  OldFailures old_failures = OldFailures::kUnrelated;
  std::vector<std::string> scenarios;   // of `accept`, as plain_scenario() gives them
  std::string accept_agent;             // the type that tries them; empty: the worker chooses
  std::vector<std::string> candidates;  // their types, "" is the task's own; empty: one author
  std::vector<std::string> race;        // in work items: the agents that race, each "type/model"
  std::string test;  // in work items: the branch of the approved test; for the author its commit
};

// A map without what is as by default.
[[nodiscard]] Value check_rules_value(const CheckRules& rules);
// What is absent or of another kind is as by default; what is beyond a bound is cut.
[[nodiscard]] CheckRules check_rules_of(const Value& value);
// Those that hold for a task: its own, or the default ones where an agent's work has a `verify`. Nullopt:
// `verify` in the task's own workspace is all.
[[nodiscard]] std::optional<CheckRules> rules_in_force(const Task& task);

}  // namespace ez::orchestration
