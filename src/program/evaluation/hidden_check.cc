#include "evaluation/hidden_check.h"

#include <algorithm>

#include "checks/run/clean_check.h"
#include "sandbox/files.h"
#include "workplace/job/no_ports.h"
#include "workplace/run_job.h"
#include "workplace/steps/workspace.h"

namespace ez::evaluation {
namespace {

namespace checks = agents::checks;

constexpr std::chrono::milliseconds kLongestFirstCheck = std::chrono::minutes(30);

agents::WorkspaceManager::Options workspaces_in(const std::string& data) {
  agents::WorkspaceManager::Options options;
  options.root = data + "/workspaces";
  if (agents::make_folders(options.root).ok())
    options.cloning = environments::find_cloning(options.root).best;
  return options;
}

Value::List stored_tests(const checks::TestList& tests) {
  Value::List list;
  for (const checks::TestResult& test : tests)
    list.emplace_back(Value::Map{{"suite", test.suite}, {"name", test.name}});
  return list;
}

checks::TestList restored_tests(const Value* list) {
  checks::TestList tests;
  if (list == nullptr || !list->is_list()) return tests;
  for (const Value& test : list->as_list())
    tests.push_back({std::string(test.string_or("suite", "")), std::string(test.string_or("name", ""))});
  return tests;
}

}  // namespace

bool HiddenCheck::is_met_by(const checks::CheckRun& run) const {
  return run.passed() && run.shortfall.empty() && has_turned_in(run);
}

bool HiddenCheck::has_turned_in(const checks::CheckRun& run) const {
  return std::ranges::all_of(turned, [&](const checks::TestResult& test) {
    if (!run.tests) return false;
    const checks::TestResult* found = run.tests->find(test);
    return found == nullptr ? run.tests->partial : found->outcome == checks::TestOutcome::kPassed;
  });
}

Value HiddenCheck::to_value() const {
  return Value::Map{{"verify", verify},
                    {"environment", environment},
                    {"excused", stored_tests(excused)},
                    {"turned", stored_tests(turned)},
                    {"usual_ms", usual_ms}};
}

HiddenCheck HiddenCheck::from_value(const Value& value) {
  const Value* stored = value.find("environment");
  return {std::string(value.string_or("verify", "")), stored == nullptr ? Value() : *stored,
          restored_tests(value.find("excused")), restored_tests(value.find("turned")),
          value.int_or("usual_ms", 0)};
}

LocalChecks::LocalChecks(const std::string& data, const std::vector<std::string>& shown,
                         const std::string& token_file, const Cancellation& cancel)
    : cancel_(cancel),
      sandbox_(agents::Sandbox::Options{"", shown, data, {token_file}, true}),
      workspaces_(workspaces_in(data)),
      environments_(sandbox_, workspaces_, data + "/environments") {}

Status LocalChecks::probe() const {
  EZ_TRY(sandbox_.check_shown());
  return sandbox_.probe();
}

Result<checks::CheckRun> LocalChecks::run(const agents::Git& git, const std::string& commit,
                                          const HiddenCheck& check) {
  protocol::WorkItem item;
  item.run = "compare";
  item.task = "check";
  item.attempt = 1;
  item.verify = check.verify;
  item.environment = check.environment;
  item.workspace.base = commit;
  item.workspace.mode = "read";
  item.workspace.repository = git.common_dir();
  checks::CheckCommand command{check.verify, kLongestFirstCheck, false};
  if (check.usual_ms > 0)
    command.timeout = checks::limited_by(std::chrono::milliseconds(check.usual_ms)).timeout;
  command.excused = check.excused;
  std::optional<checks::CheckRun> ran;
  std::string not_installed;
  const auto work = [&](const agents::Job& job) {
    agents::VisitRequest tree{agents::view_of(item, commit)};
    agents::EnvironmentResponse& environment = tree.environment.emplace();
    ran.emplace().ran = agents::provide_environment(job, {tree.tree, false}, environment);
    not_installed = environment.failure;
    if (ran->ran.ok()) ran = checks::check_tree(job, std::move(tree), command);
    return agents::unfinished_result(job);
  };
  agents::NoArtifacts artifacts;
  agents::UnreadLog log;
  const protocol::TaskResult result = agents::run_job({host(), artifacts, item, log, cancel_}, work);
  if (cancel_.cancelled()) return Error(Code::TaskCancelled, "interrupted");
  if (!ran) return Error(Code::IoFailed, result.error_message);
  if (!ran->ran.ok() && ran->ran.error().code() == Code::RequestInvalid)  // the tree's environment file
    return Error(Code::EnvironmentFailed, ran->ran.error().message());
  EZ_TRY(ran->ran);
  if (!not_installed.empty() && !ran->passed() && ran->first_failure.empty())
    return Error(Code::EnvironmentFailed, not_installed);
  return std::move(*ran);
}

void LocalChecks::drop_environments(const agents::Git& git) {
  for (const environments::EnvironmentEntry& entry : environments_.store().list()) {
    if (entry.title.starts_with(git.common_dir() + ":")) (void)environments_.store().remove(entry.key);
  }
}

}  // namespace ez::evaluation
