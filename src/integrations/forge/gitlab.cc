// GitLab, REST API v4.
#include <algorithm>

#include "base/ascii.h"
#include "forge/gitlab_ci.h"
#include "forge/project.h"
#include "http/url.h"

namespace ez::forge {
namespace {

constexpr std::int64_t kDeveloper = 30;
constexpr std::int64_t kMaintainer = 40;

class GitLabProject final : public Project {
 public:
  GitLabProject(Connection& forge, const std::string& repository)
      : Project(forge, repository, root_of(repository)) {}

  Result<RepositoryFacts> facts() override {
    EZ_ASSIGN(const Value repository, call("GET", ""));
    RepositoryFacts out = facts_of(repository, "path_with_namespace", "forked_from_project");
    out.has_issues = repository.bool_or("issues_enabled", true) &&
                     text_at(repository, "issues_access_level") != "disabled";
    const std::int64_t level =
        std::max(member_at(repository, "permissions.project_access").int_or("access_level", 0),
                 member_at(repository, "permissions.group_access").int_or("access_level", 0));
    if (level > 0) {
      out.may_push = level >= kDeveloper;
      out.is_admin = level >= kMaintainer;
    }
    return out;
  }

  Result<Branch> branch(const std::string& wanted) override {
    EZ_ASSIGN(const Value item, call("GET", "/repository/branches/" + http::percent_encode(wanted)));
    return Branch{wanted, text_at(item, "commit.id")};
  }

  Result<bool> may_write(const Person& person) override {
    if (person.id.empty()) return false;
    const auto member = call("GET", "/members/all/" + person.id);
    if (member.ok()) return member->int_or("access_level", 0) >= kDeveloper;
    return member.error().code() == Code::ForgeNotFound ? Result<bool>(false) : member.error();
  }

  Result<std::vector<PullRequest>> find_requests(const std::string& source,
                                                 const std::string& fork) override {
    EZ_ASSIGN(const Value holder,
              fork.empty() ? Result<Value>(Value()) : connection().call(fork, "GET", root_of(fork)));
    EZ_ASSIGN(const Value::List items, list("/merge_requests?source_branch=" + http::percent_encode(source)));
    std::vector<PullRequest> out;
    for (const Value& item : items) {
      if (text_at(item, "source_project_id") ==
          (fork.empty() ? text_at(item, "target_project_id") : text_at(holder, "id")))
        out.push_back(request_of(item));
    }
    return out;
  }

  Result<std::vector<PullRequest>> open_requests() override {
    EZ_ASSIGN(const Value::List items, list("/merge_requests?state=opened&sort=asc"));
    std::vector<PullRequest> out;
    for (const Value& item : items) out.push_back(request_of(item));
    return out;
  }

  Result<std::map<std::int64_t, std::string>> merge_queue() override {
    const auto cars = optional_list("trains", "/merge_trains?scope=active");
    if (!cars.ok() && cars.error().retry()) return cars.error();
    std::map<std::int64_t, std::string> out;
    if (!cars.ok()) return out;  // the free tier has no merge trains
    for (const Value& car : *cars) {
      if (const std::string commit = text_at(car, "pipeline.sha"); !commit.empty())
        out[member_at(car, "merge_request").int_or("iid", 0)] = commit;
    }
    return out;
  }

  Result<PullRequest> request(std::int64_t number) override {
    EZ_ASSIGN(const Value item, call("GET", request_path(number)));
    return request_of(item);
  }

  Result<PullRequest> open_request(const NewPullRequest& wanted) override {
    Value body(Value::Map{{"source_branch", wanted.branch},
                          {"target_branch", wanted.base},
                          {"title", (wanted.draft ? "Draft: " : "") + wanted.title},
                          {"description", wanted.body}});
    if (!wanted.fork.empty()) {
      EZ_ASSIGN(const Value target, call("GET", ""));
      body.set("target_project_id", member_at(target, "id"));
    }
    const std::string& holder = wanted.fork.empty() ? name() : wanted.fork;
    EZ_ASSIGN(const Value item, connection().call(holder, "POST", root_of(holder) + "/merge_requests", body));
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
    std::vector<Comment> verdicts;
    for (const Value& discussion : discussions) {
      const Value::List& notes = list_at(discussion, "notes");
      for (const Value& note : notes) {
        if (note.bool_or("system", false) && text_at(note, "body") == "requested changes")
          verdicts.push_back(comment_of(note));
        if (!is_public_comment(note)) continue;
        Comment& comment = out.emplace_back(comment_of(note));
        comment.thread = text_at(discussion, "id");
        read_position(member_at(note, "position"), comment);
        comment.resolved = note.bool_or("resolved", false);
        const bool is_open = !comment.resolved;
        comment.asks_for_change = is_open && &note == &notes.front() && text_at(note, "type") == "DiffNote";
        comment.is_open_reply = is_open && &note != &notes.front();
      }
    }
    if (!verdicts.empty()) EZ_TRY(mark_summaries(number, verdicts, out));
    return out;
  }

  Status reply(std::int64_t number, const std::string& thread, const std::string& text) override {
    const std::string place = thread.empty() ? "" : "/discussions/" + thread;
    return change("POST", request_path(number) + place + "/notes", {{"body", text}});
  }

  Status comment_on_line(const PullRequest& known, const DiffLine& place, const std::string& text) override {
    EZ_ASSIGN(const Value item, call("GET", request_path(known.number)));
    if (text_at(item, "diff_refs.head_sha") != known.head)
      return Error(Code::ForgeRefused, "the diff of " + known.url + " ends at another commit");
    Value position(
        Value::Map{{"position_type", "text"}, {"new_path", place.path}, {"old_path", place.old_path}});
    for (const std::string_view key : {"base_sha", "start_sha", "head_sha"})
      position.set(key, text_at(member_at(item, "diff_refs"), key));
    if (place.line != 0) position.set("new_line", place.line);
    if (place.old_line != 0) position.set("old_line", place.old_line);
    return change("POST", request_path(known.number) + "/discussions",
                  {{"body", text}, {"position", position}});
  }

  Status edit_comment(std::int64_t number, const std::string& id, const std::string& text) override {
    return change("PUT", request_path(number) + "/notes/" + id.substr(id.find('-') + 1), {{"body", text}});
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
    return gitlab_statuses(*this, commit);
  }

  Result<Checks> checks(const PullRequest& known, const std::string& commit) override {
    return gitlab_checks(*this, known, commit);
  }

  Result<std::vector<CommitStatus>> request_statuses(std::int64_t number,
                                                     const std::string& commit) override {
    EZ_ASSIGN(const Value pipeline, gitlab_pipeline(*this, number, commit));
    Result<std::vector<CommitStatus>> found = statuses(std::string(pipeline.string_or("sha", commit)));
    return is_gone(pipeline, found) ? std::vector<CommitStatus>() : found;
  }

  // A status outside of the request's pipeline makes a new one, which then decides about the merge.
  Status set_request_status(std::int64_t number, const std::string& commit,
                            const CommitStatus& status) override {
    EZ_ASSIGN(const Value pipeline, gitlab_pipeline(*this, number, commit));
    const Status set =
        post_status(std::string(pipeline.string_or("sha", commit)), pipeline.int_or("id", 0), status);
    return number > 0 && !set.ok() && set.error().code() == Code::ForgeNotFound ? Status() : set;
  }

  Status set_status(const std::string& commit, const CommitStatus& status) override {
    return post_status(commit, 0, status);
  }

  // The pipeline is a fork's, or its merge commit was removed.
  static bool is_gone(const Value& pipeline, const Result<std::vector<CommitStatus>>& found) {
    return !pipeline.is_null() && !found.ok() && found.error().code() == Code::ForgeNotFound;
  }

  Status post_status(const std::string& commit, std::int64_t pipeline, const CommitStatus& status) {
    Value::Map body{{"name", status.name},
                    {"state", status.pending  ? "pending"
                              : status.failed ? "failed"
                                              : "success"},
                    {"description", status.description}};
    if (!status.url.empty()) body.emplace_back("target_url", status.url);
    if (pipeline > 0) body.emplace_back("pipeline_id", pipeline);
    Status set = change("POST", "/statuses/" + commit, std::move(body));
    // GitLab refuses to make a status pending that is so already.
    if (!set.ok() && status.pending && contains_ignoring_case(set.error().message(), "cannot transition"))
      return {};
    return set;
  }

  Result<std::string> job_log(const std::string& job) override {
    return connection().tail(name(), job + "/trace");
  }

  Result<std::vector<Issue>> issues(const IssueFilter& filter) override {
    const std::string query = filter.label.empty()
                                  ? "assignee_username=" + http::percent_encode(filter.assignee)
                                  : "labels=" + http::percent_encode(filter.label);
    // What a confidential issue says would be shown in the request.
    EZ_ASSIGN(const Value::List items, list("/issues?state=opened&confidential=false&" + query));
    std::vector<Issue> out;
    for (const Value& item : items) out.push_back(issue_of(item));
    return out;
  }

  Result<Issue> issue(std::int64_t number) override {
    EZ_ASSIGN(const Value item, call("GET", issue_path(number)));
    return issue_of(item);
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
    EZ_ASSIGN(Value::List notes, list(issue_path(number) + "/notes"));
    std::erase_if(notes, std::not_fn(is_public_comment));
    std::ranges::sort(notes, {}, [](const Value& note) { return note.int_or("id", 0); });
    std::vector<Comment> out;
    for (const Value& note : notes) out.push_back(comment_of(note));
    return out;
  }

  Status comment_on_issue(std::int64_t number, const std::string& text) override {
    return change("POST", issue_path(number) + "/notes", {{"body", text}});
  }

 private:
  static std::string root_of(const std::string& repository) {
    return "/projects/" + http::percent_encode(repository);
  }
  static std::string request_path(std::int64_t number) { return "/merge_requests/" + std::to_string(number); }
  static std::string issue_path(std::int64_t number) { return "/issues/" + std::to_string(number); }

  static Person person_of(const Value& item, std::string_view key) {
    const std::string login = text_at(member_at(item, key), "username");
    // The users of access tokens are named project_ID_bot_… and group_ID_bot_….
    const bool is_bot =
        (login.starts_with("project_") || login.starts_with("group_")) && login.find("_bot") != login.npos;
    return {login, text_at(member_at(item, key), "id"), is_bot};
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
            .draft = item.bool_or("draft", false),
            .title = text_at(item, "title"),
            .updated_ms = time_at(item, "updated_at"),
            .created_ms = time_at(item, "created_at"),
            .merged_ms = time_at(item, "merged_at"),
            .merge_commit =
                std::string(item.string_or("merge_commit_sha", item.string_or("squash_commit_sha", ""))),
            .author_id = text_at(item, "author.id"),
            .from_fork = text_at(item, "source_project_id") != text_at(item, "target_project_id")};
  }

  static Issue issue_of(const Value& item) {
    Issue out{.number = item.int_or("iid", 0),
              .url = text_at(item, "web_url"),
              .author = person_of(item, "author"),
              .title = text_at(item, "title"),
              .body = text_at(item, "description"),
              .labels = list_at(item, "labels"),
              .updated_ms = time_at(item, "updated_at"),
              .open = text_at(item, "state") != "closed",
              .comments = item.int_or("user_notes_count", 0)};
    for (const Value& user : list_at(item, "assignees")) out.assignees.push_back(text_at(user, "username"));
    return out;
  }

  static bool is_public_comment(const Value& note) {
    return !note.bool_or("system", false) && !note.bool_or("internal", false);
  }

  static Comment comment_of(const Value& note) {
    Comment comment;
    comment.id = "note-" + text_at(note, "id");
    comment.author = person_of(note, "author");
    comment.text = text_at(note, "body");
    comment.created_ms = time_at(note, "created_at");
    return comment;
  }

  static void read_position(const Value& position, Comment& comment) {
    comment.path = text_at(position, "new_path");
    comment.on_old_side = text_at(position, "new_line").empty() && !text_at(position, "old_line").empty();
    const std::string side = comment.on_old_side ? "old_line" : "new_line";
    comment.line = text_at(position, side);
    comment.start_line = text_at(position, "line_range.start." + side);
    if (comment.start_line == comment.line) comment.start_line.clear();
  }

  // "Request changes" leaves a system note, the verdict. Nothing links it to the review's summary, which is
  // the reviewer's ordinary note nearest to it in time.
  Status mark_summaries(std::int64_t number, const std::vector<Comment>& verdicts,
                        std::vector<Comment>& comments) {
    EZ_ASSIGN(const Value::List reviewers, list(request_path(number) + "/reviewers"));
    for (const Comment& verdict : verdicts) {
      const bool is_withdrawn = std::ranges::any_of(reviewers, [&](const Value& each) {
        return text_at(each, "user.username") == verdict.author.login && text_at(each, "state") == "approved";
      });
      Comment* summary = nullptr;
      std::int64_t nearest_ms = 60'000;
      for (Comment& comment : comments) {
        const std::int64_t distance_ms = std::abs(comment.created_ms - verdict.created_ms);
        if (comment.author.login != verdict.author.login || !comment.path.empty() || comment.is_open_reply ||
            distance_ms > nearest_ms)
          continue;
        summary = &comment;
        nearest_ms = distance_ms;
      }
      if (summary != nullptr) summary->asks_for_change = !is_withdrawn && !summary->resolved;
    }
    return {};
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
