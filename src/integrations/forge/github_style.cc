#include "forge/github_style.h"

#include <algorithm>

#include "base/ascii.h"
#include "http/url.h"

namespace ez::forge {

Person GitHubStyleProject::person_of(const Value& item, std::string_view key) {
  const Value& user = member_at(item, key);
  return {text_at(user, "login"), text_at(user, "id"), text_at(user, "type") == "Bot"};
}

PullRequest GitHubStyleProject::request_of(const Value& item) {
  return {.number = item.int_or("number", 0),
          .url = text_at(item, "html_url"),
          .state = text_at(item, "merged_at").empty() ? text_at(item, "state") : "merged",
          .author = text_at(item, "user.login"),
          .body = text_at(item, "body"),
          .branch = text_at(item, "head.ref"),
          .head = text_at(item, "head.sha"),
          .base = text_at(item, "base.ref"),
          .may_conflict = !item.bool_or("mergeable", false),
          // Older versions of Gitea say it by the title only.
          .draft = item.bool_or("draft", text_at(item, "title").starts_with("WIP:")),
          .title = text_at(item, "title"),
          .updated_ms = time_at(item, "updated_at"),
          .created_ms = time_at(item, "created_at"),
          .merged_ms = time_at(item, "merged_at"),
          .merge_commit = text_at(item, "merge_commit_sha"),
          .author_id = text_at(item, "user.id"),
          // At Gitea, whoever may read can push a pull request that has no branch (AGit).
          .from_fork = !is_from(item, "") || text_at(item, "head.ref").starts_with("refs/")};
}

Issue GitHubStyleProject::issue_of(const Value& item) {
  Issue out{.number = item.int_or("number", 0),
            .url = text_at(item, "html_url"),
            .author = person_of(item, "user"),
            .title = text_at(item, "title"),
            .body = text_at(item, "body"),
            .labels = {},
            .updated_ms = time_at(item, "updated_at"),
            .open = text_at(item, "state") != "closed",
            .comments = item.int_or("comments", 0)};
  for (const Value& label : list_at(item, "labels")) out.labels.emplace_back(text_at(label, "name"));
  for (const Value& user : list_at(item, "assignees")) out.assignees.push_back(text_at(user, "login"));
  return out;
}

bool GitHubStyleProject::is_from(const Value& request, const std::string& fork) {
  if (fork.empty()) return text_at(request, "head.repo.id") == text_at(request, "base.repo.id");
  return lower(text_at(request, "head.repo.full_name")) == lower(fork);
}

Comment GitHubStyleProject::comment_of(const Value& item, const std::string& kind) {
  Comment comment;
  comment.id = kind + "-" + text_at(item, "id");
  comment.author = person_of(item, "user");
  comment.text = text_at(item, "body");
  comment.path = text_at(item, "path");
  comment.hunk = text_at(item, "diff_hunk");
  comment.created_ms = std::max(time_at(item, "created_at"), time_at(item, "submitted_at"));
  return comment;
}

void GitHubStyleProject::add_reviews(const Value::List& reviews, std::string_view requests_changes,
                                     std::vector<Comment>& out) {
  std::map<std::string, std::int64_t> last_approval;
  for (const Value& review : reviews) {
    if (text_at(review, "state") == "APPROVED")
      last_approval[text_at(review, "user.login")] = review.int_or("id", 0);
  }
  for (const Value& review : reviews) {
    if (text_at(review, "state") == "PENDING") continue;
    Comment& comment = out.emplace_back(comment_of(review, "review"));
    comment.asks_for_change = text_at(review, "state") == requests_changes &&
                              review.int_or("id", 0) > last_approval[comment.author.login];
  }
}

Result<RepositoryFacts> GitHubStyleProject::facts() {
  EZ_ASSIGN(const Value repository, call("GET", ""));
  RepositoryFacts out = facts_of(repository, "full_name", "parent");
  // Gitea counts a link to another tracker as issues.
  out.has_issues =
      repository.bool_or("has_issues", true) && !member_at(repository, "external_tracker").is_map();
  // Whoever gets this answer may pull. If it says otherwise, as to an app, it does not describe the token.
  if (const Value& rights = member_at(repository, "permissions"); rights.bool_or("pull", false)) {
    out.may_push = rights.bool_or("push", false);
    out.is_admin = rights.bool_or("admin", false);
  }
  return out;
}

Result<std::string> GitHubStyleProject::present_name(const std::string& repository) {
  if (repository.empty()) return repository;
  EZ_ASSIGN(const Value found, connection().call(repository, "GET", "/repos/" + repository));
  return std::string(found.string_or("full_name", repository));
}

Result<std::string> GitHubStyleProject::head_of(const NewPullRequest& wanted) {
  EZ_ASSIGN(const std::string fork, present_name(wanted.fork));
  return fork.empty() ? wanted.branch : owner_of(fork) + ":" + wanted.branch;
}

Result<Branch> GitHubStyleProject::branch(const std::string& wanted) {
  EZ_ASSIGN(const Value item, call("GET", "/branches/" + http::percent_encode(wanted)));
  return Branch{std::string(item.string_or("name", wanted)),
                text_at(item, settings().type == ForgeType::kGitHub ? "commit.sha" : "commit.id")};
}

// The oldest first, so that a new pull request changes only the last page.
Result<std::vector<PullRequest>> GitHubStyleProject::open_requests() {
  const std::string order = settings().type == ForgeType::kGitHub ? "direction=asc" : "sort=oldest";
  EZ_ASSIGN(const Value::List items, list("/pulls?state=open&" + order));
  std::vector<PullRequest> out;
  for (const Value& item : items) out.push_back(request_of(item));
  return out;
}

Result<bool> GitHubStyleProject::may_write(const Person& person) {
  if (person.login.empty()) return false;
  const auto answer = call("GET", "/collaborators/" + http::percent_encode(person.login) + "/permission");
  if (!answer.ok())
    return answer.error().code() == Code::ForgeNotFound ? Result<bool>(false) : answer.error();
  const std::string permission = text_at(*answer, "permission");
  return permission == "write" || permission == "admin" || permission == "owner";
}

Result<Value> GitHubStyleProject::call_for_item(const std::string& method, const std::string& path,
                                                const Value& body) {
  auto item = call(method, path, body);
  if (!item.ok() || item->int_or("number", 0) != 0) return item;
  return Error(Code::ForgeUnreachable, name() + ": the answer to " + method + " " + path + " is empty");
}

Result<PullRequest> GitHubStyleProject::request(std::int64_t number) {
  EZ_ASSIGN(const Value item, call_for_item("GET", pull_path(number)));
  return request_of(item);
}

Status GitHubStyleProject::describe_request(const PullRequest& known, const std::string& title,
                                            const std::string& body) {
  Value::Map fields{{"body", body}};
  if (!title.empty()) fields.emplace_back("title", title);
  return change("PATCH", pull_path(known.number), std::move(fields));
}

Status GitHubStyleProject::add_labels(std::int64_t number, const std::vector<std::string>& labels) {
  return change("POST", issue_path(number) + "/labels",
                {{"labels", Value::List(labels.begin(), labels.end())}});
}

Status GitHubStyleProject::add_reviewer(std::int64_t number, const std::string& login) {
  const auto slash = login.find('/');
  const bool team = slash != login.npos;
  Value names;
  names.push(team ? login.substr(slash + 1) : login);
  return change("POST", pull_path(number) + "/requested_reviewers",
                {{team ? "team_reviewers" : "reviewers", names}});
}

Status GitHubStyleProject::edit_comment(std::int64_t, const std::string& id, const std::string& text) {
  return change("PATCH", "/issues/comments/" + id.substr(id.find('-') + 1), {{"body", text}});
}

Result<std::vector<CommitStatus>> GitHubStyleProject::combined_status(const std::string& commit,
                                                                      std::string_view state_key) {
  EZ_ASSIGN(const Value::List items, list("/commits/" + commit + "/status", "statuses"));
  std::vector<CommitStatus> out;
  for (const Value& item : items) {
    const std::string state = text_at(item, state_key);
    out.push_back({text_at(item, "context"), state == "failure" || state == "error",
                   text_at(item, "description"), text_at(item, "target_url"), "", state == "pending"});
  }
  return out;
}

Status GitHubStyleProject::set_status(const std::string& commit, const CommitStatus& status) {
  Value::Map body{{"context", status.name},
                  {"state", status.pending  ? "pending"
                            : status.failed ? "failure"
                                            : "success"},
                  {"description", status.description}};
  if (!status.url.empty()) body.emplace_back("target_url", status.url);
  return change("POST", "/statuses/" + commit, std::move(body));
}

Result<std::vector<Issue>> GitHubStyleProject::open_issues(const std::string& query,
                                                           const IssueFilter& filter) {
  EZ_ASSIGN(const Value::List items, list("/issues?state=open&" + query));
  std::vector<Issue> out;
  for (const Value& item : items) {
    bool wanted = filter.label.empty();  // Gitea passes over a label that it does not know
    for (const Value& label : list_at(item, "labels")) {
      wanted = wanted || lower(text_at(label, "name")) == lower(filter.label);
    }
    if (!wanted || !member_at(item, "pull_request").is_null()) continue;
    out.push_back(issue_of(item));
  }
  return out;
}

Result<Issue> GitHubStyleProject::issue(std::int64_t number) {
  EZ_ASSIGN(const Value item, call_for_item("GET", issue_path(number)));
  return issue_of(item);
}

Result<std::vector<Comment>> GitHubStyleProject::issue_comments(std::int64_t number) {
  EZ_ASSIGN(const Value::List items, list(issue_path(number) + "/comments"));
  std::vector<Comment> out;
  for (const Value& item : items) out.push_back(comment_of(item, "comment"));
  return out;
}

Status GitHubStyleProject::comment_on_issue(std::int64_t number, const std::string& text) {
  return change("POST", issue_path(number) + "/comments", {{"body", text}});
}

}  // namespace ez::forge
