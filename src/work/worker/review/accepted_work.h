// What a change has to keep of the accepted jobs in it. A comparison with the base cannot tell that: a test
// that a job has fixed would count as an old failure.
//
// Threads: one at a time.
#pragma once

#include <map>

#include "checks/trials/judged_work.h"
#include "worker/review/subject.h"

namespace ez::agents {

class AcceptedWork {
 public:
  // Both outlive it.
  AcceptedWork(const Workplace& place, const JudgedSubject& subject)
      : job_(place.job()), git_(*place.workspace().git()), subject_(subject) {}

  // Also where that cannot be ruled out.
  [[nodiscard]] bool has_fixed(const checks::TestResult& test);
  // Whether the check as a whole failed where one of the jobs began.
  [[nodiscard]] bool has_fixed_check();
  // Flags for tests that a job has added and a push takes away. The base never had them.
  [[nodiscard]] Result<std::vector<checks::Finding>> taken_tests() const;
  // Fails a merge in which tests no longer run that neither a job nor the person has removed.
  void demand_kept_tests(checks::JudgedWork& merged) const;

 private:
  [[nodiscard]] const checks::CheckRun& run_on(const std::string& commit);
  [[nodiscard]] std::string start_of(const std::string& work) const;

  const Job& job_;
  const Git& git_;
  const JudgedSubject& subject_;
  std::map<std::string, checks::CheckRun> runs_;  // by commit
};

}  // namespace ez::agents
