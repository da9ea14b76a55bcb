#include "git/workspace/packed_refs.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <span>

#include <sys/mman.h>
#include <cstring>
#include <fstream>
#include "base/file_io.h"
#include "base/split.h"
#include "git/workspace/git_run_branch.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxRefFileBytes = 4096;
constexpr std::size_t kMaxListedRefs = 200'000;
constexpr std::size_t kRefsPerLock = 500;
constexpr std::chrono::seconds kRefsLockWait{5};

using PackedRefs = std::map<std::string, std::string>;  // name → id

std::string packed_refs_path(const Git& git) { return git.common_dir() + "/packed-refs"; }

// Git replaces the file and never changes it, so it can be mapped. Empty when there is none.
class PackedRefsText {
 public:
  explicit PackedRefsText(const Git& git) {
    const UniqueFd file(::open(packed_refs_path(git).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    struct stat info {};
    if (::fstat(file.get(), &info) != 0) return;
    size_ = static_cast<std::size_t>(info.st_size);
    bytes_ = ::mmap(nullptr, size_, PROT_READ, MAP_PRIVATE, file.get(), 0);
  }
  ~PackedRefsText() {
    if (bytes_ != MAP_FAILED) ::munmap(bytes_, size_);
  }
  PackedRefsText(const PackedRefsText&) = delete;
  PackedRefsText& operator=(const PackedRefsText&) = delete;
  [[nodiscard]] std::string_view text() const {
    return bytes_ == MAP_FAILED ? "" : std::string_view(static_cast<const char*>(bytes_), size_);
  }

 private:
  void* bytes_ = MAP_FAILED;
  std::size_t size_ = 0;
};

std::string first_line_of(const std::string& path) {
  const auto text = read_file(path, kMaxRefFileBytes);
  return text.ok() ? text->substr(0, text->find('\n')) : "";
}

// 0: there is none.
std::int64_t refs_packed_ns(const Git& git) {
  struct stat info {};
  if (::stat(packed_refs_path(git).c_str(), &info) != 0) return 0;
  return info.st_ctim.tv_sec * 1'000'000'000 + info.st_ctim.tv_nsec;
}

PackedRefs read_packed_refs(const Git& git) {
  PackedRefs refs;
  const PackedRefsText packed(git);
  for (const std::string& line : split_ended(packed.text(), '\n')) {
    const std::size_t blank = line.find(' ');
    if (blank != std::string::npos) refs.emplace(line.substr(blank + 1), line.substr(0, blank));
  }
  return refs;
}

bool is_packed_alike(const Git& git, const PackedRefs& packed, const std::string& name) {
  const auto found = packed.find(name);
  return found != packed.end() && found->second == first_line_of(git.common_dir() + "/" + name);
}

std::set<std::string> heads_of_worktrees(const Git& git) {
  std::set<std::string> heads{first_line_of(git.common_dir() + "/HEAD")};
  std::error_code failed;
  for (std::filesystem::directory_iterator at(git.common_dir() + "/worktrees", failed), end;
       !failed && at != end; at.increment(failed))
    heads.insert(first_line_of(at->path().string() + "/HEAD"));
  return heads;
}

std::vector<std::string> idle_loose_refs(const Git& git, const RepositoryUse& use) {
  const std::set<std::string> heads = heads_of_worktrees(git);
  std::vector<std::string> names;
  for (const std::string& name : list_files(git.common_dir() + "/refs", kMaxListedRefs).files) {
    if (name.ends_with(".lock") || heads.contains("ref: refs/" + name)) continue;
    const std::string run = name.starts_with("heads/") ? run_of_branch(name.substr(name.find('/') + 1)) : "";
    if (run.empty() ? name.starts_with("ez/fetched/") : !use.live_runs.contains(run))
      names.push_back("refs/" + name);
  }
  return names;
}

// As git prunes one: under the reference's own lock, and only if it has not moved.
void drop_loose_ref(const Git& git, const PackedRefs& packed, const std::string& name) {
  const std::string path = git.common_dir() + "/" + name, lock = path + ".lock";
  if (!UniqueFd(::open(lock.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644)).valid()) return;
  if (is_packed_alike(git, packed, name)) ::unlink(path.c_str());
  ::unlink(lock.c_str());
  if (std::ranges::count(name, '/') > 3) ::rmdir(path.substr(0, path.rfind('/')).c_str());
}

Status drop_loose_refs(const Git& git, std::span<const std::string> names, const AskUse& ask) {
  const std::int64_t packed_ns = refs_packed_ns(git);
  EZ_ASSIGN(const RepositoryUse use, ask());
  if (use.oldest_attempt_ms <= packed_ns / 1'000'000) return {};
  const PackedRefs packed = read_packed_refs(git);
  // A person's git may have written it, which does not sync references by default.
  const UniqueFd file(::open(packed_refs_path(git).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  if (!file.valid()) return {};
  if (::fsync(file.get()) != 0) return Error(Code::IoFailed, "cannot sync " + packed_refs_path(git));
  EZ_TRY(sync_folder(git.common_dir()));
  for (std::size_t at = 0; at < names.size(); at += kRefsPerLock) {
    EZ_ASSIGN(const FileLock lock, git.lock_branches(kRefsLockWait));
    for (const std::string& name : names.subspan(at, std::min(kRefsPerLock, names.size() - at))) {
      if (refs_packed_ns(git) != packed_ns) return {};
      drop_loose_ref(git, packed, name);
    }
  }
  return {};
}

}  // namespace

std::string stored_ref(const Git& git, const std::string& name) {
  if (std::string loose = first_line_of(git.common_dir() + "/" + name); !loose.empty()) return loose;
  const PackedRefsText packed(git);
  const std::string_view text = packed.text();
  const std::string wanted = " " + name + "\n";
  const void* found = ::memmem(text.data(), text.size(), wanted.data(), wanted.size());
  if (found == nullptr) return "";
  const std::string_view before(text.data(), static_cast<const char*>(found));
  return std::string(before.substr(before.rfind('\n') + 1));
}

std::unique_ptr<TemporaryFolder> view_without_run_branches(const Git& git) {
  constexpr std::string_view kOfRun = " refs/heads/ez/r";
  const PackedRefsText packed(git);
  const std::string_view text = packed.text();
  const std::size_t first = text.find(kOfRun);
  if (first == text.npos) return nullptr;
  const std::size_t end = text.find('\n', text.rfind(kOfRun));  // the file is sorted
  auto view = std::make_unique<TemporaryFolder>("fetch");
  if (end == text.npos || view->path().empty()) return nullptr;
  for (const char* name : {"/config", "/objects", "/refs", "/shallow"}) {
    if (::symlink((git.common_dir() + name).c_str(), (view->path() + name).c_str()) != 0) return nullptr;
  }
  std::ofstream head(view->path() + "/HEAD"), others(view->path() + "/packed-refs");
  head << "ref: refs/heads/ez-none\n" << std::flush;
  others << text.substr(0, text.rfind('\n', first) + 1) << text.substr(end + 1) << std::flush;
  if (!head || !others) return nullptr;
  return view;
}

bool may_have_ref(const Git& git, const std::string& name) {
  return ::access((git.common_dir() + "/reftable").c_str(), F_OK) == 0 || !stored_ref(git, name).empty();
}

bool may_have_refs_at(const Git& git, const std::string& name) {
  // The loose files first: git packs a reference before it removes its file.
  if (::access((git.common_dir() + "/" + name).c_str(), F_OK) == 0 || may_have_ref(git, name)) return true;
  const PackedRefsText packed(git);
  const std::string below = " " + name + "/";
  return !packed.text().empty() &&
         ::memmem(packed.text().data(), packed.text().size(), below.data(), below.size()) != nullptr;
}

Status pack_run_refs(const Git& git, const AskUse& ask) {
  if (list_files(git.common_dir() + "/refs", kMaxLooseRefs - 1).complete) return {};
  EZ_ASSIGN(const RepositoryUse use, ask());
  const std::vector<std::string> names = idle_loose_refs(git, use);
  if (names.size() < kMaxLooseRefs) return {};
  const auto waiting = std::ranges::count_if(names, [&git, packed = read_packed_refs(git)](const auto& name) {
    return is_packed_alike(git, packed, name);
  });
  // Packing again would make those that wait for the end of an attempt wait for the next one's.
  if (static_cast<std::size_t>(waiting) < kMaxLooseRefs) {
    EZ_ASSIGN(const FileLock lock, git.lock_branches(kRefsLockWait));
    GitCall call;
    call.arguments = {"pack-refs", "--all", "--no-prune"};
    call.lock = &lock;
    EZ_TRY(git.text(call));
  }
  return drop_loose_refs(git, names, ask);
}

}  // namespace ez::agents
