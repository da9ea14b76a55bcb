// GitHub and GitHub Enterprise Server, REST API 2022-11-28.
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/base64.h"
#include "forge/github_ci.h"
#include "forge/github_style.h"
#include "forge/webhook.h"
#include "http/url.h"

namespace ez::forge {
namespace {

class GitHubProject final : public GitHubStyleProject {
 public:
  using GitHubStyleProject::GitHubStyleProject;

  Result<std::map<std::int64_t, std::string>> merge_queue() override {
    const auto refs = call("GET", "/git/matching-refs/heads/gh-readonly-queue");
    std::map<std::int64_t, std::string> out;
    if (!refs.ok() && refs.error().code() == Code::ForgeNotFound) return out;
    EZ_TRY(refs);
    for (const Value& ref : list_at(*refs, "")) {
      if (const std::int64_t number = request_of_ref(text_at(ref, "ref")); number != 0)
        out[number] = text_at(ref, "object.sha");
    }
    return out;
  }

  Result<std::vector<PullRequest>> find_requests(const std::string& source,
                                                 const std::string& fork) override {
    EZ_ASSIGN(const std::string holder, present_name(fork.empty() ? name() : fork));
    const std::string head = owner_of(holder) + ":" + source;
    EZ_ASSIGN(const Value::List items, list("/pulls?state=all&head=" + http::percent_encode(head)));
    std::vector<PullRequest> out;
    for (const Value& item : items) {
      if (is_from(item, fork.empty() ? fork : holder) && text_at(item, "head.ref") == source)
        out.push_back(request_of(item));
    }
    return out;
  }

  Result<PullRequest> open_request(const NewPullRequest& wanted) override {
    EZ_ASSIGN(const std::string head, head_of(wanted));
    Value body(Value::Map{{"head", head},
                          {"base", wanted.base},
                          {"title", wanted.title},
                          {"body", wanted.body},
                          {"draft", wanted.draft}});
    if (lower(owner_of(wanted.fork)) == lower(owner_of(name()))) body.set("head_repo", wanted.fork);
    // An app's token for this repository cannot grant access to the fork.
    if (!wanted.fork.empty() && !settings().app_key.empty()) body.set("maintainer_can_modify", false);
    EZ_ASSIGN(const Value item, call_for_item("POST", "/pulls", body));
    return request_of(item);
  }

  Result<std::vector<Comment>> request_comments(std::int64_t number) override {
    EZ_ASSIGN(std::vector<Comment> out, issue_comments(number));
    EZ_ASSIGN(const Value::List reviews, list(pull_path(number) + "/reviews"));
    std::set<std::string> submitted;
    for (const Value& review : reviews) {
      if (text_at(review, "state") != "PENDING") submitted.insert(text_at(review, "id"));
    }
    add_reviews(reviews, "CHANGES_REQUESTED", out);
    EZ_ASSIGN(const Value::List lines, list(pull_path(number) + "/comments"));
    EZ_ASSIGN(const Value resolved, resolved_threads(number, lines));
    for (const Value& item : lines) {
      const std::string review = text_at(item, "pull_request_review_id");
      const std::string first = text_at(item, "in_reply_to_id");
      const bool pending = !review.empty() && !submitted.contains(review);
      if (first.empty() && pending) continue;
      Comment& comment = out.emplace_back(line_comment_of(item));
      comment.thread = first.empty() ? text_at(item, "id") : first;
      comment.resolved = resolved.bool_or(comment.thread, false);
      comment.asks_for_change = first.empty() && !comment.resolved;
      comment.is_open_reply = !first.empty() && !pending && !comment.resolved;
    }
    return out;
  }

  Status reply(std::int64_t number, const std::string& thread, const std::string& text) override {
    if (thread.empty()) return comment_on_issue(number, text);
    Status sent = change("POST", pull_path(number) + "/comments/" + thread + "/replies", {{"body", text}});
    if (sent.ok() || !contains_ignoring_case(sent.error().message(), "pending review")) return sent;
    return comment_on_issue(number, text);
  }

  Status comment_on_line(const PullRequest& known, const DiffLine& place, const std::string& text) override {
    return change("POST", pull_path(known.number) + "/comments",
                  {{"body", text},
                   {"commit_id", known.head},
                   {"path", place.path},
                   {"line", place.line == 0 ? place.old_line : place.line},
                   {"side", place.line == 0 ? "LEFT" : "RIGHT"}});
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

  // A fine-grained token gets 404 for an image of a private repository. Rendered Markdown has a signed link.
  Result<std::string> download(const Upload& file, std::size_t max_bytes) override {
    auto bytes = IssueSource::download(file, max_bytes);
    if (bytes.ok() || bytes.error().code() != Code::ForgeNotFound) return bytes;
    const Value text(
        Value::Map{{"text", "![image](" + file.url + ")"}, {"mode", "gfm"}, {"context", name()}});
    EZ_ASSIGN(const http::WebAnswer page, connection().probe(name(), "POST", "/markdown", text));
    if (page.status >= 500)
      return Error(Code::ForgeUnreachable, settings().name + " does not render Markdown");
    static const RE2 source(R"re(<img[^>]*\ssrc="(https?://[^"]+)")re");
    std::string link;
    if (page.status != 200 || !RE2::PartialMatch(page.body, source, &link) || link == file.url) return bytes;
    RE2::GlobalReplace(&link, "&amp;", "&");
    return connection().download_signed(link, max_bytes);
  }

  Result<std::vector<CommitStatus>> statuses(const std::string& commit) override {
    return combined_status(commit, "state");
  }

  Result<Checks> checks(const PullRequest&, const std::string& commit) override {
    EZ_ASSIGN(Checks out, github_checks(*this, commit));
    const auto posted = statuses(commit);
    if (posted.ok()) out.all.insert(out.all.end(), posted->begin(), posted->end());
    if (!posted.ok()) EZ_TRY(out.cannot_read("commit statuses", posted.error()));
    return out;
  }

  Result<std::string> job_log(const std::string& job) override { return github_job_log(*this, job); }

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

 private:
  static Comment line_comment_of(const Value& item) {
    Comment comment = comment_of(item, "line");
    if (text_at(item, "subject_type") == "file") return comment;
    comment.outdated = text_at(item, "line").empty() && !text_at(item, "original_line").empty();
    comment.line = text_at(item, comment.outdated ? "original_line" : "line");
    comment.start_line = text_at(item, comment.outdated ? "original_start_line" : "start_line");
    comment.on_old_side = text_at(item, "side") == "LEFT";
    return comment;
  }

  // Whether each thread is resolved, by the id of its first comment. Only GraphQL tells it, and has no ETags,
  // so the answer is kept until there is a new comment or a webhook. After a refusal threads count as open.
  Result<Value> resolved_threads(std::int64_t number, const Value::List& lines) {
    if (lines.empty()) return Value();
    const std::string key = threads_cache_key(url(), number);
    const std::string version = std::to_string(lines.size()) + " " + text_at(lines.back(), "id");
    if (const Value known = connection().cache().get(key); text_at(known, "version") == version)
      return member_at(known, "threads");
    const auto read = read_threads(number);
    if (!read.ok() && read.error().retry()) return read.error();
    Value threads = read.ok() ? *read : Value();
    connection().cache().put(key, Value::Map{{"threads", threads}, {"version", version}},
                             std::chrono::minutes(30), lines.size() * 64);
    return threads;
  }

  Result<Value> read_threads(std::int64_t number) {
    constexpr int kMaxPages = 10;
    const std::string query =
        "query($owner: String!, $name: String!, $number: Int!, $after: String) {"
        " repository(owner: $owner, name: $name) { pullRequest(number: $number) {"
        " reviewThreads(first: 100, after: $after) { pageInfo { hasNextPage endCursor }"
        " nodes { isResolved comments(first: 1) { nodes { fullDatabaseId } } } } } } }";
    Value variables(Value::Map{
        {"owner", owner_of(name())}, {"name", name().substr(name().find('/') + 1)}, {"number", number}});
    Value out;
    for (int page = 0; page < kMaxPages; ++page) {
      EZ_ASSIGN(const Value data, connection().query(name(), query, variables.as_map()));
      const Value& threads = member_at(data, "repository.pullRequest.reviewThreads");
      for (const Value& thread : list_at(threads, "nodes")) {
        for (const Value& first : list_at(thread, "comments.nodes"))
          out.set(text_at(first, "fullDatabaseId"), thread.bool_or("isResolved", false));
      }
      if (!member_at(threads, "pageInfo").bool_or("hasNextPage", false)) break;
      variables.set("after", text_at(threads, "pageInfo.endCursor"));
    }
    return out;
  }
};

}  // namespace

std::string threads_cache_key(const std::string& repository_url, std::int64_t number) {
  return "threads " + lower(repository_url) + " " + std::to_string(number);
}

std::unique_ptr<Project> github_project(Connection& connection, const std::string& name) {
  return std::make_unique<GitHubProject>(connection, name);
}

}  // namespace ez::forge
