#include "worker/attempt/judges.h"

#include "checks/reading/check_text.h"
#include "prompts/prompts.h"
#include "runners/instructions/steering_files.h"

namespace ez::agents {

Result<std::string> commit_for_judge(const AttemptRequest& attempt, const std::string& base,
                                     const std::string& commit, protocol::WorkItem& judge) {
  if (base.empty() || commit.empty()) return commit;
  std::vector<std::string> reads;
  for (const orchestration::AgentType& type : attempt.agents.types.types)
    reads.insert(reads.end(), type.cli.reads.begin(), type.cli.reads.end());
  EZ_ASSIGN(const Git git, Git::open(judge.workspace.repository));
  EZ_ASSIGN(const JudgedTree tree, with_steering_of(git, base, commit, std::move(reads)));
  if (!tree.restored.empty())
    judge.prompt += checks::quoted_section(prompts::text("team/steering-files"), name_list(tree.restored));
  return tree.commit;
}

}  // namespace ez::agents
