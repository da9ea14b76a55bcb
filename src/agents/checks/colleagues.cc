#include "agents/checks/colleagues.h"

#include <algorithm>

#include "agents/checks/check_text.h"
#include "agents/llm/tool_box.h"
#include "protocol/limits.h"

namespace ez::agents::checks {
namespace {

// The family of a model stands for its vendor: "claude" of "claude-opus-5-5".
std::string_view family_of(std::string_view model) {
  const std::string_view name = file_name(model);
  return name.substr(0, name.find_first_of("-0123456789"));
}

std::string_view family_of(const orchestration::AgentType& type) {
  return family_of(type.models.empty() ? type.name : type.models[0]);
}

bool is_not_available(const Status& status) {
  constexpr Code kAbsent[] = {Code::ModelUnknown,        Code::ModelNotFound,    Code::ModelNotAllowed,
                              Code::ModelKeyRefused,     Code::ModelUnavailable, Code::PriceUnknown,
                              Code::GatewayMissing,      Code::SignInMissing,    Code::AgentProgramMissing,
                              Code::ModelRequestRefused, Code::AgentLimitReached};
  return !status.ok() &&
         std::find(std::begin(kAbsent), std::end(kAbsent), status.error().code()) != std::end(kAbsent);
}

}  // namespace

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
  return side;
}

void give_to(protocol::WorkItem& item, const std::string& type) {
  if (type.empty() || type == item.agent_type) return;
  item.agent_type = type;
  item.agent_model.clear();
  item.max_turns = item.max_tokens = 0;
}

std::vector<std::string> others_than(const Colleagues& colleagues, const protocol::WorkItem& author) {
  const orchestration::AgentType* own = colleagues.types.find(author.agent_type);
  const std::string_view family =
      own != nullptr && author.agent_model.empty() ? family_of(*own) : family_of(author.agent_model);
  std::vector<std::pair<int, std::string>> ranked;
  for (const orchestration::AgentType& type : colleagues.types.types) {
    const bool served = std::count(colleagues.served.begin(), colleagues.served.end(), type.name) > 0;
    const bool foreign = family_of(type) != family;
    if (&type == own) {
      ranked.emplace_back(3, type.name);
    } else if (served) {
      ranked.emplace_back(foreign ? 0 : 2, type.name);
    } else if (foreign && type.runner == "llm") {
      ranked.emplace_back(1, type.name);
    }
  }
  std::sort(ranked.begin(), ranked.end());
  std::vector<std::string> names;
  for (auto& [rank, name] : ranked) names.push_back(std::move(name));
  return names;
}

protocol::TaskResult run_colleague(Attempt& attempt, const protocol::WorkItem& item,
                                   const std::string& commit) {
  const Colleagues* colleagues = attempt.ports().colleagues;
  Attempt inner(attempt.ports(), item, attempt.log(), attempt.cancel(), attempt.began());
  inner.look_at(commit);
  const auto body = colleagues != nullptr ? colleagues->bodies(item)
                                          : Error(Code::AgentTypeUnknown, "this worker has no other agents");
  return body.ok() ? inner.execute(**body) : failure_of(item, protocol::Outcome::kFailed, body.error());
}

protocol::TaskResult ask_colleague(Attempt& attempt, const std::string& type, protocol::WorkItem& item,
                                   const std::string& commit) {
  std::vector<std::string> types;
  if (type.empty() && attempt.ports().colleagues != nullptr)
    types = others_than(*attempt.ports().colleagues, attempt.item());
  if (types.empty()) types.push_back(type);
  item.secrets.clear();
  const protocol::WorkItem asked = item;
  protocol::TaskResult result;
  for (const std::string& each : types) {
    item = asked;
    give_to(item, each);
    result = run_colleague(attempt, item, commit);
    if (!is_not_available(status_of(result))) break;
  }
  result.agent_rests = result.agent_rests && item.agent_type == asked.agent_type;
  return result;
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
