// GitLab, REST API v4.
#include <algorithm>

#include "base/ascii.h"
#include "forge/project.h"
#include "http/url.h"

namespace ez::forge {
namespace {

class GitLabProject final : public Project {
 public:
  GitLabProject(Connection& forge, const std::string& repository)
      : Project(forge, repository, "/projects/" + http::percent_encode(repository)) {}

  Result<std::string> branch_head(const std::string& branch) override {
    EZ_ASSIGN(const Value item, call("GET", "/repository/branches/" + http::percent_encode(branch)));
    return text_at(item, "commit.id");
  }

  Result<bool> may_write(const Person& person) override {
    constexpr std::int64_t kDeveloper = 30;
    if (person.id.empty()) return false;
    const auto member = call("GET", "/members/all/" + person.id);
    if (member.ok()) return member->int_or("access_level", 0) >= kDeveloper;
    return member.error().code() == Code::ForgeNotFound ? Result<bool>(false) : member.error();
  }

  Result<std::vector<PullRequest>> requests_from(const std::string& branch) override {
    EZ_ASSIGN(const Value::List items, list("/merge_requests?source_branch=" + http::percent_encode(branch)));
    std::vector<PullRequest> out;
    for (const Value& item : items) {
      if (text_at(item, "source_project_id") == text_at(item, "target_project_id"))
        out.push_back(request_of(item));
    }
    return out;
  }

  Result<PullRequest> request(std::int64_t number) override {
    EZ_ASSIGN(const Value item, call("GET", request_path(number)));
    return request_of(item);
  }

  Result<PullRequest> open_request(const NewPullRequest& wanted) override {
    const Value body(Value::Map{{"source_branch", wanted.branch},
                                {"target_branch", wanted.base},
                                {"title", (wanted.draft ? "Draft: " : "") + wanted.title},
                                {"description", wanted.body}});
    EZ_ASSIGN(const Value item, call("POST", "/merge_requests", body));
    return request_of(item);
  }

  Status describe_request(const PullRequest& known, const std::string& title,
                          const std::string& body) override {
    Value::Map fields{{"description", body}};
    if (!title.empty()) fields.emplace_back("title", (known.draft ? "Draft: " : "") + title);
    return change("PUT", request_path(known.number), std::move(fields));
  }

  Status add_labels(std::int64_t number, const std::vector<std::string>& labels) override {
    std::string names;
    for (const std::string& label : labels) names += (names.empty() ? "" : ",") + label;
    return change("PUT", request_path(number), {{"add_labels", names}});
  }

  Status add_reviewer(std::int64_t number, const std::string& login) override {
    EZ_ASSIGN(const Value::List users,
              connection().list(name(), "/users?username=" + http::percent_encode(login)));
    if (users.empty()) return Error(Code::ForgeNotFound, "there is no user " + login);
    EZ_ASSIGN(const Value item, call("GET", request_path(number)));
    Value::List ids;
    for (const Value& reviewer : list_at(item, "reviewers")) ids.push_back(member_at(reviewer, "id"));
    if (std::ranges::count(ids, member_at(users[0], "id")) > 0) return {};
    ids.push_back(member_at(users[0], "id"));
    return change("PUT", request_path(number), {{"reviewer_ids", ids}});
  }

  Result<std::vector<Comment>> request_comments(std::int64_t number) override {
    EZ_ASSIGN(const Value::List discussions, list(request_path(number) + "/discussions"));
    std::vector<Comment> out;
    for (const Value& discussion : discussions) {
      const Value::List& notes = list_at(discussion, "notes");
      for (const Value& note : notes) {
        if (note.bool_or("system", false) || note.bool_or("internal", false)) continue;
        Comment& comment = out.emplace_back(comment_of(note));
        comment.thread = text_at(discussion, "id");
        comment.path = text_at(note, "position.new_path");
        comment.line = text_at(note, "position.new_line");
        const bool is_open = !note.bool_or("resolved", false);
        comment.asks_for_change = is_open && &note == &notes.front() && text_at(note, "type") == "DiffNote";
        comment.is_open_reply = is_open && &note != &notes.front();
      }
    }
    return out;
  }

  Status reply(std::int64_t number, const std::string& thread, const std::string& text) override {
    const std::string place = thread.empty() ? "" : "/discussions/" + thread;
    return change("POST", request_path(number) + place + "/notes", {{"body", text}});
  }

  Result<std::vector<std::string>> store_pictures(std::int64_t,
                                                  const std::vector<PictureFile>& files) override {
    std::vector<std::string> addresses;
    for (const PictureFile& file : files) {
      EZ_ASSIGN(const Value stored, upload("/uploads", "file", file));
      addresses.push_back(text_at(stored, "url"));
    }
    return addresses;
  }

  // Links are /uploads/SECRET/NAME, and this project's API gives only its own files.
  Result<std::vector<Upload>> issue_uploads(const Issue& issue) override {
    std::vector<Upload> out;
    for (const std::string& end : link_ends(issue.body, "/uploads/")) {
      const std::string secret = end.substr(0, end.find('/'));
      if (!is_upload_id(secret) || end.size() <= secret.size() + 1) continue;
      const std::optional<std::string> file = http::percent_decode(end.substr(secret.size() + 1), false);
      if (!file || file->starts_with('.') || file->find('/') != std::string::npos) continue;
      out.push_back({"uploads/" + end, api_url("/uploads/" + secret + "/" + http::percent_encode(*file))});
    }
    return out;
  }

  Result<std::vector<CommitStatus>> statuses(const std::string& commit) override {
    EZ_ASSIGN(Value::List items, list("/repository/commits/" + commit + "/statuses"));
    // Each pipeline of the commit has its own.
    std::ranges::sort(items, {}, [](const Value& item) { return item.int_or("id", 0); });
    std::vector<CommitStatus> out;
    for (const Value& item : items) {
      std::erase_if(out, [&](const CommitStatus& older) { return older.name == text_at(item, "name"); });
      out.push_back({text_at(item, "name"),
                     text_at(item, "status") == "failed" && !item.bool_or("allow_failure", false),
                     text_at(item, "description"), text_at(item, "target_url"), text_at(item, "id")});
    }
    return out;
  }

  Status set_status(const std::string& commit, const CommitStatus& status) override {
    Value::Map body{{"name", status.name},
                    {"state", status.failed ? "failed" : "success"},
                    {"description", status.description}};
    if (!status.url.empty()) body.emplace_back("target_url", status.url);
    return change("POST", "/statuses/" + commit, std::move(body));
  }

  Result<std::string> job_log(const std::string& job) override { return tail("/jobs/" + job + "/trace"); }

  Result<std::vector<Issue>> issues(const IssueFilter& filter) override {
    const std::string query = filter.label.empty()
                                  ? "assignee_username=" + http::percent_encode(filter.assignee)
                                  : "labels=" + http::percent_encode(filter.label);
    // What a confidential issue says would be shown in the request.
    EZ_ASSIGN(const Value::List items, list("/issues?state=opened&confidential=false&" + query));
    std::vector<Issue> out;
    for (const Value& item : items) {
      out.push_back({item.int_or("iid", 0), text_at(item, "web_url"), person_of(item, "author"),
                     text_at(item, "title"), text_at(item, "description"), list_at(item, "labels"),
                     time_at(item, "updated_at")});
    }
    return out;
  }

  Result<IssueEvent> issue_event(std::int64_t number, const IssueFilter& filter) override {
    const bool by_label = !filter.label.empty();
    EZ_ASSIGN(const Value::List items,
              list(issue_path(number) + (by_label ? "/resource_label_events" : "/notes")));
    IssueEvent last;
    for (const Value& item : items) {
      const bool labelled = text_at(item, "action") == "add" && text_at(item, "label.name") == filter.label;
      if ((by_label ? labelled : assigns(item, filter.assignee)) && item.int_or("id", 0) > last.id)
        last = {item.int_or("id", 0), person_of(item, by_label ? "user" : "author"),
                time_at(item, "created_at")};
    }
    return last;
  }

  Result<std::vector<Comment>> issue_comments(std::int64_t number) override {
    EZ_ASSIGN(const Value::List notes, list(issue_path(number) + "/notes"));
    std::vector<Comment> out;
    for (const Value& note : notes) out.push_back(comment_of(note));
    return out;
  }

  Status comment_on_issue(std::int64_t number, const std::string& text) override {
    return change("POST", issue_path(number) + "/notes", {{"body", text}});
  }

 private:
  static std::string request_path(std::int64_t number) { return "/merge_requests/" + std::to_string(number); }
  static std::string issue_path(std::int64_t number) { return "/issues/" + std::to_string(number); }

  static Person person_of(const Value& item, std::string_view key) {
    return {text_at(member_at(item, key), "username"), text_at(member_at(item, key), "id")};
  }

  static PullRequest request_of(const Value& item) {
    const std::string state = text_at(item, "state");
    return {.number = item.int_or("iid", 0),
            .url = text_at(item, "web_url"),
            .state = state == "opened" || state == "locked" ? "open" : state,
            .author = text_at(item, "author.username"),
            .body = text_at(item, "description"),
            .branch = text_at(item, "source_branch"),
            .head = text_at(item, "sha"),
            .base = text_at(item, "target_branch"),
            .may_conflict = item.bool_or("has_conflicts", false),
            .draft = item.bool_or("draft", false)};
  }

  static Comment comment_of(const Value& note) {
    Comment comment;
    comment.id = "note-" + text_at(note, "id");
    comment.author = person_of(note, "author");
    comment.text = text_at(note, "body");
    return comment;
  }

  // Assignments are told by notes of the system only: "assigned to @a, @b, and @c and unassigned @d".
  static bool assigns(const Value& note, const std::string& login) {
    std::string text = lower(text_at(note, "body"));
    if (!note.bool_or("system", false) || !text.starts_with("assigned to ")) return false;
    text = text.substr(0, text.find(" unassigned ")) + " ";
    std::ranges::replace(text, ',', ' ');
    return text.find("@" + lower(login) + " ") != text.npos;
  }
};

}  // namespace

std::unique_ptr<Project> gitlab_project(Connection& connection, const std::string& name) {
  return std::make_unique<GitLabProject>(connection, name);
}

}  // namespace ez::forge
