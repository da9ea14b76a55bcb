#include "security/lease_keys.h"

#include <gtest/gtest.h>

#include "security/authorizer.h"

namespace ez::security {
namespace {

const std::string kSecret(43, 's');

TEST(LeaseKeys, AKeyReadsBackAndStaysTheSame) {
  const LeaseKeys keys(kSecret);
  const std::string key = keys.make(RunId{12}, Fence{345});
  EXPECT_EQ(key, LeaseKeys(kSecret).make(RunId{12}, Fence{345}));
  const auto lease = keys.read(key);
  ASSERT_TRUE(lease);
  EXPECT_EQ(lease->run, RunId{12});
  EXPECT_EQ(lease->fence, Fence{345});
}

// The expected keys were computed with the command line of OpenSSL.
TEST(LeaseKeys, TheEndOfAKeyIsRunAndFenceUnderAes) {
  EXPECT_EQ(LeaseKeys(kSecret).make(RunId{12}, Fence{345}), "ezl_r12_345_0kIaf2tFXElakc_eEdy1ng");
  const LeaseKeys keys(std::string(200, 'k'));
  const auto largest = keys.read(keys.make(RunId{UINT64_MAX}, Fence{UINT64_MAX}));
  ASSERT_TRUE(largest);
  EXPECT_EQ(largest->run, RunId{UINT64_MAX});
  EXPECT_EQ(largest->fence, Fence{UINT64_MAX});
}

TEST(LeaseKeys, AKeyOfAnEarlierEzStaysGood) {
  const std::string tag = "oGpXJ_F-LqQAj6J3FXGadzCDPhYL8XKb5kWYdBcxTv4";
  EXPECT_TRUE(LeaseKeys(kSecret).read("ezl_r12_345_" + tag));
  EXPECT_FALSE(LeaseKeys(kSecret).read("ezl_r12_346_" + tag));
  EXPECT_FALSE(LeaseKeys(kSecret).read("ezl_r12_345_" + tag.substr(0, 22)));
}

TEST(LeaseKeys, NothingElseIsAccepted) {
  const LeaseKeys keys(kSecret);
  const std::string key = keys.make(RunId{12}, Fence{345});
  for (std::size_t i = 0; i < key.size(); ++i) {
    std::string other = key;
    other[i] = other[i] == '1' ? '2' : '1';
    EXPECT_FALSE(keys.read(other)) << other;
    EXPECT_FALSE(keys.read(key.substr(0, i)));
  }
  EXPECT_FALSE(keys.read(key + "x"));
  EXPECT_FALSE(keys.read("ezl_r12_345_"));
  EXPECT_FALSE(keys.read("ezl_r12_-1_x"));
  EXPECT_FALSE(LeaseKeys(std::string(43, 't')).read(key));
}

TEST(LeaseKeys, ATaskMayCallModelsAndNothingElse) {
  const auto keys = std::make_shared<const LeaseKeys>(kSecret);
  const LeaseAuthenticator all(keys, std::make_shared<TokenAuthenticator>("the-token"));
  const auto task = all.authenticate(keys->make(RunId{1}, Fence{2}));
  ASSERT_TRUE(task.ok());
  EXPECT_EQ((*task)->id, "task:r1:2");
  EXPECT_EQ((*task)->lease, Fence{2});
  for (std::size_t i = 0; i < kPermissionCount; ++i) {
    const auto permission = static_cast<Permission>(i);
    EXPECT_EQ(default_authorizer()->decide({**task, permission, "any"}).allowed,
              permission == Permission::kModelCall);
  }
  EXPECT_EQ(all.authenticate("ezl_r1_2_guessed").error().code(), Code::Unauthenticated);
  const auto person = all.authenticate("the-token");
  ASSERT_TRUE(person.ok());
  EXPECT_FALSE((*person)->lease.valid());
}

}  // namespace
}  // namespace ez::security
