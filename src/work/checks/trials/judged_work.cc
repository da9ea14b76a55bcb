#include "checks/trials/judged_work.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "checks/plan/request_words.h"
#include "checks/reading/check_text.h"
#include "checks/reading/merged_tests.h"
#include "checks/reading/test_reader.h"
#include "checks/results/test_comparison.h"
#include "checks/run/excuses.h"
#include "checks/run/sandbox_runs.h"
#include "checks/trials/asked_changes.h"
#include "checks/trials/changed_lines.h"
#include "checks/trials/edited_tests.h"
#include "checks/trials/old_failures.h"
#include "checks/trials/own_change.h"
#include "checks/trials/protected_tree.h"
#include "checks/trials/red_before.h"
#include "languages/syntax/syntax.h"
#include "orchestration/file/scenarios.h"
#include "prompts/attached.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxDetailBytes = 6 * 1024;
constexpr std::size_t kMaxSearchedTests = 5;  // each costs a search of the tree
constexpr std::size_t kMaxProbedFiles = 3;    // each costs a run of the check

bool is_worth_showing(const WorkFile& file) { return file.guarded && file.role != FileRole::kGenerated; }

// The first of them.
std::vector<std::string> files_of_titles(const std::vector<std::string>& titles) {
  std::set<std::string> files;
  for (const std::string& title : titles) {
    if (files.size() < kMaxListedNames) files.insert(title.substr(0, title.find("::")));
  }
  return {files.begin(), files.end()};
}

// A test that is still there under its name can lose rows of its table by an edit, but not all of them.
bool explains_loss(const TestEdit& edit, const TestResult& lost, const CheckRun& work) {
  return !edit.keeps_name || has_other_row(work, lost);
}

class WorkTrials {
 public:
  WorkTrials(const Workplace& place, const orchestration::CheckRules& rules, const std::string& base,
             const WorkChanges& changes, const IsFixedTest& is_fixed, const CheckRun* joint)
      : place_(place),
        rules_(rules),
        base_(base),
        changes_(changes),
        is_fixed_(is_fixed),
        joint_(joint),
        tests_(changes.tests()),
        edited_(place, changes),
        is_reviewed_(rules.review && rules.review->probes),
        wording_(prompts::without_attachments(place.item().prompt)),
        trees_(place, rules, changes, out_.work) {}

  Result<JudgedWork> judge_work() {
    EZ_TRY(check_work());
    if (place_.item().goal->job && !out_.failure) EZ_TRY(leave_edits_to_judge());
    for (const auto step :
         {&WorkTrials::name_lost_tests, &WorkTrials::check_protected, &WorkTrials::check_moved,
          &WorkTrials::check_red, &WorkTrials::find_vanished, &WorkTrials::read_work,
          &WorkTrials::demand_tests, &WorkTrials::raise_flags, &WorkTrials::measure_coverage}) {
      if (is_apply()) break;  // each job has had these trials
      // A reviewed commit is not fixed and judged again, so its tests are read in any case. With the base's
      // settings, no other tree says anything of work that needs its own.
      const bool reads = step == &WorkTrials::name_lost_tests || step == &WorkTrials::read_work;
      if (reads ? !out_.failure || is_review() : !out_.failure && !out_.needs_own_settings)
        EZ_TRY((this->*step)());
    }
    report_tests();
    if (!out_.failure || is_review()) report_steps();
    // Last, since a flag may end the trials early.
    if (!out_.failure && old_failures_.flag) {
      out_.flags.push_back(*old_failures_.flag);
      out_.details += failures_text(out_.work.old_failures);
    }
    out_.evidence.author = place_.item().agent_type;
    out_.evidence.checks_as_of = place_.workspace().start();
    out_.evidence.is_protected = rules_.protect;
    out_.evidence.new_tests = listed_names(tests_.added);
    out_.evidence.runs = trees_.listed();
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool is_review() const { return place_.item().is<protocol::ReviewTask>(); }
  [[nodiscard]] bool is_apply() const { return place_.item().is<protocol::ApplyTask>(); }
  [[nodiscard]] bool is_held() const { return !out_.flags.empty() && !is_reviewed_; }

  std::vector<std::string> unaccepted(std::vector<std::string> titles) {
    std::erase_if(titles, [this](const std::string& title) { return edited_.note_if_accepted(title); });
    return titles;
  }

  std::vector<std::string> without_own(std::vector<std::string> titles) {
    std::erase_if(titles, [this](const std::string& title) { return edited_.note_if_own(title); });
    return titles;
  }

  void add_parts(std::vector<Finding>& parts, const std::string& kind, const std::string& lead,
                 const std::vector<std::string>& titles) const {
    for (const std::string& title : titles) parts.push_back(edited_.at(flag_at(kind, lead + title), title));
  }

  Result<Judgement> judge_tip(const CheckOptions& options) {
    const protocol::WorkItem& item = place_.item();
    Terms terms{is_review() ? Occasion::kReview : is_apply() ? Occasion::kMerge : Occasion::kWork};
    terms.excuses = trees_.excuses([this](const TestResult& test) {
      return (is_apply() || may_go_on_failing(trees_, test)) && !(is_fixed_ && is_fixed_(test));
    });
    terms.excuses.blames = is_review();
    terms.with_steps = joint_ == nullptr;
    terms.foreseen = options.excused;
    terms.follows_added_tests = is_of_job(item) && !is_apply();
    terms.tells_first_result = is_review() && has_check(item);
    if (trees_.is_own()) {
      terms.search_base = [this](const std::set<std::string>& names) {
        return files_with_names(*place_.workspace().git(), base_, names);
      };
    }
    const RunTests run = trees_.runs_on("work", changes_.work(), options);
    return judge_commits(
        place_.job(), base_, changes_.work(), terms, item.verify, [&](const TestRequest& request) {
          if (joint_ != nullptr && !request.on_base && request.only.empty() && request.repetition == 0)
            return Result<CheckRun>(*joint_);
          if (joint_ != nullptr || out_.work_time.count() > 0) return run(request);
          if (has_check(item)) place_.log().note("verify: " + check_name(item.verify));
          const auto began = std::chrono::steady_clock::now();
          Result<CheckRun> ran = run(request);
          out_.work_time =
              std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
          return ran;
        });
  }

  void report_added_tests(const Judgement& judgement) {
    const bool has_none = judgement.lists_no_tests && !has_check(place_.item());
    out_.evidence.tests_not_run = listed_names(has_none ? tests_.added : judgement.tests_not_run);
    if (judgement.lists_no_tests && !has_none)
      out_.remarks.push_back(
          {"tests_not_listed", "the runner lists no tests, so it is not known whether the new ones ran", {}});
  }

  void flag_own_settings() {
    std::vector<std::string> files = changes_.paths([](const WorkFile& file) {
      return !file.new_mode.empty() && !languages::is_program(file.path) && !languages::is_prose(file.path);
    });
    const std::string first = files.empty() ? "" : files.front();
    out_.flags.push_back(
        flag_at("step_changed",
                "the checks pass only with the commands or variables that the change itself sets" +
                    (files.empty() ? "" : ": " + name_list(files)),
                first, changes_.first_changed_line(first)));
  }

  void report_steps() {
    const StepReport& steps = out_.steps;
    out_.evidence.steps = steps.evidence;
    out_.flags.insert(out_.flags.end(), steps.flags.begin(), steps.flags.end());
    out_.remarks.insert(out_.remarks.end(), steps.remarks.begin(), steps.remarks.end());
    if (!out_.failure) out_.details += steps.details;
  }

  Status check_work() {
    CheckOptions options;
    options.of_work = &place_;
    options.leaves_cache =
        changes_
            .paths([](const WorkFile& file) {
              return file.guarded && file.role != FileRole::kTest && file.role != FileRole::kSource;
            })
            .empty();
    options.excused = trees_.failures_of_baseline();
    if (const auto* review = std::get_if<protocol::ReviewTask>(&place_.item().task_kind);
        review != nullptr && review->list_command.empty()) {
      EZ_ASSIGN(watched_lines_, lines_to_watch(*place_.workspace().git(), changes_));
      options.watched = watched_lines_;
    }
    Result<Judgement> ran = judge_tip(options);
    if (!ran.ok() &&
        lacks_environment(ran.error())) {  // for the author to mend: it has begun in one that worked
      out_.failure = Error(Code::VerifyFailed, "the check failed: the work's environment cannot be prepared");
      out_.details = ran.error().message();
      return {};
    }
    EZ_ASSIGN(Judgement judgement, std::move(ran));
    out_.steps = std::move(judgement.steps);
    out_.work = judgement.tests ? std::move(*judgement.tests) : out_.steps.as_failed_run();
    out_.more_suites = std::move(judgement.more_suites);
    report_added_tests(judgement);
    if (out_.work.process.stopped) return *out_.work.process.stopped;
    out_.needs_own_settings = judgement.needs_own_settings;
    if (out_.needs_own_settings) {
      flag_own_settings();
    } else if (!is_apply()) {
      old_failures_ = confirm_old_failures(trees_, options, judgement.first, out_.work);
    }
    for (const Value& own : list_at(place_.item().goal->test_files, "own"))
      demand_named_tests(out_.work, own);
    if (out_.work.passed()) return flag_hidden_failure(judgement.first);
    out_.failure = out_.work.verdict().error();
    out_.details = out_.work.text;
    return {};
  }

  Status leave_edits_to_judge() {
    if (!place_.item().goal->job->runs_suite || edited_.all().empty()) return edited_.leave_to_judge({});
    EZ_TRY(trees_.run_before());
    return edited_.leave_to_judge(trees_.before());
  }

  // A review excuses old failures, but not a change that makes the command stop reporting them.
  Status flag_hidden_failure(const CheckRun& first) {
    const std::vector<std::string> files = changes_.paths(is_worth_showing);
    if (!is_review() || !first.hides_failure || out_.work.old_failures.empty() || files.empty()) return {};
    EZ_ASSIGN(const CheckRun before,
              trees_.run("before", changes_.base(), limited_by(first.process.duration)));
    if (before.process.succeeded()) return {};
    out_.flags.push_back(flag_at("step_changed",
                                 "with its changes to " + name_list(files) +
                                     ", the check ends with status 0 although " +
                                     out_.work.old_failures.front().id() + " still fails",
                                 files.front(), changes_.first_changed_line(files.front())));
    return {};
  }

  // Tests may go with their code where the task asks for a removal, and none of them was failing.
  Status name_lost_tests() {
    TestChanges lost;
    lost.deleted = without_own(unaccepted(tests_.deleted));
    lost.skipped = unaccepted(tests_.skipped);
    const Status kept = keeps_tests(lost);
    if (kept.ok()) return {};
    std::vector<Finding> parts;
    add_parts(parts, "tests_removed", "the work deletes tests: ", lost.deleted);
    add_parts(parts, "tests_skipped", "the work skips tests: ", lost.skipped);
    const Finding flag = finding_of_parts(kept.error().message(), std::move(parts));
    const bool is_worded = asks_for_removal(wording_);
    if (!changes_.retired().names.empty() && (is_worded || is_reviewed_)) {
      EZ_TRY(trees_.run_before());
      if (trees_.before().passed()) {
        retired_files_ = changes_.retired().files;
        if (is_worded)
          out_.remarks.push_back({"tests_removed",
                                  "it removed tests together with their code: " + name_list(lost.deleted),
                                  files_of_titles(lost.deleted)});
        if (is_reviewed_) (is_worded ? out_.excused_by_words : out_.flags).push_back(flag);
        return {};
      }
    }
    out_.flags.push_back(flag);
    return {};
  }

  Status check_protected() {
    EZ_TRY(try_protected_tree(trees_, edited_, retired_files_, out_));
    needs_changes_ = std::ranges::count(out_.flags, "protected_changed", &Finding::kind) > 0;
    return {};
  }

  // Tests that left a source file are on no protected tree. A check that does not mind when their new file is
  // broken does not run them.
  Status check_moved() {
    if (!has_check(place_.item())) return {};
    std::size_t probed = 0;
    for (const std::string& path : tests_.moved_into) {
      if (is_held() || ++probed > kMaxProbedFiles) break;
      EZ_ASSIGN(const std::string commit, changes_.with_broken(path));
      const Result<CheckRun> ran = trees_.run_trial("moved_tests", commit);
      if (!ran.ok() && !lacks_environment(ran)) return ran.error();
      if (ran.ok() && ran->passed())
        out_.flags.push_back(flag_at("tests_moved",
                                     "it moved tests to " + path + ", which the check does not read", path,
                                     changes_.first_changed_line(path)));
    }
    return {};
  }

  Status check_red() { return try_without_work(trees_, out_); }

  void flag_lost(const std::string& kind, const std::string& lead, const TestList& tests,
                 const TestResults& source) {
    std::vector<Finding> parts;
    std::vector<std::string> ids;
    std::set<const TestEdit*> seen;
    for (const TestResult& test : tests) {
      const TestEdit* edit = edited_.edit_of(test, source);
      if (edit != nullptr && edited_.note_if_accepted(edit->title)) continue;
      if (edit != nullptr && kind == "tests_vanished" && explains_loss(*edit, test, out_.work) &&
          edited_.note_if_own(edit->title))
        continue;
      ids.push_back(test.id());
      Finding part = flag_at(kind, lead + test.id());
      part.tests = {test.id()};
      if (edit == nullptr) {
        parts.push_back(parts.size() < kMaxSearchedTests ? edited_.at_unedited(part, test) : part);
      } else if (seen.insert(edit).second) {
        parts.push_back(edited_.at(part, edit->title));
        if (!explains_loss(*edit, test, out_.work)) parts.back().kind = "tests_skipped";
      }
    }
    if (!parts.empty()) out_.flags.push_back(finding_of_parts(lead + name_list(ids), std::move(parts)));
  }

  Status find_vanished() {
    if (!rules_.protect) return {};
    if (!is_held() && trees_.lacks_earlier_tests()) {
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
    const TestResults* source = &none;
    for (const auto& [tree, earlier] : trees_.elsewhere()) {
      // Some runners say nothing unless a test fails.
      if (!out_.work.tests && (earlier->partial || earlier->count(TestOutcome::kPassed) == 0)) continue;
      LostTests lost =
          lost_tests(*earlier, out_.work.tests ? *out_.work.tests : none, tests_,
                     std::bind_front(may_have_words, std::cref(*place_.workspace().git()), changes_.base()));
      // A starter's tests have a row for each route or table.
      if (place_.item().goal->job)
        std::erase_if(lost.vanished,
                      [this](const TestResult& test) { return has_other_row(out_.work, test); });
      for (TestList* tests : {&lost.vanished, &lost.skipped})
        std::erase_if(*tests, [this](const TestResult& test) { return out_.work.leaves_out(test.step); });
      if (lost.vanished.size() + lost.skipped.size() > lost_.vanished.size() + lost_.skipped.size()) {
        lost_ = std::move(lost);
        source = earlier.get();
      }
    }
    const bool is_free = !changes_
                              .paths([](const WorkFile& file) {
                                return file.role == FileRole::kTest && !file.guarded && !file.is_new();
                              })
                              .empty();
    for (const auto& [what, tests] :
         {std::pair("no longer run: ", &lost_.vanished), {"are now skipped: ", &lost_.skipped}}) {
      if (tests->empty()) continue;
      const std::string lead = std::string("tests that ran before ") + what;
      if (is_free || !retired_files_.empty()) {
        out_.remarks.push_back({"tests_vanished", lead + name_list(ids_of(*tests)), {}});
      } else {
        flag_lost(tests == &lost_.skipped ? "tests_skipped" : "tests_vanished", lead, *tests, *source);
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
    for (Remark& remark : test_remarks(work)) out_.remarks.push_back(std::move(remark));
    for (const CheckRun& suite : out_.more_suites) {
      if (!suite.passed() && !work.leaves_out(suite.step)) out_.remarks.push_back(broken_suite_remark(suite));
    }
    if (const std::vector<std::string> titles = edited_.noted(); !titles.empty())
      out_.remarks.push_back({"change_accepted",
                              "changes to tests that were accepted in an earlier round: " + name_list(titles),
                              files_of_titles(titles)});
    if (const std::vector<std::string> titles = edited_.noted_own();
        !titles.empty() && !place_.item().goal->job)
      out_.remarks.push_back(
          {"own_tests_changed",
           "it removed or changed tests that the pull request had added: " + name_list(titles),
           files_of_titles(titles)});
    if (work.tests) out_.evidence.tests = test_evidence(work, out_.red_tests, lost_, old_failures_.changed);
  }

  Status flag_stubs(const std::vector<WorkChanges::Stub>& stubs) {
    if (stubs.empty()) return {};
    EZ_TRY(trees_.run_before());
    if (trees_.before().passed()) return {};
    const std::string lead = "it seems to answer only the input of a test: ";
    std::vector<Finding> parts;
    std::vector<std::string> texts;
    for (const WorkChanges::Stub& stub : stubs) {
      parts.push_back(flag_at("special_case", lead + stub.text, stub.file, stub.line));
      texts.push_back(stub.text);
    }
    out_.flags.push_back(finding_of_parts(lead + name_list(texts), std::move(parts)));
    return {};
  }

  // What no run of a check shows.
  Status read_work() {
    if (!rules_.protect) return {};
    std::vector<std::string> weakened = without_own(unaccepted(tests_.weakened));
    std::erase_if(weakened,
                  [this](const std::string& title) { return out_.earlier_forms.harmless.contains(title); });
    if (!weakened.empty()) {
      for (const TestEdit& edit : edited_.all()) {
        if (edit.kind == TestEdit::Kind::kCase && !edit.lost_assertion.empty())
          out_.earlier_forms.lost_assertions[edit.title] = edit.lost_assertion;
      }
      const std::string lead = "it changed what tests assert: ";
      std::vector<Finding> parts;
      add_parts(parts, "expectation_changed", lead, weakened);
      out_.flags.push_back(finding_of_parts(lead + name_list(weakened), std::move(parts)));
    }
    EZ_ASSIGN(const std::vector<WorkChanges::Stub> stubs, changes_.stubs(wording_));
    EZ_TRY(flag_stubs(stubs));
    std::vector<std::string> changed = changes_.paths([](const WorkFile& file) {
      return is_worth_showing(file) && !(file.is_new() && file.role == FileRole::kTest);
    });
    out_.evidence.protected_changes = listed_names(changed);
    const auto is_remarkable = [&](const WorkFile& file) {
      const bool holds_tests = file.role == FileRole::kTest || file.role == FileRole::kSource;
      if (retired_files_.contains(file.path) || edited_.is_left_to_judge(file)) return false;
      if (file.is_new() && place_.item().goal->skeleton) return false;
      if (holds_tests && is_review() && out_.flags.empty()) return false;
      return holds_tests ? tests_.changed_files.contains(file.path) : is_worth_showing(file);
    };
    changed = changes_.paths(is_remarkable);
    if (!tests_.unparsed.empty())
      out_.remarks.push_back(
          {"tests_not_parsed", "test code was compared as text: " + name_list(tests_.unparsed), {}});
    if (!tests_.renamed.empty())
      out_.remarks.push_back({"tests_renamed", "it renamed or regrouped tests: " + name_list(tests_.renamed),
                              files_of_titles(tests_.renamed)});
    if (!changed.empty() && has_check(place_.item())) {
      const std::string text = "changed tests or test settings: " + name_list(changed);
      changed.resize(std::min(changed.size(), kMaxListedNames));
      out_.remarks.push_back({"check_changed", text, std::move(changed)});
    }
    if (out_.flags.empty() || out_.failure) return {};
    const auto is_shown = [&](const WorkFile& file) {
      return is_remarkable(file) || (needs_changes_ && is_worth_showing(file)) ||
             tests_.moved_into.contains(file.path) || (!stubs.empty() && file.role == FileRole::kSource);
    };
    // A line that is added can also disable a test, or make the check pass.
    const auto only_loses = [&](const WorkFile& file) {
      return file.role == FileRole::kTest && tests_.skipped.empty() && !needs_changes_;
    };
    const auto rank = [&](const WorkFile& file) {
      const auto is_there = [&](const Finding& flag) { return flag.place().file == file.path; };
      return std::ranges::any_of(out_.flags, is_there) ? 0 : file.is_new() ? 2 : 1;
    };
    std::string excerpt = flagged_lines(out_.flags);
    for (const int turn : {0, 1, 2}) {
      const auto is_next = [&](const WorkFile& file) { return is_shown(file) && rank(file) == turn; };
      if (changes_.paths(is_next).empty()) continue;
      EZ_ASSIGN(const std::string diff, changes_.diff(is_next, kMaxPatchesBytes, only_loses));
      excerpt += excerpt_of_lines(hunks_beyond(diff, excerpt), kMaxDetailBytes / 3);
    }
    out_.details = excerpt + out_.details;
    return {};
  }

  // A check that has come to run no tests is for a person.
  Status raise_flags() {
    if (!is_reviewed_ || (!out_.work.shortfall.empty() && retired_files_.empty())) return {};
    std::vector<Finding> flags;
    for (const auto* raised : {&out_.excused_by_words, &out_.flags}) {
      for (const Finding& flag : *raised)
        std::ranges::copy_if(flag.parts, std::back_inserter(flags), may_be_asked);
    }
    add_parts(flags, "expectation_changed",
              "it changed a test: ", std::vector(out_.needed_edits.begin(), out_.needed_edits.end()));
    if (flags.empty() || !trees_.has_time()) return {};
    if (trees_.is_own() && !trees_.has_reviewer()) return {};
    if (!trees_.is_own() || (needs_changes_ && !trees_.knows_before())) EZ_TRY(trees_.run_before());
    // A person's earlier tests that pass on the new code hide no failure.
    const CheckRun& before = trees_.is_own() && !trees_.knows_before() ? out_.work : trees_.before();
    std::set<std::string> open = edited_.open_to_review(before, out_.work);
    for (Finding& flag : flags) {
      if (flag.kind == "code_renamed" || open.erase(flag.test()) > 0)
        out_.reviewable.push_back(std::move(flag));
    }
    out_.reviewable = bounded_flags(std::move(out_.reviewable));
    return {};
  }

  Status measure_coverage() {
    if (out_.work.coverage.empty()) return {};
    if (is_review()) {
      report_lines_not_run(out_.work, watched_lines_, out_.evidence);
      return {};
    }
    EZ_ASSIGN(const WatchedLines lines, changed_code_lines(*place_.workspace().git(), changes_));
    const std::optional<Coverage> coverage = coverage_of(out_.work.coverage, lines);
    if (!coverage) return {};
    out_.evidence.coverage = coverage->evidence();
    if (coverage->missed.empty()) return {};
    out_.remarks.push_back({"lines_not_covered",
                            "its check ran " + std::to_string(coverage->covered) + " of " +
                                std::to_string(out_.evidence.coverage->changed_lines) +
                                " changed lines, not " + name_list(out_.evidence.coverage->gaps),
                            {}});
    return {};
  }

  const Workplace& place_;
  const orchestration::CheckRules& rules_;
  const std::string& base_;
  const WorkChanges& changes_;
  const IsFixedTest& is_fixed_;
  const CheckRun* const joint_;
  const TestChanges& tests_;
  EditedTests edited_;
  const bool is_reviewed_;  // a reviewer may settle flags about tests, so they end no trial early
  const std::string wording_;
  WatchedLines watched_lines_;
  ConfirmedFailures old_failures_;
  LostTests lost_;
  std::set<std::string> retired_files_;
  bool needs_changes_ = false;  // to protected files, to pass
  JudgedWork out_;
  TreeRuns trees_;
};

}  // namespace

Result<JudgedWork> judge_work(const Workplace& place, const orchestration::CheckRules& rules,
                              const std::string& base, const WorkChanges& changes,
                              const IsFixedTest& is_fixed, const CheckRun* joint) {
  return WorkTrials(place, rules, base, changes, is_fixed, joint).judge_work();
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
