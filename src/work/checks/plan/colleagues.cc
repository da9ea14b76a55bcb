#include "checks/plan/colleagues.h"

#include <algorithm>

#include "base/shortened.h"
#include "config/agent_name.h"
#include "protocol/limits.h"

namespace ez::agents::checks {

protocol::WorkItem side_item(const protocol::WorkItem& item) {
  protocol::WorkItem side = item;
  side.workspace.mode = "read";
  side.verify.clear();
  side.prompt.clear();
  side.run_command.clear();
  side.findings.clear();
  side.instructions = Value::Map{{"none", true}};  // the work that it judges may have changed them
  side.knowledge.clear();
  side.artifacts.clear();
  side.checks = side.output_schema = side.mcp = {};
  side.goal = {};
  if (side.is<protocol::BaselineTask>()) side.task_kind = {};
  return side;
}

void give_to(protocol::WorkItem& item, const std::string& agent) {
  if (agent.empty() || agent == item.agent_type) return;
  const config::AgentName name = config::agent_name(agent);
  if (name.type != item.agent_type) item.max_turns = item.max_tokens = 0;
  item.agent_type = name.type;
  item.agent_model = name.model_field();
}

Status status_of(const protocol::TaskResult& result) {
  if (result.outcome == protocol::Outcome::kSucceeded) return {};
  const CodeInfo* known = find_code(result.error_code);
  return Error(known == nullptr ? Code::Internal : known->code, result.error_message);
}

void set_failure(protocol::TaskResult& result, const Error& error) {
  result.outcome =
      error.code() == Code::TaskCancelled ? protocol::Outcome::kCancelled : protocol::Outcome::kFailed;
  result.error_code = error.name();
  result.error_message = shortened(error.message(), 2'000);
}

void hold_for_person(protocol::TaskResult& result, const Error& why, const std::string& text) {
  set_failure(result, why);
  result.outcome = protocol::Outcome::kConflict;
  result.conflict = shortened(text, protocol::kMaxConflictBytes - 100);
}

void add_share(protocol::TaskResult& result, const protocol::TaskResult& part, const std::string& prefix) {
  result.cost_microusd += part.cost_microusd;
  for (const auto& remark : part.remarks) {
    if (remark.kind == kSubstitutedRemark && std::ranges::count(result.remarks, remark) == 0 &&
        result.remarks.size() < protocol::kMaxRemarks / 2)
      result.remarks.push_back(remark);
  }
  for (protocol::ArtifactRef artifact : part.artifacts) {
    artifact.name = prefix + artifact.name;
    std::erase_if(result.artifacts,
                  [&](const protocol::ArtifactRef& kept) { return kept.name == artifact.name; });
    if (result.artifacts.size() < protocol::kMaxArtifacts &&
        artifact.name.size() <= protocol::kMaxArtifactNameBytes)
      result.artifacts.push_back(std::move(artifact));
  }
}

Status rename_branch(const Git& git, const protocol::TaskResult& of, const std::string& name) {
  EZ_ASSIGN(const FileLock lock, git.lock_branches(std::chrono::minutes(1)));
  EZ_ASSIGN(const std::string where, git.checked_out_at(of.branch, lock));
  if (!where.empty()) return Error(Code::BranchCheckedOut, of.branch + " is checked out at " + where);
  if (!name.empty()) {
    EZ_ASSIGN(const bool made, git.move_branch(name, of.commit, "", "ez: renamed", lock));
    if (!made) return Error(Code::GitFailed, "there is a branch " + name + " already");
  }
  EZ_TRY(git.move_branch(of.branch, "", of.commit, "ez: not needed any more", lock));
  return {};
}

}  // namespace ez::agents::checks
