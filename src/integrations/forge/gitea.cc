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

  Result<std::map<std::int64_t, std::string>> merge_queue() override {
    return std::map<std::int64_t, std::string>();
  }

  // Only administrators of the repository are told the rights of others.
  Result<bool> may_write(const Person& person) override {
    auto may = GitHubStyleProject::may_write(person);
    if (may.ok() || may.error().retry()) return may;
    return Error(Code::ForgeRefused,
                 "to learn who may write to " + name() +
                     ", ez's account has to be its administrator; or name people in `allow`");
  }

  Result<std::vector<PullRequest>> find_requests(const std::string& source,
                                                 const std::string& fork) override {
    EZ_ASSIGN(const std::string holder, present_name(fork));
    EZ_ASSIGN(Value::List items, list("/pulls?state=open"));
    EZ_ASSIGN(const Value ended, call("GET", "/pulls?state=closed&sort=recentupdate&limit=50"));
    items.insert(items.end(), list_at(ended, "").begin(), list_at(ended, "").end());
    std::vector<PullRequest> out;
    for (const Value& item : items) {
      if (is_from(item, holder) && text_at(item, "head.label") == source) out.push_back(request_of(item));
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
    EZ_ASSIGN(const std::string head, head_of(wanted));
    const Value body(Value::Map{{"head", head},
                                {"base", wanted.base},
                                {"title", (wanted.draft ? "WIP: " : "") + wanted.title},
                                {"body", wanted.body}});
    EZ_ASSIGN(const Value item, call_for_item("POST", "/pulls", body));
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
    add_reviews(reviews, "REQUEST_CHANGES", out);
    EZ_ASSIGN(const std::vector<Comment> lines, line_comments(number, reviews));
    out.insert(out.end(), lines.begin(), lines.end());
    return out;
  }

  // Gitea 1.25 has no call for a reply. A review with one comment at the same line joins the thread.
  Status reply(std::int64_t number, const std::string& thread, const std::string& text) override {
    if (thread.empty()) return comment_on_issue(number, text);
    EZ_ASSIGN(const std::string account, connection().account());
    EZ_ASSIGN(const Value::List reviews, list(pull_path(number) + "/reviews"));
    EZ_ASSIGN(const std::vector<Comment> lines, line_comments(number, reviews));
    const auto first = std::ranges::find(lines, thread, &Comment::thread);
    if (has_draft(reviews, account) || first == lines.end() || first->line.empty())
      return comment_on_issue(number, text);
    return change("POST", pull_path(number) + "/reviews",
                  line_review(first->path, leading_number(first->line), first->on_old_side, text));
  }

  Status comment_on_line(const PullRequest& known, const DiffLine& place, const std::string& text) override {
    EZ_ASSIGN(const std::string account, connection().account());
    EZ_ASSIGN(const Value::List reviews, list(pull_path(known.number) + "/reviews"));
    if (has_draft(reviews, account)) return Error(Code::ForgeRefused, account + " has a pending review");
    const bool is_removed = place.line == 0;
    Value::Map review = line_review(place.path, is_removed ? place.old_line : place.line, is_removed, text);
    review.emplace_back("commit_id", known.head);
    return change("POST", pull_path(known.number) + "/reviews", std::move(review));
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

  Result<Checks> checks(const PullRequest&, const std::string& commit) override {
    EZ_ASSIGN(std::vector<CommitStatus> all, statuses(commit));
    // Gitea Actions reports a cancelled job as a failure.
    for (CommitStatus& status : all) {
      if (!status.job.empty() && status.description == "Has been cancelled") status.failed = false;
    }
    return Checks{std::move(all), ""};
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
  // A new review would submit the one that the token's owner is still writing.
  static bool has_draft(const Value::List& reviews, const std::string& account) {
    return std::ranges::any_of(reviews, [&](const Value& review) {
      return text_at(review, "state") == "PENDING" && text_at(review, "user.login") == account;
    });
  }

  static Value::Map line_review(const std::string& path, std::int64_t line, bool on_old_side,
                                const std::string& text) {
    Value comments;
    comments.push(
        Value::Map{{"path", path}, {"body", text}, {on_old_side ? "old_position" : "new_position", line}});
    return Value::Map{{"event", "COMMENT"}, {"comments", comments}};
  }

  static Comment line_comment_of(const Value& item) {
    Comment comment = comment_of(item, "line");
    comment.on_old_side = item.int_or("original_position", 0) > 0;
    const std::int64_t line = item.int_or(comment.on_old_side ? "original_position" : "position", 0);
    if (line > 0) comment.line = std::to_string(line);
    comment.resolved = !member_at(item, "resolver").is_null();
    return comment;
  }

  // The oldest first. A thread is all comments at one line. A reply that is written in the browser joins the
  // review of the comment that it answers, and only that comment is marked as resolved.
  Result<std::vector<Comment>> line_comments(std::int64_t number, const Value::List& reviews) {
    Value::List items;
    for (const Value& review : reviews) {
      if (text_at(review, "state") == "PENDING" || review.int_or("comments_count", 0) == 0) continue;
      EZ_ASSIGN(const Value::List lines,
                list(pull_path(number) + "/reviews/" + text_at(review, "id") + "/comments"));
      items.insert(items.end(), lines.begin(), lines.end());
    }
    std::ranges::sort(items, {}, [](const Value& item) { return item.int_or("id", 0); });
    std::map<std::string, std::string> threads;
    std::map<std::string, std::size_t> first_in_review;
    std::vector<Comment> out;
    for (const Value& item : items) {
      Comment& comment = out.emplace_back(line_comment_of(item));
      const std::string place = (comment.on_old_side ? "-" : "+") + comment.line + " " + comment.path;
      const std::string id = text_at(item, "id");
      const Comment& first =
          out[first_in_review.try_emplace(text_at(item, "pull_request_review_id") + place, out.size() - 1)
                  .first->second];
      comment.thread = threads.try_emplace(place, id).first->second;
      comment.resolved = comment.resolved || first.resolved;
      comment.asks_for_change = !comment.resolved && comment.author.login == first.author.login;
      comment.is_open_reply = !comment.resolved && comment.thread != id;
    }
    return out;
  }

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
