// A result as the store holds it, and which requests it answers. Pure.
#pragma once

#include "checks/compare/runs.h"

namespace ez::agents::checks {

// Which stored result may stand for a run of the command.
enum class Reuse {
  kNever,
  kPassed,
  // For trees that are only compared with the work. The failures of another run count once they have been
  // repeated, and a retry takes nothing of an earlier attempt.
  kAny,
};

// How far a result is shared, the narrowest first.
enum class ResultScope { kNobody, kTask, kRun, kMachine };

// Who asks for a result, or has made one. The texts but the first are digests.
struct ResultOrigin {
  std::string name;  // "r12/build"
  std::string run;
  std::uint64_t attempt = 1;
  std::string task;                  // VerdictKey::task
  std::string watched;               // the lines whose coverage is measured; empty: none
  std::optional<std::string> shown;  // a stamp of all that --show names; nullopt: not known
  std::int64_t time_ms = 0;

  [[nodiscard]] std::string attempt_id() const { return run + " " + std::to_string(attempt); }
};

struct StoredResult {
  CheckRun run;                                 // without artifacts, and before its failures are settled
  std::map<std::string, std::string> rewrites;  // as in StepRun
  ResultOrigin origin;
  std::vector<std::string> seen_by;  // the latest attempts that have seen this outcome themselves
  ResultScope scope = ResultScope::kMachine;
  std::string why_narrow;
  bool left_artifacts = false;
  bool is_unsteady = false;  // the same key has had another outcome

  void narrow(ResultScope to, std::string why);
};

struct ResultRequest {
  Reuse reuse = Reuse::kNever;
  ResultScope scope = ResultScope::kMachine;
  std::chrono::milliseconds timeout{0};
  bool needs_clean = true;
  bool judges_work = false;  // no other run stands behind the verdict
  ResultOrigin origin = {};
};

// The one reason that a run of just the failed tests can remove.
inline constexpr std::string_view kUnrepeatedFailure = "its failure has not been repeated";
// Empty: it answers the request.
[[nodiscard]] std::string why_not_reused(const StoredResult& stored, const ResultRequest& request);
// In status, tests and rewritten files; empty: they agree. Output and durations always vary.
[[nodiscard]] std::string result_difference(const StoredResult& then, const StoredResult& now);

// Only the same build of ez reads these bytes. Unlike JSON, they keep texts that are not UTF-8.
[[nodiscard]] std::string encode_result(StoredResult result);
[[nodiscard]] std::optional<StoredResult> decode_result(std::string_view bytes);

}  // namespace ez::agents::checks
