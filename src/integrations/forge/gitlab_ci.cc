#include "forge/gitlab_ci.h"

#include <algorithm>
#include <set>

namespace ez::forge {
namespace {

bool is_unfinished(const Value& item) {
  const std::string status = text_at(item, "status");
  return status != "success" && status != "failed" && status != "canceled" && status != "skipped" &&
         status != "manual";
}

// Jobs have neither a link nor a description in the list of a commit's statuses.
bool is_external_status(const Value& item) {
  return !text_at(item, "target_url").empty() || !text_at(item, "description").empty();
}

CommitStatus status_of_job(const Value& item, const std::string& root) {
  return {.name = text_at(item, "name"),
          .failed = text_at(item, "status") == "failed" && !item.bool_or("allow_failure", false),
          .description = std::string(item.string_or("failure_reason", item.string_or("description", ""))),
          .url = std::string(item.string_or("web_url", item.string_or("target_url", ""))),
          .job = is_external_status(item) ? "" : root + "/jobs/" + text_at(item, "id"),
          .pending = is_unfinished(item)};
}

// The newest of each name, without the jobs of the pipelines in `left_out`.
std::vector<CommitStatus> newest_statuses(Value::List items, const std::string& root,
                                          const std::set<std::string>& left_out) {
  std::ranges::stable_sort(items, {}, [](const Value& item) { return item.int_or("id", 0); });
  std::vector<CommitStatus> out;
  for (const Value& item : items) {
    std::erase_if(out, [&](const CommitStatus& older) { return older.name == text_at(item, "name"); });
    if (is_external_status(item) || !left_out.contains(text_at(item, "pipeline_id")))
      out.push_back(status_of_job(item, root));
  }
  return out;
}

class GitLabCiReader {
 public:
  explicit GitLabCiReader(Project& project) : project_(project) {}

  // Not `head_pipeline`: that can be of an older commit, or the pipeline that holds only ez's statuses.
  Result<Checks> read(const PullRequest& request, const std::string& commit) {
    const auto posted = project_.list("/repository/commits/" + commit + "/statuses");
    if (!posted.ok()) EZ_TRY(checks_.cannot_read("commit statuses", posted.error()));
    const auto listed = pipelines_of(request.number);
    if (!listed.ok()) EZ_TRY(checks_.cannot_read("pipelines", listed.error()));
    const Value::List pipelines = listed.ok() ? *listed : Value::List();
    EZ_ASSIGN(const Value current, newest_for(pipelines, request, commit));
    std::set<std::string> superseded;
    for (const Value& each : pipelines) {
      if (!current.is_null() && each != current) superseded.insert(text_at(each, "id"));
    }
    if (posted.ok()) checks_.all = newest_statuses(*posted, project_.root(), superseded);
    if (!current.is_null() && text_at(current, "sha") != commit) add_joined_statuses(current);
    if (!current.is_null()) EZ_TRY(add_pipeline(current));
    return checks_;
  }

  Result<Value> pipeline_of(std::int64_t number, const std::string& commit) {
    PullRequest request;
    request.number = number;
    request.head = commit;
    EZ_ASSIGN(const Value::List pipelines, pipelines_of(number));
    return newest_for(pipelines, request, commit);
  }

 private:
  static constexpr int kMaxChildPipelines = 10;

  Result<Value::List> pipelines_of(std::int64_t number) {
    EZ_ASSIGN(
        Value::List pipelines,
        project_.optional_list("pipelines", "/merge_requests/" + std::to_string(number) + "/pipelines"));
    std::erase_if(pipelines, [](const Value& each) {
      return text_at(each, "source") == "external" || text_at(each, "ref").ends_with("/train");
    });
    return pipelines;
  }

  // Those of a merged results pipeline are on its merge commit.
  void add_joined_statuses(const Value& pipeline) {
    auto posted = project_.list("/repository/commits/" + text_at(pipeline, "sha") + "/statuses");
    if (!posted.ok()) return;
    std::erase_if(*posted, std::not_fn(is_external_status));
    for (CommitStatus& status : newest_statuses(*posted, project_.root(), {})) {
      std::erase_if(checks_.all, [&](const CommitStatus& older) { return older.name == status.name; });
      checks_.all.push_back(std::move(status));
    }
  }

  Result<Value> newest_for(Value::List pipelines, const PullRequest& request, const std::string& commit) {
    // When a push starts a branch pipeline too, GitLab shows that of the merge request.
    std::ranges::sort(pipelines, std::greater(), [](const Value& each) {
      return std::pair(text_at(each, "source") == "merge_request_event", each.int_or("id", 0));
    });
    for (const Value& pipeline : pipelines) {
      if (text_at(pipeline, "sha") == commit) return pipeline;
      if (&pipeline != &pipelines.front() || !text_at(pipeline, "ref").ends_with("/merge")) continue;
      // A merged results pipeline runs on a merge commit, which GitLab does not keep for ever.
      const auto merge = project_.call("GET", "/repository/commits/" + text_at(pipeline, "sha"));
      if (!merge.ok() && merge.error().code() != Code::ForgeNotFound) return merge.error();
      if (merge.ok() ? std::ranges::count(list_at(*merge, "parent_ids"), Value(commit)) > 0
                     : request.head == commit)
        return pipeline;
    }
    return Value();
  }

  Status add_pipeline(const Value& pipeline) {
    if (text_at(pipeline, "status") != "success") {
      const auto jobs = jobs_of(pipeline);
      if (!jobs.ok()) return checks_.cannot_read("the jobs of a pipeline", jobs.error());
      std::erase_if(checks_.all, [&](const CommitStatus& each) {
        return std::ranges::count(*jobs, each.name, &CommitStatus::name) > 0;
      });
      checks_.all.insert(checks_.all.end(), jobs->begin(), jobs->end());
    }
    if (is_unfinished(pipeline) || text_at(pipeline, "status") == "success")
      checks_.all.push_back(
          {"pipeline", false, "", text_at(pipeline, "web_url"), "", is_unfinished(pipeline)});
    return {};
  }

  Result<std::vector<CommitStatus>> jobs_of(const Value& pipeline) {
    const std::string owner = text_at(pipeline, "project_id");
    const std::string root = owner.empty() ? project_.root() : "/projects/" + owner;
    const std::string path = root + "/pipelines/" + text_at(pipeline, "id");
    Connection& connection = project_.connection();
    EZ_ASSIGN(const Value::List jobs, connection.list(project_.name(), path + "/jobs"));
    EZ_ASSIGN(const Value::List triggers, connection.list(project_.name(), path + "/bridges"));
    std::vector<CommitStatus> out;
    for (const Value& job : jobs) out.push_back(status_of_job(job, root));
    for (const Value& trigger : triggers) EZ_TRY(add_trigger(trigger, owner, out));
    if (!out.empty() || text_at(pipeline, "status") != "failed") return out;
    EZ_ASSIGN(const Value details, connection.call(project_.name(), "GET", path));
    const std::string errors = text_at(details, "yaml_errors");
    const bool failed = !errors.empty() || project_.has_settled(path);
    out.push_back({"pipeline", failed, "The pipeline failed before it had a job. " + errors,
                   text_at(pipeline, "web_url"), "", !failed});
    return out;
  }

  // A trigger job has no log. The failed jobs of its child pipeline take its place, under its name.
  Status add_trigger(const Value& trigger, const std::string& owner, std::vector<CommitStatus>& out) {
    CommitStatus status = status_of_job(trigger, "");
    status.job.clear();
    const Value& child = member_at(trigger, "downstream_pipeline");
    std::vector<CommitStatus> causes;
    if (status.failed && !child.is_null()) {
      // The token may read projects whose logs are not for this run.
      if (text_at(child, "project_id") == owner && ++children_ <= kMaxChildPipelines) {
        EZ_ASSIGN(causes, jobs_of(child));
      }
      status.description += "\nSee its downstream pipeline: " + text_at(child, "web_url");
    }
    std::erase_if(causes, [](const CommitStatus& each) { return !each.failed; });
    for (CommitStatus& cause : causes) {
      cause.description = "In its child pipeline: " + cause.name + "\n" + cause.description;
      cause.name = status.name;
      out.push_back(cause);
    }
    if (causes.empty()) out.push_back(std::move(status));
    return {};
  }

  Project& project_;
  Checks checks_;
  int children_ = 0;
};

}  // namespace

Result<std::vector<CommitStatus>> gitlab_statuses(Project& project, const std::string& commit) {
  EZ_ASSIGN(Value::List items, project.list("/repository/commits/" + commit + "/statuses"));
  return newest_statuses(std::move(items), project.root(), {});
}

Result<Value> gitlab_pipeline(Project& project, std::int64_t number, const std::string& commit) {
  if (number == 0) return Value();
  return GitLabCiReader(project).pipeline_of(number, commit);
}

Result<Checks> gitlab_checks(Project& project, const PullRequest& request, const std::string& commit) {
  return GitLabCiReader(project).read(request, commit);
}

}  // namespace ez::forge
