// Blocks of one CI job as one shell script, each with its own shell, folder and variables. Pure.
#pragma once

#include "project/ci_blocks.h"

namespace ez::project {

// In a sandbox. A script that loads it has $GITHUB_ENV, $GITHUB_PATH and $GITHUB_OUTPUT.
inline constexpr std::string_view kCiJobFile = "/ez/ci.sh";

struct JobScript {
  const languages::FileTree& tree;
  const CiJob& job;
  std::string folder;  // in which it starts
  bool shares_variables = false;

  // The project's own variables of the job, and of a last block that checks, are left to learn_needs().
  [[nodiscard]] std::string of(const std::vector<const CiBlock*>& blocks) const;
};

}  // namespace ez::project
