#include "git/workspace/repository_path.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>

#include "protocol/work_item.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {
namespace {

constexpr std::string_view kInside = "/workspace";
// What a sandbox fills by itself, or shows of the machine as it is.
constexpr std::string_view kTaken[] = {"/workspace", "/git", "/ez",  "/proc",    "/dev",    "/sys",
                                       "/etc",       "/run", "/tmp", "/var/tmp", "/home/ez"};
constexpr std::string_view kReadOnly[] = {"/usr", "/bin", "/sbin", "/lib", "/lib64", "/lib32", "/libx32"};

// Absolute, without a slash at the end; empty when it cannot stand in a sandbox.
std::string path_of(const Workspace& workspace) {
  std::string path = workspace.request().repository;
  while (path.size() > 1 && path.back() == '/') path.pop_back();
  const bool usable =
      path.size() > 1 && path[0] == '/' && protocol::is_safe_path(std::string_view(path).substr(1));
  return usable && workspace.request().mode != WorkspaceMode::kNone ? path : "";
}

void link_beneath(const std::string& folder, std::string_view relative) {
  UniqueFd at(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  while (at.valid()) {
    const std::size_t slash = relative.find('/');
    const std::string part(relative.substr(0, slash));
    if (slash == std::string_view::npos) {
      [[maybe_unused]] const int there = ::symlinkat(std::string(kInside).c_str(), at.get(), part.c_str());
      return;
    }
    ::mkdirat(at.get(), part.c_str(), 0755);
    at = UniqueFd(::openat(at.get(), part.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    relative.remove_prefix(slash + 1);
  }
}

}  // namespace

void link_repository_path(const Workspace& workspace) {
  const std::string path = path_of(workspace);
  const std::pair<std::string_view, std::string> folders[] = {
      {"/tmp/", workspace.tmp()}, {"/var/tmp/", workspace.tmp()}, {"/home/ez/", workspace.home()}};
  for (const auto& [inside, outside] : folders) {
    if (path.starts_with(inside)) return link_beneath(outside, std::string_view(path).substr(inside.size()));
  }
}

void show_repository_path(const Workspace& workspace, const std::vector<std::string>& shown,
                          SandboxSpec& spec) {
  const std::string path = path_of(workspace);
  const auto holds_it = [&](std::string_view folder) { return is_in_folder(path, folder); };
  if (path.empty() || std::any_of(std::begin(kTaken), std::end(kTaken), holds_it)) return;
  if (std::any_of(shown.begin(), shown.end(), holds_it) ||
      std::any_of(std::begin(kReadOnly), std::end(kReadOnly), holds_it)) {
    // It is seen already, read-only and as it is outside: the workspace comes over it.
    workspace.show_tree_at(spec, path);
    const auto pointer = std::find_if(spec.files.begin(), spec.files.end(),
                                      [](const auto& file) { return file.first == "/workspace/.git"; });
    if (pointer != spec.files.end()) spec.files.emplace_back(path + "/.git", std::string(pointer->second));
    return;
  }
  link_to_workspace(path, shown, spec);
}

bool link_to_workspace(const std::string& path, const std::vector<std::string>& shown, SandboxSpec& spec) {
  // Objects that it borrows may lie there, or tools that are shown.
  const auto in_the_way = [&](std::string_view other) {
    return is_in_folder(other, path) || is_in_folder(path, other);
  };
  if (spec.tools &&
      (std::ranges::any_of(spec.tools->shown, in_the_way) ||
       std::ranges::any_of(spec.tools->links, [&](const auto& link) { return in_the_way(link.first); })))
    return false;
  if (std::any_of(spec.mounts.begin(), spec.mounts.end(),
                  [&](const SandboxMount& mount) { return in_the_way(mount.target); }) ||
      std::any_of(shown.begin(), shown.end(), in_the_way) ||
      std::any_of(spec.links.begin(), spec.links.end(),
                  [&](const auto& link) { return in_the_way(link.second); }) ||
      std::any_of(std::begin(kTaken), std::end(kTaken), in_the_way) ||
      std::any_of(std::begin(kReadOnly), std::end(kReadOnly), in_the_way))
    return false;
  spec.links.emplace_back(std::string(kInside), path);
  return true;
}

}  // namespace ez::agents
