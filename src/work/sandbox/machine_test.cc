#include "sandbox/machine.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "sandbox/files.h"

namespace ez::agents {
namespace {

TEST(MachineTest, TheSwitchThatForbidsNamespacesIsNamedWithItsCommand) {
  const TemporaryFolder sysctls("sysctls");
  EXPECT_EQ(namespace_advice(sysctls.path()), "");
  const auto set = [&](const std::string& name, int value) {
    std::filesystem::create_directories(std::filesystem::path(sysctls.path() + "/" + name).parent_path());
    std::ofstream(sysctls.path() + "/" + name) << value << "\n";
  };
  set("user/max_user_namespaces", 63'000);
  set("kernel/unprivileged_userns_clone", 1);
  set("kernel/apparmor_restrict_unprivileged_userns", 0);
  EXPECT_EQ(namespace_advice(sysctls.path()), "");
  set("user/max_user_namespaces", 0);
  EXPECT_EQ(namespace_advice(sysctls.path()), "sudo sysctl -w user.max_user_namespaces=15000");
  set("kernel/apparmor_restrict_unprivileged_userns", 1);  // Ubuntu 24.04
  EXPECT_TRUE(namespace_advice(sysctls.path()).starts_with("ez doctor --apparmor | "));
}

TEST(MachineTest, GitOlderThanMergesNeed) {
  EXPECT_FALSE(is_version_at_least("git version 2.34.1", kOldestGit));  // Ubuntu 22.04
  EXPECT_FALSE(is_version_at_least("git version 1.99.0", kOldestGit));
  EXPECT_TRUE(is_version_at_least("git version 2.38.0", kOldestGit));
  EXPECT_TRUE(is_version_at_least("git version 2.39.5 (Apple Git-154)", kOldestGit));
  EXPECT_TRUE(is_version_at_least("git version 3.0.0-rc1", kOldestGit));
  EXPECT_FALSE(is_version_at_least("hello", kOldestGit));
}

}  // namespace
}  // namespace ez::agents
