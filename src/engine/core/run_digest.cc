#include "core/run_digest.h"

#include "base/value_members.h"
#include "config/repository_source.h"
#include "core/budget.h"
#include "core/goal_view.h"
#include "core/held_work.h"
#include "core/run_title.h"
#include "core/variables.h"
#include "core/view_number.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"

namespace ez::core {
namespace {

// Links come from forges and imported runs, and pages follow them.
bool is_web_link(std::string_view url) { return url.starts_with("https://") || url.starts_with("http://"); }

// The tasks that wait for the forge, in order: pr-open, then pr-review-K.
std::vector<std::uint32_t> forge_waits(const Run& run) {
  std::vector<std::uint32_t> waits;
  if (run.definition().publish.is_null()) return waits;
  for (std::uint32_t index = run.find(orchestration::kOpenTask), round = 1; index != UINT32_MAX; ++round) {
    waits.push_back(index);
    index = run.find(orchestration::review_task(round));
  }
  return waits;
}

Value::List recorded_pull_requests(const Run& run) {
  const std::vector<std::uint32_t> waits = forge_waits(run);
  for (auto index = waits.rbegin(); index != waits.rend(); ++index) {
    if (run.tasks[*index].state != TaskState::kSucceeded) continue;
    const Value task = task_value(run, *index);
    const Value::List& requests = list_at(member_at(task, "output"), "requests");
    if (!requests.empty()) return requests;
  }
  return {};
}

Value issue_link(const Run& run) {
  const std::string* label = orchestration::find_label(run.get_labels(), orchestration::kIssueLabel);
  if (label == nullptr) return {};
  const auto [repository, issue] = orchestration::issue_place(*label);
  const std::string* given = orchestration::find_label(run.get_labels(), orchestration::kIssueAddressLabel);
  const std::string url = given ? *given : repository + "/issues/" + std::to_string(issue);
  if (issue <= 0 || !is_web_link(url)) return {};
  Value link(Value::Map{{"url", url}, {"number", issue}});
  if (const std::string key = orchestration::ticket_key(run.get_labels()); !key.empty()) link.set("key", key);
  return link;
}

Value task_progress(const Run& run) {
  std::uint32_t total = run.tasks.size();
  std::uint32_t done =
      run.counts[static_cast<int>(TaskState::kSucceeded)] + run.counts[static_cast<int>(TaskState::kSkipped)];
  for (std::uint32_t i = 0; !run.definition().publish.is_null() && i < run.tasks.size(); ++i) {
    if (!is_unused_task(run, run.tasks[i])) continue;
    --total;
    if (run.tasks[i].state == TaskState::kSkipped) --done;
  }
  return Value::Map{{"done", number(done)}, {"total", number(total)}};
}

// The same for every protocol, branch and folder of a repository.
std::string repository_names(const Run& run) {
  const auto sources = config::parse_repository_sources(run.repository);
  if (!sources.ok()) return "";
  std::string names;
  for (const config::RepositorySource& source : *sources) {
    if (!names.empty()) names += config::kRepositorySeparator;
    names += source.host.empty() ? source.path : source.host + "/" + source.path;
  }
  return names;
}

std::int64_t cost_of_children(const Run& run) {
  if (!run.costs) return 0;
  std::int64_t microusd = 0;
  for (const auto& [key, sum] : *run.costs) {
    if (key.source == CostSource::kChild) microusd += sum.microusd;
  }
  return microusd;
}

bool has_work_to_review(const Run& run) {
  if (run.counts[static_cast<int>(TaskState::kConflict)] == 0) return false;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (needs_review(run.tasks[i])) return true;
  }
  return false;
}

}  // namespace

Value::List pull_requests_of(const Run& run) {
  Value::List out;
  for (const Value& request : recorded_pull_requests(run)) {
    const std::string url(request.string_or("url", ""));
    if (!is_web_link(url)) continue;
    // A run that was cancelled for its closed pull requests names them in its error only.
    const bool closed = orchestration::tells_closed_unmerged(run.error.message) &&
                        run.error.message.find(" " + url + " ") != std::string::npos;
    out.emplace_back(Value::Map{{"url", url},
                                {"number", request.int_or("number", 0)},
                                {"repository", request.string_or("repository", "")},
                                {"state", closed ? "closed" : request.string_or("state", "open")}});
  }
  return out;
}

bool waits_for_review(const Run& run) {
  if (run.state != RunState::kRunning || run.counts[static_cast<int>(TaskState::kSignal)] == 0) return false;
  const std::vector<std::uint32_t> waits = forge_waits(run);
  for (std::size_t round = 1; round < waits.size(); ++round) {
    if (run.tasks[waits[round]].state == TaskState::kSignal) return true;
  }
  return false;
}

bool is_unused_task(const Run& run, const Task& task) {
  const std::string& id = run.definition_of(task).id;
  if (!orchestration::is_publishing_task(run.definition(), id)) return false;
  if (task.state == TaskState::kSkipped) return true;
  if (id == orchestration::kOpenTask || id.starts_with(orchestration::kCheckTaskPrefix)) return false;
  return task.state == TaskState::kWaiting ||
         (task.state == TaskState::kCancelled && task.scheduled_ms == 0 && task.started_ms == 0);
}

Value run_digest(const Run& run) {
  Value::Map digest{{"progress", task_progress(run)}};
  if (std::string title = run_title(run); !title.empty()) digest.emplace_back("title", std::move(title));
  if (Value issue = issue_link(run); !issue.is_null()) digest.emplace_back("issue", std::move(issue));
  if (Value::List requests = pull_requests_of(run); !requests.empty())
    digest.emplace_back("pull_requests", std::move(requests));
  if (Value job = job_record_value(run.definition().job); !job.is_null())
    digest.emplace_back("job_record", std::move(job));
  if (run.goal) digest.emplace_back("goal", goal_counts(run));
  if (waits_for_review(run)) digest.emplace_back("waiting_for_review", true);
  if (has_work_to_review(run)) digest.emplace_back("needs_review", true);
  if (run.subscription_microusd != 0) digest.emplace_back("subscription_microusd", run.subscription_microusd);
  if (run.extra_usage_microusd != 0) digest.emplace_back("extra_usage_microusd", run.extra_usage_microusd);
  if (run.cost_microusd == 0) return digest;
  if (const std::int64_t unconfirmed = unconfirmed_cost(run); unconfirmed != 0)
    digest.emplace_back("unconfirmed_microusd", unconfirmed);
  if (!run.repository.empty()) digest.emplace_back("repository", repository_names(run));
  if (const std::int64_t children = cost_of_children(run); children != 0)
    digest.emplace_back("children_microusd", children);
  return digest;
}

void show_digest(const Value& digest, Value& view) {
  for (const std::string_view key : {"title", "issue", "progress"}) view.set(key, member_at(digest, key));
  for (const std::string_view key :
       {"subscription_microusd", "extra_usage_microusd", "unconfirmed_microusd"}) {
    if (const Value* amount = digest.find(key)) view.set(key, *amount);
  }
  const JobRecord job = read_job_record(member_at(digest, "job_record"), view.string_or("workflow", ""));
  if (job.kind != JobKind::kNone) view.set("job", job_record_value(job));
  if (const Value* goal = digest.find("goal")) view.set("goal", *goal);
  if (digest.bool_or("needs_review", false)) view.set("needs_review", true);
  view.set("pull_requests", list_at(digest, "pull_requests"));
  view.set("waiting_for_review", digest.bool_or("waiting_for_review", false));
}

}  // namespace ez::core
