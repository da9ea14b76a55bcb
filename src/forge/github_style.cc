#include "forge/github_style.h"

#include "base/ascii.h"
#include "http/url.h"

namespace ez::forge {

Person GitHubStyleProject::person_of(const Value& item, std::string_view key) {
  return {text_at(member_at(item, key), "login"), text_at(member_at(item, key), "id")};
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
          .draft = item.bool_or("draft", text_at(item, "title").starts_with("WIP:"))};
}

bool GitHubStyleProject::is_from_fork(const Value& request) {
  return text_at(request, "head.repo.id") != text_at(request, "base.repo.id");
}

Comment GitHubStyleProject::comment_of(const Value& item, const std::string& kind) {
  Comment comment;
  comment.id = kind + "-" + text_at(item, "id");
  comment.author = person_of(item, "user");
  comment.text = text_at(item, "body");
  comment.path = text_at(item, "path");
  return comment;
}

Result<bool> GitHubStyleProject::may_write(const Person& person) {
  if (person.login.empty()) return false;
  const auto answer = call("GET", "/collaborators/" + http::percent_encode(person.login) + "/permission");
  if (!answer.ok())
    return answer.error().code() == Code::ForgeNotFound ? Result<bool>(false) : answer.error();
  const std::string permission = text_at(*answer, "permission");
  return permission == "write" || permission == "admin" || permission == "owner";
}

Result<PullRequest> GitHubStyleProject::request(std::int64_t number) {
  EZ_ASSIGN(const Value item, call("GET", pull_path(number)));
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

Result<std::vector<CommitStatus>> GitHubStyleProject::combined_status(const std::string& commit,
                                                                      std::string_view state_key) {
  EZ_ASSIGN(const Value::List items, list("/commits/" + commit + "/status", "statuses"));
  std::vector<CommitStatus> out;
  for (const Value& item : items) {
    const std::string state = text_at(item, state_key);
    out.push_back({text_at(item, "context"), state == "failure" || state == "error",
                   text_at(item, "description"), text_at(item, "target_url"), ""});
  }
  return out;
}

Status GitHubStyleProject::set_status(const std::string& commit, const CommitStatus& status) {
  Value::Map body{{"context", status.name},
                  {"state", status.failed ? "failure" : "success"},
                  {"description", status.description}};
  if (!status.url.empty()) body.emplace_back("target_url", status.url);
  return change("POST", "/statuses/" + commit, std::move(body));
}

Result<std::vector<Issue>> GitHubStyleProject::open_issues(const std::string& query,
                                                           const IssueFilter& filter) {
  EZ_ASSIGN(const Value::List items, list("/issues?state=open&" + query));
  std::vector<Issue> out;
  for (const Value& item : items) {
    Value::List labels;
    bool wanted = filter.label.empty();  // Gitea passes over a label that it does not know
    for (const Value& label : list_at(item, "labels")) {
      labels.emplace_back(text_at(label, "name"));
      wanted = wanted || lower(text_at(label, "name")) == lower(filter.label);
    }
    if (!wanted || !member_at(item, "pull_request").is_null()) continue;
    out.push_back({item.int_or("number", 0), text_at(item, "html_url"), person_of(item, "user"),
                   text_at(item, "title"), text_at(item, "body"), labels, time_at(item, "updated_at")});
  }
  return out;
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
