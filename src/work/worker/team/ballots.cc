#include "worker/team/ballots.h"

#include "checks/reading/check_text.h"
#include "checks/reading/work_changes.h"
#include "checks/run/clean_check.h"
#include "runners/llm/transcript.h"

namespace ez::agents {
namespace {

namespace vote = orchestration::vote;
constexpr std::size_t kMaxComparedTests = 256 * 1024;

vote::Conduct conduct_before_count(const Voter& voter) {
  const std::string& code = voter.result.error_code;
  if (voter.stalled || code == "AGENT_SILENT" || code == "AGENT_STUCK") return vote::Conduct::kStalled;
  if (code == "VERIFY_FAILED" || code == "CHECK_REFUSED") return vote::Conduct::kLied;
  return voter.result.outcome == protocol::Outcome::kSucceeded ? vote::Conduct::kVoted
                                                               : vote::Conduct::kFailed;
}

// Its changes and artifacts are a part of it: a right output must not carry wrong files along. Null: it gave
// none.
Result<Value> answer_of_voter(const Voter& voter, vote::By by, const std::vector<std::string>& keys) {
  const protocol::TaskResult& result = voter.result;
  const Value output = compared_part(result.output, keys);
  if (by == vote::By::kJudge) return output;
  Value artifacts;
  for (const protocol::ArtifactRef& artifact : made_artifacts(voter.item, result))
    artifacts.set(artifact.name, artifact.sha256);
  if (output.is_null() &&
      (!keys.empty() || (result.output_blob.empty() && result.commit.empty() && artifacts.is_null())))
    return Value();
  std::string tree;
  if (!result.commit.empty()) {
    EZ_ASSIGN(const Git git, Git::open(voter.item.workspace.repository));
    EZ_ASSIGN(tree, git.text({"diff-tree", "-r", "--no-renames", result.base, result.commit}));
  }
  return Value(Value::List{output, result.output_blob, tree, artifacts});
}

Status compare_answers(const std::vector<Voter>& voters, vote::By by, const std::vector<std::string>& keys,
                       std::vector<vote::Ballot>& ballots) {
  Value::List answers(voters.size());
  for (std::size_t i = 0; i < voters.size(); ++i) {
    if (ballots[i].conduct != vote::Conduct::kVoted) continue;
    EZ_ASSIGN(answers[i], answer_of_voter(voters[i], by, keys));
    if (answers[i].is_null()) ballots[i].conduct = vote::Conduct::kFailed;
    if (answers[i].is_null() || keys.empty()) continue;
    for (const auto& [key, value] : voters[i].result.output.as_map()) {
      if (value.is_string() && std::count(keys.begin(), keys.end(), key) == 0)
        ballots[i].wording += value.as_string();
    }
  }
  for (std::size_t i = 0; i < voters.size(); ++i) {
    for (std::size_t j = 0; j < voters.size(); ++j) ballots[i].supports[j] = answers[i] == answers[j];
  }
  return {};
}

// A voter stands behind all work that passes the check with its tests; one who changed nothing, behind just
// that.
Status try_others_work(const AttemptRequest& attempt, const Voter& tester, const std::vector<Voter>& voters,
                       vote::Ballot& ballot) {
  if (tester.result.commit.empty()) {
    for (std::size_t i = 0; i < voters.size(); ++i) ballot.supports[i] = voters[i].result.commit.empty();
    return {};
  }
  EZ_ASSIGN(const Git git, Git::open(tester.item.workspace.repository));
  const checks::ProtectedPaths paths = checks::protected_paths_of(tester.item);
  EZ_ASSIGN(const auto changes,
            checks::WorkChanges::read(git, paths, tester.result.base, tester.result.commit));
  const auto is_test = [](const checks::WorkFile& file) { return file.role == checks::FileRole::kTest; };
  if (!changes.paths(is_test).empty()) {
    EZ_ASSIGN(const std::string tests, changes.diff(is_test, kMaxComparedTests));
    for (const std::string_view line : checks::lines_of(tests)) {
      if (line.starts_with('+') && !line.starts_with("+++")) ballot.wording += line;
    }
  }
  // Tests that never end use up their own share of the time, and no more.
  checks::CheckOptions options;
  options.reuse = checks::Reuse::kAny;
  if (const auto left = attempt.job.time_left()) options.timeout = *left / (2 * std::ssize(voters));
  for (std::size_t i = 0; i < voters.size(); ++i) {
    const std::string& work = voters[i].result.commit;
    if (work.empty() || conduct_before_count(voters[i]) != vote::Conduct::kVoted) continue;
    ballot.supports[i] = true;
    if (&voters[i] == &tester) continue;
    EZ_ASSIGN(const std::string with_tests, changes.onto(work, is_test));
    if (with_tests == work) continue;
    const auto ran = checks::run_clean_check(attempt.job, with_tests, options);
    if (!ran.ok() && ran.error().code() != Code::EnvironmentFailed) return ran.error();
    ballot.supports[i] = ran.ok() && ran->passed();
  }
  return {};
}

}  // namespace

std::vector<protocol::ArtifactRef> made_artifacts(const protocol::WorkItem& item,
                                                  const protocol::TaskResult& result) {
  std::vector<protocol::ArtifactRef> made = result.artifacts;
  if (item.prompt.empty()) return made;
  // The transcript comes last, under another name when the task has taken its own.
  const auto transcript = std::find_if(made.rbegin(), made.rend(), [](const protocol::ArtifactRef& each) {
    return each.name == kTranscriptName || each.name == "ez-" + std::string(kTranscriptName);
  });
  if (transcript != made.rend()) made.erase(transcript.base() - 1, made.end());
  return made;
}

Value compared_part(const Value& output, const std::vector<std::string>& keys) {
  if (keys.empty()) return output;
  Value part;
  for (const std::string& key : keys) {
    const Value* member = output.find(key);
    if (member == nullptr) return {};
    part.set(key, *member);
  }
  return part;
}

Result<std::vector<vote::Ballot>> ballots_of(const AttemptRequest& attempt, const vote::Quorum& quorum,
                                             const std::vector<Voter>& voters) {
  std::vector<vote::Ballot> ballots;
  for (const Voter& voter : voters) {
    vote::Ballot& ballot = ballots.emplace_back();
    ballot.agent =
        voter.item.agent_type + (voter.item.agent_model.empty() ? "" : "/" + voter.item.agent_model);
    ballot.arrival = voter.arrival;
    ballot.conduct = conduct_before_count(voter);
    if (quorum.by == vote::By::kVerify && ballot.conduct == vote::Conduct::kVoted)
      EZ_TRY(try_others_work(attempt, voter, voters, ballot));
  }
  if (quorum.by == vote::By::kOutput) EZ_TRY(compare_answers(voters, quorum.by, quorum.compare, ballots));
  if (quorum.by == vote::By::kJudge) EZ_TRY(compare_answers(voters, quorum.by, {"approved"}, ballots));
  return ballots;
}

}  // namespace ez::agents
