#include "worker/team/candidates.h"

#include <algorithm>
#include <thread>
#include <tuple>

#include "checks/reading/work_changes.h"
#include "checks/run/clean_check.h"
#include "git/workspace/git_clean.h"
#include "sandbox/timed_step.h"
#include "worker/attempt/colleagues.h"

namespace ez::agents::checks {
namespace {

struct Candidate {
  std::string number;
  protocol::WorkItem item;
  protocol::TaskResult result;
  int passed = 0;  // tests of the others
  int failed = 0;

  [[nodiscard]] bool succeeded() const { return result.outcome == protocol::Outcome::kSucceeded; }
  [[nodiscard]] bool is_done() const { return succeeded() || result.outcome == protocol::Outcome::kConflict; }
  [[nodiscard]] bool has_work() const { return is_done() && !result.commit.empty(); }
  [[nodiscard]] auto rank() const {
    return std::tuple(!is_done(), !has_work(), !succeeded(), failed,
                      !result.evidence.bool_or("red_before", false), is_done() ? result.changed_files : 0);
  }
  [[nodiscard]] std::chrono::milliseconds check_time() const {
    const Value* runs = result.evidence.find("runs");
    return std::chrono::milliseconds(runs == nullptr ? 0 : runs->as_list().front().int_or("duration_ms", 0));
  }
};

Status run_tests_of(const AttemptRequest& attempt, const Git& git, const Candidate& tester,
                    std::vector<Candidate>& all) {
  const ProtectedPaths paths = protected_paths_of(tester.item);
  EZ_ASSIGN(const WorkChanges changes,
            WorkChanges::read(git, paths, tester.result.base, tester.result.commit));
  for (Candidate& other : all) {
    if (&other == &tester || !other.has_work()) continue;
    const auto is_test = [](const WorkFile& file) { return file.role == FileRole::kTest; };
    EZ_ASSIGN(const std::string commit, changes.onto(other.result.commit, is_test));
    if (commit == other.result.commit) break;  // it brought no tests
    EZ_ASSIGN(const CheckRun ran, run_clean_check(attempt.job, commit, limited_by(tester.check_time())));
    ++(ran.passed() ? other.passed : other.failed);
    attempt.job.log.note("candidate " + other.number + (ran.passed() ? " passes" : " fails") +
                         " the tests of candidate " + tester.number);
  }
  return {};
}

}  // namespace

void set_aside(const AttemptRequest& attempt, const Git& git, protocol::TaskResult& result) {
  if (result.commit.empty()) return;
  const std::string name = result.branch + std::string(kNotTakenSuffix);
  const Status renamed = rename_branch(git, result, name);
  if (renamed.ok()) result.branch = name;
  attempt.job.log.note(renamed.ok() ? "stays for a day: " + name : renamed.error().to_string());
}

protocol::TaskResult run_candidates(const AttemptRequest& attempt, const protocol::WorkItem& item,
                                    const std::vector<std::string>& types) {
  const auto git = Git::open(item.workspace.repository);
  if (!git.ok()) return failure_of(item, protocol::Outcome::kFailed, git.error());
  std::vector<Candidate> all(types.size());
  std::vector<std::thread> threads;
  for (std::size_t i = 0; i < all.size(); ++i) {
    Candidate& one = all[i];
    one.number = std::to_string(i + 1);
    one.item = item;
    give_to(one.item, types[i]);
    one.item.workspace.branch += "-candidate-" + one.number;
    one.item.env.emplace_back("EZ_CANDIDATE", one.number);
    threads.push_back(
        step_thread("candidate", [&attempt, &one] { one.result = run_colleague(attempt, one.item); }));
  }
  for (std::thread& thread : threads) thread.join();
  for (const Candidate& tester : all) {
    if (!tester.has_work() || !tester.succeeded()) continue;  // tests that are in doubt judge nobody
    if (const Status compared = run_tests_of(attempt, *git, tester, all); !compared.ok()) {
      attempt.job.log.note("the candidates are not compared any further: " + compared.error().to_string());
      break;
    }
  }
  const Candidate& best = *std::min_element(
      all.begin(), all.end(), [](const Candidate& a, const Candidate& b) { return a.rank() < b.rank(); });
  protocol::TaskResult result = best.result;
  result.agent_rests = result.agent_rests && best.item.agent_type == item.agent_type;
  Value::List listed;
  for (Candidate& one : all) {
    if (&one != &best) add_share(result, one.result, "candidates/" + one.number + "/");
    if (&one != &best && best.is_done()) set_aside(attempt, *git, one.result);
    listed.emplace_back(Value::Map{{"agent_type", one.item.agent_type},
                                   {"taken", &one == &best},
                                   {"error", one.succeeded() ? Value() : Value(one.result.error_code)},
                                   {"branch", one.result.branch},
                                   {"others_passed", one.passed},
                                   {"others_failed", one.failed}});
  }
  if (!best.is_done()) return result;
  result.evidence.set("candidates", std::move(listed));
  result.remarks.push_back({"candidate_taken",
                            "candidate " + best.number + " of " + std::to_string(all.size()) + " (" +
                                best.item.agent_type + ") was taken; it passed the tests of " +
                                std::to_string(best.passed) + " of " +
                                std::to_string(best.passed + best.failed) + " others",
                            {}});
  return result;
}

}  // namespace ez::agents::checks
