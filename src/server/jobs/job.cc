#include "jobs/job.h"

#include "base/ascii.h"
#include "base/job_record.h"
#include "base/value_members.h"
#include "config/text.h"
#include "jobs/defaults.h"
#include "jobs/workflows.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/file/decode_selection.h"
#include "orchestration/goal/goal.h"
#include "orchestration/request_size.h"

namespace ez::jobs {
namespace {

Value job_environment(const Request& request, const Repository& repository) {
  Value environment = Value::Map{{"from", "repository"}};
  const std::string found = check_of({}, repository);
  if (check_of(request, repository) != found) {
    environment.set("parts", "none");
  } else if (!found.empty() && found.find("${{") == found.npos) {
    environment.set("found_check", found);
  }
  return environment;
}

Value common_workflow(const Request& request, const Repository& repository) {
  Value workflow = Value::Map{{"name", workflow_name(request)}, {"repository", "${{ inputs.repo }}"}};
  if (Value job = job_record_value(record_of(request)); !job.is_null()) workflow.set("job", std::move(job));
  set_within(workflow, "inputs", "repo", Value::Map{{"type", "git"}});
  workflow.set("environment", job_environment(request, repository));
  if (request.budget_microusd > 0)
    set_within(workflow, "budget", "cost_usd", config::exact_dollars(request.budget_microusd));
  if (request.pull_request) {
    workflow.set("publish",
                 Value::Map{{"pull_request", Value::Map{}}, {"follow_up", Value::Map{{"tries", 0}}}});
  }
  return workflow;
}

void add_agent_network(Value& workflow, const Request& request) {
  const Defaults defaults = defaults_of(request);
  std::vector<std::string> entries = request.network;
  // The set-up gives the registries to its whole sandbox.
  if (std::erase(entries, "none") == 0 && defaults.registries && !record_of(request).is_setup())
    entries.emplace_back(orchestration::kRegistries);
  if (entries.empty()) return;
  set_within(workflow, "defaults", "agent_network", Value::List(entries.begin(), entries.end()));
  if (defaults.asks_for_hosts)
    set_within(workflow, "defaults", "conversation", Value::Map{{"ask_for_hosts", true}});
}

Status check_reviewer_name(const Request& request) {
  if (request.reviewer.empty() || std::holds_alternative<Review>(request.work)) return {};
  if (!request.review)
    return Error(Code::InvalidArgument, "a reviewer is named, but the review is turned off",
                 "Give one of the two.");
  if (orchestration::is_agent_choice(request.reviewer)) return {};
  return Error(Code::InvalidArgument, "the reviewer must be an agent type, TYPE/MODEL or TYPE/MODEL/EFFORT",
               "`ez agent --list-types` shows the types. The efforts are low, medium, high, xhigh and max.");
}

}  // namespace

Status check_options(const Request& request) {
  for (const std::string& entry : request.network) {
    const std::string problem = entry == "none" ? "" : orchestration::agent_network_problem(entry);
    if (!problem.empty()) return Error(Code::InvalidArgument, "--network " + entry + ": " + problem);
  }
  return check_reviewer_name(request);
}

Result<Job> make_job(const Request& request, const Repository& repository) {
  EZ_TRY(repository.described);
  EZ_TRY(check_options(request));
  Job job{common_workflow(request, repository), {}};
  const std::string check = check_of(request, repository);
  if (const auto* asked = std::get_if<Goal>(&request.work)) {
    Goal goal = *asked;
    if (!repository.requirements.empty())
      goal.files.try_emplace(std::string(orchestration::goals::kRequirementsPath), repository.requirements);
    EZ_TRY(add_goal(job, request, goal, check));
  } else if (const auto* setup = std::get_if<Setup>(&request.work)) {
    add_setup(job.workflow, request, *setup);
  } else if (!repository.project && !request.verify) {
    return Error(Code::RequestInvalid,
                 "verify: is required, because the server has no working tree in which to find the tests",
                 "Name the command that runs the project's tests; `true` if it has none.");
  } else if (const auto* changes = std::get_if<Changes>(&request.work)) {
    EZ_TRY(check_size(*changes));
    add_changes(job.workflow, request, *changes, check);
  } else if (const auto* each = std::get_if<Each>(&request.work)) {
    EZ_TRY(add_each(job.workflow, request, *each, check));
  } else if (const auto* issue = std::get_if<Issue>(&request.work)) {
    add_issue(job.workflow, request, *issue, check);
  } else if (const auto* review = std::get_if<Review>(&request.work)) {
    add_review_of_commit(job.workflow, request, *review, check);
  } else {
    add_merge_check(job.workflow, check);
  }
  add_agent_network(job.workflow, request);
  if (!repository.note.empty()) job.notes.push_back(repository.note);
  return job;
}

std::string workflow_name(const Request& request) {
  if (const auto* issue = std::get_if<Issue>(&request.work)) return issue->workflow;
  if (const auto* goal = std::get_if<Goal>(&request.work)) return goal->workflow;
  return std::string(workflow_of_job(record_of(request).kind));
}

JobRecord record_of(const Request& request) {
  if (std::holds_alternative<Goal>(request.work)) return {};
  if (std::holds_alternative<Issue>(request.work)) return {JobKind::kChange, true};
  if (std::holds_alternative<Review>(request.work)) return {JobKind::kReview};
  if (std::holds_alternative<Setup>(request.work)) return {JobKind::kSetup};
  return {std::holds_alternative<MergeCheck>(request.work) ? JobKind::kApply : JobKind::kChange};
}

std::string check_of(const Request& request, const Repository& repository) {
  return std::string(strip(request.verify.value_or(repository.project ? repository.project->check() : "")));
}

Status check_size(const Changes& changes) {
  std::size_t bytes = 0;
  for (const Change& change : changes) bytes += change.sentence.size();
  if (changes.size() <= kMaxChanges && bytes <= orchestration::kMaxRequestBytes) return {};
  return Error(Code::InvalidArgument,
               "at most " + std::to_string(kMaxChanges) + " sentences of " +
                   std::to_string(orchestration::kMaxRequestBytes) + " bytes together are allowed",
               "Put long texts into a file of the repository, and name that file.");
}

void set_within(Value& workflow, std::string_view key, std::string_view member, Value value) {
  Value map = member_at(workflow, key);
  map.set(member, std::move(value));
  workflow.set(key, std::move(map));
}

Value separate_check_time(Value& workflow) {
  set_within(workflow, "environment", "agent_time", "2h");
  return Value::Map{{"start_to_close", "12h"}};
}

void add_text_input(Value& workflow, std::string_view name) {
  set_within(workflow, "inputs", name, Value::Map{{"type", "string"}});
}

void add_reviewer(Value& task, const Request& request) {
  if (!request.review) return;
  Value review = Value::Map{{"probes", true}};
  if (!request.reviewer.empty()) review.set("agents", Value::List{Value(request.reviewer)});
  task.set("review", std::move(review));
}

Value agent_value(const std::string& agent) {
  const std::size_t slash = agent.find('/');
  Value need = Value::Map{{"type", agent.substr(0, slash)}};
  if (slash != std::string::npos && slash + 1 < agent.size()) need.set("model", agent.substr(slash + 1));
  return need;
}

}  // namespace ez::jobs
