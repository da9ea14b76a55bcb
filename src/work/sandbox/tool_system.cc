#include "sandbox/tool_system.h"

#include <algorithm>

#include "sandbox/tool_files.h"
#include "sandbox/tool_installation.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

using SystemPath = std::filesystem::path;

constexpr std::size_t kMaxSystemEntries = 10'000;  // of a folder
constexpr std::size_t kMaxSystemPrograms = 500;    // of a folder, that are opened
constexpr std::size_t kMaxPathsOfView = 128;       // each is a mount for every command

bool is_for_all_users(const SystemPath& path) {
  const SystemPath real = real_path_of(path);
  const SystemPath home = real_path_of(own_variable("HOME"));
  if (real.empty() || lies_below(real.native(), "/home") ||
      (home.has_relative_path() && lies_below(real.native(), home.native())))
    return false;
  for (SystemPath at = real; at.has_relative_path(); at = at.parent_path()) {
    std::error_code failed;
    const std::filesystem::perms mode = std::filesystem::status(at, failed).permissions();
    if (failed || (mode & std::filesystem::perms::others_read) == std::filesystem::perms::none ||
        languages::is_present(at / ".git"))
      return false;
  }
  return true;
}

// Most links of a distribution lead to a neighbour, or elsewhere into /usr. One call tells that.
bool may_leave_system(const SystemPath& entry) {
  std::error_code no_link;
  SystemPath target = std::filesystem::read_symlink(entry, no_link);
  if (target.parent_path() == "/etc/alternatives") target = std::filesystem::read_symlink(target, no_link);
  return !no_link && target.has_parent_path() &&
         !view_holds({}, (entry.parent_path() / target).lexically_normal());
}

std::vector<SystemPath> programs_to_follow(const SystemPath& folder, bool only_links) {
  std::vector<SystemPath> programs;
  std::error_code failed, other;
  std::size_t count = 0;
  for (std::filesystem::directory_iterator at(folder, failed), end;
       !failed && at != end && ++count <= kMaxSystemEntries; at.increment(failed)) {
    if ((!only_links || (at->is_symlink(other) && may_leave_system(at->path()))) &&
        is_program_file(at->path()))
      programs.push_back(at->path());
  }
  std::ranges::sort(programs);
  programs.resize(std::min(programs.size(), kMaxSystemPrograms));
  return programs;
}

}  // namespace

void show_files_behind_folder(const SystemPath& folder, bool only_links, ToolView& view) {
  for (const SystemPath& program : programs_to_follow(folder, only_links)) {
    if (is_manager_proxy(program)) continue;
    ToolView with = view;
    show_tool_files(program, with);
    const auto is_allowed = [&](const std::string& path) {
      return view_holds(view, path) || is_for_all_users(path);
    };
    if (with.shown.size() + with.links.size() <= kMaxPathsOfView &&
        std::ranges::all_of(with.shown, is_allowed))
      view = std::move(with);
  }
}

}  // namespace ez::agents
