#include "worker/team/checked_attempt.h"

#include "prompts/prompts.h"
#include "worker/attempt/colleagues.h"
#include "worker/attempt/session.h"
#include "worker/team/candidates.h"
#include "worker/team/race.h"
#include "worker/team/test_writer.h"

namespace ez::agents::checks {
namespace {

// As its branch stands now: the person may have changed it.
protocol::TaskResult approved_test(const protocol::WorkItem& item, const Git& git,
                                   const std::string& branch) {
  protocol::TaskResult test =
      failure_of(item, protocol::Outcome::kFailed,
                 Error(Code::GitFailed, "the branch of the approved test is gone: " + branch));
  const auto commit = git.commit_of("refs/heads/" + branch);
  if (!commit.ok() || commit->empty()) return test;
  test.outcome = protocol::Outcome::kSucceeded;
  test.commit = *commit;
  return test;
}

}  // namespace

protocol::TaskResult execute_checked(const AttemptRequest& attempt, Runner& runner) {
  orchestration::CheckRules rules = orchestration::check_rules_of(attempt.job.item.checks);
  if (!rules.write && !rules.race.empty()) return run_race(attempt, attempt.job.item, rules.race);
  if (!rules.write)
    return rules.candidates.empty() ? execute_in_session(attempt, runner)
                                    : run_candidates(attempt, attempt.job.item, rules.candidates);
  protocol::WorkItem item = attempt.job.item;
  const auto git = Git::open(item.workspace.repository);
  if (!git.ok()) return failure_of(item, protocol::Outcome::kFailed, git.error());
  const bool approved = !rules.test.empty();
  protocol::TaskResult test =
      approved ? approved_test(item, *git, rules.test) : write_test(attempt, *rules.write);
  if (!status_of(test).ok()) return test;

  rules.test = test.commit;
  item.checks = orchestration::check_rules_value(rules);
  item.prompt += "\n\n" + prompts::text("team/test-written");
  protocol::TaskResult result = !rules.race.empty()        ? run_race(attempt, item, rules.race)
                                : rules.candidates.empty() ? run_colleague(attempt, item)
                                                           : run_candidates(attempt, item, rules.candidates);
  add_share(result, test, "test/");
  result.evidence.set(
      "test_writer", approved ? rules.write->agent : std::string(test.evidence.string_or("test_writer", "")));
  result.evidence.set("test_approved", approved);
  // The work's commit has the test. An approved one stays for later attempts.
  if (!approved && !result.commit.empty()) {
    if (const Status gone = rename_branch(*git, test, ""); !gone.ok())
      attempt.job.log.note(gone.error().to_string());
  }
  return result;
}

}  // namespace ez::agents::checks
