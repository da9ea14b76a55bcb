#include "git/workspace/git_locks.h"

#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <ctime>
#include <filesystem>
#include <optional>
#include <thread>

namespace ez::agents {
namespace {

using std::chrono::seconds;

// Git holds the lock of a reference for milliseconds. Ez's own are only written under its own lock; for
// others a person's git may be running hooks. packed-refs is held for long in a large repository.
constexpr seconds kOwnReferenceLock{3};
constexpr seconds kOtherReferenceLock{15};
constexpr seconds kPackingLock{600};
constexpr std::chrono::milliseconds kOrphanPause{100};

// The age from which a lock of that name has no owner; nullopt: it is not ours to remove.
std::optional<seconds> orphan_age(const Git& git, const std::string& name) {
  if (name == "packed-refs.lock") return kPackingLock;
  if (name.starts_with("refs/heads/ez/") || name.starts_with("refs/heads/ez-r") ||
      name.starts_with("refs/ez/"))
    return kOwnReferenceLock;
  // In a bare repository HEAD is locked along with the branch that it names.
  if (name.starts_with("refs/") || (name == "HEAD.lock" && git.top().empty())) return kOtherReferenceLock;
  return std::nullopt;
}

}  // namespace

std::string lock_in_the_way(std::string_view said) {
  constexpr std::string_view kBefore = "Unable to create '";
  constexpr std::string_view kAfter = ".lock': File exists";
  const std::size_t begin = said.find(kBefore);
  const std::size_t end = said.find(kAfter, begin);
  if (begin == said.npos || end == said.npos) return "";
  return std::string(said.substr(begin + kBefore.size(), end - begin - kBefore.size())) + ".lock";
}

bool clear_orphaned_lock(const Git& git, const std::string& path) {
  namespace fs = std::filesystem;
  const std::string name = fs::path(path)
                               .lexically_normal()
                               .lexically_relative(fs::path(git.common_dir()).lexically_normal())
                               .string();
  const std::optional<seconds> age = orphan_age(git, name);
  if (!age) return false;
  const bool packing = *age == kPackingLock;
  const auto limit = std::chrono::steady_clock::now() + (packing ? seconds(0) : *age + seconds(1));
  while (true) {
    struct stat found {};
    if (::lstat(path.c_str(), &found) != 0) return true;  // its owner has finished
    const bool waited = std::chrono::steady_clock::now() >= limit;
    const seconds old(std::time(nullptr) - found.st_mtime);
    // A time in the future: the clock has been set back since.
    if (old >= *age || (waited && !packing && old.count() < 0)) {
      if (packing) ::unlink((git.common_dir() + "/packed-refs.new").c_str());
      return ::unlink(path.c_str()) == 0;
    }
    if (waited) return false;
    std::this_thread::sleep_for(kOrphanPause);
  }
}

}  // namespace ez::agents
