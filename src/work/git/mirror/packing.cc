#include "git/mirror/packing.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <set>

#include "base/file_io.h"
#include "git/mirror/bare.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kLooseObjectsDue = 512;
constexpr std::uint64_t kLooseBytesDue = 4 << 20;
constexpr std::size_t kPacksDue = 16;
constexpr std::size_t kMaxObjectFiles = 100'000;  // of one turn
constexpr std::uint64_t kPackingReserveBytes = 512 << 20;

// What one new pack replaces.
struct PackSources {
  std::set<std::string> names;     // ids of objects, or names of packs
  std::vector<std::string> files;  // in the order of their removal
  std::uint64_t bytes = 0;
};

std::uint64_t size_or_zero(const std::string& path) {
  std::error_code failed;
  const std::uint64_t bytes = std::filesystem::file_size(path, failed);
  return failed ? 0 : bytes;
}

PackSources loose_objects(const std::string& folder) {
  PackSources loose;
  for (const std::string& name : list_files(folder + "/objects", kMaxObjectFiles).files) {
    if (name.find('/') != 2) continue;
    const std::string id = name.substr(0, 2) + name.substr(3);
    if (!is_object_id(id)) continue;
    loose.names.insert(id);
    loose.files.push_back(folder + "/objects/" + name);
    loose.bytes += size_or_zero(loose.files.back());
  }
  return loose;
}

// A pack that is twice as large as all smaller ones together stays, so a byte is rewritten only a few times.
PackSources small_packs(const std::string& folder) {
  const std::string packs = folder + "/objects/pack/";
  const auto has = [&packs](const std::string& name) { return ::access((packs + name).c_str(), F_OK) == 0; };
  std::vector<std::pair<std::uint64_t, std::string>> sizes;
  PackSources small;
  for (const std::string& name : list_files(folder + "/objects/pack", kMaxObjectFiles).files) {
    const std::string stem = name.substr(0, name.rfind('.'));
    if (!name.starts_with("pack-") || !name.ends_with(".pack") || !has(stem + ".idx") || has(stem + ".keep"))
      continue;
    small.bytes += sizes.emplace_back(size_or_zero(packs + name), stem).first;
  }
  std::ranges::sort(sizes);
  for (; !sizes.empty() && sizes.back().first >= 2 * (small.bytes - sizes.back().first); sizes.pop_back())
    small.bytes -= sizes.back().first;
  small.files.push_back(packs + "multi-pack-index");  // by somebody's `git maintenance`; it would name them
  for (const auto& [bytes, stem] : sizes) {
    small.names.insert(stem + ".pack");
    for (const char* ending : {".idx", ".pack", ".rev", ".bitmap", ".mtimes"})
      small.files.push_back(packs + stem + ending);
  }
  return small;
}

// By its path git finds the other versions of a file, to store the differences only.
std::string objects_with_paths(const Git& git, std::set<std::string> ids, const Cancellation* cancel) {
  GitCall call;
  call.arguments = {"rev-list", "--objects", "--all", "--unpacked"};
  std::string lines;
  if (const auto listed = git.run(call, cancel); listed.ok()) {
    for (const std::string& line : split_lines(listed->out)) {
      if (line.size() < 1024 && ids.erase(line.substr(0, line.find(' '))) != 0) lines += line + "\n";
    }
  }
  return lines + join_lines({ids.begin(), ids.end()});
}

// Writes `draft`.pack and .idx, and gives their hash.
Result<std::string> draft_pack(const Git& git, GitCall call, const std::string& draft,
                               const Cancellation* cancel) {
  const UniqueFd pack(::open((draft + ".pack").c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0444));
  if (!pack.valid()) return system_error(Code::IoFailed, Code::DiskFull, "create " + draft, errno);
  call.arguments.insert(call.arguments.begin(), {"pack-objects", "--stdout", "--quiet", "--delta-base-offset",
                                                 "--threads=1", "--window-memory=64m"});
  call.output_fd = pack.get();
  GitCall index;
  index.arguments = {"index-pack", "--threads=1", draft + ".pack"};
  call.timeout = index.timeout = kLongestTransfer;
  EZ_TRY(git.text(call, cancel));
  EZ_ASSIGN(std::string hash, git.text(index, cancel));
  const UniqueFd written(::open((draft + ".idx").c_str(), O_RDONLY | O_CLOEXEC));
  if (::fsync(pack.get()) != 0 || ::fsync(written.get()) != 0)
    return system_error(Code::IoFailed, Code::DiskFull, "sync " + draft, errno);
  return hash;
}

Status replace_by_pack(const Git& git, const PackSources& sources, GitCall call, const std::string& aside,
                       const Cancellation* cancel) {
  EZ_TRY(remove_tree(aside));
  EZ_TRY(make_folders(aside));
  if (std::error_code unknown;
      std::filesystem::space(aside, unknown).available < sources.bytes + kPackingReserveBytes)
    return Error(Code::DiskFull, "there is no room to pack " + git.common_dir());
  EZ_ASSIGN(const std::string hash, draft_pack(git, std::move(call), aside + "/new", cancel));
  const std::string stem = git.common_dir() + "/objects/pack/pack-" + hash;
  EZ_ASSIGN(const FileLock lock, lock_transfers(git));
  for (const char* ending : {".pack", ".idx"}) {
    if (std::rename((aside + "/new" + ending).c_str(), (stem + ending).c_str()) != 0)
      return system_error(Code::IoFailed, Code::DiskFull, "rename to " + stem, errno);
  }
  EZ_TRY(sync_folder_above(stem));
  for (const std::string& file : sources.files) {
    if (!file.starts_with(stem)) ::unlink(file.c_str());  // one of the packs may have had it all
  }
  return {};
}

bool are_due(const PackSources& loose, Packing when) {
  return loose.names.size() >= (when == Packing::kNow ? 1 : kLooseObjectsDue) ||
         loose.bytes >= kLooseBytesDue;
}

bool are_many(const PackSources& packs, Packing when) {
  return packs.names.size() >= (when == Packing::kNow ? 2 : kPacksDue);
}

Status pack_in_turn(const Git& git, Packing when, const std::string& aside, const Cancellation* cancel) {
  GitCall call;
  if (const PackSources loose = loose_objects(git.common_dir()); are_due(loose, when)) {
    call.input = objects_with_paths(git, loose.names, cancel);
    EZ_TRY(replace_by_pack(git, loose, call, aside, cancel));
  }
  const PackSources packs = small_packs(git.common_dir());
  if (!are_many(packs, when)) return {};
  call.arguments = {"--stdin-packs"};
  call.input = join_lines({packs.names.begin(), packs.names.end()});
  return replace_by_pack(git, packs, call, aside, cancel);
}

}  // namespace

Result<UniqueFd> lock_packing(const std::string& root) {
  UniqueFd folder(::open(root.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder.valid()) return system_error(Code::IoFailed, Code::DiskFull, "open " + root, errno);
  if (::flock(folder.get(), LOCK_EX | LOCK_NB) != 0)
    return Error(Code::RepositoryBusy, root + " is being packed or backed up");
  return folder;
}

Status pack_objects(const std::string& folder, Packing when, const Cancellation* cancel) {
  if (!are_due(loose_objects(folder), when) && !are_many(small_packs(folder), when)) return {};
  const std::string root = folder.substr(0, folder.rfind('/')), aside = root + "/.packing";
  EZ_ASSIGN(const UniqueFd turn, lock_packing(root));
  EZ_ASSIGN(const Git git, Git::open_dir(folder));
  Status packed = pack_in_turn(git, when, aside, cancel);
  [[maybe_unused]] const Status else_next_time = remove_tree(aside);
  return packed;
}

Status index_commits(const Git& git, const Cancellation* cancel) {
  const std::string graph = git.common_dir() + "/objects/info/commit-graph";
  std::error_code absent;  // then the time is the earliest
  if (std::filesystem::last_write_time(git.common_dir() + "/packed-refs", absent) <=
      std::filesystem::last_write_time(graph, absent))
    return {};
  if (!read_git_file(git, "objects/info/alternates").empty()) return {};  // a lender may drop commits
  ::unlink((graph + ".lock").c_str());                                    // of a git that was killed
  GitCall call;
  call.arguments = {"commit-graph", "write", "--reachable", "--no-progress"};
  EZ_TRY(git.text(call, cancel));
  return {};
}

}  // namespace ez::agents
