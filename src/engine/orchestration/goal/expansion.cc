#include "orchestration/goal/expansion.h"

#include <algorithm>
#include <numeric>

#include "config/text.h"
#include "orchestration/dag.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/check_sequence.h"
#include "orchestration/goal/design.h"
#include "orchestration/goal/starter.h"
#include "orchestration/goal/test_writers.h"
#include "orchestration/goal/waves.h"

namespace ez::orchestration::goals {
namespace {

// A worker that knows goals does not run it.
constexpr std::string_view kWorkerTooOld = "echo 'goals need `ez agent` of this version'; exit 1";

Template literal(std::string_view text) { return *Template::parse(Template::escape(text)); }

std::string literal_word(const std::string& script) {
  std::string word;
  append_shell_word(word, script);
  return Template::escape(word);
}

class Expansion {
 public:
  Expansion(const Workflow& registered, const Goal& goal)
      : registered_(registered), model_(registered.tasks[0]), goal_(goal) {}

  [[nodiscard]] Task task_of(Index index) const {
    const Step& step = goal_.steps[index];
    Task task;
    task.id = step.id;
    task.name = step.title.empty() ? step.id : step.title;
    task.on_failure = OnFailure::kContinue;
    task.texts = model_.texts;
    if (step.role == Role::kDispute) task.dependencies = needs_of(goal_, step);
    if (step.role == Role::kApprove || (step.role == Role::kDispute && step.agent.empty())) {
      task.approval = Approval{"", literal(step.prompt)};
      return task;
    }
    task.workspace = step.role == Role::kWork || step.role == Role::kTests || step.role == Role::kRecord ||
                             step.role == Role::kSync
                         ? WorkspaceMode::kWrite
                         : WorkspaceMode::kRead;
    task.env = model_.env;
    task.secrets = model_.secrets;
    task.sandbox = model_.sandbox;
    task.environment = model_.environment;
    task.timeout = model_.timeout;
    task.retry = model_.retry;
    task.retry.lost = WhenLost::kRetry;
    if (step.role != Role::kWork && step.role != Role::kCheck)
      task.retry.max_attempts = std::min(task.retry.max_attempts, Retry().max_attempts);
    task.priority =
        step.role == Role::kWork || step.role == Role::kCheck ? model_.priority : Priority::kCritical;
    if (relays_test(step)) task.priority = Priority::kCritical;
    if (step.agent.empty()) {
      task.run = literal(step.role == Role::kWork ? step.run : kWorkerTooOld);
      task.knowledge = "off";
      copy_agent_network(model_.conversation, task.conversation);
    } else {
      add_agent(task, index);
    }
    if (step.role == Role::kTests || relays_test(step)) task.dependencies = needs_of(goal_, step);
    if (step.role == Role::kWork) add_checks(task, step);
    if (step.role == Role::kSync) {
      task.verify = literal("true");  // an agent needs one; the merge adds the requirements
      task.resolver = sync_resolver();
    }
    return task;
  }

  // They follow the last step, which is over.
  void add_publishing(std::vector<Task>& tasks) const {
    const auto shift = static_cast<std::uint32_t>(tasks.size()) - 1;
    for (std::size_t i = 1; i < registered_.tasks.size(); ++i) {
      Task& task = tasks.emplace_back(registered_.tasks[i]);
      std::erase(task.dependencies, 0U);
      for (std::uint32_t& dependency : task.dependencies) dependency += shift;
      if (!task.prompt || task.verify) continue;
      task.verify = literal("true");  // the gate has the requirements
      CheckRules rules;
      rules.review = check_rules_of(model_.checks).review;
      if (rules.review && rules.review->probes) task.checks = check_rules_value(rules);
    }
  }

 private:
  [[nodiscard]] AgentNeed need_of(const std::string& agent) const {
    const std::size_t slash = agent.find('/');
    AgentNeed need = model_.agent;
    if (agent.substr(0, slash) != need.type) need.choices.clear();
    need.type = agent.substr(0, slash);
    need.model = slash == std::string::npos ? "" : agent.substr(slash + 1);
    return need;
  }

  [[nodiscard]] std::shared_ptr<const Resolver> sync_resolver() const {
    const std::string worker = other_agent(goal_, kAutoType);
    const std::string& agent = worker == kAutoType ? goal_.planner : worker;
    if (model_.resolver || agent == kAutoType) return model_.resolver;
    const auto resolver = std::make_shared<Resolver>();
    resolver->agent = need_of(agent);
    resolver->agent.capabilities.clear();
    return resolver;
  }

  void add_agent(Task& task, Index index) const {
    const Step& step = goal_.steps[index];
    task.agent = need_of(step.agent);
    task.automatic = task.agent.type == kAutoType;
    task.worth_microusd = model_.worth_microusd;
    task.mcp = model_.mcp;
    task.instructions = model_.instructions;
    task.knowledge = model_.knowledge;
    task.budget_microusd = model_.budget_microusd;
    if (step.budget_microusd > 0)
      task.budget_microusd = std::min(step.budget_microusd, model_.budget_microusd.value_or(INT64_MAX));
    task.prompt = literal(step.role == Role::kWork ? step.prompt : step.title);  // briefs.h adds the rest
    task.conversation = model_.conversation;
    task.conversation.set("questions", step.questions);
    const Wish* wish = step.role == Role::kPlan ? goal_.wish_of(index) : nullptr;
    if (wish != nullptr && wish->agreed) task.conversation.set("wait_ms", 1);  // each default holds at once
  }

  void add_checks(Task& task, const Step& step) const {
    task.dependencies = needs_of(goal_, step);
    if (step.drafting || writes_starter(step)) {
      task.verify = literal(step.drafting ? "false" : step.verify);
      return;
    }
    std::vector<NamedCheck> checks;
    if (!step.verify.empty()) checks.push_back({"the task's own check", literal_word(step.verify)});
    for (std::size_t i = 0; i < step.checks.size(); ++i) {
      if (!goal_.steps[step.checks[i]].run.empty()) continue;
      checks.push_back({"the check of requirement " + goal_.requirements[step.requirements[i]].id,
                        "${{ tasks['" + goal_.steps[step.checks[i]].id + "'].output.script }}"});
      if (const std::string& corrected = goal_.steps[step.checks[i]].verify; !corrected.empty())
        checks.back().word = literal_word(corrected);
    }
    // Otherwise only the merge would run it, and would have to find out whose routes fail.
    if (const std::string access(goal_.design.starter.string_or("access_test", ""));
        !access.empty() && is_of_wave(step))
      checks.push_back({"the access test", literal_word(access)});
    CheckRules rules = check_rules_of(model_.checks);
    rules.scenarios = scenarios_of(goal_, step.checks);
    const std::string scripts = std::string(step.skeleton ? kSkeletonCheck : "") + check_sequence(checks);
    const auto verify =
        Template::parse(rules.scenarios.empty() ? scripts : with_replay(scripts, rules.scenarios));
    task.verify = verify.ok() ? *verify : literal("false");
    if (!rules.scenarios.empty() && rules.accept_agent.empty()) {
      const std::string other = other_agent(goal_, step.agent);
      if (other != kAutoType) rules.accept_agent = other.substr(0, other.find('/'));
    }
    // First, so that the workflow's own patterns can free them.
    rules.patterns.insert(rules.patterns.begin(), {"accept*.sh", "smoke*.sh", "e2e*.sh"});
    if (goal_.design.accounts) rules.patterns.insert(rules.patterns.begin(), "!/tests/access/added/");
    if (step.review) {
      // The plan asks for another agent's approval, without which the work must not land.
      if (!rules.review) rules.review.emplace();
      rules.review->probes = false;
    }
    // A script could not answer, and a job is judged after its merge.
    if ((!task.prompt || step.is_job) && rules.review && rules.review->probes) rules.review.reset();
    if (step.candidates > 1) rules.candidates.assign(static_cast<std::size_t>(step.candidates), "");
    task.checks = check_rules_value(rules);  // also for a script, which is as untrusted as an agent
    task.overlap = model_.overlap;
    task.resolver = model_.resolver;
    if (task.resolver || !task.prompt || task.automatic) return;
    const auto resolver = std::make_shared<Resolver>();
    resolver->agent = task.agent;
    resolver->agent.capabilities.clear();
    task.resolver = resolver;
  }

  const Workflow& registered_;
  const Task& model_;
  const Goal& goal_;
};

}  // namespace

Result<Workflow> expand(const Workflow& registered, const Goal& goal) {
  const Expansion expansion(registered, goal);
  Workflow workflow = registered;
  workflow.tasks.clear();
  workflow.tasks.reserve(goal.steps.size());
  for (Index i = 0; i < goal.steps.size(); ++i) workflow.tasks.push_back(expansion.task_of(i));
  if (goal.published) {
    expansion.add_publishing(workflow.tasks);
  } else {
    workflow.publish = {};
  }
  // The checks of the requirements that hold are added for each merge (engine/goal_items.h).
  if (!workflow.gate) workflow.gate = literal("");
  workflow.rolls_back = false;
  workflow.by_id.resize(workflow.tasks.size());
  std::iota(workflow.by_id.begin(), workflow.by_id.end(), 0U);
  std::ranges::sort(workflow.by_id, {},
                    [&](std::uint32_t i) -> const std::string& { return workflow.tasks[i].id; });
  const auto is_named = [](const Task& task) { return config::is_name(task.id); };
  if (!std::ranges::all_of(workflow.tasks, is_named) ||
      topological_order(workflow.tasks).size() != workflow.tasks.size())
    return Error(Code::SnapshotDamaged, "the tasks of a goal have a cycle or a wrong id");
  link_tasks(workflow.tasks);
  return workflow;
}

}  // namespace ez::orchestration::goals
