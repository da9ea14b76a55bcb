#include "security/crypto/keyring.h"

#include <gtest/gtest.h>

#include <set>

#include "security/crypto/primitives.h"
#include "security/crypto/test_support.h"

namespace ez::security {
namespace {

TEST(AesGcm, GivesTheVectorsOfNist) {
  const Value vectors = published_vectors("gcm.json");
  ASSERT_EQ(vectors.as_list().size(), 50U);
  for (const Value& each : vectors.as_list()) {
    const auto field = [&each](std::string_view name) {
      const std::string hex(each.string_or(name, ""));
      std::string bytes;
      for (std::size_t i = 0; i < hex.size(); i += 2)
        bytes += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
      return bytes;
    };
    const std::string sealed = field("CT") + field("Tag");
    const auto plain = aes_gcm_decrypt(field("Key"), field("IV"), sealed, field("AAD"));
    ASSERT_EQ(plain.ok(), each.find("PT") != nullptr) << to_json(each);
    if (!plain.ok()) continue;
    EXPECT_EQ(*plain, field("PT"));
    EXPECT_EQ(aes_gcm_encrypt(field("Key"), field("IV"), *plain, field("AAD")), sealed);
  }
}

class KeyringTest : public testing::Test {
 protected:
  auto open(const std::string& secret = "master") {
    return Keyring::open(folder.path + "/in/ring", master_key_of(secret));
  }
  KeyFolder folder;
};

TEST_F(KeyringTest, EveryChangedByteEveryCutAndAnotherContextAreRefused) {
  const auto ring = *open();
  const std::string sealed = ring->seal("text", "a");
  EXPECT_EQ(*ring->unseal(sealed, "a"), "text");
  EXPECT_EQ(outcome_of(ring->unseal(sealed, "b")), "DECRYPTION_FAILED");
  for (std::size_t i = 0; i < sealed.size(); ++i) {
    std::string changed = sealed;
    changed[i] ^= 1;
    EXPECT_FALSE(ring->unseal(changed, "a").ok()) << i;
    EXPECT_FALSE(ring->unseal(sealed.substr(0, i), "a").ok()) << i;
  }
}

TEST_F(KeyringTest, NoKeyStreamComesTwiceThoughTheFileNeverChanges) {
  std::set<std::string> streams;
  for (int life = 0; life < 5; ++life) {
    const auto ring = *open();
    for (int i = 0; i < 20; ++i) streams.insert(ring->seal(std::string(16, '\0'), "").substr(32, 16));
  }
  EXPECT_EQ(streams.size(), 100U);
}

TEST_F(KeyringTest, OldKeysOpenUntilTheyAreRetired) {
  auto ring = *open();
  const std::string first = ring->seal("first", "");
  EXPECT_EQ(*ring->rotate(), 2U);
  const std::string second = ring->seal("", "");
  EXPECT_EQ(Keyring::version_of(second), 2U);
  ASSERT_TRUE(ring->rewrap(master_key_of("next")).ok());
  EXPECT_EQ(outcome_of(open()), "DECRYPTION_FAILED");
  ring = *open("next");
  EXPECT_EQ(*ring->unseal(first, ""), "first");
  ASSERT_TRUE(ring->retire_before(99).ok());
  EXPECT_FALSE(ring->unseal(first, "").ok());
  EXPECT_EQ(*ring->unseal(second, ""), "");
}

TEST_F(KeyringTest, AKeyThatCouldNotBeStoredSealsNothing) {
  const auto ring = *open();
  std::filesystem::remove_all(folder.path + "/in");
  ASSERT_TRUE(replace_private_file(folder.path + "/in", "no folder").ok());
  EXPECT_EQ(outcome_of(ring->rotate()), "IO_FAILED");
  EXPECT_EQ(Keyring::version_of(ring->seal("text", "")), 1U);
}

}  // namespace
}  // namespace ez::security
