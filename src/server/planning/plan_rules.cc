#include "planning/plan_rules.h"

#include <algorithm>
#include <set>

#include "config/network_list.h"
#include "orchestration/collaboration/vote.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/environment.h"
#include "orchestration/publishing.h"
#include "project/empty_check.h"

namespace ez::planning {
namespace {

using orchestration::Task;
using orchestration::Workflow;

// No path, and no registry of the plan's choosing.
bool is_public_image(const std::string& image) {
  const std::size_t slash = image.find('/');
  if (slash == std::string::npos) return !image.starts_with('.');
  const std::string first = image.substr(0, slash);
  return !first.empty() && first != "localhost" && first.find_first_of(".:~") == std::string::npos;
}

bool cancels_others(const std::optional<orchestration::Concurrency>& concurrency) {
  return concurrency && concurrency->when_full == orchestration::WhenFull::kCancelOldest;
}

class PlanRules {
 public:
  PlanRules(const Workflow& workflow, const PlanRequest& request) : workflow_(workflow), request_(request) {}

  std::vector<std::string> broken() {
    check_repository();
    check_inputs();
    check_top_level();
    std::size_t count = 0;
    for (const Task& task : workflow_.tasks) {
      if (orchestration::is_publishing_task(workflow_, task.id)) continue;
      ++count;
      place_ = "task " + task.id + ": ";
      check_rights(task);
      check_agents(task);
      if (task.needs_agent() && task.workspace == orchestration::WorkspaceMode::kWrite && !task.verify)
        complain("it changes files and has no `verify`");
      check_script(task.verify, "verify");
    }
    place_.clear();
    if (count > kMaxPlannedTasks)
      complain("the file has more than " + std::to_string(kMaxPlannedTasks) + " tasks");
    // This task has what `follow_up` names, and otherwise repeats the others.
    if (const auto revise = workflow_.find_task(orchestration::revise_task(1, 0)); revise && out_.empty()) {
      place_ = "`follow_up`: ";
      check_agent(workflow_.tasks[*revise].agent);
      check_script(workflow_.tasks[*revise].verify, "verify");
    }
    return std::move(out_);
  }

 private:
  void complain(const std::string& text) { out_.push_back(place_ + text); }
  void forbid(bool used, const std::string& what) {
    if (used) complain("a plan may not have " + what + "; only the person can add that");
  }

  void check_repository() {
    if (!workflow_.repository)
      return complain("the file has no `repository`: the agents have no place to work in");
    const auto repo = std::ranges::find(workflow_.inputs, "repo", &orchestration::Input::name);
    if (workflow_.repository->source() != ez::Template::parse("${{ inputs.repo }}")->source() ||
        repo == workflow_.inputs.end() || repo->type != orchestration::InputType::kGit)
      complain("write `repository: ${{ inputs.repo }}`, with the input `repo: {type: git}`");
  }

  void check_inputs() {
    for (const orchestration::Input& input : workflow_.inputs) {
      forbid(input.type == orchestration::InputType::kGit && input.fallback, "a default repository");
      if (request_.inputs && input.name != "repo" && !input.fallback &&
          std::ranges::count(*request_.inputs, input.name) == 0)
        complain("the run is not given the input " + input.name + ": remove it, or give it a `default`");
    }
    if (!request_.inputs) return;
    for (const std::string& name : *request_.inputs) {
      if (std::ranges::count(workflow_.inputs, name, &orchestration::Input::name) == 0)
        complain("the run is given the input " + name + ", which `inputs` has to declare");
    }
  }

  void check_top_level() {
    forbid(workflow_.namespace_name != "default", "a `namespace`");
    forbid(workflow_.branch.has_value(), "a `branch` to merge into");
    forbid(!workflow_.files.empty(), "`files` of the person's machine");
    forbid(workflow_.retention.has_value(), "a `retention`");
    forbid(!workflow_.goal.is_null(), "a `goal`");
    forbid(cancels_others(workflow_.concurrency), "`cancel_oldest`");
    forbid(workflow_.optimizer && request_.only_these_types, "an `optimizer`");
    forbid(workflow_.publish.find("allow") != nullptr, "`follow_up.allow`");
    forbid(workflow_.publish.find("bots") != nullptr, "`follow_up.bots`");
    forbid(workflow_.publish.string_or("remote", "origin") != "origin", "a `remote`");
    check_script(workflow_.gate, "gate");
    check_environment(workflow_.environment.get());
  }

  void check_rights(const Task& task) {
    if (task.workflow) complain("a plan starts no other workflows");
    if (!task.mcp.is_null()) complain("a plan uses no MCP servers");
    forbid(!task.secrets.empty(), "`secrets`");
    forbid(task.sandbox.network || task.sandbox.shared_ports || !task.sandbox.hosts.empty(),
           "`sandbox.network` (packages are installed by `environment.setup`)");
    forbid(task.approval && !task.approval->role.empty(), "an `approval.role`");
    forbid(task.auction_ms > 0, "an auction");
    forbid(cancels_others(task.concurrency), "`cancel_oldest`");
    check_environment(task.environment.get());
  }

  void check_environment(const Value* given) {
    if (given == nullptr || !environments_.insert(given).second) return;
    const auto environment = orchestration::parse_environment(*given);
    if (!environment.ok()) return complain(std::string(environment.error().message()));
    forbid(!environment->secrets.empty(), "`environment.secrets`");
    forbid(!is_public_image(environment->image), "an `image` from elsewhere than Docker Hub");
    for (const std::string& entry : environment->network) {
      forbid(std::ranges::count(config::ecosystems(), entry, &config::Ecosystem::name) == 0,
             "the host " + entry + " in `environment.network`, which takes ecosystems such as npm");
    }
  }

  void check_script(const std::optional<ez::Template>& script, const std::string& key) {
    if (script && cannot_fail(script->source())) {
      complain("its `" + key +
               "` cannot fail, so it checks nothing: run tests or use the product, and keep their status");
    }
  }

  // "type" or "type/model".
  void check_type(const std::string& choice) {
    const std::string type = choice.substr(0, choice.find('/'));
    if (type.empty() || type == "exec" ||
        std::ranges::count(request_.types, type, &orchestration::AgentType::name) > 0)
      return;
    complain("the agent type " + type + " is not among those that are listed");
  }

  void check_chosen(bool chosen, const std::string& key) {
    if (chosen && (request_.only_these_types || request_.types.empty()))
      complain("name agent types that are listed in `" + key + "`");
  }

  void check_agent(const orchestration::AgentNeed& agent) {
    forbid(!agent.capabilities.empty(), "`agent.capabilities`");
    if (agent.type != orchestration::kAutoType) return check_type(agent.type);
    check_chosen(agent.choices.empty(), "agent.type");
    for (const std::string& choice : agent.choices) check_type(choice);
  }

  void check_agents(const Task& task) {
    if (!task.needs_agent()) return;
    check_agent(task.agent);
    if (task.resolver) check_agent(task.resolver->agent);
    const orchestration::CheckRules rules = orchestration::check_rules_of(task.checks);
    std::vector<std::string> others = rules.candidates;
    if (rules.review) {
      check_chosen(rules.review->agents.empty(), "review.agents");
      others.insert(others.end(), rules.review->agents.begin(), rules.review->agents.end());
    }
    if (!rules.scenarios.empty()) check_chosen(rules.accept_agent.empty(), "accept.agent");
    if (!rules.accept_agent.empty()) others.push_back(rules.accept_agent);
    if (rules.write) {
      check_chosen(rules.write->agent.empty(), "check.agent");
      others.push_back(rules.write->agent);
    }
    for (const std::string& type : others) check_type(type);
    if (task.quorum.is_null()) return;
    for (const std::string& voter : orchestration::vote::quorum_of(task.quorum).agents) check_type(voter);
  }

  const Workflow& workflow_;
  const PlanRequest& request_;
  std::string place_;                    // begins each sentence
  std::set<const Value*> environments_;  // tasks share them
  std::vector<std::string> out_;
};

}  // namespace

std::vector<std::string> broken_plan_rules(const Workflow& workflow, const PlanRequest& request) {
  return PlanRules(workflow, request).broken();
}

}  // namespace ez::planning
