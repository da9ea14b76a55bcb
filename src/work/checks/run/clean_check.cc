#include "checks/run/clean_check.h"

#include <algorithm>
#include <filesystem>

#include "checks/plan/colleagues.h"
#include "checks/reading/check_text.h"
#include "checks/run/build_cache.h"
#include "checks/run/hidden_failures.h"
#include "sandbox/files.h"
#include "sandbox/timed_step.h"

namespace ez::agents::checks {
namespace {

Status copy_result_files(const std::string& from, const std::string& to) {
  constexpr std::size_t kMaxCopied = 10'000;
  for (const std::string& name : list_files(from, kMaxCopied).files) {
    EZ_ASSIGN(const UniqueFd file, open_beneath(from, name));
    const std::filesystem::path target = to + "/" + name;
    EZ_TRY(make_folders(target.parent_path()));
    std::error_code failed;
    std::filesystem::copy_file("/proc/self/fd/" + std::to_string(file.get()), target, failed);
    if (failed) return system_error(Code::IoFailed, Code::DiskFull, "copy of " + name, failed.value());
  }
  return {};
}

Status check_in(Workplace& place, const CheckCommand& command, const CheckOptions& options, CheckRun& run) {
  if (options.of_work != nullptr) EZ_TRY(copy_results(options.of_work->ez_dir(), place.ez_dir()));
  run = run_check(place, command);
  EZ_TRY(run.ran);
  if (place.cancel().cancelled()) return Error(Code::TaskCancelled, "cancelled during the check");
  if (options.fills_build_cache && run.is_slow() && !run.process.stopped)
    keep_build_cache(place, command.script);
  if (run.passed() && options.leaves_cache)
    WorkspaceManager::keep_ignored(place.workspace(), place.workspace().start(), false);
  return {};
}

}  // namespace

Result<CheckRun> run_clean_check(const Job& job, const std::string& commit, const CheckOptions& options) {
  protocol::WorkItem item = side_item(job.item);
  // The task's commands decide what is installed, and the check needs the author's environment.
  item.run_command = job.item.run_command;
  item.verify = job.item.verify;
  const bool of_work = options.of_work != nullptr;
  Reuse reuse = options.reuse;
  if (of_work) reuse = options.repetition == 0 && job.item.artifacts.empty() ? Reuse::kPassed : Reuse::kNever;
  const CheckCommand command{job.item.verify, options.timeout,    of_work,
                             reuse,           options.repetition, of_work ? options.of_work->ez_dir() : "",
                             options.only,    options.excused,    true,
                             options.suite,   options.watched};
  const auto look = [&](Workplace& place, CheckRun& ran) -> Status {
    TimedStep step("verify", item.agent_type);
    EZ_TRY(step.ends_with(check_in(place, command, options, ran)));
    if (options.of_work == nullptr) return {};
    EZ_ASSIGN(ran.artifacts, collect_artifacts(place.ez_dir() + "/artifacts", place.workspace().tree(),
                                               job.item.artifacts, job.artifacts));
    return {};
  };
  const bool certain = item.is<protocol::ApplyTask>();  // no check follows it
  CheckRun run =
      check_tree(job.of(item), {workspace_of(item, commit), certain}, command, [&](Workplace& place) {
        CheckRun ran;
        const Status looked = look(place, ran);
        ran.ran = looked;
        return ran;
      });
  if (!job.item.checks.is_null() && !job.item.checks.bool_or("gated", false)) {
    const std::string& head = item.workspace.run_head;
    tolerate_hidden_failures(job.of(item), command.script, head.empty() ? item.workspace.base : head, run);
  }
  if (run.ran.ok()) return run;
  const Error error = run.ran.error();
  job.log.note(error.to_string());
  if (of_work || !run.tree_breaks_setup || error.code() != Code::EnvironmentFailed) return error;
  run.ran = {};
  run.process.exit_code = 1;
  run.text = error.message();
  return run;
}

Status copy_results(const std::string& from, const std::string& to) {
  for (const char* folder : {"/out", "/artifacts"}) EZ_TRY(copy_result_files(from + folder, to + folder));
  return {};
}

CheckOptions limited_by(std::chrono::milliseconds usual) {
  CheckOptions options;
  options.timeout = std::max<std::chrono::milliseconds>(std::chrono::minutes(1), 5 * usual);
  options.reuse = Reuse::kAny;
  return options;
}

ProtectedPaths protected_paths_of(const protocol::WorkItem& item) {
  std::string_view search_path;
  for (const auto& [name, value] : item.env) {
    if (name == "PATH") search_path = value;
  }
  orchestration::CheckRules rules = orchestration::check_rules_of(item.checks);
  // What is protected at the top of a repository is so in the folder of each of several.
  for (const std::string& name : item.workspace.repositories) {
    const auto protect = [&](std::string_view pattern) {
      if (pattern.starts_with('/'))
        rules.patterns.insert(rules.patterns.begin(), "/" + name + std::string(pattern));
    };
    for (const std::string& pattern : patterns_of_verify(item.verify, search_path)) protect(pattern);
    for (const Convention& convention : conventions()) {
      if (convention.role == FileRole::kGenerated) continue;
      for (const std::string_view pattern : words_of(convention.patterns, " ")) protect(pattern);
    }
  }
  return {rules, item.verify, search_path};
}

}  // namespace ez::agents::checks
