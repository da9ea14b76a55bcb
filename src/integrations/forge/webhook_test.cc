#include "forge/webhook.h"

#include <gtest/gtest.h>

namespace ez::forge {
namespace {

std::string subject_text(ForgeType type, std::string_view event, std::string_view body) {
  ForgeSettings forge;
  forge.type = type;
  const auto subject = webhook_subject(
      forge, [&](std::string_view) { return event; }, body);
  if (!subject.ok()) return "invalid";
  std::string out = subject->is_about_repository ? "all" : "";
  for (const std::int64_t number : subject->requests) out += "!" + std::to_string(number);
  for (const std::int64_t number : subject->issues) out += "#" + std::to_string(number);
  for (const std::string& branch : subject->branches) out += ">" + branch;
  for (const std::string& commit : subject->commits) out += "@" + commit;
  return out;
}

TEST(WebhookSubject, OfGitHubAndGitea) {
  const auto about = std::bind_front(subject_text, ForgeType::kGitHub);
  EXPECT_EQ(about("issue_comment", R"({"issue": {"number": 3, "pull_request": {}}})"), "!3");
  EXPECT_EQ(about("issue_comment", R"({"issue": {"number": 3, "pull_request": null}})"), "#3");
  EXPECT_EQ(about("check_run", R"({"check_run": {"head_sha": "a", "pull_requests": [{"number": 4}]}})"),
            "!4@a");
  EXPECT_EQ(about("status", R"({"sha": "a", "branches": [{"name": "main"}]})"), "@a");
  EXPECT_EQ(about("push", R"({"ref": "refs/heads/gh-readonly-queue/pr-1/x/pr-12-abc"})"), "!12");
  EXPECT_EQ(about("push", R"({"ref": "refs/heads/pr-12"})"), ">pr-12");
  EXPECT_EQ(about("push", R"({"ref": "refs/tags/v1"})"), "");
  EXPECT_EQ(about("delete", R"({"ref": "old", "ref_type": "branch"})"), ">old");
  EXPECT_EQ(about("star", R"({"issue": [], "ref": true})"), "");
  EXPECT_EQ(about("repository", "{}"), "all");
  EXPECT_EQ(about("push", "{"), "invalid");
}

TEST(WebhookSubject, OfGitLab) {
  const auto about = std::bind_front(subject_text, ForgeType::kGitLab, "");
  EXPECT_EQ(about(R"({"object_kind": "note", "merge_request": {"iid": 2}})"), "!2");
  EXPECT_EQ(about(R"({"object_kind": "issue", "object_attributes": {"iid": 2}})"), "#2");
  EXPECT_EQ(about(R"({"object_kind": "pipeline", "object_attributes": {"iid": 9, "sha": "a"}})"), "@a");
  EXPECT_EQ(about(R"({"object_kind": "build", "sha": "a", "ref": "refs/merge-requests/5/merge"})"), "!5@a");
  EXPECT_EQ(about(R"({"object_kind": "push", "ref": "refs/heads/main"})"), ">main");
}

}  // namespace
}  // namespace ez::forge
