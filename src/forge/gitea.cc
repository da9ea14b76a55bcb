// Gitea and Forgejo, API v1.
#include <algorithm>

#include "base/ascii.h"
#include "forge/github_style.h"
#include "http/url.h"

namespace ez::forge {
namespace {

class GiteaProject final : public GitHubStyleProject {
 public:
  using GitHubStyleProject::GitHubStyleProject;

  Result<std::string> branch_head(const std::string& branch) override {
    EZ_ASSIGN(const Value item, call("GET", "/branches/" + http::percent_encode(branch)));
    return text_at(item, "commit.id");
  }

  // Only administrators of the repository are told the rights of others.
  Result<bool> may_write(const Person& person) override {
    auto may = GitHubStyleProject::may_write(person);
    if (may.ok() || may.error().retry()) return may;
    return Error(Code::ForgeRefused,
                 "to learn who may write to " + name() +
                     ", ez's account has to be its administrator; or name people in `allow`");
  }

  Result<std::vector<PullRequest>> requests_from(const std::string& branch) override {
    EZ_ASSIGN(Value::List items, list("/pulls?state=open"));
    EZ_ASSIGN(const Value ended, call("GET", "/pulls?state=closed&sort=recentupdate&limit=50"));
    items.insert(items.end(), list_at(ended, "").begin(), list_at(ended, "").end());
    std::vector<PullRequest> out;
    for (const Value& item : items) {
      if (!is_from_fork(item) && text_at(item, "head.label") == branch) out.push_back(request_of(item));
    }
    return out;
  }

  // It looks for conflicts some time after a push, and no webhook tells the result.
  Result<PullRequest> request(std::int64_t number) override {
    EZ_ASSIGN(PullRequest found, GitHubStyleProject::request(number));
    found.may_conflict = true;
    return found;
  }

  Result<PullRequest> open_request(const NewPullRequest& wanted) override {
    const Value body(Value::Map{{"head", wanted.branch},
                                {"base", wanted.base},
                                {"title", (wanted.draft ? "WIP: " : "") + wanted.title},
                                {"body", wanted.body}});
    EZ_ASSIGN(const Value item, call("POST", "/pulls", body));
    return request_of(item);
  }

  Status describe_request(const PullRequest& known, const std::string& title,
                          const std::string& body) override {
    return GitHubStyleProject::describe_request(known, (known.draft && !title.empty() ? "WIP: " : "") + title,
                                                body);
  }

  // Labels that do not exist are passed over in silence.
  Status add_labels(std::int64_t number, const std::vector<std::string>& labels) override {
    EZ_TRY(GitHubStyleProject::add_labels(number, labels));
    EZ_ASSIGN(const Value::List set, list(issue_path(number) + "/labels"));
    for (const std::string& label : labels) {
      if (std::ranges::none_of(set, [&](const Value& item) { return text_at(item, "name") == label; }))
        return Error(Code::ForgeNotFound, name() + " has no label " + label);
    }
    return {};
  }

  Result<std::vector<Comment>> request_comments(std::int64_t number) override {
    EZ_ASSIGN(std::vector<Comment> out, issue_comments(number));
    EZ_ASSIGN(const Value::List reviews, list(pull_path(number) + "/reviews"));
    for (const Value& review : reviews) {
      if (text_at(review, "state") == "PENDING") continue;
      out.push_back(comment_of(review, "review"));
      out.back().asks_for_change = text_at(review, "state") == "REQUEST_CHANGES";
      if (review.int_or("comments_count", 0) == 0) continue;
      EZ_ASSIGN(const Value::List lines,
                list(pull_path(number) + "/reviews/" + text_at(review, "id") + "/comments"));
      for (const Value& item : lines) {
        Comment& comment = out.emplace_back(comment_of(item, "line"));
        comment.asks_for_change = member_at(item, "resolver").is_null();
        if (item.int_or("position", 0) > 0) comment.line = text_at(item, "position");
      }
    }
    return out;
  }

  Status reply(std::int64_t number, const std::string&, const std::string& text) override {
    return comment_on_issue(number, text);
  }

  Result<std::vector<std::string>> store_pictures(std::int64_t number,
                                                  const std::vector<PictureFile>& files) override {
    const std::string path = issue_path(number) + "/assets";
    EZ_ASSIGN(const Value known, call("GET", path));
    std::vector<std::string> addresses;
    for (const PictureFile& file : files) {
      Value asset;
      for (const Value& each : list_at(known, "")) {
        if (text_at(each, "name") == file.name) asset = each;
      }
      if (asset.is_null()) {
        EZ_ASSIGN(asset, upload(path, "attachment", file));
      }
      // Gitea resolves it below the repository, under whichever name its viewers reach it.
      addresses.push_back("/attachments/" + text_at(asset, "uuid"));
    }
    return addresses;
  }

  // Only what is attached to the issue: a link could name an attachment of any repository that the token
  // reads.
  Result<std::vector<Upload>> issue_uploads(const Issue& issue) override {
    EZ_ASSIGN(const Value assets, call("GET", issue_path(issue.number) + "/assets"));
    std::vector<Upload> out;
    for (const Value& asset : list_at(assets, "")) {
      const std::string id = text_at(asset, "uuid");
      if (is_upload_id(id))
        out.push_back(
            {text_at(asset, "name") + " (attachments/" + id + ")", settings().url + "/attachments/" + id});
    }
    return out;
  }

  Result<std::vector<CommitStatus>> statuses(const std::string& commit) override {
    EZ_ASSIGN(std::vector<CommitStatus> out, combined_status(commit, "status"));
    for (CommitStatus& status : out) {
      const auto page = status.url.rfind("/actions/runs/");
      if (page != std::string::npos) status.job = commit + status.url.substr(page);
    }
    return out;
  }

  // A status names the page of its job, whose numbers are not the ids that the API takes.
  Result<std::string> job_log(const std::string& job) override {
    const std::string commit = job.substr(0, job.find('/')), page = job.substr(commit.size());
    EZ_ASSIGN(const std::string run, id_of_page("/actions/runs?head_sha=" + commit, "workflow_runs",
                                                page.substr(0, page.find("/jobs/"))));
    EZ_ASSIGN(const std::string id, id_of_page("/actions/runs/" + run + "/jobs", "jobs", page));
    return tail("/actions/jobs/" + id + "/logs");
  }

  Result<std::vector<Issue>> issues(const IssueFilter& filter) override {
    return open_issues(filter.label.empty()
                           ? "type=issues&assigned_by=" + http::percent_encode(filter.assignee)
                           : "type=issues&labels=" + http::percent_encode(filter.label),
                       filter);
  }

  Result<IssueEvent> issue_event(std::int64_t number, const IssueFilter& filter) override {
    EZ_ASSIGN(const Value::List items, list(issue_path(number) + "/timeline"));
    IssueEvent last;
    for (const Value& item : items) {
      const bool labelled = text_at(item, "type") == "label" && text_at(item, "body") == "1" &&
                            lower(text_at(item, "label.name")) == lower(filter.label);
      const bool assigned = text_at(item, "type") == "assignees" &&
                            !item.bool_or("removed_assignee", false) &&
                            lower(text_at(item, "assignee.login")) == lower(filter.assignee);
      if (filter.label.empty() ? assigned : labelled)
        last = {item.int_or("id", 0), person_of(item, "user"), time_at(item, "created_at")};
    }
    return last;
  }

 private:
  Result<std::string> id_of_page(const std::string& path, std::string_view member, const std::string& page) {
    EZ_ASSIGN(const Value::List items, list(path, member));
    for (const Value& item : items) {
      if (text_at(item, "html_url").ends_with(page)) return std::to_string(item.int_or("id", 0));
    }
    return Error(Code::ForgeNotFound, name() + " has no such job");
  }
};

}  // namespace

std::unique_ptr<Project> gitea_project(Connection& connection, const std::string& name) {
  return std::make_unique<GiteaProject>(connection, name);
}

}  // namespace ez::forge
