// The checks of several requirements on one commit, side by side. Each has a workspace of its own, but those
// that need the product and may share it. Company only confirms what is expected: any other result is that of
// a run alone. Equal checks run once, and none runs that has passed alone on the same tree.
//
// Threads: any number at once.
#pragma once

#include "checks/run/run_check.h"

namespace ez::agents {

struct GroupedCheck {
  // `requirement`, `script`, and optionally `shares`, `must_fail`, `held`, `heavy` (it may start a product
  // and a browser by itself) and `spare` (it gets no `run` if the others take long).
  Value asked;
  std::optional<checks::CheckRun> run = {};
  bool shared = false;   // that run had the product and the files of others
  bool repeats = false;  // an earlier one of the group has the same run

  [[nodiscard]] std::string id() const { return std::string(asked.string_or("requirement", "")); }
  [[nodiscard]] std::string script() const { return std::string(asked.string_or("script", "false")); }
};

struct GroupLimits {
  std::chrono::milliseconds timeout{0};  // of each run; 0: what is left of the job
  // With less of the job's time left, no further check is begun, and it gets no `run`. 0: all run.
  std::chrono::milliseconds reserve{0};
};

// Errors: those of run_clean_check().
[[nodiscard]] Result<std::vector<GroupedCheck>> run_check_group(const Job& job, const std::string& commit,
                                                                const Value::List& asked, GroupLimits limits);

}  // namespace ez::agents
