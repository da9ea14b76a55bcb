#include "workplace/environment/finished_folders.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "base/sha256.h"
#include "git/workspace/git_diff.h"
#include "sandbox/files.h"
#include "workplace/checkout/file_times.h"
#include "workplace/checkout/own_path.h"
#include "workplace/environment/borrowed_files.h"

namespace ez::agents {
namespace {

using languages::FinishedFolder;
using languages::FolderKind;

constexpr std::size_t kMaxCopiedOutputBytes = 512 << 20;  // for one workspace; the rest is built again
constexpr const char* kWrapperFolder = "/ez/wrappers";
// Starts the next program of that name on PATH. Without exec, since a wrapper may have set a trap.
constexpr const char* kEndOfWrapper = R"sh(
ez_rest=${PATH##*/ez/wrappers:}
"$(PATH=$ez_rest; command -v "${0##*/}")" "$@"
)sh";

std::string layer_of_downloads(const std::string& environment, const FinishedFolder& folder) {
  return environment + "/downloads/" + sha256_hex(folder.target).substr(0, 16);
}

}  // namespace

FinishedFolders::FinishedFolders(const EnvironmentPlan& plan, const Workspace& workspace,
                                 environments::Cloning cloning)
    : plan_(plan), workspace_(workspace), cloning_(cloning), lender_(*plan.own) {
  use_.has_secret = [this](const std::filesystem::path& file) {
    return !lender_.substitutes({file}).empty();
  };
}

Status FinishedFolders::open(const PlaceDoor& door) {
  root_ = workspace_.root() + "/lent-XXXXXX";
  struct stat info {};
  if (::mkdtemp(root_.data()) == nullptr || ::stat(root_.c_str(), &info) != 0)
    return system_error(Code::IoFailed, Code::DiskFull, root_, errno);
  began_ = info.st_mtim;
  if (!door.open()) {
    EZ_ASSIGN(own_place_, environments::Place::make({}));
  }
  shown_.place = own_place_ ? own_place_->door() : door;
  return {};
}

Status FinishedFolders::mount_for_setup(const PlaceDoor& door, const std::string& environment) {
  EZ_TRY(open(door));
  for (const FinishedFolder& folder : plan_.finished.folders) {
    if (folder.kind == FolderKind::kDownloads)
      EZ_TRY(add(folder, layer_of_downloads(environment, folder), true));
  }
  return {};
}

void FinishedFolders::compare_with_checkout() {
  const Result<std::string> of_change =
      workspace_.git()->text({"diff-tree", "-r", "-z", "--name-only", plan_.base, workspace_.start()});
  // A link that now leads to another old file starts no build, in the checkout either.
  const auto is_link = [&](const std::string& path) {
    std::error_code failed;
    return std::filesystem::is_symlink(workspace_.tree() + "/" + path, failed);
  };
  if (!of_change.ok()) return;
  use_.changed = split_zero(*of_change);
  if (std::ranges::any_of(use_.changed, is_link)) return;
  const std::optional<std::vector<std::string>> changed = take_file_times(workspace_, plan_.own->top);
  use_.has_times = changed.has_value();
  if (changed) use_.changed.insert(use_.changed.end(), changed->begin(), changed->end());
}

bool FinishedFolders::can_have_own_path(const Sandbox& sandbox) const {
  SandboxSpec spec;
  spec.tools = plan_.all_tools ? plan_.all_tools : plan_.tools;
  for (const FinishedFolder& folder : plan_.finished.folders)
    spec.mounts.push_back({"", folder.target, false});
  return is_own_path_free(workspace_, plan_.own->top, sandbox.read_only(), spec);
}

Status FinishedFolders::mount(Recipient recipient, const Sandbox& sandbox, LogSpool& log) {
  const languages::FinishedWork& work = plan_.finished;
  EZ_TRY(open(workspace_.git_call().place));
  const bool gets_outputs = lender_.lends(LentKind::kBuildOutput, recipient);
  // At any other path, the paths in the project's objects would not lead to the checked tree.
  wants_own_path_ = gets_outputs && work.needs_own_path && can_have_own_path(sandbox);
  if (wants_own_path_ && std::ranges::any_of(work.folders, &FinishedFolder::goes_by_times))
    compare_with_checkout();
  for (const FinishedFolder& folder : work.folders) {
    if (folder.kind == FolderKind::kDownloads) {
      EZ_TRY(add(folder, layer_of_downloads(workspace_.ground()->folder(), folder), false));
    } else if (folder.kind == FolderKind::kStagedBuild ? use_.has_times
                                                       : gets_outputs || folder.kind == FolderKind::kBuild) {
      if (const Status added = add(folder, "", false); !added.ok()) log.note(added.error().message());
    }
  }
  return write_wrappers();
}

languages::FolderContents FinishedFolders::admitted_contents(const FinishedFolder& folder) {
  languages::FolderContents contents = folder.contents(folder.source, use_);
  languages::Paths files;
  for (const std::string& path : contents.searched) files.push_back(folder.source / path);
  if (folder.kind == FolderKind::kDownloads) {
    for (const auto& download : plan_.own->downloads()) {
      const std::filesystem::path file = languages::real_path_of(download.first);
      if (languages::lies_within(file, folder.source)) files.push_back(file);
    }
  }
  for (const auto& found : lender_.substitutes(files))
    contents.hidden.insert(found.first.lexically_relative(folder.source));
  return contents;
}

// False also for a file that was written after the comparison of the sources began.
bool FinishedFolders::copy_output(const std::string& source, const std::string& path, const std::string& to) {
  const Result<UniqueFd> from = open_beneath(source, path);
  struct stat info {};
  if (!from.ok() || ::fstat(from->get(), &info) != 0) return false;
  const auto size = static_cast<std::size_t>(info.st_size);
  if (copied_bytes_ + size > kMaxCopiedOutputBytes || !make_folders(to.substr(0, to.rfind('/'))).ok())
    return false;
  copied_bytes_ += size;
  const UniqueFd copy(::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, info.st_mode & 0755));
  const bool is_copied =
      copy.valid() && ::sendfile(copy.get(), from->get(), nullptr, size) == info.st_size &&
      ::fstat(from->get(), &info) == 0 &&
      std::pair(info.st_mtim.tv_sec, info.st_mtim.tv_nsec) < std::pair(began_.tv_sec, began_.tv_nsec) &&
      ::futimens(copy.get(), std::array{info.st_mtim, info.st_mtim}.data()) == 0;
  if (!is_copied) ::unlink(to.c_str());
  return is_copied;
}

Status FinishedFolders::add(const FinishedFolder& folder, const std::string& kept, bool is_setup) {
  const std::string own = root_ + "/" + std::to_string(count_++);
  const environments::PlaceMount mount{folder.source, is_setup ? kept : own + "/changes", own + "/work",
                                       own + "/at", is_setup ? "" : kept};
  for (const std::string& path : {mount.changes, mount.work, mount.at}) EZ_TRY(make_folders(path));
  languages::FolderContents contents = admitted_contents(folder);
  for (const std::string& path : contents.copied) {
    if (!contents.hidden.contains(path) && !copy_output(folder.source, path, mount.changes + "/" + path))
      contents.hidden.insert(path);
  }
  for (const auto& [path, text] : contents.written) {
    contents.hidden.erase(path);
    EZ_TRY(write_file(mount.changes + "/" + path, text));
  }
  if (folder.kind == FolderKind::kStagedBuild) {
    shown_.mounts.push_back({mount.changes, folder.target, false});
    return {};
  }
  // What the setup has fetched in place of a hidden file stays.
  std::erase_if(contents.hidden, [&](const std::string& path) {
    return !mount.above.empty() && open_beneath(mount.above, path).ok();
  });
  const environments::BorrowedFolder layer{folder.source, folder.target, mount.changes,
                                           std::move(contents.hidden)};
  add_whiteouts(layer);
  Result<environments::AddedMount> added = environments::mount_in(shown_.place, mount, cloning_);
  if (!added.ok())
    return Error(Code::EnvironmentFailed, "your " + languages::short_path(folder.source) +
                                              " cannot be mounted: " + added.error().message());
  EZ_TRY(remove_hidden(layer, held_.emplace_back(std::move(*added)).seen()));
  if (const std::string parent = std::filesystem::path(folder.target).parent_path();
      !folder.neighbours.empty() && !parent.starts_with("/home/ez/")) {
    EZ_TRY(make_folders(own + "/parent"));
    for (const auto& [name, target] : folder.neighbours) {
      if (::symlink(target.c_str(), (own + "/parent/" + name).c_str()) != 0)
        return system_error(Code::IoFailed, Code::DiskFull, name, errno);
    }
    shown_.mounts.push_back({own + "/parent", parent, true});
    shown_.measured.push_back(own + "/parent");
  }
  shown_.mounts.push_back({mount.at, folder.target, true});
  shown_.measured.push_back(mount.changes);
  shown_.environment.insert(shown_.environment.end(), folder.variables.begin(), folder.variables.end());
  return {};
}

Status FinishedFolders::write_wrappers() {
  if (plan_.finished.wrappers.empty()) return {};
  const std::string folder = root_ + "/wrappers";
  EZ_TRY(make_folders(folder));
  for (const auto& [name, script] : plan_.finished.wrappers)
    EZ_TRY(write_file(folder + "/" + name, "#!/bin/sh\n" + script + kEndOfWrapper, 0755));
  shown_.mounts.push_back({folder, kWrapperFolder, false});
  return {};
}

void FinishedFolders::show_in(SandboxSpec& spec) const {
  spec.place = shown_.place;
  for (const SandboxMount& mount : shown_.mounts) {
    if (is_behind_link(workspace_, mount.target)) continue;
    spec.mounts.push_back(mount);
    if (mount.target == kWrapperFolder)
      spec.environment.emplace_back("PATH", mount.target + ":" + search_path_in(spec.environment));
  }
  spec.measured.insert(spec.measured.end(), shown_.measured.begin(), shown_.measured.end());
  // At the front, so that the project's own values hold.
  spec.environment.insert(spec.environment.begin(), shown_.environment.begin(), shown_.environment.end());
}

}  // namespace ez::agents
