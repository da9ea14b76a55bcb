// Compares GitHub's rulesets with what ez will push, before the work is paid. Blocks.
#pragma once

#include "forge/project.h"

namespace ez::forge {

struct RuleConflict {
  enum class Effect {
    kRefusesPush,  // there will be no pull request
    kBlocksLater,  // the pull request opens, but cannot be updated or merged
    kUnknown,
  };

  Effect effect = Effect::kUnknown;
  std::string text;
  std::string advice;
};

struct PlannedBranches {
  bool has_usual_name = true;  // false: a workflow names the branch, so only the base is looked at
  std::string base{};          // empty: the default branch
};

// None at other forges, or where the plan has no rulesets. Rules that cannot be read give one kUnknown.
[[nodiscard]] std::vector<RuleConflict> ruleset_conflicts(Project& project, const PlannedBranches& planned);

}  // namespace ez::forge
