#include "checks/trials/tree_runs.h"

#include <algorithm>
#include <utility>

#include "base/ascii.h"
#include "checks/compare/check_times.h"
#include "checks/run/baseline.h"
#include "checks/run/recorded_commit.h"
#include "checks/run/sandbox_runs.h"
#include "checks/trials/own_change.h"
#include "orchestration/file/scenarios.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxListedRuns = 16;         // evidence has little room
constexpr std::chrono::seconds kTimeToFinish{30};  // an attempt, after its last trial

std::string trial_subject(std::string_view tree) {
  if (tree == "before") return "the tree before the change";
  if (tree == "new_tests") return "the new tests without the change";
  if (tree == "edited_tests")
    return "the change with its edited tests, and all other protected files as they were";
  return tree == "protected" ? "the change with the earlier tests" : "the moved tests";
}

// A failure without the work is good news, and must not read like one of the work.
std::string trial_text(std::string_view tree, const CheckRun& ran, const TestChanges& read, bool repeated) {
  const std::string verify = repeated ? "verify again" : "verify";
  if (tree == "new_tests" && !ran.passed()) {
    const auto is_new = [&](const TestResult& test) { return is_among_titles(read.added, test); };
    const bool seen = ran.tests && std::ranges::any_of(ran.tests->with(TestOutcome::kFailed), is_new);
    return verify + " without the work: " +
           (seen ? "the new tests fail, as they should" : "the check fails, as it should");
  }
  if (tree == "before") return verify + " before the work: " + (ran.passed() ? "passed" : "failed");
  return verify + " on the tree `" + std::string(tree) + "`: " + (ran.passed() ? "passes" : "fails");
}

// False where a failure has ended the runner or the script early.
bool has_reached_all_tests(const CheckRun& before, const CheckRun& work, const TestChanges& read) {
  return before.lists_all_tests() && work.lists_all_tests() &&
         std::ranges::all_of(work.tests->tests, [&](const TestResult& test) {
           return before.tests->find(test) != nullptr || is_among_titles(read.added, test);
         });
}

// A runner that refuses to measure does so early, or when it compiles.
bool may_fail_by_measuring(const CheckRun& ran) {
  return ran.process.duration <= spare_check_time() || ran.did_not_build() ||
         (ran.coverage.empty() && !ran.is_slow());
}

}  // namespace

TreeRuns::TreeRuns(const Workplace& place, const orchestration::CheckRules& rules, const WorkChanges& changes,
                   CheckRun& work)
    : place_(place),
      rules_(rules),
      changes_(changes),
      work_(work),
      is_own_(is_lean() && is_own_change(place, changes)) {}

bool has_check(const protocol::WorkItem& item) { return strip(item.verify) != orchestration::kNoOwnCheck; }

bool lacks_environment(const Result<CheckRun>& ran) {
  return !ran.ok() &&
         (ran.error().code() == Code::EnvironmentFailed || ran.error().code() == Code::RequestInvalid);
}

verdict::RunRecord run_record(std::string_view tree, const CheckRun& ran) {
  return {std::string(tree), ran.passed(),    ran.process.exit_code,   ran.process.duration.count(),
          ran.output_sha256, ran.environment, std::ssize(ran.excused), std::ssize(ran.only),
          ran.cached};
}

Result<CheckRun> TreeRuns::run(std::string_view tree, const std::string& commit,
                               const CheckOptions& options) {
  // On the work, even `true` shows that its environment can be prepared; scenarios show that too.
  if (!has_check(place_.item()) && (tree != "work" || !rules_.scenarios.empty())) {
    CheckRun passed;
    passed.process.exit_code = 0;
    return passed;
  }
  const bool is_plain_before = tree == "before" && options.only.empty() && options.excused.empty() &&
                               options.repetition == 0 && !options.suite;
  if (is_plain_before && plain_before_) {
    plain_before_->leave_out_like(work_);
    if (!std::exchange(recorded_before_, true)) record(tree, *plain_before_, options);
    return *plain_before_;
  }
  if (tree != "work") place_.log().note("checking " + trial_subject(tree));
  CheckOptions asked = options;
  // A review has no baseline. The code of its base is trusted as that of one.
  asked.fills_build_cache = is_plain_before && place_.item().is<protocol::ReviewTask>();
  const bool may_be_record = tree == "before" && place_.item().goal->job;
  EZ_ASSIGN(
      CheckRun ran,
      run_clean_check(place_.job(), may_be_record ? before_records(place_.item(), commit) : commit, asked));
  // Measuring must not be why it fails. Failed tests are retried without it.
  if (!options.watched.empty() && !ran.passed() && !ran.process.stopped && ran.failures().empty() &&
      (!is_own_ || may_fail_by_measuring(ran))) {
    asked.watched.clear();
    EZ_ASSIGN(ran, run_clean_check(place_.job(), commit, asked));
  }
  if (!options.suite) ran.leave_out_like(work_);
  if (is_plain_before && (ran.is_slow() || is_of_job(place_.item()))) {
    plain_before_ = ran;
    recorded_before_ = true;
  }
  if (options.only.empty() && has_check(place_.item())) record(tree, ran, options);
  return ran;
}

void TreeRuns::record(std::string_view tree, const CheckRun& ran, const CheckOptions& options) {
  if (tree != "work" && tree != "moved_tests" && ran.tests)
    elsewhere_[std::string(tree) + (ran.only.empty() && !options.suite ? "" : ", in part")] = ran.tests;
  if (!options.of_work) place_.log().note(trial_text(tree, ran, changes_.tests(), options.repetition > 0));
  if (runs_.size() == kMaxListedRuns) runs_.erase(runs_.begin() + 1);
  runs_.push_back(run_record(tree, ran));
}

Result<CheckRun> TreeRuns::run_trial(std::string_view tree, const std::string& commit, const TestList& only,
                                     int repetition) {
  CheckOptions options = limited_by(work_.process.duration);
  options.repetition = repetition;
  options.only = only;
  options.excused = work_.excused;
  const auto left = place_.job().time_left();
  const bool is_cut = left && !rules_.red_green && has_time() && *left - kTimeToFinish < options.timeout;
  if (is_cut) options.timeout = *left - kTimeToFinish;
  EZ_ASSIGN(CheckRun ran, run(tree, commit, options));
  if (is_cut && ran.process.stopped && ran.process.stopped->code() == Code::CommandTimeout)
    return place_.job().timed_out();
  if (!only.empty()) record(tree, ran, options);
  return ran;
}

Result<std::optional<CheckRun>> TreeRuns::run_briefly(std::string_view tree, const std::string& commit,
                                                      const TestList& only, std::chrono::milliseconds time) {
  CheckOptions options = limited_by(work_.process.duration);
  if (work_.process.duration > spare_check_time()) options.timeout = std::max(time, {}) + spare_check_time();
  options.only = only;
  options.excused = work_.excused;
  Result<CheckRun> ran = run(tree, commit, options);
  if (!ran.ok() && !lacks_environment(ran)) return ran.error();
  if (!ran.ok() || ran->process.stopped) return std::optional<CheckRun>();
  if (!only.empty()) record(tree, *ran, options);
  return std::optional(std::move(*ran));
}

RunTests TreeRuns::runs_on(std::string_view tree, const std::string& commit, const CheckOptions& options) {
  return [this, tree, commit, options](const TestRequest& request) {
    CheckOptions other = request.on_base || !request.only.empty() ? limited_by(request.usual) : options;
    if (!request.on_base) other.reuse = Reuse::kNever;
    other.only = request.only;
    other.excused = request.excused;
    other.repetition = request.repetition;
    other.suite = request.suite;
    if (request.repetition > 0) other.watched.clear();
    return request.on_base ? run("before", changes_.base(), other) : run(tree, commit, other);
  };
}

Excuses TreeRuns::excuses(decltype(Excuses::may_stay) may_stay) const {
  return {.has_before = true,
          .of_change = true,
          .may_stay = std::move(may_stay),
          .may_change = accepts_changes(),
          .agreed = agreed_terms(place_.job()),
          .added_tests = changes_.tests().added,
          .of_person = is_own_};
}

CheckRun TreeRuns::settle(std::string_view tree, const std::string& commit, const CheckOptions& options,
                          const CheckRun& first, decltype(Excuses::may_stay) may_stay) {
  if (first.passed() && options.of_work == nullptr) return first;
  SandboxRuns runs(place_.job(), place_.item().verify, runs_on(tree, commit, options));
  Excuses allowed = excuses(std::move(may_stay));
  allowed.foreseen = options.of_work != nullptr;
  return settle_tests(runs, first, allowed);
}

Result<CheckRun> TreeRuns::run_settled(std::string_view tree, const std::string& commit,
                                       CheckOptions options) {
  options.excused = work_.excused;
  EZ_ASSIGN(const CheckRun first, run(tree, commit, options));
  CheckRun ran = settle(tree, commit, options, first,
                        [this](const TestResult& test) { return lists_test(work_.old_failures, test); });
  for (const TestResult& test : ran.flaky) {
    if (!lists_test(work_.flaky, test)) work_.flaky.push_back(test);
  }
  return ran;
}

Status TreeRuns::run_before() {
  if (ran_before_) return {};
  // Going on past the old failures would not make it pass.
  if (plain_before_) plain_before_->leave_out_like(work_);
  if (plain_before_ && has_reached_all_tests(*plain_before_, work_, changes_.tests()) &&
      fails_beyond(*plain_before_, work_)) {
    EZ_ASSIGN(before_, run("before", changes_.base(), {}));
  } else {
    EZ_ASSIGN(before_, run_trial("before", changes_.base()));
  }
  ran_before_ = true;
  return {};
}

Status TreeRuns::run_before_for(const CheckRun& earlier) {
  if (ran_before_ || plain_before_ || lacks_earlier_tests()) return run_before();
  const TestList failed = earlier.failures();
  if (failed.empty()) return {};
  const auto left = work_.process.duration - earlier.process.duration;
  EZ_ASSIGN(std::optional<CheckRun> ran, run_briefly("before", changes_.base(), failed,
                                                     has_reviewer() ? 2 * work_.process.duration : left));
  const auto has_result = [&](const TestResult& test) {
    return ran->tests && ran->tests->find(test) != nullptr;
  };
  if (ran && (ran->passed() ? ran->shortfall.empty() : std::ranges::all_of(failed, has_result)))
    before_ = std::move(*ran);
  return {};
}

Result<CheckRun> TreeRuns::list_earlier_tests() {
  if (plain_before_ && has_reached_all_tests(*plain_before_, work_, changes_.tests()))
    return run("before", changes_.base(), {});
  EZ_TRY(run_before());
  return before_;
}

TestList TreeRuns::failures_of_baseline() {
  const protocol::WorkItem& item = place_.item();
  if (!baseline_verdict(item, changes_.base()).value_or(true)) {
    CheckOptions options;
    options.reuse = Reuse::kAny;
    const Result<CheckRun> before = run_clean_check(place_.job(), changes_.base(), options);
    if (before.ok()) foresee_failures(place_.job(), item.verify, plain_before_.emplace(*before));
  }
  return foreseen_failures(place_.job(), item.verify);
}

bool TreeRuns::is_lean() const { return !rules_.red_green && !rules_.strong && is_of_job(place_.item()); }

bool TreeRuns::has_time() const {
  const auto left = place_.job().time_left();
  return rules_.red_green || !left || *left > 2 * (work_.process.duration + kTimeToFinish);
}

// `new_tests` shows what the work's code makes vanish, and `protected` what its tests and settings do.
bool TreeRuns::lacks_earlier_tests() const {
  if (is_own_ && !removes_sources(changes_) && (work_.is_slow() || !edits_sources(changes_))) return false;
  if (const auto& job = place_.item().goal->job; job && !job->runs_suite)
    return false;  // its merge compares them
  const auto known = elsewhere_.find("new_tests");
  return rules_.protect && !is_known_red() && work_.tests && !work_.tests->partial &&
         (known == elsewhere_.end() || known->second->broken || known->second->unfinished);
}

bool TreeRuns::is_known_red() const {
  const protocol::GoalWork& goal = *place_.item().goal;
  return !rules_.red_green && (work_.is_slow() || goal.beside) && goal.red_on == place_.workspace().start();
}

bool TreeRuns::accepts_changes() const {
  return rules_.old_failures == orchestration::OldFailures::kAccept || agreed_terms(place_.job()).may_change;
}

}  // namespace ez::agents::checks
