#include "worker/merge/conflict_brief.h"

#include "base/as_text.h"
#include "base/shortened.h"
#include "base/split.h"
#include "checks/reading/check_text.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/merge_problem.h"
#include "protocol/artifact_name.h"
#include "sandbox/files.h"
#include "worker/calls/server_calls.h"
#include "worker/merge/merge_proposal.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxBriefPart = 2'000;
constexpr std::size_t kMaxSubject = 200;

Result<std::string> git_about_paths(const Git& git, std::vector<std::string> arguments,
                                    const std::vector<std::string>& paths) {
  GitCall call;
  call.arguments = std::move(arguments);
  call.arguments.emplace_back("--");
  for (const std::string& path : paths) call.arguments.push_back(":(literal)" + path);
  return git.text(call);
}

Result<std::vector<std::string>> conflicting_paths(const Git& git, const std::string& ours,
                                                   const std::string& theirs) {
  GitCall call;
  call.arguments = {"merge-tree", "--write-tree", "--name-only", "--no-messages", "-z", ours, theirs};
  EZ_ASSIGN(const ProcessOutcome merged, git.run(call));
  std::vector<std::string> paths = split_zero(merged.out);
  if (!paths.empty()) paths.erase(paths.begin());  // the tree
  if (paths.size() > kMaxSettledFiles) paths.resize(kMaxSettledFiles);
  return paths;
}

Status attach_to_conflict(const AttemptRequest& attempt, protocol::TaskResult& result,
                          const std::string& name, const std::string& bytes) {
  const TemporaryFolder folder("conflict");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder for " + name);
  EZ_TRY(write_file(folder.path() + "/part", bytes));
  EZ_ASSIGN(protocol::ArtifactRef stored, attempt.job.artifacts.store(folder.path() + "/part"));
  stored.name = name;
  result.artifacts.push_back(std::move(stored));
  return {};
}

}  // namespace

MergedIntents merged_intents(const AttemptRequest& attempt, const Git& git, const std::string& ours,
                             const std::vector<std::string>& paths) {
  if (attempt.calls() == nullptr) return {};
  // From the common ancestor: with the work itself as the bound, git leaves the first merge out.
  const auto base = git.text({"merge-base", ours, attempt.job.item.merge.commit});
  if (!base.ok()) return {};
  const auto merged = git_about_paths(git,
                                      {"log", "--first-parent", "--max-count=8",
                                       "--format=%(trailers:key=Ez-Run,valueonly,separator=%x2C)%x09"
                                       "%(trailers:key=Ez-Task,valueonly,separator=%x2C)%x09%s",
                                       *base + ".." + ours},
                                      paths);
  if (!merged.ok()) return {};
  std::vector<std::string> tasks;
  std::string others;  // of other runs and of people there is only what their commits say
  for (const std::string& line : split_ended(*merged, '\n')) {
    const std::vector<std::string> parts = split_between(line, '\t');
    if (parts.size() < 3) continue;
    if (parts[0] == attempt.job.item.run) {
      tasks.push_back(parts[1]);
    } else {
      others += shortened(parts[2], kMaxSubject) + "\n";
    }
  }
  const auto fence = static_cast<std::int64_t>(attempt.job.item.fence.value);
  const auto answer = attempt.calls()->call(
      "/v1/work/intents", Value::Map{{"fence", fence}, {"tasks", Value::List(tasks.begin(), tasks.end())}},
      attempt.job.cancel);
  if (!answer.ok()) return {};
  MergedIntents intents{"", answer->bool_or("recorded", false)};
  for (const Value& one : list_at(*answer, "items")) {
    intents.text +=
        checks::quoted_section("Ours: what " + std::string(one.string_or("task", "")) + " was asked for",
                               std::string(one.string_or("text", "")));
  }
  if (!others.empty()) intents.text += checks::quoted_section("Ours: what others have merged", others);
  return intents;
}

Status brief_person(const AttemptRequest& attempt, protocol::TaskResult& result) {
  const protocol::WorkItem& item = attempt.job.item;
  EZ_ASSIGN(const Git git, Git::open(item.workspace.repository));
  EZ_ASSIGN(const std::string base, git.text({"merge-base", result.base, item.merge.commit}));
  const std::array<std::string, 3> commits{base, result.base, item.merge.commit};
  EZ_ASSIGN(const std::vector<std::string> paths, conflicting_paths(git, commits[1], commits[2]));
  std::string brief = shortened(merged_intents(attempt, git, result.base, paths).text, kMaxBriefPart);
  brief += shortened(checks::quoted_section("Theirs: what " + item.task + " was asked for",
                                            item.prompt.empty() ? item.run_command : item.prompt),
                     kMaxBriefPart);
  for (std::size_t side = 1; side < commits.size(); ++side) {
    const std::string name = "conflict/" + std::string(kMergeSides[side]) + ".diff";
    EZ_ASSIGN(const std::string diff, git_about_paths(git, {"diff-tree", "-p", base, commits[side]}, paths));
    EZ_TRY(attach_to_conflict(attempt, result, name, diff + "\n"));
    brief += "\n## " + name + "\n\n" + shortened(as_text(diff), kMaxBriefPart) + "\n";
  }
  std::string proposed =
      paths.empty() ? "Have it done again on what is merged: ez retry " + item.run + " " + item.task + "\n"
                    : "";
  for (const std::string& path : paths) {
    const std::string name = "conflict/proposal/" + path;
    const auto proposal = propose_merge(git, commits, path);
    if (!proposal.ok() || !protocol::artifact_name_problem(name).empty()) {
      proposed += path + ": take one of the sides\n";
      continue;
    }
    EZ_TRY(attach_to_conflict(attempt, result, name, proposal->text));
    proposed += name + (proposal->by_words ? ": merged word by word" : ": both sides, ours first") +
                (proposal->problem.empty() ? "\n" : " (" + proposal->problem + ")\n");
  }
  brief += "\n## Proposal, not checked\n\n" + shortened(proposed, kMaxBriefPart);
  const std::size_t room = protocol::kMaxConflictBytes - brief.size();
  if (result.conflict.size() > room) result.conflict = shortened(result.conflict, room);
  result.conflict += brief;
  return {};
}

}  // namespace ez::agents
