// What the APIs of GitHub and of Gitea have in common.
#pragma once

#include "forge/project.h"

namespace ez::forge {

class GitHubStyleProject : public Project {
 public:
  GitHubStyleProject(Connection& forge, const std::string& repository)
      : Project(forge, repository, "/repos/" + repository) {}

  Result<bool> may_write(const Person& person) override;
  Result<PullRequest> request(std::int64_t number) override;
  Status describe_request(const PullRequest& known, const std::string& title,
                          const std::string& body) override;
  Status add_labels(std::int64_t number, const std::vector<std::string>& labels) override;
  Status add_reviewer(std::int64_t number, const std::string& login) override;
  Status set_status(const std::string& commit, const CommitStatus& status) override;
  Result<std::vector<Comment>> issue_comments(std::int64_t number) override;
  Status comment_on_issue(std::int64_t number, const std::string& text) override;

 protected:
  static std::string pull_path(std::int64_t number) { return "/pulls/" + std::to_string(number); }
  static std::string issue_path(std::int64_t number) { return "/issues/" + std::to_string(number); }
  static Person person_of(const Value& item, std::string_view key);
  static PullRequest request_of(const Value& item);
  static bool is_from_fork(const Value& request);
  static Comment comment_of(const Value& item, const std::string& kind);
  Result<std::vector<CommitStatus>> combined_status(const std::string& commit, std::string_view state_key);
  Result<std::vector<Issue>> open_issues(const std::string& query, const IssueFilter& filter);
};

}  // namespace ez::forge
