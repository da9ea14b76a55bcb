// GitHub and GitHub Enterprise Server, REST API 2022-11-28.
#include <set>

#include "base/ascii.h"
#include "base/base64.h"
#include "forge/github_style.h"
#include "http/url.h"

namespace ez::forge {
namespace {

class GitHubProject final : public GitHubStyleProject {
 public:
  using GitHubStyleProject::GitHubStyleProject;

  Result<std::string> branch_head(const std::string& branch) override {
    EZ_ASSIGN(const Value item, call("GET", "/branches/" + http::percent_encode(branch)));
    return text_at(item, "commit.sha");
  }

  Result<std::vector<PullRequest>> requests_from(const std::string& branch) override {
    const std::string head = name().substr(0, name().find('/')) + ":" + branch;
    EZ_ASSIGN(const Value::List items, list("/pulls?state=all&head=" + http::percent_encode(head)));
    std::vector<PullRequest> out;
    for (const Value& item : items) {
      if (!is_from_fork(item) && text_at(item, "head.ref") == branch) out.push_back(request_of(item));
    }
    return out;
  }

  Result<PullRequest> open_request(const NewPullRequest& wanted) override {
    const Value body(Value::Map{{"head", wanted.branch},
                                {"base", wanted.base},
                                {"title", wanted.title},
                                {"body", wanted.body},
                                {"draft", wanted.draft}});
    EZ_ASSIGN(const Value item, call("POST", "/pulls", body));
    return request_of(item);
  }

  Result<std::vector<Comment>> request_comments(std::int64_t number) override {
    EZ_ASSIGN(std::vector<Comment> out, issue_comments(number));
    EZ_ASSIGN(const Value::List reviews, list(pull_path(number) + "/reviews"));
    std::set<std::string> submitted;
    for (const Value& review : reviews) {
      if (text_at(review, "state") == "PENDING") continue;
      submitted.insert(text_at(review, "id"));
      out.push_back(comment_of(review, "review"));
      out.back().asks_for_change = text_at(review, "state") == "CHANGES_REQUESTED";
    }
    EZ_ASSIGN(const Value::List lines, list(pull_path(number) + "/comments"));
    for (const Value& item : lines) {
      const std::string review = text_at(item, "pull_request_review_id");
      const std::string first = text_at(item, "in_reply_to_id");
      const bool pending = !review.empty() && !submitted.contains(review);
      if (first.empty() && pending) continue;
      Comment& comment = out.emplace_back(comment_of(item, "line"));
      comment.asks_for_change = first.empty();
      comment.is_open_reply = !first.empty() && !pending;
      comment.thread = first.empty() ? text_at(item, "id") : first;
      comment.line = text_at(item, "line");
    }
    return out;
  }

  Status reply(std::int64_t number, const std::string& thread, const std::string& text) override {
    if (thread.empty()) return comment_on_issue(number, text);
    return change("POST", pull_path(number) + "/comments/" + thread + "/replies", {{"body", text}});
  }

  // No API attaches a file. They become a commit without a parent, under a reference that is no branch:
  // clones do not fetch it, and no workflow runs for it.
  Result<std::vector<std::string>> store_pictures(std::int64_t number,
                                                  const std::vector<PictureFile>& files) override {
    Value::List entries;
    for (const PictureFile& file : files) {
      EZ_ASSIGN(
          const Value blob,
          call("POST", "/git/blobs", Value::Map{{"content", to_base64(file.bytes)}, {"encoding", "base64"}}));
      entries.emplace_back(Value::Map{
          {"path", file.name}, {"mode", "100644"}, {"type", "blob"}, {"sha", text_at(blob, "sha")}});
    }
    EZ_ASSIGN(const Value tree, call("POST", "/git/trees", Value::Map{{"tree", entries}}));
    const std::string request = std::to_string(number);
    EZ_ASSIGN(const Value made, call("POST", "/git/commits",
                                     Value::Map{{"message", "Screenshots of pull request " + request},
                                                {"tree", text_at(tree, "sha")}}));
    const std::string commit = text_at(made, "sha");
    EZ_TRY(change("POST", "/git/refs",
                  {{"ref", "refs/ez/screenshots/" + request + "/" + commit}, {"sha", commit}}));
    std::vector<std::string> addresses;
    addresses.reserve(files.size());
    for (const PictureFile& file : files)
      addresses.push_back(url() + "/blob/" + commit + "/" + file.name + "?raw=true");
    return addresses;
  }

  Result<std::vector<Upload>> issue_uploads(const Issue& issue) override {
    const std::string start = settings().url + "/user-attachments/assets/";
    std::vector<Upload> out;
    for (const std::string& id : link_ends(issue.body, start)) {
      if (is_upload_id(id)) out.push_back({"assets/" + id, start + id});
    }
    return out;
  }

  Result<std::vector<CommitStatus>> statuses(const std::string& commit) override {
    EZ_ASSIGN(std::vector<CommitStatus> out, combined_status(commit, "state"));
    const auto runs = list("/commits/" + commit + "/check-runs", "check_runs");
    if (!runs.ok() && runs.error().retry()) return runs.error();
    if (!runs.ok()) return out;  // not every kind of token can read them
    for (const Value& item : *runs) {
      const std::string conclusion = text_at(item, "conclusion");
      out.push_back({text_at(item, "name"), conclusion == "failure" || conclusion == "timed_out",
                     text_at(item, "output.summary") + "\n" + text_at(item, "output.text"),
                     text_at(item, "html_url"),
                     text_at(item, "app.slug") == "github-actions" ? text_at(item, "id") : ""});
    }
    return out;
  }

  Result<std::string> job_log(const std::string& job) override {
    EZ_ASSIGN(const std::string log, tail("/actions/jobs/" + job + "/logs"));
    // What follows the last error is the runner's tidying up.
    return log.substr(0, log.find('\n', log.rfind("##[error]")));
  }

  Result<std::vector<Issue>> issues(const IssueFilter& filter) override {
    return open_issues(filter.label.empty() ? "assignee=" + http::percent_encode(filter.assignee)
                                            : "labels=" + http::percent_encode(filter.label),
                       filter);
  }

  Result<IssueEvent> issue_event(std::int64_t number, const IssueFilter& filter) override {
    EZ_ASSIGN(const Value::List items, list(issue_path(number) + "/events"));
    const bool by_label = !filter.label.empty();
    IssueEvent last;
    for (const Value& item : items) {
      if (text_at(item, "event") != (by_label ? "labeled" : "assigned")) continue;
      const std::string given = text_at(item, by_label ? "label.name" : "assignee.login");
      if (lower(given) != lower(by_label ? filter.label : filter.assignee)) continue;
      last = {item.int_or("id", 0), person_of(item, by_label ? "actor" : "assigner"),
              time_at(item, "created_at")};
    }
    return last;
  }
};

}  // namespace

std::unique_ptr<Project> github_project(Connection& connection, const std::string& name) {
  return std::make_unique<GitHubProject>(connection, name);
}

}  // namespace ez::forge
