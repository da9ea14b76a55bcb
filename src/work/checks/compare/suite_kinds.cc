#include "checks/compare/suite_kinds.h"

#include "base/script_summary.h"
#include "languages/text.h"
#include "project/ci/checks.h"

namespace ez::agents::checks {

bool runs_tests(const CheckRun& suite) {
  return suite.tests ||
         project::has_role(project::CommandTracer(languages::FileTree({}, {})).trace(suite.script, "", {}),
                           languages::ToolRole::kTest);
}

bool is_guess(const CheckRun& suite) { return suite.name.ends_with(kGuessMark); }

bool could_not_install(const CheckRun& suite) {
  return suite.failed_with && suite.failures().empty() && languages::has_match(suite.script, R"(\btox\b)") &&
         languages::has_match(suite.text, R"(^\S+: exit \d+ .*> .*\bpip install )") &&
         languages::has_match(suite.text, "No matching distribution|network was disabled");
}

}  // namespace ez::agents::checks
