// Workspaces on a prepared environment; see workspace.h: WorkspaceGround.
//
// Below the root of such a workspace, `changes` takes what the attempt writes and `work-…` are the kernel's;
// the folders `tree` and `home` are where its place (environments/place.h) shows them together with what was
// prepared. Where the machine allows no places, tree and home are copies, and all is as in other workspaces.
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/environment_text.h"
#include "environments/borrowed.h"
#include "environments/copy.h"
#include "environments/hazards.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/installed_folders.h"
#include "git/workspace/workspace.h"
#include "git/workspace/workspace_parts.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxIndexBytes = 512ULL << 20;
constexpr std::size_t kMaxExcludeBytes = 1 << 20;
constexpr std::size_t kMaxNamed = 10;

Status copy_index(const std::string& from, const std::string& to) {
  EZ_ASSIGN(const std::string bytes, read_file(from, kMaxIndexBytes));
  return write_file(to, bytes);
}

// What the repository holds itself is its own matter; what a setup has added must not mislead the worker.
Status check_prepared(const Workspace& workspace) {
  const auto refused = [](const std::string& what) {
    return Error(Code::EnvironmentFailed, "what the setup left is refused: " + line_safe(what),
                 "Remove it at the end of the setup.");
  };
  for (const WorkspaceModule& module : workspace.modules()) {
    if (passes_link(workspace.tree(), module.path))
      return refused("a link on the way to the submodule " + module.path);
  }
  GitCall list = workspace.git_call({"ls-files", "-z"});
  list.max_output_bytes = kMaxIndexBytes;
  EZ_ASSIGN(const std::string names, workspace.git()->text(list));
  const std::vector<std::string> tracked = split_zero(names);  // sorted
  const auto is_tracked = [&](const std::string& path) {
    return std::binary_search(tracked.begin(), tracked.end(), path) ||
           std::any_of(workspace.modules().begin(), workspace.modules().end(),
                       [&](const WorkspaceModule& module) { return path.starts_with(module.path + "/"); });
  };
  std::string hazard = environments::find_hazard(workspace.tree(), "/workspace", is_tracked);
  if (hazard.empty()) hazard = environments::find_hazard(workspace.home(), "/home/ez", {});
  return hazard.empty() ? Status() : Status(refused(hazard));
}

// What an overlay has noted in `changes` as removed, each path ended by NUL; the notes are taken away.
Result<std::string> take_whiteouts(const std::string& changes) {
  namespace fs = std::filesystem;
  std::string removed;
  std::vector<fs::path> notes;
  const auto add = [&](const fs::path& path) {
    if (path != changes) removed.append(path.string().substr(changes.size() + 1)).push_back('\0');
  };
  std::error_code failed;
  for (fs::recursive_directory_iterator it(changes, failed), end; !failed && it != end;
       it.increment(failed)) {
    const fs::path& path = it->path();
    const std::string name = path.filename().string();
    struct stat info{};
    char opaque = 0;
    if (::lstat(path.c_str(), &info) != 0) continue;
    if (S_ISDIR(info.st_mode)) {  // removed and made again?
      if (::lgetxattr(path.c_str(), "user.overlay.opaque", &opaque, 1) == 1 && opaque == 'y') add(path);
    } else if (name.starts_with(".wh.") && protocol::is_safe_path(name.substr(4)) &&
               info.st_size == 0) {  // of fuse-overlayfs
      add(name == ".wh..wh..opq" ? path.parent_path() : path.parent_path() / name.substr(4));
      notes.push_back(path);
    } else if (S_ISCHR(info.st_mode) && info.st_rdev == makedev(0, 0)) {
      add(path);
      notes.push_back(path);
    }
  }
  if (failed) return system_error(Code::IoFailed, Code::DiskFull, changes, failed.value());
  for (const fs::path& note : notes) ::unlink(note.c_str());
  return removed;
}

}  // namespace

Status add_owners_excludes(const Git& git, const Workspace& workspace, GitCall& call) {
  if (git.is_cache()) return {};
  const std::string settings = environment_text("XDG_CONFIG_HOME");
  GitCall ask;
  ask.as_owner = true;
  ask.arguments = {"config", "--type=path",
                   "--default=" + (settings.empty() ? "~/.config" : settings) + "/git/ignore",
                   "core.excludesFile"};
  EZ_ASSIGN(const std::string named, git.text(ask));
  std::error_code failed;
  const auto file = std::filesystem::canonical(std::filesystem::path(git.top()) / named, failed);
  if (failed || !std::filesystem::is_regular_file(file, failed)) return {};
  EZ_ASSIGN(std::string lines, read_file(file, kMaxExcludeBytes));
  if (!call.excludes.empty()) {
    EZ_ASSIGN(const std::string own, read_file(call.excludes, 2 * kMaxExcludeBytes));
    lines += "\n" + own;
  }
  call.excludes = workspace.root() + "/exclude-with-owners";
  return write_file(call.excludes, lines);
}

GitCall Workspace::git_call(std::vector<std::string> arguments) const {
  GitCall call;
  call.git_dir = git_dir_;
  call.work_tree = tree_;
  call.arguments = std::move(arguments);
  call.excludes = excludes_;
  if (place_) call.place = place_->door();
  return call;
}

Status Workspace::keep_out(const std::vector<std::string_view>& patterns) {
  const auto matches_none = [this](const std::vector<std::string_view>& some) {
    GitCall list = git_call({"ls-files", "--cached", "--ignored"});
    for (const std::string_view pattern : some) list.arguments.push_back("--exclude=" + std::string(pattern));
    const Result<std::string> tracked = git_->text(list);
    return tracked.ok() && tracked->empty();
  };
  std::string lines;
  if (!excludes_.empty()) {
    EZ_ASSIGN(lines, read_file(excludes_, 2 * kMaxExcludeBytes));
  }
  const bool takes_all = matches_none(patterns);
  for (const std::string_view pattern : patterns) {
    if (takes_all || matches_none({pattern})) lines.append(pattern) += '\n';
  }
  excludes_ = root_ + "/exclude";
  return write_file(excludes_, lines);
}

Status WorkspaceManager::clone_ground(Workspace& workspace) const {
  const std::string& from = workspace.ground_->folder();
  const std::string& root = workspace.root_;
  std::vector<environments::PlaceMount> mounts;
  const auto add = [&](const std::string& name, const std::string& at) {
    mounts.push_back({from + name, root + "/changes" + name, root + "/work-" + name.substr(1), at});
  };
  add("/tree", workspace.tree_);
  add("/home", root + "/home");
  if (::access((from + "/image").c_str(), F_OK) == 0) {
    workspace.image_ = {root + "/image", from + "/image"};
    EZ_TRY(make_folders(workspace.image_.folder));
    add("/image", workspace.image_.folder);
  }
  std::map<std::string, std::set<std::string>> hidden;  // by their folders
  for (const environments::BorrowedFolder& one : environments::borrowed_by(from)) {
    if (passes_link(from + "/tree", one.target)) continue;
    const std::string number = std::to_string(mounts.size());
    mounts.push_back({one.source, root + "/changes/borrowed/" + number, root + "/work-" + number,
                      workspace.tree_ + "/" + one.target, one.layer});
    hidden[one.source] = one.hidden;
  }
  workspace.cloning_ = options_.cloning;
  if (is_mounted(options_.cloning)) {
    for (const environments::PlaceMount& mount : mounts) {
      EZ_TRY(make_folders(mount.changes));
      EZ_TRY(make_folders(mount.work));
    }
    auto place = environments::Place::make(mounts, options_.cloning);
    if (place.ok()) {
      workspace.place_ = std::move(*place);
      workspace.seen_tree_ = workspace.place_->seen(0);
      return {};
    }
    workspace.notes_.push_back("prepared files could not be mounted: " + place.error().message());
    workspace.cloning_ = environments::Cloning::kCopy;
    EZ_TRY(remove_tree(root + "/changes"));
  }
  for (const environments::PlaceMount& mount : mounts) {
    EZ_TRY(environments::copy_tree(mount.below, mount.at, hidden[mount.below]));
    if (!mount.above.empty()) EZ_TRY(environments::copy_tree(mount.above, mount.at));
  }
  return {};
}

// On what was prepared, only what differs from its commit is written.
Status WorkspaceManager::stand_on_ground(Workspace& workspace) const {
  const std::string& from = workspace.ground_->folder();
  EZ_TRY(clone_ground(workspace));
  if (::access((from + "/exclude").c_str(), F_OK) == 0) {
    workspace.excludes_ = workspace.root_ + "/exclude";
    EZ_ASSIGN(const std::string excludes, read_file(from + "/exclude", 2 * kMaxExcludeBytes));
    EZ_TRY(write_file(workspace.excludes_, excludes));
  }
  EZ_TRY(remove_tree(workspace.git_dir_ + "/logs"));  // of a HEAD that never moves
  // One file for all: git replaces an index and never writes into it, and sandboxes only read it.
  const std::string index = workspace.git_dir_ + "/index";
  if (::link((from + "/index").c_str(), index.c_str()) != 0) EZ_TRY(copy_index(from + "/index", index));
  EZ_ASSIGN(const std::string prepared, read_file(from + "/commit", 200));
  const Git& git = *workspace.git_;
  if (!workspace.place_) {
    // The copies are other files than those that the index knows.
    EZ_ASSIGN([[maybe_unused]] const ProcessOutcome refreshed,
              git.run(workspace.git_call({"update-index", "-q", "--refresh"})));
  }
  if (prepared == workspace.start_) return {};
  EZ_ASSIGN(const ProcessOutcome moved,
            git.run(workspace.git_call({"read-tree", "-m", "-u", prepared, workspace.start_})));
  if (moved.exit_code == 0) return {};
  return fill(workspace);  // something of the environment is in the way of a file
}

Result<std::vector<std::string>> WorkspaceManager::become_ground(Workspace workspace,
                                                                 const std::string& folder) {
  std::vector<std::string> notes;
  const auto move = [&]() -> Status {
    EZ_TRY(check_prepared(workspace));
    if (workspace.modules_.empty()) EZ_TRY(write_file(folder + "/without-modules", workspace.start_));
    // What others lay out themselves is not part of it: large files are pointers again, submodules empty.
    if (!workspace.large_.empty()) ::unlink((workspace.git_dir_ + "/index").c_str());
    EZ_TRY(empty_modules(workspace));
    EZ_TRY(fill(workspace));
    EZ_ASSIGN(const std::string list,
              workspace.git_->text(
                  workspace.git_call({"ls-files", "--others", "--exclude-standard", "--directory", "-z"})));
    std::string excludes;
    std::string removed;
    std::size_t count = 0;
    for (std::string path : split_zero(list)) {
      const bool is_folder = path.ends_with('/');
      if (is_folder) path.pop_back();
      if (is_folder && is_installed_folder(workspace.tree_ + "/" + path) &&
          path.find('\n') == std::string::npos && excludes.size() < kMaxExcludeBytes) {
        excludes += exclude_line(path);
        continue;
      }
      EZ_TRY(remove_tree(workspace.tree_ + "/" + path));
      if (++count <= kMaxNamed) removed += (count == 1 ? "" : ", ") + path;
    }
    if (count > 0) {
      notes.push_back("the setup left files that .gitignore lets through, which are removed: " + removed +
                      (count > kMaxNamed ? ", …" : ""));
    }
    if (!excludes.empty()) EZ_TRY(write_file(folder + "/exclude", excludes));
    EZ_TRY(write_file(folder + "/commit", workspace.start_));
    ::unlink((workspace.tree_ + "/.git").c_str());
    for (const auto& [from, to] : {std::pair<std::string, std::string>{workspace.tree_, "/tree"},
                                   {workspace.root_ + "/home", "/home"}}) {
      if (::rename(from.c_str(), (folder + to).c_str()) != 0)
        return system_error(Code::IoFailed, Code::DiskFull, "rename of " + from, errno);
    }
    return copy_index(workspace.git_dir_ + "/index", folder + "/index");
  };
  const Status moved = move();
  const Status gone = discard(workspace);
  if (!moved.ok()) return moved.error();
  if (!gone.ok()) return gone.error();
  return notes;
}

// Of a worker that died, only what it had written is there. Its environment may be gone, and is not needed: a
// tracked file that is not among the changes is as it was.
Result<std::string> WorkspaceManager::tree_of_changes(const Workspace& workspace) const {
  GitCall call;
  call.git_dir = workspace.git_dir_;
  call.work_tree = workspace.root_ + "/changes/tree";
  if (::access((workspace.root_ + "/exclude").c_str(), F_OK) == 0)
    call.excludes = workspace.root_ + "/exclude";
  const Git& git = *workspace.git_;
  EZ_TRY(add_owners_excludes(git, workspace, call));
  EZ_ASSIGN(const std::vector<std::string> planted, nested_git(call.work_tree));
  for (const std::string& path : planted) EZ_TRY(remove_tree(call.work_tree + "/" + path));
  ::unlink((call.work_tree + "/.git").c_str());
  EZ_ASSIGN(const std::string removed, take_whiteouts(call.work_tree));
  if (!removed.empty()) {
    // A folder that was removed is one name here, and many in the index.
    call.arguments = {"--literal-pathspecs",
                      "rm",
                      "-r",
                      "-q",
                      "-f",
                      "--cached",
                      "--ignore-unmatch",
                      "--pathspec-from-file=-",
                      "--pathspec-file-nul"};
    call.input = removed;
    EZ_ASSIGN([[maybe_unused]] const std::string said, git.text(call));
    call.input.clear();
  }
  // Which files are kept out is said by files that are mostly unchanged, and so not here.
  call.arguments = {"ls-files", "-z", "--", ":(glob)**/.gitignore", ":(glob)**/.gitattributes"};
  EZ_ASSIGN(call.input, git.text(call));
  call.arguments = {"checkout-index", "-z", "--stdin", "--quiet"};
  EZ_ASSIGN([[maybe_unused]] const ProcessOutcome laid_out, git.run(call));
  call.input.clear();
  call.arguments = {"add", "--ignore-removal", "--ignore-errors", "--", "."};
  EZ_ASSIGN([[maybe_unused]] const ProcessOutcome added, git.run(call));
  call.arguments = {"write-tree"};
  return git.text(call);
}

}  // namespace ez::agents
