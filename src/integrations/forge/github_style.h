// What the APIs of GitHub and of Gitea have in common.
#pragma once

#include "forge/project.h"

namespace ez::forge {

class GitHubStyleProject : public Project {
 public:
  GitHubStyleProject(Connection& forge, const std::string& repository)
      : Project(forge, repository, "/repos/" + repository) {}

  Result<RepositoryFacts> facts() override;
  Result<Branch> branch(const std::string& wanted) override;
  Result<bool> may_write(const Person& person) override;
  Result<std::vector<PullRequest>> open_requests() override;
  Result<PullRequest> request(std::int64_t number) override;
  Status describe_request(const PullRequest& known, const std::string& title,
                          const std::string& body) override;
  Status add_labels(std::int64_t number, const std::vector<std::string>& labels) override;
  Status add_reviewer(std::int64_t number, const std::string& login) override;
  Status edit_comment(std::int64_t number, const std::string& id, const std::string& text) override;
  Status set_status(const std::string& commit, const CommitStatus& status) override;
  Result<Issue> issue(std::int64_t number) override;
  Result<std::vector<Comment>> issue_comments(std::int64_t number) override;
  Status comment_on_issue(std::int64_t number, const std::string& text) override;

 protected:
  static std::string pull_path(std::int64_t number) { return "/pulls/" + std::to_string(number); }
  static std::string issue_path(std::int64_t number) { return "/issues/" + std::to_string(number); }
  static Person person_of(const Value& item, std::string_view key);
  static PullRequest request_of(const Value& item);
  static Issue issue_of(const Value& item);
  static std::string owner_of(const std::string& repository) {
    return repository.substr(0, repository.find('/'));
  }
  // Whether its branch is in that fork, or with an empty name in the repository itself.
  static bool is_from(const Value& request, const std::string& fork);
  // Adds the submitted ones. A request for changes ends when its author approves.
  static void add_reviews(const Value::List& reviews, std::string_view requests_changes,
                          std::vector<Comment>& out);
  // call() for one pull request or issue. FORGE_UNREACHABLE if the answer has none: Gitea answers 200 with
  // null when it cannot open a repository, as during a rename.
  Result<Value> call_for_item(const std::string& method, const std::string& path, const Value& body = {});
  Result<std::string> present_name(const std::string& repository);
  Result<std::string> head_of(const NewPullRequest& wanted);
  static Comment comment_of(const Value& item, const std::string& kind);
  Result<std::vector<CommitStatus>> combined_status(const std::string& commit, std::string_view state_key);
  Result<std::vector<Issue>> open_issues(const std::string& query, const IssueFilter& filter);
};

// Where the Cache has the resolved review threads of a pull request at GitHub.
[[nodiscard]] std::string threads_cache_key(const std::string& repository_url, std::int64_t number);

}  // namespace ez::forge
