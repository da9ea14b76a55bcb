#include "checks/baseline.h"

#include <algorithm>

#include "checks/excuses.h"
#include "checks/results/test_watch.h"
#include "orchestration/baseline.h"

namespace ez::checks {
std::string_view baseline_script();  // baseline.sh
}

namespace ez::agents::checks {

bool is_baseline(const protocol::WorkItem& item) {
  return std::string_view(item.run_command).starts_with(orchestration::kBaselineMark);
}

ScriptEnd run_baseline(Workplace& place, std::vector<protocol::Remark>& remarks) {
  std::string_view check;
  for (const auto& [name, value] : place.item().env) {
    if (name == "CHECK") check = value;
  }
  place.log().note("checking the untouched tree: " + check_name(check));
  const TestList none;
  TestWatch watch(place, check, none, none);
  const auto show = [&](const std::string& text) {
    if (!text.empty()) place.log().append(text);
  };
  std::string script = place.item().run_command;
  if (script == orchestration::kBaselineMark) script = ez::checks::baseline_script();
  const auto outcome = place.run_shell(
      script, std::chrono::milliseconds(0), [&](std::string_view bytes) { show(watch.read(bytes)); }, true,
      nullptr,
      [&](SandboxSpec& spec) {
        watch.show_in(spec);
        spec.environment.emplace_back("CHECK", watch.script());
      });
  show(watch.end_output());
  if (!outcome.ok()) return {outcome.error()};
  ScriptEnd end = end_of(outcome->process, Code::CommandFailed, "the command failed");
  const auto tests = end.status.ok() ? watch.finish().tests : nullptr;
  if (!tests) return end;
  TestList failed = tests->with(TestOutcome::kFailed);
  const bool all_lack_server =
      !tests->partial && tests->count(TestOutcome::kPassed) == 0 &&
      std::ranges::count(failed, FailureKind::kNoServer, &TestResult::kind) == std::ssize(failed);
  std::erase_if(failed, [](const TestResult& test) { return !test.checked_nothing(); });
  if (failed.empty()) return end;
  const protocol::Remark remark = setup_remark(failed);
  if (all_lack_server) return {Error(Code::CommandFailed, remark.text)};
  remarks.push_back({remark.kind, "on the untouched tree, " + remark.text, {}});
  return end;
}

}  // namespace ez::agents::checks
