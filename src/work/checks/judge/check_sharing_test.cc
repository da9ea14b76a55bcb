#include "checks/judge/check_sharing.h"

#include <gtest/gtest.h>

namespace ez::agents::checks {
namespace {

std::string group_after(const std::function<void(protocol::WorkItem&)>& edit) {
  protocol::WorkItem item;
  item.job.kind = JobKind::kChange;
  item.attempt = 1;
  item.checks.set("shares_with", "user:ada");
  edit(item);
  return sharing_group(item);
}

TEST(CheckSharing, OtherTenantsAndSettingsHaveOtherGroups) {
  const std::string usual = group_after([](auto&) {});
  EXPECT_NE(usual, "");
  EXPECT_EQ(usual, group_after([](auto& it) { it.run = "r9"; }));
  EXPECT_NE(usual, group_after([](auto& it) { it.namespace_name = "other"; }));
  EXPECT_NE(usual, group_after([](auto& it) { it.checks.set("shares_with", "user:bob"); }));
  EXPECT_NE(usual, group_after([](auto& it) { it.workspace.repository = "/other"; }));
  EXPECT_NE(usual, group_after([](auto& it) { it.verify = std::string("make"); }));
  EXPECT_NE(usual, group_after([](auto& it) { it.env.emplace_back("CI", "1"); }));
  EXPECT_NE(usual, group_after([](auto& it) { it.environment.set("parts", "none"); }));
  EXPECT_NE(usual, group_after([](auto& it) { it.sandbox.memory_mb = 1; }));
  EXPECT_NE(usual, group_after([](auto& it) { it.conversation.set("untrusted", true); }));
}

TEST(CheckSharing, SecretsANetworkAndUntrustedRequestsShareNothing) {
  EXPECT_EQ("", group_after([](auto& it) { it.secrets.emplace_back(); }));
  EXPECT_EQ("", group_after([](auto& it) { it.secrets_key = "of the setup"; }));
  EXPECT_EQ("", group_after([](auto& it) { it.sandbox.network = true; }));
  EXPECT_EQ("", group_after([](auto& it) { it.job.is_from_outside = true; }));
  EXPECT_EQ("", group_after([](auto& it) { it.job.kind = JobKind::kReview; }));
  EXPECT_EQ("", group_after([](auto& it) { it.checks = Value(); }));
}

}  // namespace
}  // namespace ez::agents::checks
