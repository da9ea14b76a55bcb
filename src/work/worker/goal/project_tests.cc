#include "worker/goal/project_tests.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "checks/compare/regression.h"
#include "checks/compare/test_report.h"
#include "checks/plan/check_time.h"
#include "checks/reading/test_reader.h"
#include "checks/reading/work_changes.h"
#include "checks/results/test_comparison.h"
#include "checks/run/clean_check.h"
#include "checks/run/recorded_commit.h"
#include "checks/run/sandbox_runs.h"
#include "project/commit_tree.h"
#include "runners/conversation/project_context.h"
#include "workplace/environment/described.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxEarlierCommands = 3;
constexpr std::size_t kMaxNamedTests = 3;
constexpr std::size_t kMaxPassingIds = 200;  // evidence has little room
constexpr std::size_t kMaxGivenCommandText = 500;
constexpr int kSharesOfMergeTime = 3;  // tests that hang are run on two trees

// What earlier releases proposed for a folder of shell scripts without tests.
bool only_parses_scripts(std::string_view command) { return command.ends_with(" bash -n"); }

bool is_all_green(const checks::CheckRun& run) { return run.passed() && run.failures().empty(); }

bool has_all_tests_of(const checks::CheckRun& run, const checks::CheckRun& other) {
  if (!run.tests || !other.tests || other.tests->partial) return false;
  return std::ranges::all_of(other.tests->tests,
                             [&](const auto& test) { return run.tests->find(test) != nullptr; });
}

class ProjectTestGuard {
 public:
  ProjectTestGuard(const Job& job, const std::string& commit, const std::string& before)
      : job_(job),
        commit_(commit),
        before_(before),
        start_(job.item.goal->suite.start.empty() ? before : job.item.goal->suite.start),
        given_(job.item.goal->suite.command),
        is_final_(job.item.goal->final_tree) {}

  ProjectTests check() {
    out_.run.process.exit_code = 0;
    const Status status = check_commands();
    out_.run.ran = status;
    if (out_.run.passed() && (!lists_tests_ || !given_.empty())) out_.run.ran = run_unshown_files();
    if (out_.run.passed() && !unshown_.empty()) {
      std::vector<std::string> ids;
      for (const Value& one : unshown_) ids.emplace_back(one.string_or("requirement", ""));
      out_.run.refused = true;
      out_.run.text = out_.run.shortfall = "they do not show passing tests of " + name_list(ids);
    }
    return std::move(out_);
  }

 private:
  Status check_commands() {
    if (!given_.empty() && (is_final_ || !job_.item.goal->suite.in_gate)) {
      EZ_ASSIGN(const checks::CheckRun now, judge(given_));
      EZ_TRY(report(given_, now));
    }
    if (!out_.run.passed()) return {};
    EZ_ASSIGN(const std::string found, command_at(commit_));
    if (!given_.empty() && !only_parses_scripts(given_)) {
      if (found == given_) return {};
      EZ_ASSIGN(const std::string first, command_at(start_));
      // A person has named other tests than those that are found.
      if (first != given_ && job_.item.environment.string_or("found_check", "") != given_) return {};
    }
    checks::CheckRun now;
    if (!found.empty()) {
      EZ_ASSIGN(now, judge(found));
      EZ_TRY(report(found, now));
    }
    return check_earlier_commands(found, now);
  }

  // Where no runner lists its tests, or a person has named a command that may leave these out.
  Status run_unshown_files() {
    for (const Value& asked : std::exchange(unshown_, {})) {
      EZ_ASSIGN(checks::CheckRun ran,
                run_once(commit_, std::string(asked.string_or("command", "false")), {}));
      checks::demand_named_tests(ran, asked);
      if (ran.passed()) continue;
      unshown_ = {asked};
      break;
    }
    return {};
  }

  // A new part of the project may hide the command of an older one.
  Status check_earlier_commands(const std::string& found, const checks::CheckRun& of_found) {
    EZ_ASSIGN(const std::string last, command_at(before_));
    std::set<std::string> commands{last};
    for (const std::string& command : job_.item.goal->suite.earlier) {
      if (commands.size() <= kMaxEarlierCommands) commands.insert(command);
    }
    for (const std::string& command : commands) {
      if (!out_.run.passed() || command.empty() || command == found || command == given_) continue;
      EZ_ASSIGN(const checks::CheckRun now, judge(command));
      if (!found.empty()) {
        EZ_ASSIGN(const bool replaced, is_replaced(command, now, of_found));
        if (replaced) continue;
      }
      EZ_TRY(report(command, now));
    }
    return {};
  }

  // The new command has its tests, or it has stopped working with the change that brings the new one.
  Result<bool> is_replaced(const std::string& command, const checks::CheckRun& now,
                           const checks::CheckRun& of_found) {
    if (now.passed()) return has_all_tests_of(of_found, now);
    EZ_ASSIGN(const std::string last, command_at(before_));
    return command == last && now.failures().empty() && !(now.tests && now.tests->broken);
  }

  // A goal may make a red test green in several steps, so any old failure may stay, and may change.
  Result<checks::CheckRun> judge(const std::string& command) {
    checks::Terms terms{.occasion = checks::Occasion::kMerge, .with_steps = false};
    terms.excuses = {.has_before = true,
                     .of_change = commit_ != before_,
                     .may_stay = [](const checks::TestResult&) { return true; },
                     .may_change = true,
                     .blames = true};
    Status place;  // a run that could not be made must not count against the change
    const auto run = [&](const checks::TestRequest& request) {
      job_.log.note(std::string("checking the project's tests") +
                    (request.on_base ? " before the change" : ""));
      Result<checks::CheckRun> ran =
          request.on_base ? run_before(command, request) : run_once(commit_, command, request);
      if (!ran.ok()) place = ran.error();
      return ran;
    };
    EZ_ASSIGN(checks::Judgement judgement,
              checks::judge_commits(job_, before_, commit_, terms, command, run));
    EZ_TRY(place);
    checks::CheckRun now = std::move(judgement.tests).value_or(checks::CheckRun());
    if (now.process.stopped) {  // it may have hung before, too
      EZ_ASSIGN(const checks::CheckRun then, run_before(command, {.on_base = true}));
      now.regression = checks::regression_since(then, now).text;
      now.failed_before = now.regression.empty();
    }
    return now;
  }

  Status report(const std::string& command, const checks::CheckRun& now) {
    const bool green = is_all_green(now) && std::ranges::none_of(now.suites, &checks::CheckRun::left_out);
    const std::string name = "`" + checks::check_name(command) + "`";
    job_.log.note("the project's tests, " + name + (green ? ": passed" : ": failed"));
    out_.run.process.duration += now.process.duration;
    std::erase_if(unshown_, [&](const Value& asked) { return checks::do_tests_pass(now, asked) == true; });
    lists_tests_ = lists_tests_ || (now.tests && !now.tests->partial);
    for (const Value& asked : job_.item.goal->watched) {
      const bool passes = asked.find("path") == nullptr ? green && command == given_
                                                        : checks::do_tests_pass(now, asked) == true;
      // A verification reads the rest from the same stored run.
      if (passes && out_.passing.size() < kMaxPassingIds)
        out_.passing.push_back(member_at(asked, "requirement"));
    }
    Value entry =
        Value::Map{{"command", command == given_ ? shortened(command, kMaxGivenCommandText) : command},
                   {"found", command != given_},
                   {"passed", green}};
    if (!green) {
      job_.log.append(now.text);
      if (!now.passed() && !now.failed_before) {
        out_.run.refused = true;
        out_.run.shortfall = name + " " + (now.regression.empty() ? "fails" : now.regression);
        out_.run.text = out_.run.shortfall + "\n" + now.text;
        return {};
      }
      job_.log.note("they failed before this change too, and no more of them fail");
      EZ_TRY(describe_old_failures(command, now, entry));
    }
    EZ_TRY(describe_tests(command, now, entry));
    out_.evidence.push_back(std::move(entry));
    return {};
  }

  // Tests that were removed from the text have had their review. The final tree is compared with the start,
  // since the gate may have run the tests in between.
  Status describe_tests(const std::string& command, const checks::CheckRun& now, Value& entry) {
    if (!now.tests || now.tests->partial || !now.passed()) return {};
    entry.set("tests", evidence_value(verdict::CheckCounts{checks::counts_of(*now.tests)}));
    const std::string& earlier = is_final_ ? start_ : before_;
    EZ_ASSIGN(const Git git, Git::open(job_.item.workspace.repository));
    EZ_ASSIGN(const project::FileTree tree, project::commit_tree(git, earlier));
    // There `npx` would try for a minute to fetch its program.
    if (std::ranges::all_of(tree.files(), is_no_code)) return {};
    EZ_ASSIGN(const checks::CheckRun then,
              run_once(earlier, command, {.on_base = true, .excused = now.excused},
                       is_all_green(now) && job_.item.attempt > 1));
    if (!then.tests) return {};
    const auto lost_despite = [&](const checks::TestChanges& read) {
      checks::LostTests lost = checks::lost_tests(
          *then.tests, *now.tests, read, std::bind_front(checks::may_have_words, std::cref(git), earlier));
      // A starter's tests have a row for each route or table.
      if (job_.item.goal->suite.skips_records)
        std::erase_if(lost.vanished, [&](const auto& test) { return checks::has_other_row(now, test); });
      lost.vanished.insert(lost.vanished.end(), lost.skipped.begin(), lost.skipped.end());
      std::erase_if(lost.vanished,
                    [](const auto& test) { return test.outcome == checks::TestOutcome::kFailed; });
      return checks::ids_of(lost.vanished);
    };
    if (lost_despite({}).empty()) return {};
    const checks::ProtectedPaths paths = checks::protected_paths_of(job_.item);
    EZ_ASSIGN(const checks::WorkChanges changes, checks::WorkChanges::read(git, paths, earlier, commit_));
    std::vector<std::string> lost = lost_despite(changes.tests());
    if (!is_final_) refuse_lost_requirements(command, lost);
    lost.resize(std::min(lost.size(), kMaxNamedTests));
    if (!lost.empty()) entry.set("lost_tests", name_values(lost));
    return {};
  }

  void refuse_lost_requirements(const std::string& command, std::vector<std::string> lost) {
    const std::vector<std::string>& ids = job_.item.goal->suite.tested;
    std::erase_if(lost, [&](const std::string& test) {
      return std::ranges::none_of(ids,
                                  [&](const std::string& id) { return checks::names_requirement(test, id); });
    });
    if (lost.empty()) return;
    out_.run.refused = true;
    out_.run.text = out_.run.shortfall =
        "`" + checks::check_name(command) + "` no longer runs tests of requirements: " + name_list(lost);
  }

  // Tests that the change brings have no old failures.
  Result<checks::CheckRun> run_before(const std::string& command, const checks::TestRequest& request) {
    EZ_ASSIGN(checks::CheckRun then, run_once(before_, command, request));
    if (then.passed() || (then.tests && (!then.tests->tests.empty() || then.tests->broken))) return then;
    EZ_ASSIGN(const std::string last, command_at(before_));
    EZ_ASSIGN(const std::string found, command_at(commit_));
    if (last == found || last == command) return then;
    if (!last.empty()) return command == found ? run_once(before_, last, request) : then;
    checks::CheckRun none;
    none.process.exit_code = 0;
    return none;
  }

  Status describe_old_failures(const std::string& command, const checks::CheckRun& now, Value& entry) const {
    checks::TestList failed = now.failures();
    entry.set("complete", now.passed() && std::ranges::none_of(now.suites, &checks::CheckRun::left_out) &&
                              std::ranges::none_of(failed, &checks::TestResult::checked_nothing));
    if (failed.empty()) return {};
    EZ_ASSIGN(const checks::CheckRun first,
              run_once(start_, command, {.on_base = true, .excused = now.excused}));
    const auto has_changed = [&](const checks::TestResult& test) {
      const checks::TestResult* same = first.tests ? first.tests->find(test) : nullptr;
      return same == nullptr || same->outcome != test.outcome || !checks::fails_alike(test, *same);
    };
    entry.set("old_failures", std::int64_t{std::ssize(failed)});
    entry.set("changed_failures", std::int64_t{std::ranges::count_if(failed, has_changed)});
    failed.resize(std::min(failed.size(), kMaxNamedTests));
    entry.set("old_failure_names", name_values(checks::ids_of(failed)));
    return {};
  }

  // `only_lists`: only the names of its tests count, so a pass in any attempt serves.
  Result<checks::CheckRun> run_once(const std::string& commit, const std::string& script,
                                    const checks::TestRequest& request, bool only_lists = false) const {
    protocol::WorkItem item = job_.item;
    item.goal = {};
    item.verify = item.merge.verify = script;
    checks::CheckCommand command = checks::command_for(script, request, checks::Reuse::kPassed);
    if (!checks::agent_time_ms(item))
      command.timeout = std::chrono::milliseconds(item.start_to_close_ms / kSharesOfMergeTime);
    command.logged = false;
    if (only_lists) command.reuse = checks::Reuse::kPassed;
    const std::string tested =
        job_.item.goal->suite.skips_records ? checks::before_records(item, commit) : commit;
    const bool certain =
        job_.item.goal->suite.skips_records && commit == commit_;  // it may be the only check
    checks::CheckRun run = checks::check_tree(job_.of(item), {view_of(item, tested), certain}, command);
    if (job_.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during the project's tests");
    if (commit == commit_ || !run.tree_breaks_setup) EZ_TRY(run.ran);
    return run;
  }

  // Empty: that tree has no tests.
  Result<std::string> command_at(const std::string& commit) {
    if (const auto known = commands_.find(commit); known != commands_.end()) return known->second;
    EZ_ASSIGN(const Git git, Git::open(job_.item.workspace.repository));
    EZ_ASSIGN(const project::FileTree tree, project::commit_tree(git, commit));
    return commands_[commit] = tests_of_tree(job_.item, tree);
  }

  const Job& job_;
  const std::string& commit_;
  const std::string& before_;
  const std::string start_;
  const std::string given_;
  const bool is_final_;
  std::map<std::string, std::string> commands_;   // by commit
  Value::List unshown_ = job_.item.goal->checks;  // tests of a wave's requirements, which no other check runs
  bool lists_tests_ = false;
  ProjectTests out_;
};

}  // namespace

Result<std::string> suite_command(const protocol::WorkItem& item, const std::string& commit) {
  if (!item.goal->tests) return std::string();
  if (!item.goal->tests->command.empty()) return item.goal->tests->command;
  EZ_ASSIGN(const Git git, Git::open(item.workspace.repository));
  EZ_ASSIGN(const project::FileTree tree, project::commit_tree(git, commit));
  return tests_of_tree(item, tree);
}

ProjectTests check_project_tests(const Job& job, const std::string& commit, const std::string& before) {
  return ProjectTestGuard(job, commit, before).check();
}

}  // namespace ez::agents
