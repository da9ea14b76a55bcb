// Finds the commits that make tasks: their tests fail without their code, and pass with it, every time.
#pragma once

#include <map>
#include <ostream>

#include "evaluation/hidden_check.h"
#include "evaluation/trees.h"

namespace ez::evaluation {

struct MinedTask {
  std::string commit;  // of the person's repository
  std::string request;
  TaskTrees trees;
  HiddenCheck check;

  [[nodiscard]] std::string name() const { return commit.substr(0, 12); }
  [[nodiscard]] std::string subject() const { return request.substr(0, request.find('\n')); }
};

enum class Finding {
  kUsable,
  kNoParent,
  kNoTests,
  kNoCode,
  kTooLarge,
  kNoMessage,
  kRevert,
  kMissingObjects,
  kNoEnvironment,
  kRedAfter,
  kGreenBefore,
  kFlaky,
};

struct Mined {
  std::vector<MinedTask> tasks;  // newest first
  std::map<Finding, std::int64_t> skipped;
  std::int64_t commits = 0;
  std::int64_t reused = 0;  // verdicts of an earlier search
  bool shallow = false;
  std::string gave_up;  // why the search ended early; empty: it did not

  [[nodiscard]] std::string summary() const;
  // How to get more tasks.
  [[nodiscard]] std::string advice() const;
  [[nodiscard]] Value view() const;
};

struct MiningRequest {
  std::size_t wanted = 0;
  std::string verify;
  bool detects = false;  // a commit's own check comes before `verify`
  std::string cache;     // a folder for the verdicts
  std::string machine;   // changes with the tools that checks use
};

// When it is cancelled, it gives what it has found. Errors: those of git, the sandbox and the disk.
[[nodiscard]] Result<Mined> mine(const Trees& trees, LocalChecks& local, const MiningRequest& request,
                                 const Cancellation& cancel, std::ostream& progress);

}  // namespace ez::evaluation
