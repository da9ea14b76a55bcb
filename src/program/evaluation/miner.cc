#include "evaluation/miner.h"

#include <re2/re2.h>

#include <algorithm>
#include <deque>
#include <set>

#include "base/ascii.h"
#include "base/columns.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "checks/reading/work_changes.h"
#include "evaluation/commits.h"
#include "git/mirror/bare.h"
#include "jobs/repository.h"
#include "sandbox/files.h"

namespace ez::evaluation {
namespace {

namespace checks = agents::checks;
using checks::CheckRun;
using checks::TestOutcome;
using checks::TestResult;

constexpr std::size_t kMaxCodeFiles = 30;
constexpr std::size_t kMaxOldFailures = 50;
constexpr std::size_t kMaxTurnedTests = 2'000;
constexpr std::size_t kMaxVerdictBytes = 8 << 20;
constexpr std::size_t kShortestWord = 12;  // bytes of a message without blanks that may still be a sentence
constexpr int kMaxBrokenInARow = 20;
constexpr int kMaxUnusableInARow = 60;
constexpr int kRoundsOfOldFailures = 3;  // a runner that stops at its first failure shows one more in each
constexpr std::int64_t kQuickCheckMs = 5'000;  // runs three times on each tree, others twice

struct FindingWords {
  std::string_view key;
  std::string_view text;
};
// In the order of Finding.
constexpr FindingWords kFindingWords[] = {{"usable", "usable"},
                                          {"no_parent", "without a parent"},
                                          {"no_tests", "without a change to tests"},
                                          {"no_code", "without a change to code"},
                                          {"too_large", "too large"},
                                          {"no_message", "without a description"},
                                          {"revert", "with a revert"},
                                          {"missing_objects", "missing from this partial clone"},
                                          {"no_environment", "with dependencies that cannot be installed"},
                                          {"red_after", "with tests that fail after the change"},
                                          {"green_before", "with tests that pass before the change"},
                                          {"flaky", "flaky"}};

const FindingWords& words_for(Finding finding) { return kFindingWords[static_cast<std::size_t>(finding)]; }

bool is_broken(Finding finding) {
  return finding == Finding::kRedAfter || finding == Finding::kNoEnvironment;
}

bool is_prose_file(const std::string& path) {
  static const RE2 kName(R"(\.(?:md|rst|adoc)$|(?:^|/)(?:AUTHORS|CHANGE(?:S|LOG)|NEWS|README)(?:\.txt)?$)");
  return RE2::PartialMatch(path, kName);
}

bool has_outcome(const CheckRun& run, const TestResult& test, TestOutcome outcome) {
  const TestResult* found = run.tests ? run.tests->find(test) : nullptr;
  return found != nullptr && found->outcome == outcome;
}

// Failed tests, or where the run named none, all that it did not get to.
checks::TestList turned_tests(const CheckRun& before, const CheckRun& after) {
  if (!after.tests) return {};
  checks::TestList tests = after.tests->with(TestOutcome::kPassed);
  std::erase_if(tests, [&](const TestResult& test) {
    // The name of a Rust doctest has its line, which differs between solutions.
    if (checks::lists_test(after.excused, test) || test.name.find("(line ") != std::string::npos) return true;
    return before.first_failure.empty() ? has_outcome(before, test, TestOutcome::kPassed)
                                        : !has_outcome(before, test, TestOutcome::kFailed);
  });
  if (tests.size() > kMaxTurnedTests) tests.resize(kMaxTurnedTests);
  return tests;
}

class Miner {
 public:
  Miner(const Trees& trees, LocalChecks& local, const MiningRequest& request, std::ostream& progress)
      : trees_(trees), local_(local), request_(request), progress_(progress) {}

  Status search(const Cancellation& cancel) {
    EZ_TRY(agents::make_folders(request_.cache));
    mined.shallow = !agents::read_git_file(trees_.source(), "shallow").empty();
    EZ_ASSIGN(const auto line, line_of(trees_.source(), trees_.head()));
    open_.assign(line.begin(), line.end());
    while (!open_.empty() && mined.tasks.size() < request_.wanted && mined.gave_up.empty() &&
           !cancel.cancelled()) {
      const PastChange change = std::move(open_.front());
      open_.pop_front();
      EZ_TRY(consider(change));
      if (broken_ == kMaxBrokenInARow)
        mined.gave_up = std::to_string(broken_) + " commits in a row failed their own check";
      if (unusable_ == kMaxUnusableInARow)
        mined.gave_up = std::to_string(unusable_) + " commits in a row were unusable";
      if (std::cmp_equal(mined.commits, kMaxCommits))
        mined.gave_up = std::to_string(kMaxCommits) + " commits were read";
    }
    return {};
  }

  Mined mined;

 private:
  void count(Finding finding) {
    ++mined.commits;
    if (finding != Finding::kUsable) ++mined.skipped[finding];
  }

  Status consider(const PastChange& change) {
    if (change.parents.empty()) {
      count(Finding::kNoParent);
      return {};
    }
    EZ_ASSIGN(const auto messages, messages_of(trees_.source(), change));
    if (messages.empty()) return {};  // it only brought its branch up to date
    Result<Finding> found =
        messages.size() > kMaxBranchCommits ? Result<Finding>(Finding::kTooLarge) : examine(change, messages);
    if (!found.ok() && found.error().code() == Code::PayloadTooLarge) found = Finding::kTooLarge;
    if (!found.ok() && found.error().code() == Code::GitFailed && trees_.source().is_partial())
      found = Finding::kMissingObjects;
    if (!found.ok()) return found.error().in("commit " + change.commit.substr(0, 12));
    count(*found);
    if (*found != Finding::kTooLarge) return {};
    EZ_ASSIGN(const auto inner, merged_by(trees_.source(), change));
    open_.insert(open_.begin(), inner.begin(), inner.end());
    if (open_.size() > kMaxCommits) open_.resize(kMaxCommits);
    return {};
  }

  [[nodiscard]] Result<Finding> read_diff(const PastChange& change) const {
    const checks::ProtectedPaths paths({}, request_.verify, "");
    EZ_ASSIGN(const auto changes,
              checks::WorkChanges::read(trees_.scratch(), paths, change.parents[0], change.commit));
    const auto tests = changes.paths([&](const checks::WorkFile& file) {
      return !file.new_mode.empty() && (file.role == checks::FileRole::kTest ||
                                        !file.later_tests_blob.empty() || paths.is_check_script(file.path));
    });
    const auto code = changes.paths([](const checks::WorkFile& file) {
      return file.role == checks::FileRole::kSource && !file.changes_only_tests && !is_prose_file(file.path);
    });
    if (tests.empty()) return Finding::kNoTests;
    if (code.empty()) return Finding::kNoCode;
    return code.size() > kMaxCodeFiles ? Finding::kTooLarge : Finding::kUsable;
  }

  Result<Finding> examine(const PastChange& change, const std::vector<std::string>& messages) {
    EZ_ASSIGN(Finding found, read_diff(change));
    if (found != Finding::kUsable) return found;
    MinedTask task;
    task.commit = change.commit;
    EZ_ASSIGN(task.request, request_of(trees_.source(), change, messages));
    if (task.request.size() < kShortestWord && task.request.find(' ') == std::string::npos)
      return Finding::kNoMessage;
    // One needs the history that agents do not get, and the other repeats a task.
    if (task.request.starts_with("Revert \"") || task.request.starts_with("Reapply \""))
      return Finding::kRevert;
    EZ_ASSIGN(task.trees.before, trees_.snapshot(change.parents[0]));
    EZ_ASSIGN(task.trees.after, trees_.snapshot(change.commit));
    EZ_ASSIGN(found, verdict_on(task));
    broken_ = is_broken(found) ? broken_ + 1 : 0;
    if (!is_broken(found)) working_.insert(task.check.verify);
    unusable_ = found == Finding::kUsable ? 0 : unusable_ + 1;
    progress_ << task.name() << "  " << padded(fitted(printable(task.subject()), 50), 50) << "  ";
    if (found == Finding::kUsable) {
      progress_ << "task " << mined.tasks.size() + 1;
      if (task.check.verify != request_.verify) progress_ << ", checked by " << printable(task.check.verify);
      progress_ << std::endl;
      mined.tasks.push_back(std::move(task));
    } else {
      progress_ << "skipped, " << words_for(found).text << std::endl;
    }
    return found;
  }

  static std::optional<Finding> recall(const std::string& path, HiddenCheck& check) {
    const auto text = agents::read_file(path, kMaxVerdictBytes);
    const auto stored = parse_json(text.ok() ? *text : "");
    if (!stored.ok() || !stored->is_map() || stored->string_or("verify", "").empty()) return std::nullopt;
    const auto* words =
        std::ranges::find(kFindingWords, stored->string_or("finding", ""), &FindingWords::key);
    if (words == std::end(kFindingWords)) return std::nullopt;
    check = HiddenCheck::from_value(*stored);
    return static_cast<Finding>(words - std::begin(kFindingWords));
  }

  // Those that have worked on a later commit come first.
  [[nodiscard]] Result<std::vector<HiddenCheck>> checks_of(const MinedTask& task) const {
    EZ_ASSIGN(const auto ways, trees_.project_at(task.trees.before));
    std::vector<HiddenCheck> all;
    for (const project::Project& project : ways) {
      const bool has_own = request_.detects && !project.check().empty() && !project.only_builds;
      HiddenCheck check;
      check.verify = has_own ? std::string(strip(project.check())) : request_.verify;
      check.environment = jobs::environment_of(project);
      if (std::ranges::count(all, check.verify, &HiddenCheck::verify) == 0) all.push_back(std::move(check));
    }
    std::ranges::stable_partition(all, [&](const HiddenCheck& one) { return working_.contains(one.verify); });
    return all;
  }

  Result<Finding> verdict_on(MinedTask& task) {
    const Value key(Value::List{task.trees.before, task.trees.after, request_.verify, request_.detects,
                                request_.machine});
    const std::string path = request_.cache + "/" + sha256_hex(to_json(key)) + ".json";
    if (const std::optional<Finding> known = recall(path, task.check)) {
      ++mined.reused;
      return *known;
    }
    EZ_ASSIGN(const std::vector<HiddenCheck> candidates, checks_of(task));
    Result<Finding> found = Finding::kRedAfter;
    bool installed = true;
    for (const HiddenCheck& candidate : candidates) {
      if (*found == Finding::kNoEnvironment && candidate.environment == task.check.environment) continue;
      task.check = candidate;
      found = try_out(task);
      if (!found.ok() && found.error().code() == Code::EnvironmentFailed) {
        note_failure(task, found.error().message());
        found = Finding::kNoEnvironment;
        installed = false;
      }
      if (!found.ok()) return found;
      if (!is_broken(*found)) break;
    }
    // Until a check has worked once, its failure may be the machine's.
    if (is_broken(*found) && (!installed || mined.tasks.empty())) return found;
    Value stored = task.check.to_value();
    stored.set("finding", words_for(*found).key);
    EZ_TRY(agents::write_file(path, to_json(stored)));
    return found;
  }

  // At once, so that nobody waits for a search with a check that cannot work.
  void note_failure(const MinedTask& task, std::string_view text) {
    if (!mined.tasks.empty() || !told_failures_.insert(task.check.verify).second) return;
    progress_ << "The check `" << printable(task.check.verify) << "` fails on " << task.name()
              << " (--verify names another):\n"
              << shortened(strip(text), 1'500) << std::endl;
  }

  // Excuses the tests that fail on the commit itself.
  Result<CheckRun> run_after(MinedTask& task) {
    checks::TestList& excused = task.check.excused;
    for (int round = 0;; ++round) {
      EZ_ASSIGN(CheckRun run, local_.run(trees_.scratch(), task.trees.after, task.check));
      if (run.first_failure.empty() || !run.tests || run.tests->broken || round == kRoundsOfOldFailures ||
          run.tests->count(TestOutcome::kFailed) > kMaxOldFailures)
        return run;
      for (const TestResult& test : run.tests->with(TestOutcome::kFailed)) {
        if (!checks::lists_test(excused, test)) excused.push_back(test);
      }
    }
  }

  Result<Finding> try_out(MinedTask& task) {
    HiddenCheck& check = task.check;
    EZ_ASSIGN(CheckRun after, run_after(task));
    after.demand_tests();
    if (!after.passed()) {
      note_failure(task, after.text.empty() ? after.verdict().error().message() : after.text);
      return Finding::kRedAfter;
    }
    check.usual_ms = std::max<std::int64_t>(after.process.duration.count(), 1);
    // This is also how an agent that changes nothing would be judged.
    EZ_ASSIGN(const std::string red, trees_.with_hidden_tests(task.trees, task.trees.before, check.verify));
    EZ_ASSIGN(CheckRun before, local_.run(trees_.scratch(), red, check));
    if (before.passed()) return check.excused.empty() ? Finding::kGreenBefore : Finding::kRedAfter;
    checks::TestList turned = turned_tests(before, after);
    const bool has_names = !turned.empty();
    for (int rounds = check.usual_ms < kQuickCheckMs ? 2 : 1; rounds > 0; --rounds) {
      EZ_ASSIGN(after, local_.run(trees_.scratch(), task.trees.after, check));
      if (!after.passed()) return Finding::kFlaky;
      EZ_ASSIGN(before, local_.run(trees_.scratch(), red, check));
      std::erase_if(turned, [&](const TestResult& test) {
        return !has_outcome(after, test, TestOutcome::kPassed) ||
               has_outcome(before, test, TestOutcome::kPassed);
      });
      if (before.passed() || (has_names && turned.empty())) return Finding::kFlaky;
    }
    check.turned = std::move(turned);
    return Finding::kUsable;
  }

  const Trees& trees_;
  LocalChecks& local_;
  const MiningRequest& request_;
  std::ostream& progress_;
  std::deque<PastChange> open_;
  int broken_ = 0;  // both in a row, of the commits whose check was run
  int unusable_ = 0;
  std::set<std::string> working_;  // both of commands
  std::set<std::string> told_failures_;
};

}  // namespace

std::string Mined::summary() const {
  std::string text = std::to_string(tasks.size()) + " usable of " + std::to_string(commits) +
                     (commits == 1 ? " commit" : " commits");
  if (shallow) text += " in a shallow clone";
  std::string_view separator = "; ";
  for (const auto& [finding, number] : skipped)
    text.append(std::exchange(separator, ", "))
        .append(std::to_string(number) + " ")
        .append(words_for(finding).text);
  return gave_up.empty() ? text : text + "; the search ended after " + gave_up;
}

std::string Mined::advice() const {
  if (shallow && gave_up.empty()) return "`git fetch --unshallow` brings the rest of the history.";
  if (skipped.contains(Finding::kMissingObjects)) return "Use a clone that was made without --filter.";
  if (skipped.contains(Finding::kRedAfter) || skipped.contains(Finding::kNoEnvironment))
    return "--verify names another check, and a committed .ez/environment.yaml says what to install.";
  return "A task needs a commit that changes code and tests, whose tests fail without that code.";
}

Value Mined::view() const {
  Value reasons(Value::Map{});
  for (const auto& [finding, number] : skipped) reasons.set(words_for(finding).key, number);
  Value::List list;
  for (const MinedTask& task : tasks)
    list.emplace_back(
        Value::Map{{"commit", task.commit}, {"prompt", task.request}, {"verify", task.check.verify}});
  return Value::Map{{"commits", commits},
                    {"reused", reused},
                    {"shallow", shallow},
                    {"skipped", std::move(reasons)},
                    {"tasks", std::move(list)}};
}

Result<Mined> mine(const Trees& trees, LocalChecks& local, const MiningRequest& request,
                   const Cancellation& cancel, std::ostream& progress) {
  Miner miner(trees, local, request, progress);
  if (const Status searched = miner.search(cancel); !searched.ok() && !cancel.cancelled())
    return searched.error();
  return std::move(miner.mined);
}

}  // namespace ez::evaluation
