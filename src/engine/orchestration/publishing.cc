#include "orchestration/publishing.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "orchestration/dag.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/parse.h"
#include "orchestration/review_job.h"
#include "prompts/prompts.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxFinalChecks = 20;
constexpr std::size_t kMaxRevisingAgents = 8;

bool uses_item(const Template& text) {
  return std::ranges::any_of(text.expressions(), [](const Expression& expression) {
    return std::ranges::count(expression.variables(), "item") +
               std::ranges::count(expression.variables(), "index") >
           0;
  });
}

bool has_repeatable_check(const Task& task) {
  return task.verify && !uses_item(*task.verify) &&
         std::ranges::none_of(task.env, [](const auto& variable) { return uses_item(variable.second); });
}

// A task without work, in the surroundings of another one.
Task task_like(const Task& model) {
  Task task;
  task.workspace = WorkspaceMode::kWrite;
  task.env = model.env;
  std::erase_if(task.env, [](const auto& variable) { return uses_item(variable.second); });
  task.secrets = model.secrets;
  task.sandbox = model.sandbox;
  task.environment = model.environment;
  return task;
}

void copy_agent_rules(const Task& from, Task& to) {
  to.instructions = from.instructions;
  to.conversation = from.conversation;
  to.knowledge = from.knowledge;
}

// A job has its registries for the person's own text, and reviewers are other people.
void keep_only_named_hosts(Value& conversation) {
  std::vector<std::string> hosts = agent_network_of(conversation);
  if (hosts.empty()) return;
  std::erase(hosts, kRegistries);
  conversation.set("network", Value::List(hosts.begin(), hosts.end()));
  conversation.set("ask_for_hosts", false);
}

CheckRules protection_of(const Task& author) {
  const CheckRules theirs = check_rules_of(author.checks);
  CheckRules rules;
  rules.protect = theirs.protect;
  rules.patterns = theirs.patterns;
  return rules;
}

bool has_rules_besides_probes(const Task& author) {
  return author.checks.find("probes") != nullptr ? author.checks.as_map().size() > 1
                                                 : !author.checks.is_null();
}

bool same_surroundings(const Task& one, const Task& other) {
  return to_canonical(task_like(one)) == to_canonical(task_like(other));
}

// A subshell that fails does not end every shell by itself, and `|| exit` would turn -e off inside it.
std::string check_as_step(const Task& task) { return "(\n" + task.verify->source() + "\n)\ntest $? = 0\n"; }

class PublishingTasks {
 public:
  PublishingTasks(Workflow& workflow, const FollowUp& follow_up)
      : workflow_(workflow), follow_up_(follow_up) {
    for (const Task& task : workflow.tasks)
      superseded_.insert(task.supersedes.begin(), task.supersedes.end());
    for (std::uint32_t i = 0; i < workflow.tasks.size(); ++i) {
      const Task& task = workflow.tasks[i];
      if (task.compensates) continue;
      last_.push_back(i);
      if (task.workspace == WorkspaceMode::kWrite) note_writer(task);
    }
  }

  void add() {
    add_stage(final_checks());
    add_stage({waiting(std::string(kOpenTask), "Open the pull request")});
    if (authors_.empty() || follow_up_.tries == 0) return;
    for (std::uint32_t round = 1;; ++round) {
      Task review = waiting(review_task(round), "Wait for review and CI");
      review.when = round == 1 ? *Expression::parse(output_has(std::string(kOpenTask), "requests"))
                               : *Expression::parse(output_has(review_task(round - 1), "work"));
      add_stage({review});
      if (round > follow_up_.tries) return;
      add_stage({update(round)});
      std::vector<Task> revisions;
      for (std::size_t author = 0; author < authors_.size(); ++author)
        revisions.push_back(revise(round, author));
      add_stage(std::move(revisions));
    }
  }

 private:
  static std::string output_of(const std::string& id) { return "tasks['" + id + "'].output"; }
  static std::string output_has(const std::string& id, const std::string& key) {
    return output_of(id) + " != null && '" + key + "' in " + output_of(id);
  }

  static Task waiting(const std::string& id, std::string name) {
    Task task;
    task.id = task.wait.emplace().signal = id;
    task.name = std::move(name);
    return task;
  }

  void note_writer(const Task& task) {
    const auto& names = task.repositories.empty() ? workflow_.repositories : task.repositories;
    repositories_.insert(names.begin(), names.end());
    const auto same_check = [&](const Task& known) { return covers_check(known, task); };
    all_checked_ = all_checked_ && has_repeatable_check(task) && !superseded_.contains(task.id);
    if (has_repeatable_check(task) && !superseded_.contains(task.id) && checks_.size() < kMaxFinalChecks &&
        std::ranges::none_of(checks_, same_check))
      checks_.push_back(task);
    if (!task.prompt && !follow_up_.agent) return;
    const AgentNeed& agent = follow_up_.agent ? *follow_up_.agent : task.agent;
    const auto same_agent = [&](const Task& known) { return is_same_agent(known.agent, agent); };
    const auto known = std::ranges::find_if(authors_, same_agent);
    if (known == authors_.end()) {
      if (authors_.size() < kMaxRevisingAgents) authors_.emplace_back(task).agent = agent;
    } else if (!known->prompt && task.prompt) {
      // A script has no rules for the agent of `follow_up`.
      known->prompt = task.prompt;
      copy_agent_rules(task, *known);
    }
  }

  // None where the last merge, whichever it is, has run the only check.
  [[nodiscard]] std::vector<Task> final_checks() const {
    std::vector<Task> out;
    if (all_checked_ && checks_.size() == 1) return out;
    // A job with many items ends with a judgement of its final tree.
    if (std::ranges::any_of(checks_, [](const Task& task) { return is_review_task(task); })) return out;
    for (const Task& checked : checks_) {
      Task& task = out.emplace_back(check_task_like(checked));
      task.id = std::string(kCheckTaskPrefix) + std::to_string(out.size());
      task.name = "Check " + checked.id + " on the final tree";
      task.when = *Expression::parse("tasks['" + checked.id + "'].state == 'succeeded'");
    }
    return out;
  }

  // It has to pass all checks that run in the surroundings of `author`, save those of tasks that may not run.
  [[nodiscard]] Task checked_like(const Task& author) const {
    Task task = task_like(author);
    task.timeout = author.timeout;
    task.texts = author.texts;
    task.repositories.assign(repositories_.begin(), repositories_.end());
    // It gets the secrets and the network for which a person was asked.
    if (author.approval) task.approval = Approval{author.approval->role, {}};
    std::string steps;
    for (const Task& checked : checks_) {
      if (!same_surroundings(checked, author) || (checked.when && !covers_check(author, checked))) continue;
      steps += check_as_step(checked);
      const auto joined = Template::parse(steps);
      if (joined.ok()) task.verify = task.verify ? *joined : *checked.verify;
    }
    if (follow_up_.verify) task.verify = follow_up_.verify;
    task.resolver = author.resolver;
    return task;
  }

  [[nodiscard]] Task update(std::uint32_t round) const {
    Task task = checked_like(authors_[0]);
    task.id = update_task(round);
    task.name = "Merge what others committed";
    task.when = *Expression::parse(output_has(review_task(round), "merge"));
    task.run = *Template::parse("true");
    task.merges = *Expression::parse(output_of(review_task(round)) + ".merge");
    if (task.verify && has_rules_besides_probes(authors_[0]))
      task.checks = check_rules_value(protection_of(authors_[0]));
    if (!task.resolver && authors_[0].agent.type != kAutoType) {
      const auto resolver = std::make_shared<Resolver>();
      resolver->agent = authors_[0].agent;
      resolver->agent.capabilities.clear();
      task.resolver = resolver;
    }
    return task;
  }

  [[nodiscard]] Task revise(std::uint32_t round, std::size_t index) const {
    const Task& author = authors_[index];
    const std::string work = output_of(review_task(round)) + ".work";
    Task task = checked_like(author);
    task.id = revise_task(round, index);
    task.name = "Answer review and CI";
    task.when =
        *Expression::parse(output_has(review_task(round), "work") + " && '" + task.id + "' in " + work);
    task.prompt =
        *Template::parse(prompts::text("issues/revise") + "\n\n${{ " + work + "['" + task.id + "'] }}");
    task.agent = author.agent;
    task.automatic = author.agent.type == kAutoType;
    task.retry = author.retry;
    task.budget_microusd = author.budget_microusd;
    task.mcp = author.mcp;
    copy_agent_rules(author, task);
    if (workflow_.job.is_own_change()) keep_only_named_hosts(task.conversation);
    task.on_failure = OnFailure::kContinue;
    if (task.verify && !author.checks.is_null()) {
      CheckRules rules = protection_of(author);
      rules.review = check_rules_of(author.checks).review;
      task.checks = check_rules_value(rules);
    }
    return task;
  }

  // Side by side, after the stage before.
  void add_stage(std::vector<Task> tasks) {
    if (tasks.empty()) return;
    const std::vector<std::uint32_t> before = std::exchange(last_, {});
    for (Task& task : tasks) {
      task.dependencies = before;
      last_.push_back(static_cast<std::uint32_t>(workflow_.tasks.size()));
      workflow_.tasks.push_back(std::move(task));
    }
  }

  Workflow& workflow_;
  const FollowUp& follow_up_;
  std::vector<std::uint32_t> last_;
  std::vector<Task> checks_;            // the first task of each check
  std::vector<Task> authors_;           // and of each agent
  std::set<std::string> repositories_;  // that any task may change
  std::set<std::string> superseded_;    // ids of tasks whose checks are outdated
  bool all_checked_ = true;
};

}  // namespace

std::string review_task(std::uint32_t round) { return "pr-review-" + std::to_string(round); }
std::string update_task(std::uint32_t round) { return "pr-update-" + std::to_string(round); }

std::string revise_task(std::uint32_t round, std::size_t author) {
  return "pr-revise-" + std::to_string(round) + (author == 0 ? "" : "-" + std::to_string(author + 1));
}

bool is_publishing_task(const Workflow& workflow, std::string_view id) {
  return !workflow.publish.is_null() && id.starts_with(kPublishingPrefix);
}

bool is_same_agent(const AgentNeed& one, const AgentNeed& other) {
  return one.type == other.type && one.model == other.model;
}

bool covers_check(const Task& task, const Task& other) {
  const auto& script = task.id.starts_with(kCheckTaskPrefix) && !task.verify ? task.run : task.verify;
  if (!script || !has_repeatable_check(other) || (task.verify && !has_repeatable_check(task))) return false;
  const std::string text = script->source();
  return (text == other.verify->source() || text.find(check_as_step(other)) != text.npos) &&
         same_surroundings(task, other);
}

Task check_task_like(const Task& checked) {
  Task task = task_like(checked);
  task.workspace = WorkspaceMode::kRead;
  task.run = checked.verify;
  task.timeout = checked.timeout;
  task.retry.max_attempts = 1;
  task.retry.lost = WhenLost::kRetry;
  task.on_failure = OnFailure::kContinue;
  return task;
}

void add_publishing_tasks(Workflow& workflow, const FollowUp& follow_up) {
  PublishingTasks(workflow, follow_up).add();
  workflow.by_id.resize(workflow.tasks.size());
  std::iota(workflow.by_id.begin(), workflow.by_id.end(), 0U);
  std::ranges::sort(workflow.by_id, {},
                    [&](std::uint32_t i) -> const std::string& { return workflow.tasks[i].id; });
  link_tasks(workflow.tasks);
}

}  // namespace ez::orchestration
