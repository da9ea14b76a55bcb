#include "teamwork/setup/trial.h"

#include <algorithm>

#include "base/ascii.h"

namespace ez::teamwork {
namespace {

bool is_on_gitlab(const forge::Project& project) {
  return project.settings().type == forge::ForgeType::kGitLab;
}

Result<Value> call_project(forge::Project& project, const std::string& method, const std::string& path,
                           const Value& body = {}) {
  return project.connection().call(project.name(), method, project.root() + path, body);
}

// Null when there is none.
Result<Value> find_label(forge::Project& project, const std::string& label) {
  EZ_ASSIGN(const Value::List labels, project.connection().list(project.name(), project.root() + "/labels"));
  const auto found = std::ranges::find_if(
      labels, [&](const Value& one) { return lower(forge::text_at(one, "name")) == lower(label); });
  return found == labels.end() ? Value() : *found;
}

Status close_item(forge::Project& project, const std::string& path) {
  EZ_TRY(is_on_gitlab(project) ? call_project(project, "PUT", path, Value::Map{{"state_event", "close"}})
                               : call_project(project, "PATCH", path, Value::Map{{"state", "closed"}}));
  return {};
}

Status remove_trial_branch(forge::Project& project, const std::string& name) {
  EZ_ASSIGN(const auto requests, project.requests_from(name));
  const std::string below = is_on_gitlab(project) ? "/merge_requests/" : "/pulls/";
  for (const forge::PullRequest& request : requests) {
    if (request.state == "open") EZ_TRY(close_item(project, below + std::to_string(request.number)));
  }
  if (const auto head = project.branch_head(name); !head.ok())
    return head.error().code() == Code::ForgeNotFound ? Status() : Status(head.error());
  const bool github = project.settings().type == forge::ForgeType::kGitHub;
  const char* branches = github                  ? "/git/refs/heads/"
                         : is_on_gitlab(project) ? "/repository/branches/"
                                                 : "/branches/";
  EZ_TRY(call_project(project, "DELETE", branches + name));
  return {};
}

Status remove_trial_issue(forge::Project& project, const std::string& name) {
  EZ_ASSIGN(const Value label, find_label(project, name));
  if (label.is_null()) return {};
  EZ_ASSIGN(const auto issues, project.issues({name, ""}));
  for (const forge::Issue& issue : issues) {
    if (issue.title.ends_with(name)) EZ_TRY(close_item(project, "/issues/" + std::to_string(issue.number)));
  }
  const bool by_name = project.settings().type == forge::ForgeType::kGitHub;
  EZ_TRY(
      call_project(project, "DELETE", "/labels/" + (by_name ? name : std::to_string(label.int_or("id", 0)))));
  return {};
}

}  // namespace

bool is_trial_name(std::string_view name) {
  constexpr std::string_view kStart = "ez-try-";
  return name.starts_with(kStart) && name.size() == kStart.size() + 8 &&
         name.find_first_not_of("0123456789abcdef", kStart.size()) == name.npos;
}

Result<bool> ensure_label(forge::Project& project, const std::string& label) {
  EZ_ASSIGN(const Value known, find_label(project, label));
  if (!known.is_null()) return false;
  const bool github = project.settings().type == forge::ForgeType::kGitHub;
  EZ_TRY(call_project(project, "POST", "/labels",
                      Value::Map{{"name", label},
                                 {"color", github ? "5b5bd6" : "#5b5bd6"},
                                 {"description", "ez works on this issue and opens a pull request"}}));
  return true;
}

Result<Value> begin_trial(forge::Project& project, const std::string& name) {
  EZ_TRY(ensure_label(project, name));
  const bool gitlab = is_on_gitlab(project);
  EZ_ASSIGN(const Value issue,
            call_project(project, "POST", "/issues",
                         Value::Map{{"title", "Trial " + name},
                                    {gitlab ? "description" : "body",
                                     "`ez forge try` opened this issue, and closes it when it is done."}}));
  const std::int64_t number = issue.int_or(gitlab ? "iid" : "number", 0);
  const std::string path = "/issues/" + std::to_string(number);
  const auto labelled = gitlab ? call_project(project, "PUT", path, Value::Map{{"add_labels", name}})
                               : call_project(project, "POST", path + "/labels",
                                              Value::Map{{"labels", Value::List(1, Value(name))}});
  if (labelled.ok())
    return Value(Value::Map{{"issue", forge::text_at(issue, gitlab ? "web_url" : "html_url")}});
  EZ_TRY(close_item(project, path));  // without its label, end_trial() would not find it
  return labelled.error();
}

Result<Value> look_at_trial(forge::Project& project, const std::string& name) {
  EZ_ASSIGN(const auto requests, project.requests_from(name));
  if (requests.empty()) return Value(Value::Map{});
  EZ_ASSIGN(const forge::PullRequest request, project.request(requests.front().number));
  EZ_ASSIGN(const auto statuses, project.statuses(request.head));
  const bool has_status = std::ranges::any_of(statuses, [](const forge::CommitStatus& status) {
    return status.name.starts_with("ez/") && !status.failed && !status.pending;
  });
  bool has_comment = false;
  EZ_ASSIGN(const auto issues, project.issues({name, ""}));
  EZ_ASSIGN(const std::string account, project.connection().account());
  if (!issues.empty()) {
    EZ_ASSIGN(const auto comments, project.issue_comments(issues.back().number));
    has_comment = std::ranges::any_of(
        comments, [&](const forge::Comment& comment) { return comment.author.login == account; });
  }
  EZ_TRY(project.request_comments(request.number));
  EZ_ASSIGN(const forge::Checks checks, project.checks(request, request.head));
  return Value(Value::Map{{"pull_request", request.url},
                          {"has_status", has_status},
                          {"has_comment", has_comment},
                          {"problem", checks.problem}});
}

Result<Value> end_trial(forge::Project& project, const std::string& name) {
  const Status branch = remove_trial_branch(project, name);
  EZ_TRY(remove_trial_issue(project, name));
  EZ_TRY(branch);
  return Value(Value::Map{});
}

}  // namespace ez::teamwork
