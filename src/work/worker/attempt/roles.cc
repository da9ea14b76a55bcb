#include "worker/attempt/roles.h"

#include <algorithm>

#include "base/display_text.h"
#include "base/shortened.h"
#include "checks/plan/colleagues.h"
#include "config/cost_role.h"
#include "orchestration/agent_types/roles.h"
#include "orchestration/each_job.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/review_job.h"
#include "runners/programs/agent_model.h"
#include "runners/programs/cli_runner.h"
#include "runners/programs/usage_check.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

using orchestration::NamedReviewer;

// The models that an agent type can reach in a job.
class AccountModels {
 public:
  AccountModels(const Job& job, const Agents& agents, const orchestration::AgentType& type)
      : job_(job), web_(type.runner == "llm" || asks_gateway(type.cli) ? agents.web : nullptr), type_(type) {}

  // For a task that names none. Empty: it is not known.
  [[nodiscard]] std::string usual() const {
    for (const std::string& model : usual_models(job_, type_)) {
      if (web_ == nullptr || !provider_of(model).empty()) return model;
    }
    return "";
  }

  // The code goes to no other provider than the person has chosen. Of a sign-in, only a call can tell.
  [[nodiscard]] bool may_replace(const std::string& own, const std::string& other) const {
    if (web_ == nullptr || own == other) return true;
    const std::string provider = provider_of(other);
    return !provider.empty() && provider == provider_of(own);
  }

  [[nodiscard]] bool lacks_effort(const config::AgentName& agent) const {
    const auto route =
        web_ == nullptr ? std::nullopt : ask_route(*web_, job_.item, agent.model, agent.effort, job_.cancel);
    return route && route->effort.empty();
  }

 private:
  [[nodiscard]] std::string provider_of(const std::string& model) const {
    const auto route = ask_route(*web_, job_.item, model, "", job_.cancel);
    return route ? route->provider : "";
  }

  const Job& job_;
  http::Web* const web_;
  const orchestration::AgentType& type_;
};

NamedReviewer named_reviewer(const protocol::WorkItem& task) {
  const auto review = orchestration::check_rules_of(task.checks).review;
  const auto says_unnamed = [](const auto& one) { return one.first == orchestration::kUnnamedReviewer; };
  if (!review || review->agents.empty() || std::ranges::any_of(task.env, says_unnamed))
    return NamedReviewer::kNothing;
  const config::AgentName name = task.is<protocol::ReviewTask>()
                                     ? config::agent_name(task.agent_type, task.agent_model)
                                     : config::agent_name(review->agents.front());
  return name.model.empty() ? NamedReviewer::kType : NamedReviewer::kModel;
}

std::vector<config::AgentName> possible_reviewers(const AttemptRequest& attempt,
                                                  const protocol::WorkItem& item) {
  const protocol::WorkItem& task = attempt.job.item;
  config::AgentName agent = config::agent_name(item.agent_type, item.agent_model);
  const orchestration::AgentType* type = attempt.agents.types.find(agent.type);
  if (type == nullptr) return {agent};
  const NamedReviewer named = named_reviewer(task);
  if (named == NamedReviewer::kType && !task.is<protocol::ReviewTask>())  // not the author's
    agent.effort =
        config::agent_name(orchestration::check_rules_of(task.checks).review->agents.front()).effort;
  const AccountModels account(attempt.job, attempt.agents, *type);
  const std::string given = agent.model;
  if (given.empty()) agent.model = account.usual();
  std::vector<config::AgentName> all = orchestration::reviewers_for(attempt.agents.types, agent, named);
  std::erase_if(all,
                [&](const config::AgentName& one) { return !account.may_replace(agent.model, one.model); });
  for (config::AgentName& one : all) {
    if (one.effort != agent.effort && account.lacks_effort(one))
      one.effort.clear();  // nobody has asked for it
  }
  agent.model = all.back().model = given;                       // without one, a subscription's plan decides
  if (all.back().effort != agent.effort) all.push_back(agent);  // a company's gateway may refuse an effort
  return all;
}

bool could_not_begin(const checks::ReviewerAnswer& answer) {
  constexpr Code kRefusals[] = {Code::ModelUnknown, Code::ModelNotFound, Code::ModelNotAllowed,
                                Code::ModelKeyRefused, Code::ModelRequestRefused};
  const Status ended = checks::status_of(answer.result);
  return !ended.ok() && answer.cost_microusd == 0 && std::ranges::count(kRefusals, ended.error().code()) > 0;
}

// Empty: it is not known.
struct ItemModels {
  std::string first, batches;
};

ItemModels item_models(const Job& job, const Agents& agents) {
  const config::AgentName agent = config::agent_name(job.item.agent_type, job.item.agent_model);
  const orchestration::AgentType* type = agents.types.find(agent.type);
  if (type == nullptr || !job.item.inputs.bool_or(orchestration::each::kPricedInput, false)) return {};
  const AccountModels account(job, agents, *type);
  const std::string own = agent.model.empty() ? account.usual() : agent.model;
  for (const std::string& model : orchestration::batch_models(*type, own)) {
    if (account.may_replace(own, model)) return {own, model};
  }
  return {own, own};
}

protocol::WorkItem item_on_model(protocol::WorkItem item, const std::string& model) {
  config::AgentName agent = config::agent_name(item.agent_type, item.agent_model);
  agent.model = model;
  item.agent_model = agent.model_field();
  return item;
}

}  // namespace

void name_batch_models(const Job& job, const Agents& agents, protocol::TaskResult& result) {
  if (list_command_of(job.item).empty() || job.item.task != orchestration::each::kFirst ||
      result.outcome != protocol::Outcome::kSucceeded)
    return;
  const auto [first, batches] = item_models(job, agents);
  if (first.empty()) return;
  result.output.set("models",
                    "The other agents use " + batches +
                        (first == batches ? " too." : ", and what they leave returns to " + first + "."));
}

void mark_role(const AttemptRequest& attempt, std::string_view role, protocol::WorkItem& item) {
  // A server that knows no routes would refuse the marked key.
  if (attempt.agents.web != nullptr && ask_route(*attempt.agents.web, item, "", "", attempt.job.cancel))
    item.model_gateway.key = config::with_role(item.model_gateway.key, role);
}

std::optional<protocol::WorkItem> with_middle_author(const Job& job, const Agents& agents) {
  const protocol::WorkItem& item = job.item;
  if (item.kind == protocol::WorkKind::kExecute && is_batch_of_items(item) &&
      item.task.starts_with(orchestration::each::batch_task(1))) {
    if (const ItemModels models = item_models(job, agents); models.batches != models.first)
      return item_on_model(item, models.batches);
  }
  if (!agents.types.middle_authors || item.kind != protocol::WorkKind::kExecute ||
      item.workspace.mode != "write" || (item.goal && item.goal->role != protocol::GoalRole::kWork))
    return std::nullopt;
  const config::AgentName agent = config::agent_name(item.agent_type, item.agent_model);
  const orchestration::AgentType* type = agents.types.find(agent.type);
  if (type == nullptr || !agent.model.empty()) return std::nullopt;
  const AccountModels account(job, agents, *type);
  const std::string own = account.usual();
  for (const std::string& model : orchestration::middle_models(*type, own)) {
    if (account.may_replace(own, model)) return item_on_model(item, model);
  }
  job.log.note("`authors: middle` does not apply: " + agent.type + " has no middle model here");
  return std::nullopt;
}

checks::ReviewerAnswer ReviewerChoice::operator()(checks::ReviewerCall& call) {
  if (reviewers_.empty()) reviewers_ = possible_reviewers(attempt_, call.item);
  mark_role(attempt_, config::kReviewerRole, call.item);
  for (std::string refusal;; reviewers_.erase(reviewers_.begin())) {
    const std::string name = reviewers_.front().text();
    call.item.agent_model.clear();
    checks::give_to(call.item, name);
    checks::ReviewerAnswer answer = ask_(call);
    if (reviewers_.size() == 1 || !could_not_begin(answer)) {
      if (!refusal.empty())
        answer.result.remarks.push_back(
            {checks::kSubstitutedRemark,
             shortened("the reviewer was " + name + ", because " + refusal, protocol::kMaxRemarkBytes - 200),
             {}});
      return answer;
    }
    const std::string failure = name + " failed: " + printable(answer.result.error_message);
    attempt_.job.log.note("the reviewer " + failure);
    if (refusal.empty()) refusal = failure;
  }
}

}  // namespace ez::agents
