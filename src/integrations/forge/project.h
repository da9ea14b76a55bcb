// Project: one repository on a forge. The port behind which GitHub, GitLab and Gitea look alike.
//
// Cheap to make; it keeps a shared Connection alive, and any other must outlive it. Calls block, with the
// errors of connection.h. They follow a renamed repository, while name() and url() stay as they were given.
#pragma once

#include <map>
#include <memory>

#include "forge/issues.h"

namespace ez::forge {

struct RepositoryFacts {
  std::string name;  // the present one
  std::string url;
  std::string default_branch;
  std::string parent_url;        // empty unless it is a fork
  std::optional<bool> may_push;  // of ez's account, where the forge tells it
  std::optional<bool> is_admin;
  bool archived = false;
  bool has_issues = true;
  bool is_public = false;
};

struct Branch {
  std::string name;  // the new one, where the forge redirects from an old name
  std::string head;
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
  std::string title{};
  std::int64_t updated_ms = 0;  // CI and a moved base do not change it
  std::int64_t created_ms = 0;
  // These two mean something only once it is merged, and a forge may not tell them.
  std::int64_t merged_ms = 0;
  std::string merge_commit{};  // the last commit that it put on the base
  std::string author_id{};
  bool from_fork = true;  // its head is no branch of this repository
};

// A line of the diff of a pull request.
struct DiffLine {
  std::string path;
  std::string old_path;       // differs only after a rename
  std::int64_t line = 0;      // 0: it was removed
  std::int64_t old_line = 0;  // 0: it was added
};

struct NewPullRequest {
  std::string branch;
  std::string base;
  std::string title;
  std::string body;
  bool draft = false;
  std::string fork{};  // the name of the fork that has the branch; empty: this repository has it
};

struct CommitStatus {
  std::string name;
  bool failed = false;
  std::string description;
  std::string url;
  std::string job;  // of the forge's own CI; may be empty
  bool pending = false;
};

// All CI of one commit. Jobs of different workflows can have the same name.
struct Checks {
  std::vector<CommitStatus> all;
  std::string problem;  // for people: what could not be read, or waits for one of them

  void add_problem(const std::string& text);
  // Adds a refusal to `problem`. An error for which a retry helps is returned instead.
  [[nodiscard]] Status cannot_read(const std::string& what, const Error& error);
};

class Project : public IssueSource {
 public:
  [[nodiscard]] const std::string& root() const { return root_; }  // its path in the API
  // The page of a file, with those lines marked unless `line` is 0. It is safe as the target of a link.
  [[nodiscard]] std::string file_url(const std::string& commit, const std::string& path, std::int64_t line,
                                     std::int64_t end_line) const;

  [[nodiscard]] virtual Result<RepositoryFacts> facts() = 0;
  [[nodiscard]] Result<std::string> default_branch();
  [[nodiscard]] virtual Result<Branch> branch(const std::string& wanted) = 0;
  // FORGE_NOT_FOUND for the old name of a renamed branch too.
  [[nodiscard]] Result<std::string> branch_head(const std::string& wanted);

  // From that branch of this repository, or of the named fork: the open ones, and those that ended lately.
  [[nodiscard]] Result<std::vector<PullRequest>> requests_from(const std::string& source,
                                                               const std::string& fork = "") {
    return find_requests(source, fork);
  }
  // One call for each page. Only request() tells `may_conflict`.
  [[nodiscard]] virtual Result<std::vector<PullRequest>> open_requests() = 0;
  // The commit that the merge queue or train tests, by the number of the pull request. One call.
  [[nodiscard]] virtual Result<std::map<std::int64_t, std::string>> merge_queue() = 0;
  [[nodiscard]] virtual Result<PullRequest> request(std::int64_t number) = 0;
  [[nodiscard]] virtual Result<PullRequest> open_request(const NewPullRequest& wanted) = 0;
  // With an empty `title` the request keeps its own. A draft stays one.
  [[nodiscard]] virtual Status describe_request(const PullRequest& known, const std::string& title,
                                                const std::string& body) = 0;
  [[nodiscard]] virtual Status add_labels(std::int64_t number, const std::vector<std::string>& labels) = 0;
  [[nodiscard]] virtual Status add_reviewer(std::int64_t number, const std::string& login) = 0;
  [[nodiscard]] virtual Result<std::vector<Comment>> request_comments(std::int64_t number) = 0;
  // Goes below the pull request while the account has a review of its own pending.
  [[nodiscard]] virtual Status reply(std::int64_t number, const std::string& thread,
                                     const std::string& text) = 0;
  // Starts a thread in the diff up to `known.head`. FORGE_REFUSED when the forge takes none there.
  [[nodiscard]] virtual Status comment_on_line(const PullRequest& known, const DiffLine& place,
                                               const std::string& text) = 0;
  // `id`: that of a Comment below the pull request.
  [[nodiscard]] virtual Status edit_comment(std::int64_t number, const std::string& id,
                                            const std::string& text) = 0;
  // Gives for each file the address under which the request's description shows it to those who may read it.
  [[nodiscard]] virtual Result<std::vector<std::string>> store_pictures(
      std::int64_t number, const std::vector<PictureFile>& files) = 0;

  // Commit statuses, checks, jobs and pipelines, without those that newer ones have superseded.
  [[nodiscard]] virtual Result<Checks> checks(const PullRequest& known, const std::string& commit) = 0;
  // Commit statuses only: the newest of each name.
  [[nodiscard]] virtual Result<std::vector<CommitStatus>> statuses(const std::string& commit) = 0;
  // For a commit of that request, whose statuses GitLab keeps in the request's pipeline. 0: of no request
  // here.
  [[nodiscard]] virtual Result<std::vector<CommitStatus>> request_statuses(std::int64_t /*number*/,
                                                                           const std::string& commit) {
    return statuses(commit);
  }
  [[nodiscard]] virtual Status set_request_status(std::int64_t /*number*/, const std::string& commit,
                                                  const CommitStatus& status) {
    return set_status(commit, status);
  }
  [[nodiscard]] virtual Status set_status(const std::string& commit, const CommitStatus& status) = 0;
  [[nodiscard]] virtual Result<std::string> job_log(const std::string& job) = 0;

  // For code that knows the forge's API. Paths are below the repository's.
  [[nodiscard]] Result<Value> call(const std::string& method, const std::string& path,
                                   const Value& body = {});
  [[nodiscard]] Status change(const std::string& method, const std::string& path, Value::Map body);
  [[nodiscard]] Result<Value::List> list(const std::string& path, std::string_view member = {});
  [[nodiscard]] Result<std::string> tail(const std::string& path);
  // A list that some tokens or plans lack. Refusals count against the rate limit, so repeated ones are
  // remembered for the whole `feature`, for up to ten minutes.
  [[nodiscard]] Result<Value::List> optional_list(const std::string& feature, const std::string& path,
                                                  std::string_view member = {});
  // False for two seconds from the first call about `subject`: two lists of a forge are no snapshot.
  [[nodiscard]] bool has_settled(const std::string& subject);

 protected:
  Project(Connection& forge, std::string repository, std::string root)
      : IssueSource(forge, std::move(repository)), root_(std::move(root)) {}

  [[nodiscard]] virtual Result<std::vector<PullRequest>> find_requests(const std::string& source,
                                                                       const std::string& fork) = 0;
  // What all forges tell alike, apart from the names of these two members.
  [[nodiscard]] RepositoryFacts facts_of(const Value& repository, const std::string& name_key,
                                         const std::string& parent_key) const;
  [[nodiscard]] Result<Value> upload(const std::string& path, const std::string& field,
                                     const PictureFile& file);
  [[nodiscard]] std::string api_url(const std::string& path) const { return settings().api + root_ + path; }

 private:
  const std::string root_;
};

// The ref under which the repository has the head of a pull request, also of one from a fork.
[[nodiscard]] std::string head_ref(ForgeType type, std::int64_t number);
// As the API shows it: {number, url, title, body, author, base, head, fork}.
[[nodiscard]] Value request_view(const PullRequest& request);

[[nodiscard]] std::unique_ptr<Project> github_project(Connection& connection, const std::string& name);
[[nodiscard]] std::unique_ptr<Project> gitlab_project(Connection& connection, const std::string& name);
[[nodiscard]] std::unique_ptr<Project> gitea_project(Connection& connection, const std::string& name);

}  // namespace ez::forge
