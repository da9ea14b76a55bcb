#include "worker/merge/settle_by_rules.h"

namespace ez::agents {

Result<std::optional<Settlement>> settle_by_rules(const Git&, const MergeProblem&) {
  return std::optional<Settlement>();
}

}  // namespace ez::agents
