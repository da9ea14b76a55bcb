#include "datadir/format/encrypted_log.h"

#include <gtest/gtest.h>

#include "log/disk_posix.h"
#include "log/local_log.h"
#include "security/crypto/sealed_stream.h"
#include "security/crypto/test_support.h"

namespace ez::datadir {
namespace {

class EncryptedLogTest : public testing::Test, public log::LogListener {
 protected:
  void committed(const log::Record&) override {}
  void append_ended(log::Ticket, log::AppendOutcome) override {}
  void leadership(Epoch now, bool) override { epoch = now; }
  void failed(const Error& error) override { FAIL() << error.to_string(); }

  std::unique_ptr<log::Log> open_stored() {
    return *log::open_local_log(log::posix_disk(), folder.path + "/log",
                                {.segment_bytes = 65'536, .reserve_bytes = 0});
  }

  void write_snapshot(const security::Keyring* with, const std::string& state) {
    const auto opened = encrypted_log(open_stored(), with, "log");
    epoch = {};
    ASSERT_TRUE(opened->start(opened->last_index(), *this).ok());
    while (epoch.value == 0) opened->poll({});
    ASSERT_TRUE(opened->append(epoch, {1}, "record").ok());
    opened->poll({});
    EXPECT_EQ(*opened->read(opened->last_index()), "record");
    const auto writer = *opened->begin_snapshot(opened->last_index(), epoch);
    ASSERT_TRUE(writer->write(state).ok() && writer->commit().ok());
  }

  static Result<std::string> read_snapshot(const std::unique_ptr<log::Log>& from) {
    EZ_ASSIGN(const auto reader, from->newest_snapshot());
    for (std::string all;;) {
      EZ_ASSIGN(const std::string more, reader->read(10'000));
      if (more.empty()) return all;
      all += more;
    }
  }

  security::KeyFolder folder;
  std::unique_ptr<security::Keyring> keys =
      *security::Keyring::open(folder.path + "/keys", security::master_key_of("m"));
  Epoch epoch;
};

TEST_F(EncryptedLogTest, SnapshotsOfEverySizeOpenWithTheirKeysOnly) {
  for (const std::size_t size : {0U, 20U, 65'536U, 200'000U}) {
    const std::string state(size, 's');
    write_snapshot(nullptr, state);
    EXPECT_EQ(*read_snapshot(encrypted_log(open_stored(), keys.get(), "log")), state);
    write_snapshot(keys.get(), state);
    ASSERT_TRUE(keys->rotate().ok());
    EXPECT_EQ(*read_snapshot(encrypted_log(open_stored(), keys.get(), "log")), state);
    EXPECT_EQ(read_snapshot(open_stored())->find("ssssssss"), std::string::npos);
    EXPECT_FALSE(read_snapshot(encrypted_log(open_stored(), nullptr, "log")).ok());
    EXPECT_FALSE(read_snapshot(encrypted_log(open_stored(), keys.get(), "queue")).ok());
  }
}

TEST_F(EncryptedLogTest, ASnapshotWithoutItsLastPieceIsRefused) {
  security::StreamSealer sealer(*keys, "log/snapshot/1");
  write_snapshot(nullptr, sealer.add(std::string(100'000, 's')));
  const auto opened = encrypted_log(open_stored(), keys.get(), "log");
  EXPECT_EQ(*(*opened->newest_snapshot())->read(1), "s");
  EXPECT_EQ(security::outcome_of(read_snapshot(opened)), "DECRYPTION_FAILED");
}

}  // namespace
}  // namespace ez::datadir
