#include "checks/judge/queued_work.h"

#include <algorithm>
#include <charconv>
#include <thread>

#include "base/environment_text.h"
#include "base/name_list.h"
#include "checks/judge/check_sharing.h"
#include "checks/judge/joint_check.h"
#include "checks/judge/kept_tests.h"
#include "checks/results/test_comparison.h"
#include "checks/run/check_memory.h"
#include "checks/trials/test_calls.h"
#include "checks/trials/tree_runs.h"
#include "git/workspace/three_way.h"
#include "workplace/job/outage_wait.h"

namespace ez::agents::checks {
namespace {

constexpr std::chrono::minutes kLeastQueueTimeout{5};

std::size_t separate_checks() {
  const std::string given(environment_text("EZ_SEPARATE_CHECKS"));
  std::size_t count = std::thread::hardware_concurrency();
  std::ignore = std::from_chars(given.data(), given.data() + given.size(), count);
  return std::max<std::size_t>(count, 1);
}

// The run of the baseline, if it shows a check that is worth sharing and depends on the tree alone.
std::optional<CheckRun> shareable_baseline(const Job& job, const Git& git, const std::string& base) {
  std::optional<StoredResult> stored = remembered_pass(job, git, base, job.item.verify);
  if (!stored || stored->scope != ResultScope::kMachine || stored->left_artifacts || stored->is_unsteady ||
      !stored->run.is_large() || !stored->run.lists_all_tests() || !stored->run.failures().empty() ||
      has_been_flaky(job))
    return std::nullopt;
  return std::move(stored->run);
}

// Where a step gives an error, its message says why the work is checked alone.
class QueuedJudgement {
 public:
  QueuedJudgement(const Workplace& place, const orchestration::CheckRules& rules, const WorkChanges& changes,
                  const CheckRun& before, CheckQueue::Ticket& ticket)
      : place_(place), rules_(rules), changes_(changes), before_(before), ticket_(ticket) {}

  Result<JudgedWork> judge() {
    if (ticket_.is_queued()) {
      Result<JudgedWork> shared = judge_jointly();
      if (job_.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during the check");
      if (shared.ok()) return shared;
      ticket_.go_alone();
      job_.log.note("the work is checked alone: " + shared.error().message());
    }
    EZ_ASSIGN(JudgedWork judged, judge_work(place_, rules_, changes_.base(), changes_));
    if (!judged.failure && judged.flags.empty() && ticket_.has_company() && may_share().ok())
      ticket_.note_passed();
    return judged;
  }

 private:
  static Error alone(const std::string& why) { return Error(Code::CheckRefused, why); }

  Status may_share() const {
    EZ_ASSIGN(const std::string why, why_checked_alone(job_.item, git_, changes_));
    return why.empty() ? Status() : alone(why);
  }

  Result<JudgedWork> judge_jointly() {
    EZ_TRY(may_share());
    const TestList passing = before_.tests->with(TestOutcome::kPassed);
    EZ_ASSIGN(const TestList affected, tests_near(git_, changes_.work(), passing,
                                                  changes_.paths([](const WorkFile&) { return true; })));
    if (2 * affected.size() > passing.size()) return alone("it affects most tests");
    EZ_TRY(run_on_own_tree(affected));
    const std::shared_ptr<const JointPass> pass = await_joint_check();
    if (!pass) return alone("no joint check has passed with it");
    EZ_ASSIGN(const TestList added, own_new_tests(pass->run));
    EZ_TRY(run_on_own_tree(added));
    const CheckRun work = without_tests_of_others(pass->run, added);
    EZ_ASSIGN(JudgedWork judged, judge_work(place_, rules_, changes_.base(), changes_, {}, &work));
    if (judged.failure || !judged.flags.empty()) return alone("a trial of its tests has found something");

    EZ_ASSIGN(const std::string tree, tree_of(git_, changes_.work()));
    keep_joint_pass(job_, tree, *pass, affected.size() + added.size());
    remember_joint_tests(job_, git_, changes_.work(), work);
    runs_.push_back(run_record("joint", pass->run));
    judged.evidence.runs.insert(judged.evidence.runs.begin(), runs_.begin(), runs_.end());
    const std::string passed =
        "the whole check has passed together with the work of " + name_list(other_jobs_in(pass->works, job_));
    job_.log.note(passed + ", on " + pass->commit.substr(0, 12));
    judged.work.text = printed_ + "\n[ez] " + passed + "\n";
    return judged;
  }

  std::shared_ptr<const JointPass> await_joint_check() {
    job_.log.note("checks are queueing; waiting for a joint check with other jobs");
    const auto since = LeaseWaits::Clock::now();
    auto pass = ticket_.wait(
        [this](const JointWorks& works) {
          return check_together(job_, git_, changes_.base(), before_, works);
        },
        std::max<std::chrono::milliseconds>(kLeastQueueTimeout, limited_by(before_.process.duration).timeout),
        job_.cancel);
    if (job_.waits != nullptr) job_.waits->add(since);
    return pass;
  }

  Status run_on_own_tree(const TestList& tests) {
    if (tests.empty()) return {};
    job_.log.note("checking the affected tests: " + std::to_string(tests.size()));
    CheckOptions options = limited_by(before_.process.duration);
    options.reuse = Reuse::kPassed;
    options.only = tests;
    EZ_ASSIGN(const CheckRun ran, run_clean_check(job_, changes_.work(), options));
    const auto has_passed = [&](const TestResult& test) {
      const TestResult* same = ran.tests->find(test);
      return same != nullptr && same->outcome == TestOutcome::kPassed;
    };
    if (!ran.passed() || !ran.tests || !std::ranges::all_of(tests, has_passed))
      return alone("the affected tests do not pass by themselves");
    runs_.push_back(run_record("affected", ran));
    printed_ = ran.text;
    return {};
  }

  // Only the joint run tells what the runner calls them.
  Result<TestList> own_new_tests(const CheckRun& joint) const {
    TestList added = joint.tests->tests;
    std::erase_if(added, [this](const TestResult& test) {
      return before_.tests->find(test) != nullptr || !is_among_titles(changes_.tests().added, test);
    });
    for (const std::string& title : changes_.tests().added) {
      // Many projects run no doctests, and the verdict names those.
      if (changes_.role_of(title.substr(0, title.find("::"))) == FileRole::kTest &&
          std::ranges::none_of(added, [&](const TestResult& test) { return names_test(title, test); }))
        return alone("the joint check has not run " + title);
    }
    return added;
  }

  [[nodiscard]] CheckRun without_tests_of_others(CheckRun run, const TestList& added) const {
    for (CheckRun& suite : run.suites) suite = without_tests_of_others(suite, added);
    run.coverage.clear();
    run.mutation_reports.clear();
    if (!run.tests) return run;
    TestResults own = *run.tests;
    std::erase_if(own.tests, [&](const TestResult& test) {
      return before_.tests->find(test) == nullptr && !lists_test(added, test);
    });
    run.tests = std::make_shared<const TestResults>(std::move(own));
    return run;
  }

  const Workplace& place_;
  const Job job_ = place_.job();
  const Git& git_ = *place_.workspace().git();
  const orchestration::CheckRules& rules_;
  const WorkChanges& changes_;
  const CheckRun& before_;
  CheckQueue::Ticket& ticket_;
  std::vector<verdict::RunRecord> runs_;
  std::string printed_;  // by the last run on its own tree
};

}  // namespace

Result<JudgedWork> judge_queued_work(const Workplace& place, const orchestration::CheckRules& rules,
                                     const std::string& base, const WorkChanges& changes) {
  const Job& job = place.job();
  const Git& git = *place.workspace().git();
  const std::string group = sharing_group(job.item);
  const bool may_queue = !group.empty() && !job.secrets.any() && rules.protect && !rules.red_green &&
                         !rules.strong && rules.scenarios.empty() && !changes.files().empty();
  const std::optional<CheckRun> before = may_queue ? shareable_baseline(job, git, base) : std::nullopt;
  const auto run = parse_run_id(job.item.run);
  if (!before || !run) return judge_work(place, rules, base, changes);
  EZ_ASSIGN(const std::string tree, tree_of(git, base));
  CheckQueue::Ticket ticket(job.host.memory->queue, group + tree + before->environment, separate_checks(),
                            *run, changes.work());
  return QueuedJudgement(place, rules, changes, *before, ticket).judge();
}

}  // namespace ez::agents::checks
