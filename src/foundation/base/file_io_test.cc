#include "base/file_io.h"

#include <fcntl.h>
#include <gtest/gtest.h>

#include "base/unique_fd.h"

namespace ez {
namespace {

TEST(FileIo, AFullDiskIsToldApartAndTheFileIsNamed) {
  const UniqueFd full(::open("/dev/full", O_WRONLY | O_CLOEXEC));
  const Status written = write_all(full.get(), "text", "notes.txt");
  ASSERT_FALSE(written.ok());
  EXPECT_EQ(written.error().code(), Code::DiskFull);
  EXPECT_EQ(written.error().message(), "write notes.txt: No space left on device");
}

TEST(FileIo, TheFolderAboveAFileIsSynced) {
  EXPECT_TRUE(sync_folder_above("a name alone").ok());
  const Status synced = sync_folder_above("/no such folder/file");
  ASSERT_FALSE(synced.ok());
  EXPECT_EQ(synced.error().message(), "open /no such folder: No such file or directory");
}

}  // namespace
}  // namespace ez
