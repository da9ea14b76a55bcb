#include "worker/review/late_lending.h"

#include <algorithm>

#include "base/display_text.h"
#include "base/name_list.h"
#include "workplace/environment/own_change.h"

namespace ez::agents {
namespace {

// Whole suites, and then single tests.
std::pair<std::ptrdiff_t, std::size_t> failures_on_both_trees(const checks::CheckRun& run) {
  const auto is_broken = [](const checks::CheckRun& suite) { return suite.failed_before || suite.left_out; };
  return {std::ranges::count_if(run.suites, is_broken) + (run.failed_before ? 1 : 0),
          run.old_failures.size()};
}

}  // namespace

Status judge_with_extras(const Workplace& place, const std::function<Result<checks::JudgedWork>()>& judge,
                         checks::JudgedWork& judged) {
  const auto before = failures_on_both_trees(judged.work);
  // A variable could skip the test that the change has broken.
  const bool has_fault = (judged.failure && !judged.work.failed_before) || !judged.steps.failure.empty();
  if (has_fault || (before.first == 0 && before.second == 0)) return {};
  const auto extras = find_extras(place.job(), *place.workspace().git(), place.workspace().start(),
                                  judged.work.text + judged.details);
  if (!extras) return {};
  SetupReport& report = *place.job().host.setup;
  const std::string names = printable(name_list(extras->names));
  place.log().note("tests fail on both trees; checking again with your " + names);
  report.set_extras(extras);
  EZ_ASSIGN(checks::JudgedWork again, judge());
  if (failures_on_both_trees(again.work) >= before) {
    report.set_extras(nullptr);
    return {};
  }
  judged = std::move(again);
  report.add({"extras_lent", "the tests ran with your " + names + ", which a fresh clone lacks", {}});
  return {};
}

}  // namespace ez::agents
