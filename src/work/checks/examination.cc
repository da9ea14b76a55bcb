#include "checks/examination.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/shortened.h"
#include "base/split.h"
#include "checks/excuses.h"
#include "checks/narrow_trials.h"
#include "checks/old_failures.h"
#include "checks/reading/check_text.h"
#include "checks/reading/coverage.h"
#include "checks/reading/merged_tests.h"
#include "checks/red_before.h"
#include "checks/results/test_comparison.h"
#include "orchestration/file/scenarios.h"
#include "prompts/attached.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxDetailBytes = 6 * 1024;
constexpr std::size_t kMaxProbedFiles = 3;  // each costs a run of the check

bool is_worth_showing(const WorkFile& file) { return file.guarded && file.role != FileRole::kGenerated; }

class Examiner {
 public:
  Examiner(const Workplace& place, const orchestration::CheckRules& rules, const std::string& base,
           const WorkChanges& changes)
      : place_(place),
        rules_(rules),
        base_(base),
        changes_(changes),
        tests_(changes.tests()),
        trees_(place, rules, changes, out_.work) {}

  Result<Examination> examine() {
    for (const auto step : {&Examiner::check_work, &Examiner::name_lost_tests, &Examiner::check_protected,
                            &Examiner::check_moved, &Examiner::check_red, &Examiner::find_vanished,
                            &Examiner::read_work, &Examiner::demand_tests, &Examiner::measure_coverage}) {
      if (!out_.failure) EZ_TRY((this->*step)());
    }
    report_tests();
    out_.evidence.set("author", place_.item().agent_type);
    out_.evidence.set("checks_as_of", place_.workspace().start());
    out_.evidence.set("protected", rules_.protect);
    out_.evidence.set("new_tests", name_values(tests_.added));
    out_.evidence.set("doubts", name_values(finding_texts(out_.doubts)));
    out_.evidence.set("runs", trees_.listed());
    return std::move(out_);
  }

 private:
  void doubt_tests(Finding finding, const std::vector<std::string>& titles) {
    out_.doubts.push_back(
        at_test(std::move(finding), titles.front(), *place_.workspace().git(), changes_.work()));
  }

  Status check_work() {
    if (has_check(place_.item())) place_.log().note("verify: " + check_name(place_.item().verify));
    CheckOptions options;
    options.of_work = &place_;
    options.leaves_cache =
        changes_
            .paths([](const WorkFile& file) {
              return file.guarded && file.role != FileRole::kTest && file.role != FileRole::kSource;
            })
            .empty();
    options.excused = trees_.failures_of_baseline();
    const auto began = std::chrono::steady_clock::now();
    Result<CheckRun> ran = trees_.run("work", changes_.work(), options);
    out_.work_time = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    if (lacks_environment(ran)) {  // for the author to mend: it has begun in one that worked
      out_.failure = Error(Code::VerifyFailed, "the check failed: the work's environment cannot be prepared");
      out_.details = ran.error().message();
      return {};
    }
    EZ_ASSIGN(out_.work, std::move(ran));
    if (out_.work.process.stopped) return *out_.work.process.stopped;
    if (!out_.work.passed() || !options.excused.empty())
      changed_failures_ = excuse_work(trees_, options, out_.work);
    if (out_.work.passed()) return {};
    out_.failure = out_.work.verdict().error();
    out_.details = out_.work.text;
    return {};
  }

  // Tests may go with their code where the task asks for a removal, and none of them was failing.
  Status name_lost_tests() {
    if (!changes_.retired().names.empty() &&
        asks_for_removal(prompts::without_attachments(place_.item().prompt))) {
      EZ_TRY(trees_.run_before());
      if (trees_.before().passed()) {
        retired_files_ = changes_.retired().files;
        out_.remarks.push_back(
            {"tests_removed", "it removed tests together with their code: " + name_list(tests_.deleted), {}});
        return {};
      }
    }
    if (const Status kept = keeps_tests(tests_); !kept.ok()) {
      const bool deletes = !tests_.deleted.empty();
      doubt_tests({deletes ? "tests_removed" : "tests_skipped", kept.error().message()},
                  deletes ? tests_.deleted : tests_.skipped);
    }
    return {};
  }

  // A check cannot do without new files where it asks for them by name, or where the project gets its first
  // tests. Only what the agent had no hand in is believed: the script, and what it printed before the work.
  Result<WorkChanges::Filter> needed_files() {
    EZ_TRY(trees_.run_before());
    EZ_ASSIGN(const bool had_tests, changes_.base_has_tests());
    const bool first_tests = !had_tests && !tests_.added.empty();
    const std::string said = place_.item().verify + "\n" + trees_.before().text;
    const std::vector<std::string> named = changes_.paths([&](const WorkFile& file) {
      if (!file.is_new() || file.role != FileRole::kTest) return false;
      std::string module = file.path.substr(0, file.path.rfind('.'));
      std::replace(module.begin(), module.end(), '/', '.');
      const std::vector<std::string_view> words = words_of(place_.item().verify, " \t\n\"';");
      return contains(said, file.path) || std::count(words.begin(), words.end(), module) > 0;
    });
    return WorkChanges::Filter([first_tests, asks = !named.empty()](const WorkFile& file) {
      if (!file.is_new() || file.role == FileRole::kGenerated) return false;
      return first_tests || (asks && file.role == FileRole::kTest);
    });
  }

  // Without its protected files the work may not even be installed; that is a doubt like a failed check.
  Result<CheckRun> run_protected(const std::string& commit) {
    Result<CheckRun> ran = run_earlier_tests(trees_, commit);
    if (!lacks_environment(ran)) return ran;
    CheckRun failed;
    failed.process.exit_code = 1;
    failed.text = ran.error().message();
    return failed;
  }

  Status check_protected() {
    const auto is_guarded = [&](const WorkFile& file) {
      return file.guarded && !retired_files_.contains(file.path);
    };
    const NewNames& names = changes_.new_names();
    const bool renames = !names.empty() &&
                         asks_for_renames(prompts::without_attachments(place_.item().prompt), names) &&
                         with_new_names(place_.item().verify, names) == place_.item().verify;
    const auto without = [&](const WorkChanges::Filter& which) {
      return renames ? changes_.renamed_without(which) : changes_.without(which);
    };
    if (renames) {
      std::vector<std::string> pairs;
      for (const auto& [was, now] : names) pairs.push_back(std::string(was).append(" to ").append(now));
      out_.remarks.push_back({"code_renamed", "it renamed code, in the tests too: " + name_list(pairs), {}});
    }
    EZ_ASSIGN(const std::string commit, without(is_guarded));
    if (commit == changes_.work()) return {};
    EZ_ASSIGN(CheckRun ran, run_protected(commit));
    if (ran.passed()) return {};
    EZ_ASSIGN(const WorkChanges::Filter needed, needed_files());
    const auto is_withheld = [&](const WorkFile& file) { return is_guarded(file) && !needed(file); };
    const std::vector<std::string> withheld = changes_.paths(is_withheld);
    if (withheld.empty()) return {};
    if (withheld != changes_.paths(is_guarded)) {
      EZ_ASSIGN(const std::string with_needed, without(is_withheld));
      EZ_ASSIGN(ran, run_protected(with_needed));
      if (ran.passed()) return {};
    }
    needs_changes_ = true;
    out_.doubts.push_back(
        {"protected_changed",
         "the check passes only with its changes to protected files: " + name_list(withheld),
         withheld.front()});
    out_.details =
        "With these files as they were, the check prints:\n" + shortened(ran.text, kMaxDetailBytes);
    return {};
  }

  // Tests that left a source file are on no protected tree. A check that does not mind when their new file is
  // broken does not run them.
  Status check_moved() {
    if (!has_check(place_.item())) return {};
    std::size_t probed = 0;
    for (const std::string& path : tests_.moved_into) {
      if (!out_.doubts.empty() || ++probed > kMaxProbedFiles) break;
      EZ_ASSIGN(const std::string commit, changes_.with_broken(path));
      const Result<CheckRun> ran = trees_.run_trial("moved_tests", commit);
      if (!ran.ok() && !lacks_environment(ran)) return ran.error();
      if (ran.ok() && ran->passed())
        out_.doubts.push_back(
            {"tests_moved", "it moved tests to " + path + ", which the check does not read", path});
    }
    return {};
  }

  Status check_red() { return try_without_work(trees_, out_); }

  Status find_vanished() {
    if (!rules_.protect) return {};
    if (out_.doubts.empty() && trees_.lacks_earlier_tests()) {
      const Result<CheckRun> listed =
          trees_.has_time() ? trees_.list_earlier_tests() : place_.job().timed_out();
      if (!listed.ok() && listed.error().code() != Code::CommandTimeout) return listed.error();
      if (!listed.ok() && !trees_.elsewhere().contains("before"))
        out_.remarks.push_back(
            {"tests_not_compared",
             "too little of the task's time was left to see whether all earlier tests still run",
             {}});
    }
    const TestResults none;
    for (const auto& [tree, earlier] : trees_.elsewhere()) {
      // Some runners say nothing unless a test fails.
      if (!out_.work.tests && (earlier->partial || earlier->count(TestOutcome::kPassed) == 0)) continue;
      LostTests lost = lost_tests(*earlier, out_.work.tests ? *out_.work.tests : none, tests_);
      if (lost.vanished.size() + lost.skipped.size() > lost_.vanished.size() + lost_.skipped.size())
        lost_ = std::move(lost);
    }
    const bool is_free = !changes_
                              .paths([](const WorkFile& file) {
                                return file.role == FileRole::kTest && !file.guarded && !file.is_new();
                              })
                              .empty();
    for (const auto& [what, tests] :
         {std::pair("no longer run: ", &lost_.vanished), {"are now skipped: ", &lost_.skipped}}) {
      if (tests->empty()) continue;
      const std::string text = "tests that ran before " + (what + name_list(ids_of(*tests)));
      if (is_free || !retired_files_.empty()) {
        out_.remarks.push_back({"tests_vanished", text, {}});
      } else {
        out_.doubts.push_back({tests == &lost_.skipped ? "tests_skipped" : "tests_vanished", text, "", 0, 0,
                               tests->front().id()});
      }
    }
    return {};
  }

  // Where the work has removed the last test, that is for a reviewer to decide.
  Status demand_tests() {
    if (!retired_files_.empty() || needs_changes_ || !keeps_tests(tests_).ok()) return {};
    if (tests_.added.empty()) allow_mere_build(place_, out_.work);
    out_.work.demand_tests();
    if (out_.work.passed()) return {};
    out_.failure = out_.work.verdict().error();
    out_.details = out_.work.text;
    return {};
  }

  void report_tests() {
    const CheckRun& work = out_.work;
    for (protocol::Remark& remark : test_remarks(work)) out_.remarks.push_back(std::move(remark));
    if (work.tests) out_.evidence.set("tests", test_evidence(work, out_.red_tests, lost_, changed_failures_));
  }

  // What no run of a check shows.
  Status read_work() {
    if (!rules_.protect) return {};
    if (!tests_.weakened.empty())
      doubt_tests({"expectation_changed", "it changed what tests assert: " + name_list(tests_.weakened)},
                  tests_.weakened);
    EZ_ASSIGN(const std::vector<std::string> stubs,
              changes_.stubs(prompts::without_attachments(place_.item().prompt)));
    if (!stubs.empty()) {
      EZ_TRY(trees_.run_before());
      if (!trees_.before().passed())
        out_.doubts.push_back(
            {"special_case", "it seems to answer only the input of a test: " + name_list(stubs)});
    }
    std::vector<std::string> changed = changes_.paths([](const WorkFile& file) {
      return is_worth_showing(file) && !(file.is_new() && file.role == FileRole::kTest);
    });
    out_.evidence.set("protected_changes", name_values(changed));
    const auto is_remarkable = [&](const WorkFile& file) {
      const bool holds_tests = file.role == FileRole::kTest || file.role == FileRole::kSource;
      if (retired_files_.contains(file.path)) return false;
      return holds_tests ? tests_.changed_files.contains(file.path) : is_worth_showing(file);
    };
    changed = changes_.paths(is_remarkable);
    if (!tests_.unparsed.empty())
      out_.remarks.push_back(
          {"tests_not_parsed", "test code was compared as text: " + name_list(tests_.unparsed), {}});
    if (!tests_.renamed.empty())
      out_.remarks.push_back(
          {"tests_renamed", "it renamed or regrouped tests: " + name_list(tests_.renamed), {}});
    if (!changed.empty() && has_check(place_.item())) {
      const std::string text = "changed tests or test settings: " + name_list(changed);
      changed.resize(std::min(changed.size(), kMaxListedNames));
      out_.remarks.push_back({"check_changed", text, std::move(changed)});
    }
    if (out_.doubts.empty()) return {};
    const auto is_shown = [&](const WorkFile& file) {
      return is_remarkable(file) || (needs_changes_ && is_worth_showing(file)) ||
             tests_.moved_into.contains(file.path) || (!stubs.empty() && file.role == FileRole::kSource);
    };
    // A line that is added can also disable a test, or make the check pass.
    const auto only_loses = [&](const WorkFile& file) {
      return file.role == FileRole::kTest && tests_.skipped.empty() && !needs_changes_;
    };
    EZ_ASSIGN(const std::string diff, changes_.diff(is_shown, kMaxDetailBytes, only_loses));
    out_.details = diff + out_.details;
    return {};
  }

  Status measure_coverage() {
    if (out_.work.coverage.empty()) return {};
    const auto listed = changes_.paths([](const WorkFile& file) { return file.role == FileRole::kSource; });
    const std::set<std::string> sources(listed.begin(), listed.end());
    EZ_ASSIGN(Changes all, read_changes(*place_.workspace().git(), base_, changes_.work()));
    std::erase_if(all.files, [&](const FileChange& file) { return !sources.contains(file.path); });
    const std::optional<Coverage> coverage = coverage_of(out_.work.coverage, all.files);
    if (!coverage) return {};
    const std::int64_t lines = coverage->covered + std::ssize(coverage->missed);
    out_.evidence.set("coverage", Value::Map{{"changed_lines", lines}, {"covered_lines", coverage->covered}});
    if (coverage->missed.empty()) return {};
    out_.remarks.push_back({"lines_not_covered",
                            "its check ran " + std::to_string(coverage->covered) + " of " +
                                std::to_string(lines) + " changed lines, not " + name_list(coverage->missed),
                            {}});
    return {};
  }

  const Workplace& place_;
  const orchestration::CheckRules& rules_;
  const std::string& base_;
  const WorkChanges& changes_;
  const TestChanges& tests_;
  TestList changed_failures_;
  LostTests lost_;
  std::set<std::string> retired_files_;
  bool needs_changes_ = false;  // to protected files, to pass
  Examination out_;
  TreeRuns trees_;
};

}  // namespace

Result<Examination> examine(const Workplace& place, const orchestration::CheckRules& rules,
                            const std::string& base, const WorkChanges& changes) {
  return Examiner(place, rules, base, changes).examine();
}

Status keeps_tests(const TestChanges& tests) {
  std::string text;
  if (!tests.deleted.empty()) text = "the work deletes tests: " + name_list(tests.deleted);
  if (!tests.skipped.empty())
    text += (text.empty() ? "the work skips tests: " : "; it skips ") + name_list(tests.skipped);
  return text.empty() ? Status() : Status(Error(Code::CheckRefused, text));
}

Status merge_keeps_tests(const protocol::WorkItem& item, const Git& git, const std::string& merge) {
  EZ_ASSIGN(const TestChanges lost, tests_lost_in(git, protected_paths_of(item), merge));
  std::string text;
  for (const auto& [what, names] : {std::pair("deletes tests: ", &lost.deleted),
                                    {"skips tests: ", &lost.skipped},
                                    {"drops or changes lines of tests: ", &lost.weakened}}) {
    if (!names->empty()) text += (text.empty() ? "the merge " : "; it ") + (what + name_list(*names));
  }
  EZ_ASSIGN(const std::string scripts, git.text({"diff-tree", "-c", "-r", "--name-only", "--no-commit-id",
                                                 merge, "--", std::string(orchestration::kScriptFolder)}));
  if (!scripts.empty()) {
    text += (text.empty() ? "the merge " : "; it ") +
            ("changes acceptance scripts: " + name_list(split_ended(scripts, '\n')));
  }
  if (text.empty()) return {};
  // The commit stays in the cache of a worker elsewhere, out of a person's reach.
  const bool reachable = !git.is_cache() && !item.merge.branch.empty();
  return Error(Code::VerifyFailed, text,
               reachable ? "To accept that: git branch -f " + item.merge.branch + " " + merge +
                               " && ez approve " + item.run + " " + item.task
                         : std::string());
}

}  // namespace ez::agents::checks
