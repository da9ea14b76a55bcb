#include "base/replace_file.h"

#include <fcntl.h>
#include <unistd.h>
#include <cerrno>
#include <cstdio>
#include "base/file_io.h"
#include "base/random.h"
#include "base/unique_fd.h"

namespace ez {

Status replace_file(const std::string& path, std::string_view bytes, unsigned mode, Durability durability) {
  const auto failed = [&path](const char* call) {
    const int reason = errno;
    return system_error(Code::IoFailed, Code::DiskFull, call + path, reason);
  };
  const std::string aside = path + ".new-" + std::to_string(system_random().below(1'000'000'000'000));
  const auto fill = [&]() -> Status {
    const UniqueFd file(::open(aside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
    if (!file.valid()) return failed("create ");
    EZ_TRY(write_all(file.get(), bytes, path));
    if (durability == Durability::kSynced && ::fsync(file.get()) != 0) return failed("sync ");
    return {};
  };
  Status done = fill();
  if (done.ok() && std::rename(aside.c_str(), path.c_str()) != 0) done = failed("replace ");
  if (!done.ok()) ::unlink(aside.c_str());
  return done.ok() && durability == Durability::kSynced ? sync_folder_above(path) : done;
}

}  // namespace ez
