// POST /v1/work/progress: where the attempt of a job's author is. Each report replaces the last. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/fields.h"
#include "protocol/tool_use.h"

namespace ez::protocol {

enum class AuthorStage : std::uint8_t {
  kPreparing,
  kWriting,
  kFixingTests,     // a check has failed
  kFixingFlags,     // the checks object to something else, such as an edited test or untested code
  kFixingFindings,  // of the reviewer
  kTesting,
  kReviewing,
};

// The work as its author last left it. Its commit is on no branch.
struct Draft {
  std::string base;
  std::string head;  // empty: there is none
  std::int64_t files = 0, added = 0, removed = 0;
};

struct AuthorReport {
  AuthorStage stage = AuthorStage::kPreparing;
  // The attempt will fetch its messages again before it ends (ADR 309).
  bool listens = true;
  std::int64_t heard = 0;  // the number of the last message that the agent has got
  ToolUse tool;            // the latest of this stage
  Draft draft;
  std::int64_t probes = 0;  // that the reviewer has tried
  // Of reviewers that began beside the tests of this stage.
  std::int64_t early_asked = 0, early_answered = 0;
};

[[nodiscard]] Value author_report_value(const AuthorReport& report);
[[nodiscard]] AuthorReport read_author_report(Fields& fields);

}  // namespace ez::protocol
