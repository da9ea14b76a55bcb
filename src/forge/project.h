// Project: one repository on a forge. The port behind which GitHub, GitLab and Gitea look alike.
//
// Cheap to make; its Connection outlives it. Calls block, with the errors of connection.h.
#pragma once

#include <memory>

#include "forge/connection.h"

namespace ez::forge {

struct Person {
  std::string login;
  std::string id;
};

struct PullRequest {
  std::int64_t number = 0;
  std::string url;
  std::string state;  // open, merged, closed
  std::string author;
  std::string body;
  std::string branch;
  std::string head;
  std::string base;
  bool may_conflict = false;
  bool draft = false;
};

struct NewPullRequest {
  std::string branch;
  std::string base;
  std::string title;
  std::string body;
  bool draft = false;
};

struct Comment {
  std::string id;  // unique within its request
  Person author;
  std::string text;
  bool asks_for_change = false;  // it stands at a line, or in a review that requests changes
  bool is_open_reply = false;    // submitted, in a thread that is not known to be resolved
  std::string thread;            // where an answer goes; empty: below the request
  std::string path;
  std::string line;
};

struct CommitStatus {
  std::string name;
  bool failed = false;
  std::string description;
  std::string url;
  std::string job;  // of the forge's own CI; may be empty
};

struct Issue {
  std::int64_t number = 0;
  std::string url;
  Person author;
  std::string title;
  std::string body;
  Value::List labels;
  std::int64_t updated_ms = 0;
};

// A file that somebody has put on the forge.
struct Upload {
  std::string name;  // by which the text of the issue refers to it
  std::string url;   // for Connection::download()
};

// Open issues with a label, or else those of an assignee.
struct IssueFilter {
  std::string label;
  std::string assignee;
};

struct IssueEvent {
  std::int64_t id = 0;  // 0: there is none
  Person actor;
  std::int64_t at_ms = 0;
};

class Project {
 public:
  virtual ~Project() = default;

  [[nodiscard]] Connection& connection() const { return connection_; }
  [[nodiscard]] const ForgeSettings& settings() const { return connection_.settings(); }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::string url() const { return settings().url + "/" + name_; }

  [[nodiscard]] Result<std::string> default_branch();
  [[nodiscard]] virtual Result<std::string> branch_head(const std::string& branch) = 0;
  [[nodiscard]] virtual Result<bool> may_write(const Person& person) = 0;

  // From that branch of this repository, not of a fork: the open ones, and at least those that ended lately.
  [[nodiscard]] virtual Result<std::vector<PullRequest>> requests_from(const std::string& branch) = 0;
  [[nodiscard]] virtual Result<PullRequest> request(std::int64_t number) = 0;
  [[nodiscard]] virtual Result<PullRequest> open_request(const NewPullRequest& wanted) = 0;
  // With an empty `title` the request keeps its own. A draft stays one.
  [[nodiscard]] virtual Status describe_request(const PullRequest& known, const std::string& title,
                                                const std::string& body) = 0;
  [[nodiscard]] virtual Status add_labels(std::int64_t number, const std::vector<std::string>& labels) = 0;
  [[nodiscard]] virtual Status add_reviewer(std::int64_t number, const std::string& login) = 0;
  [[nodiscard]] virtual Result<std::vector<Comment>> request_comments(std::int64_t number) = 0;
  [[nodiscard]] virtual Status reply(std::int64_t number, const std::string& thread,
                                     const std::string& text) = 0;
  // Gives for each file the address under which the request's description shows it to those who may read it.
  [[nodiscard]] virtual Result<std::vector<std::string>> store_pictures(
      std::int64_t number, const std::vector<PictureFile>& files) = 0;

  // The newest of each name.
  [[nodiscard]] virtual Result<std::vector<CommitStatus>> statuses(const std::string& commit) = 0;
  [[nodiscard]] virtual Status set_status(const std::string& commit, const CommitStatus& status) = 0;
  [[nodiscard]] virtual Result<std::string> job_log(const std::string& job) = 0;

  [[nodiscard]] virtual Result<std::vector<Issue>> issues(const IssueFilter& filter) = 0;
  // The last time that the issue got that label or assignee.
  [[nodiscard]] virtual Result<IssueEvent> issue_event(std::int64_t number, const IssueFilter& filter) = 0;
  // Those of its description, each once.
  [[nodiscard]] virtual Result<std::vector<Upload>> issue_uploads(const Issue& issue) = 0;
  [[nodiscard]] virtual Result<std::vector<Comment>> issue_comments(std::int64_t number) = 0;
  [[nodiscard]] virtual Status comment_on_issue(std::int64_t number, const std::string& text) = 0;

 protected:
  Project(Connection& connection, std::string name, std::string root)
      : connection_(connection), name_(std::move(name)), root_(std::move(root)) {}

  // Paths are below the repository's.
  [[nodiscard]] Result<Value> call(const std::string& method, const std::string& path,
                                   const Value& body = {});
  [[nodiscard]] Status change(const std::string& method, const std::string& path, Value::Map body);
  [[nodiscard]] Result<Value::List> list(const std::string& path, std::string_view member = {});
  [[nodiscard]] Result<std::string> tail(const std::string& path);
  [[nodiscard]] Result<Value> upload(const std::string& path, const std::string& field,
                                     const PictureFile& file);
  [[nodiscard]] std::string api_url(const std::string& path) const { return settings().api + root_ + path; }
  // What follows `start` in the text, up to the end of a link: each once, at most 100.
  [[nodiscard]] static std::vector<std::string> link_ends(std::string_view text, std::string_view start);
  [[nodiscard]] static bool is_upload_id(std::string_view text);  // hexadecimal digits and dashes

 private:
  Connection& connection_;
  const std::string name_;
  const std::string root_;
};

[[nodiscard]] std::unique_ptr<Project> github_project(Connection& connection, const std::string& name);
[[nodiscard]] std::unique_ptr<Project> gitlab_project(Connection& connection, const std::string& name);
[[nodiscard]] std::unique_ptr<Project> gitea_project(Connection& connection, const std::string& name);

}  // namespace ez::forge
