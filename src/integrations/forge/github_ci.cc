#include "forge/github_ci.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/field_rules.h"

namespace ez::forge {
namespace {

// A CommitStatus::job is the check's id, followed by what there is to read.
constexpr std::string_view kHasLog = " log";
constexpr std::string_view kHasAnnotations = " annotations";

bool has_failed_conclusion(const Value& item) {
  const std::string conclusion = text_at(item, "conclusion");
  return conclusion == "failure" || conclusion == "timed_out" || conclusion == "startup_failure";
}

bool was_cancelled(const Value& item) { return text_at(item, "conclusion") == "cancelled"; }

// The item with the highest id for each pair of those two members.
Value::List newest_of_each(Value::List items, std::string_view first, std::string_view second) {
  std::ranges::sort(items, {}, [](const Value& item) { return item.int_or("id", 0); });
  std::map<std::pair<std::string, std::string>, Value> newest;
  for (const Value& item : items) newest[{text_at(item, first), text_at(item, second)}] = item;
  items.clear();
  for (const auto& each : newest) items.push_back(each.second);
  return items;
}

Result<Value> first_annotations(Project& project, const std::string& check) {
  return project.call("GET", "/check-runs/" + check + "/annotations?per_page=100");
}

std::string annotation_lines(Value::List annotations, std::size_t max_bytes) {
  constexpr std::size_t kMaxAnnotations = 10;
  const auto is_failure = [](const Value& each) { return text_at(each, "annotation_level") == "failure"; };
  if (std::ranges::any_of(annotations, is_failure)) std::erase_if(annotations, std::not_fn(is_failure));
  annotations.resize(std::min(annotations.size(), kMaxAnnotations));
  std::string out;
  for (const Value& each : annotations) {
    const std::string path = text_at(each, "path");
    // Actions puts what concerns no file at .github.
    out += path.empty() || path == ".github" ? "\n" : "\n" + path + ":" + text_at(each, "start_line") + ": ";
    out += utf8_prefix(each.string_or("message", ""), max_bytes / annotations.size());
  }
  return out;
}

class GitHubCiReader {
 public:
  explicit GitHubCiReader(Project& project) : project_(project) {}

  Result<Checks> read(const std::string& commit) {
    // In this order, so that the run of every check is known.
    const auto listed = project_.optional_list("checks", "/commits/" + commit + "/check-runs", "check_runs");
    if (!listed.ok()) EZ_TRY(checks_.cannot_read("checks other than GitHub Actions", listed.error()));
    const auto runs = project_.optional_list("actions", "/actions/runs?head_sha=" + commit, "workflow_runs");
    // An Enterprise Server without Actions answers 404.
    if (!runs.ok() && (!listed.ok() || runs.error().code() != Code::ForgeNotFound))
      EZ_TRY(checks_.cannot_read("workflow runs", runs.error()));
    reads_checks_ = listed.ok();
    EZ_TRY(add_all(listed.ok() ? *listed : Value::List(), runs.ok() ? *runs : Value::List()));
    return checks_;
  }

 private:
  // Each run of a workflow is a check suite of its own, and GitHub lists the checks of all suites.
  Status add_all(const Value::List& listed, const Value::List& runs) {
    std::map<std::string, Value::List> suites;
    for (const Value& run : runs) suites.try_emplace(text_at(run, "check_suite_id"));
    Value::List others;
    for (const Value& check : listed) {
      const auto suite = suites.find(text_at(check, "check_suite.id"));
      (suite == suites.end() ? others : suite->second).push_back(check);
    }
    for (const Value& run : newest_of_each(runs, "workflow_id", "event"))
      EZ_TRY(add_run(run, newest_of_each(suites[text_at(run, "check_suite_id")], "app.slug", "name")));
    return add_jobs(newest_of_each(others, "app.slug", "name"));
  }

  Status add_run(const Value& run, Value::List jobs) {
    const std::string id = text_at(run, "id");
    const bool lacks_cause = has_failed_conclusion(run) && std::ranges::none_of(jobs, has_failed_conclusion);
    if (lacks_cause || (was_cancelled(run) && jobs.empty())) {
      const auto listed = project_.list("/actions/runs/" + id + "/jobs", "jobs");
      if (!listed.ok()) return checks_.cannot_read("the jobs of a workflow run", listed.error());
      jobs = *listed;
    }
    EZ_TRY(add_jobs(jobs));
    CommitStatus status = status_of(run);
    const bool is_explained =
        std::ranges::any_of(jobs, has_failed_conclusion) || std::ranges::any_of(jobs, was_cancelled);
    if (status.failed ? is_explained : !jobs.empty() && !status.pending) return {};
    if (status.failed) {
      status.description =
          "The workflow failed without a failed job. Its file may be invalid: " + text_at(run, "path");
      // The run of a file that cannot be parsed is named by its path.
      status.failed = text_at(run, "conclusion") == "startup_failure" ||
                      status.name == text_at(run, "path") || project_.has_settled("run " + id);
      status.pending = !status.failed;
    }
    if (text_at(run, "conclusion") == "action_required")
      checks_.add_problem("a workflow run waits for a maintainer's approval");
    checks_.all.push_back(std::move(status));
    return {};
  }

  Status add_jobs(const Value::List& jobs) {
    // One failure cancels the rest of a matrix.
    bool is_red = std::ranges::any_of(jobs, has_failed_conclusion);
    for (const Value& job : jobs) {
      CommitStatus status = status_of(job);
      const bool is_action = text_at(job, "app.slug") == "github-actions" || job.find("run_id") != nullptr;
      const bool is_annotated =
          reads_checks_ && member_at(job, "output").int_or("annotations_count", is_action ? 1 : 0) > 0;
      if (is_action || is_annotated) status.job = text_at(job, "id");
      if (is_action) status.job += kHasLog;
      if (is_annotated) status.job += kHasAnnotations;
      if (is_action && was_cancelled(job) && !is_red) {
        if (!reads_checks_)
          checks_.add_problem("a job was cancelled, and this token cannot read whether it timed out");
        EZ_ASSIGN(is_red, is_annotated ? has_timed_out(text_at(job, "id")) : Result<bool>(false));
        status.failed = is_red;
      }
      checks_.all.push_back(std::move(status));
    }
    return {};
  }

  // Only an annotation tells `timeout-minutes` from a cancellation by a person.
  Result<bool> has_timed_out(const std::string& job) {
    Cache& cache = project_.connection().cache();
    if (const Value known = cache.get("timeout " + job); known.is_bool()) return known.as_bool();
    const auto annotations = first_annotations(project_, job);
    if (!annotations.ok()) {
      EZ_TRY(checks_.cannot_read("why a job was cancelled", annotations.error()));
      return false;
    }
    const bool timed_out = std::ranges::any_of(list_at(*annotations, ""), [](const Value& each) {
      return contains_ignoring_case(text_at(each, "message"), "exceeded the maximum execution time");
    });
    cache.put("timeout " + job, timed_out, std::chrono::hours(1));
    return timed_out;
  }

  static CommitStatus status_of(const Value& item) {
    const std::string conclusion = text_at(item, "conclusion");
    const std::string output = text_at(item, "output.title") + "\n" + text_at(item, "output.summary") + "\n" +
                               text_at(item, "output.text");
    return {.name = text_at(item, "name"),
            .failed = has_failed_conclusion(item),
            .description = std::string(strip(output)),
            .url = text_at(item, "html_url"),
            .job = "",
            .pending = conclusion.empty() || conclusion == "action_required"};
  }

  Project& project_;
  Checks checks_;
  bool reads_checks_ = false;
};

}  // namespace

Result<Checks> github_checks(Project& project, const std::string& commit) {
  return GitHubCiReader(project).read(commit);
}

Result<std::string> github_job_log(Project& project, const std::string& job) {
  const std::string id = job.substr(0, job.find(' '));
  const bool has_log = job.find(kHasLog) != job.npos;
  std::string annotations;  // they leave room for the log in what an agent is told
  if (job.ends_with(kHasAnnotations)) {
    const auto listed = first_annotations(project, id);
    if (!listed.ok() && listed.error().retry()) return listed.error();
    annotations = listed.ok() ? annotation_lines(list_at(*listed, ""), has_log ? 1'000 : 3'000)
                              : "\nIts annotations cannot be read: " + listed.error().message();
  }
  if (!has_log) return annotations;
  const auto log = project.tail("/actions/jobs/" + id + "/logs");
  if (!log.ok() && (log.error().retry() || annotations.empty())) return log.error();
  if (!log.ok()) return "Its log cannot be read: " + log.error().message() + annotations;
  // What follows the last error is the runner's tidying up.
  return log->substr(0, log->find('\n', log->rfind("##[error]"))) + annotations;
}

}  // namespace ez::forge
