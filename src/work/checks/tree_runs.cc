#include "checks/tree_runs.h"

#include <algorithm>

#include "base/ascii.h"
#include "orchestration/file/scenarios.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxListedRuns = 16;  // evidence has little room

std::string trial_subject(std::string_view tree) {
  if (tree == "before") return "the tree before the change";
  if (tree == "new_tests") return "the new tests without the change";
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

}  // namespace

bool has_check(const protocol::WorkItem& item) { return strip(item.verify) != orchestration::kNoOwnCheck; }

bool lacks_environment(const Result<CheckRun>& ran) {
  return !ran.ok() &&
         (ran.error().code() == Code::EnvironmentFailed || ran.error().code() == Code::RequestInvalid);
}

Result<CheckRun> TreeRuns::run(std::string_view tree, const std::string& commit,
                               const CheckOptions& options) {
  // On the work, even `true` shows that its environment can be prepared; scenarios show that too.
  if (!has_check(place_.item()) && (tree != "work" || !rules_.scenarios.empty())) {
    CheckRun passed;
    passed.process.exit_code = 0;
    return passed;
  }
  if (tree != "work") place_.log().note("checking " + trial_subject(tree));
  EZ_ASSIGN(CheckRun ran, run_clean_check(place_.job(), commit, options));
  if (!options.only.empty() || !has_check(place_.item())) return ran;
  if (tree != "work" && tree != "moved_tests" && ran.tests) elsewhere_[std::string(tree)] = ran.tests;
  if (!options.of_work) place_.log().note(trial_text(tree, ran, changes_.tests(), options.repetition > 0));
  if (runs_.size() == kMaxListedRuns) runs_.erase(runs_.begin() + 1);
  runs_.emplace_back(Value::Map{{"tree", tree},
                                {"passed", ran.passed()},
                                {"exit_code", ran.process.exit_code},
                                {"duration_ms", std::int64_t{ran.process.duration.count()}},
                                {"output_sha256", ran.output_sha256},
                                {"environment", ran.environment.empty() ? Value() : Value(ran.environment)}});
  if (!ran.excused.empty()) runs_.back().set("excused", std::int64_t{std::ssize(ran.excused)});
  if (ran.cached) runs_.back().set("cached", true);
  return ran;
}

Result<CheckRun> TreeRuns::run(std::string_view tree, const std::string& commit, int repetition) {
  CheckOptions options = limited_by(work_.process.duration);
  options.repetition = repetition;
  options.excused = work_.excused;
  return run(tree, commit, options);
}

CheckRun TreeRuns::settle(std::string_view tree, const std::string& commit, const CheckOptions& options,
                          const CheckRun& first, decltype(Excuses::may_stay) may_stay) {
  const auto again = [&](const ExtraRun& extra) {
    CheckOptions other = extra.before || !extra.only.empty() ? limited_by(first.process.duration) : options;
    if (!extra.before) other.reuse = Reuse::kNever;
    other.only = extra.only;
    other.excused = extra.excused;
    other.repetition = extra.repetition;
    return extra.before ? run("before", changes_.base(), other) : run(tree, commit, other);
  };
  return settle_check(place_.job(), first, {again, true, true, std::move(may_stay), accepts_changes()});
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
  EZ_ASSIGN(before_, run("before", changes_.base()));
  ran_before_ = true;
  return {};
}

bool TreeRuns::has_time() const {
  const auto left = place_.job().time_left();
  return rules_.red_green || !left || *left > 2 * limited_by(work_.process.duration).timeout;
}

// `new_tests` shows what the work's code makes vanish, and `protected` what its tests and settings do.
bool TreeRuns::lacks_earlier_tests() const {
  const auto known = elsewhere_.find("new_tests");
  return rules_.protect && work_.tests && !work_.tests->partial &&
         (known == elsewhere_.end() || known->second->broken || known->second->unfinished);
}

bool TreeRuns::accepts_changes() const {
  return rules_.old_failures == orchestration::OldFailures::kAccept || is_change_agreed(place_.job());
}

}  // namespace ez::agents::checks
