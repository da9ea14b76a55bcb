#include "sandbox/landlock/rules.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <filesystem>

namespace ez::agents::landlock {
namespace {

// From linux/landlock.h, which older systems lack. The numbers are the same on x86-64 and arm64.
constexpr long kCreateRuleset = 444, kAddRule = 445, kRestrictSelf = 446;
constexpr unsigned kAskVersion = 1, kPathBeneath = 1;
constexpr std::uint64_t kExecute = 1, kWriteFile = 2, kReadFile = 4, kReadFolder = 8, kTruncate = 1 << 14;
constexpr std::uint64_t kMakeDevices = 1 << 6 | 1 << 11, kAllRights = (1 << 15) - 1, kScopeSignals = 2;
constexpr int kAbiWithScopes = 6;

struct Ruleset {
  std::uint64_t files, network, scopes;
};
struct [[gnu::packed]] PathRule {
  std::uint64_t rights;
  std::int32_t descriptor;
};

bool grant(int ruleset, const std::string& path, std::uint64_t rights) {
  const UniqueFd file = open_without_links(path, O_PATH);
  struct stat info {};
  if (!file.valid()) return errno == ELOOP || errno == ENOENT || errno == EACCES;
  if (::fstat(file.get(), &info) != 0) return false;
  if (!S_ISDIR(info.st_mode)) rights &= kExecute | kWriteFile | kReadFile | kTruncate;
  const PathRule rule{rights, file.get()};
  return ::syscall(kAddRule, ruleset, kPathBeneath, &rule, 0) == 0;
}

// A rule has no exceptions. So where something is covered, its neighbours are granted one by one.
bool grant_uncovered(int ruleset, const FileView& view, const std::string& real, const std::string& inside) {
  const auto below = view.mounts().lower_bound(inside + "/");
  if (below == view.mounts().end() || !below->first.starts_with(inside + "/"))
    return grant(ruleset, real, kExecute | kReadFile | kReadFolder);
  std::error_code failed;
  for (std::filesystem::directory_iterator at(real, failed), end; !failed && at != end;
       at.increment(failed)) {
    const std::string entry = inside + "/" + at->path().filename().string();
    if (!view.mounts().contains(entry) && !grant_uncovered(ruleset, view, at->path(), entry)) return false;
  }
  return grant(ruleset, real, kReadFolder);
}

bool grant_mount(int ruleset, const FileView& view, const std::string& target, const FileView::Mount& mount) {
  using enum FileView::Access;
  if (mount.access == kWrite) return grant(ruleset, mount.source, kAllRights & ~kMakeDevices);
  if (mount.access == kDevice) return grant(ruleset, mount.source, kReadFile | kWriteFile | kReadFolder);
  if (mount.access == kOwn || target == "/proc")
    return grant(ruleset, mount.source, kExecute | kReadFile | kReadFolder);
  return grant_uncovered(ruleset, view, mount.source, target);
}

}  // namespace

int kernel_abi() { return static_cast<int>(::syscall(kCreateRuleset, nullptr, 0L, kAskVersion)); }

bool restrict_files(const FileView& view) {
  const Ruleset handled{kAllRights, 0, kernel_abi() >= kAbiWithScopes ? kScopeSignals : 0};
  const UniqueFd ruleset(static_cast<int>(::syscall(kCreateRuleset, &handled, sizeof handled, 0)));
  if (!ruleset.valid()) return false;
  for (const auto& [target, mount] : view.mounts()) {
    if (!grant_mount(ruleset.get(), view, target, mount)) return false;
  }
  return ::syscall(kRestrictSelf, ruleset.get(), 0) == 0;
}

}  // namespace ez::agents::landlock
