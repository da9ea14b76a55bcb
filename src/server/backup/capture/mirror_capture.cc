#include "backup/capture/mirror_capture.h"

#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <deque>
#include <thread>

#include "backup/repository/folders.h"
#include "git/workspace/file_lock.h"
#include "security/crypto/private_file.h"

namespace ez::backup {
namespace {

constexpr std::chrono::milliseconds kPackingLook{100}, kLandingPatience{3000};
constexpr std::size_t kLargestReferenceFile = 256 << 20;
constexpr int kPackListTries = 20;
// Loose references before packed ones, which is the way they move.
constexpr std::string_view kReferenceNames[] = {"refs/", "packed-refs"};
constexpr std::string_view kTransientGitNames[] = {"worktrees/",
                                                   "logs/",
                                                   "ez-stored/",
                                                   "spool-",
                                                   "FETCH_HEAD",
                                                   "lfs/tmp/",
                                                   "objects/info/commit-graph",
                                                   "objects/tmp_",
                                                   "objects/incoming-"};

// `inner` is relative to the mirror.
bool is_lasting_git_file(std::string_view inner) {
  const auto begins = [inner](std::string_view start) { return inner.starts_with(start); };
  return !inner.ends_with(".lock") && inner.find("/tmp_obj") == inner.npos &&
         std::ranges::none_of(kTransientGitNames, begins) && std::ranges::none_of(kReferenceNames, begins) &&
         (inner == "objects/pack/" || !begins("objects/pack/"));
}

}  // namespace

Status MirrorCapture::hold(const Pace& pace) {
  EZ_ASSIGN(packing_lock_, open_if_present(data_ + "/mirrors"));
  while (packing_lock_.valid() && ::flock(packing_lock_.get(), LOCK_SH | LOCK_NB) != 0 &&
         errno == EWOULDBLOCK) {
    EZ_TRY(pace());
    std::this_thread::sleep_for(kPackingLook);
  }
  return {};
}

Result<std::vector<std::string>> MirrorCapture::list_mirrors() const {
  EZ_ASSIGN(auto names, sorted_names(data_ + "/mirrors"));
  std::erase_if(names, [](const std::string& name) { return !name.ends_with(".git/"); });
  for (std::string& name : names) name.insert(0, "mirrors/");
  return names;
}

Status MirrorCapture::read_references(const std::string& mirror) {
  const auto wanted = [](const std::string& name) { return !name.ends_with(".lock"); };
  const auto read = [this](const std::string& name) -> Status {
    const std::string path = data_ + "/" + name;
    auto contents = name.ends_with('/') ? Result<std::string>(std::string())
                                        : security::read_private_file(path, kLargestReferenceFile);
    if (!contents.ok()) return security::is_absent(path) ? Status() : contents.error();
    references_.emplace_back(name, std::move(*contents));
    return {};
  };
  for (const std::string_view name : kReferenceNames)
    EZ_TRY(walk_folder(data_, mirror + std::string(name), wanted, read));
  return {};
}

Status MirrorCapture::read_branches(const std::function<Status()>& at_rest) {
  EZ_ASSIGN(mirrors_, list_mirrors());
  std::deque<agents::FileLock> locks;
  for (std::size_t i = 0; server_runs_ && i < mirrors_.size(); ++i) {
    EZ_ASSIGN(auto lock,
              agents::FileLock::acquire_revocable(data_ + "/" + mirrors_[i] + "ez.lock", kLandingPatience));
    locks.push_back(std::move(lock));
  }
  EZ_TRY(at_rest());
  EZ_ASSIGN(const auto afterwards, list_mirrors());
  if (afterwards != mirrors_) return Error(Code::RepositoryBusy, "a mirror was added meanwhile");
  for (const std::string& mirror : mirrors_) {
    EZ_TRY(read_references(mirror));
    if (server_runs_) locks.pop_front();
  }
  return {};
}

// A fetch may join packs at any time, so all are opened before one is read.
Status MirrorCapture::add_packs(Writer& writer, const std::string& folder) const {
  for (int tries = 0; tries < kPackListTries; ++tries) {
    EZ_ASSIGN(const auto names, sorted_names(data_ + "/" + folder));
    std::map<std::string, UniqueFd> files;
    for (const std::string& name : names) {
      const std::string stem = name.substr(0, name.rfind('.'));
      if (name.starts_with('.') || name.ends_with(".keep") ||
          !std::ranges::binary_search(names, stem + ".idx") ||
          !std::ranges::binary_search(names, stem + ".pack"))
        continue;
      EZ_ASSIGN(files[folder + name], open_if_present(data_ + "/" + folder + name));
    }
    EZ_ASSIGN(const auto afterwards, sorted_names(data_ + "/" + folder));
    if (afterwards != names) continue;
    for (const auto& [name, file] : files) EZ_TRY(writer.add_open_file(name, file.get()));
    return {};
  }
  return Error(Code::RepositoryBusy, folder + " keeps changing");
}

// In the order of names, loose objects come before the packs into which they may have moved.
Status MirrorCapture::add_to(Writer& writer) const {
  EZ_TRY(writer.begin_part("branches"));
  for (const auto& [name, contents] : references_) EZ_TRY(writer.add_bytes(name, contents));
  EZ_TRY(writer.begin_part("mirrors"));
  const auto wanted = [this](const std::string& name) {
    const std::size_t slash = name.find('/', name.find('/') + 1);
    if (slash == name.npos) return !name.ends_with(".lock");
    return std::ranges::binary_search(mirrors_, name.substr(0, slash + 1)) &&
           is_lasting_git_file(std::string_view(name).substr(slash + 1));
  };
  return walk_folder(data_, "mirrors/", wanted, [&](const std::string& name) -> Status {
    EZ_TRY(writer.add_path(data_, name));
    return name.ends_with(".git/objects/pack/") ? add_packs(writer, name) : Status();
  });
}

}  // namespace ez::backup
