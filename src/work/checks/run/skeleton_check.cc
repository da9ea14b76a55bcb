#include "checks/run/skeleton_check.h"

#include "base/split.h"
#include "orchestration/file/services.h"
#include "orchestration/goal/design.h"
#include "project/commit_tree.h"
#include "project/runnable.h"
#include "project/skeleton_gaps.h"
#include "workplace/product/product_use.h"

namespace ez::agents::checks {
namespace {

// The workplace has run the migrations. Not every installation has the client on its search path.
constexpr std::string_view kPostgresHasTables = R"sh(command -v psql > /dev/null || exit 0
for name in $(psql -XAt postgres -c 'SELECT datname FROM pg_database WHERE NOT datistemplate'); do
  [ -z "$(psql -XAt "$name" -c 'SELECT 1 FROM pg_stat_user_tables LIMIT 1')" ] || exit 0
done
exit 1
)sh";

struct SkeletonStep {
  std::string script;
  std::string failure;
  bool runs_tests = false;
};

CheckRun refused_skeleton(CheckRun run, const std::string& why) {
  if (run.process.exit_code <= 0) run.process.exit_code = 1;
  run.failed_with = run.process.exit_code;
  run.refused = true;
  run.shortfall = why;
  run.text.insert(0, why + "\n");
  run.tests.reset();  // no failure of a skeleton is excused
  run.named_bytes = 0;
  return run;
}

std::vector<SkeletonStep> skeleton_steps(const Workplace& place,
                                         const orchestration::Environment& described) {
  std::vector<SkeletonStep> steps;
  for (const orchestration::Service& service : described.services) {
    if (kind_of_service(service) == orchestration::service_kind("postgres"))
      steps.push_back({std::string(kPostgresHasTables), "the migrations make no table in PostgreSQL"});
  }
  for (const orchestration::ProjectPart& part : *described.parts) {
    for (const orchestration::PartStep& step : part.steps) {
      if (step.kind != orchestration::StepKind::kTest)
        steps.push_back({project::step_script(part, step), "`" + check_name(step.command) + "` fails"});
    }
  }
  // Before the tests, which may leave files or tables that it needs.
  if (const auto product = find_product(place.item(), place.workspace().tree()); !product.ok() || *product)
    steps.push_back({"test -n \"$" + std::string(kProductVariable) + "\"", "the product does not start"});
  const std::string tests = project::test_script(described);
  steps.push_back({tests, "`" + check_name(tests) + "` fails", true});
  return steps;
}

bool shows_passing_test(const CheckRun& run) {
  return run.shortfall.empty() && run.tests &&
         (run.tests->partial || run.tests->count(TestOutcome::kPassed) > 0);
}

Result<CheckRun> try_skeleton(Workplace& place, const CheckCommand& command) {
  EZ_ASSIGN(const project::FileTree tree,
            project::commit_tree(*place.workspace().git(), place.workspace().start()));
  const auto described = project::describe_here(tree);
  if (!described.ok()) return refused_skeleton({}, described.error().message());
  std::vector<std::string> gaps = project::skeleton_gaps(tree, *described);
  for (const std::string& failure : {place.absent_services(), place.migrate_for_check()}) {
    if (!failure.empty()) gaps.push_back(failure);
  }
  if (!gaps.empty()) return refused_skeleton({}, join_texts(gaps, ". Also, "));
  std::vector<SkeletonStep> steps = skeleton_steps(place, *described);
  if (const std::string_view own = without_skeleton_check(command.script); !own.empty())
    steps.push_back({std::string(own), "the task's own check fails"});
  CheckRun tests;
  for (const SkeletonStep& step : steps) {
    // A tree could name this very check as its command.
    if (is_skeleton_check(step.script)) return refused_skeleton({}, step.failure);
    CheckRun run = run_check(place, {step.script, command.timeout, command.logged});
    if (!run.ran.ok() || run.process.stopped) return run;
    if (!run.passed()) return refused_skeleton(std::move(run), step.failure);
    if (!step.runs_tests) continue;
    if (!shows_passing_test(run))
      return refused_skeleton(std::move(run),
                              "`" + check_name(step.script) +
                                  "` shows no passing test; add one, with a usual runner or a JUnit report");
    tests = std::move(run);
  }
  return tests;
}

}  // namespace

bool is_skeleton_check(std::string_view script) {
  return script.starts_with(orchestration::goals::kSkeletonCheck);
}

std::string_view without_skeleton_check(std::string_view script) {
  return script.substr(is_skeleton_check(script) ? orchestration::goals::kSkeletonCheck.size() : 0);
}

CheckRun run_skeleton_check(Workplace& place, const CheckCommand& command) {
  Result<CheckRun> run = try_skeleton(place, command);
  if (run.ok()) return std::move(*run);
  CheckRun no_verdict;
  no_verdict.ran = run.error();
  return no_verdict;
}

}  // namespace ez::agents::checks
