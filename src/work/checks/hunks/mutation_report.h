// What the project's own mutation tool says of the changed lines. A report can only add gaps, so code that
// forges one during the check gains nothing.
//
// Threads: any.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace ez::agents::checks {

struct ChangedProgram;

struct MutationReport {
  std::string name;
  Result<std::string> text;  // or why it is ignored
};

// Those in the usual places of the tree. `earlier`: what this gave before the check; they are ignored.
[[nodiscard]] std::vector<MutationReport> mutation_reports_in(const std::string& tree,
                                                              const std::vector<MutationReport>& earlier);

struct MutantCount {
  std::int64_t killed = 0;
  std::vector<std::string> survived;  // "path:line (what was changed)"
};
// An error says why the report is ignored.
[[nodiscard]] Result<MutantCount> count_mutants(const MutationReport& report,
                                                const std::vector<ChangedProgram>& files);

}  // namespace ez::agents::checks
