#include "checks/run/workspace_state.h"

#include <sys/stat.h>
#include <sys/xattr.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>

#include "base/sha256.h"
#include "checks/reading/check_text.h"
#include "git/workspace/git_diff.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/tool_chains.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxResultEntries = 20'000;
constexpr std::size_t kMaxComparedEntries = 500'000;
constexpr std::size_t kMaxComparedListing = 256 << 20;
constexpr std::time_t kMaxWriteLagS = 1;  // between the two times of a file that nobody has set

using EntryVisit = std::function<bool(const std::string& relative, const struct stat& info)>;

// False: `visit` said so, or the folder cannot be read. No link is followed.
bool all_entries(const std::string& folder, const EntryVisit& visit) {
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator entry(folder, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    const std::string& path = entry->path().native();
    struct stat info {};
    if (::lstat(path.c_str(), &info) != 0) return false;
    if (!visit(path.substr(path.find_first_not_of('/', folder.size())), info)) return false;
  }
  return !failed;
}

// What every sandbox gets at the paths that it has on the machine, which may lie in its /tmp or home.
std::vector<std::string> paths_of_machine(const Workplace& place) {
  std::vector<std::string> paths = place.job().host.sandbox.read_only();
  paths.push_back(place.workspace().request().repository);
  const std::shared_ptr<const ToolView> tools = place.sandbox_spec().tools;
  paths.insert(paths.end(), tools->shown.begin(), tools->shown.end());
  for (const auto& link : tools->links) paths.push_back(link.first);
  return paths;
}

// Nothing but the mount points and links of those paths, and the folders that lead to them.
bool is_untouched_folder(const std::string& folder, const std::vector<std::string>& paths) {
  return all_entries(folder, [&](const std::string& relative, const struct stat& info) {
    const auto is_on_the_way = [&](const std::string& path) {
      return is_in_folder(path, "/tmp/" + relative) || is_in_folder(path, "/var/tmp/" + relative) ||
             is_in_folder(path, "/home/ez/" + relative);
    };
    return (!S_ISREG(info.st_mode) || info.st_size == 0) && std::ranges::any_of(paths, is_on_the_way);
  });
}

// By path, the sizes of what lies in the folder, "-" for folders. Nullopt: no checkout writes such entries.
std::optional<std::map<std::string, std::string>> checked_out_sizes(const std::string& folder) {
  std::map<std::string, std::string> sizes;
  const bool plain = all_entries(folder, [&](const std::string& relative, const struct stat& info) {
    if (relative == ".git") return true;
    if (file_name(relative) == ".git") return false;  // a snapshot would remove it
    const bool is_folder = S_ISDIR(info.st_mode);
    const mode_t mode = info.st_mode & 07777;
    const bool is_file = S_ISREG(info.st_mode) && info.st_nlink == 1 && (mode == 0644 || mode == 0755);
    if (!is_file && !S_ISLNK(info.st_mode) && !(is_folder && mode == 0755)) return false;
    // In an overlay, a folder that was made anew hides what the environment has in it.
    if (is_folder && ::lgetxattr((folder + "/" + relative).c_str(), "user.overlay.opaque", nullptr, 0) >= 0)
      return false;
    if (!is_folder && std::abs(info.st_ctim.tv_sec - info.st_mtim.tv_sec) > kMaxWriteLagS) return false;
    sizes[relative] = is_folder ? "-" : std::to_string(info.st_size);
    return sizes.size() <= kMaxComparedEntries;
  });
  return plain ? std::optional(std::move(sizes)) : std::nullopt;
}

// The sizes tell where git has converted a file on its way in.
bool commit_has_all(const Git& git, const std::string& commit, std::map<std::string, std::string> sizes) {
  GitCall list;
  list.arguments = {"ls-tree", "-r", "-t", "-l", "-z", "--full-tree", commit};
  list.max_output_bytes = kMaxComparedListing;
  const auto listing = git.text(list);
  if (!listing.ok()) return false;
  for (const std::string& line : split_zero(*listing)) {  // "100644 blob <id>   <size>\t<path>"
    const std::size_t tab = line.find('\t');
    const std::size_t size = line.rfind(' ', tab) + 1;
    const auto entry = sizes.find(line.substr(tab + 1));
    if (entry != sizes.end() && entry->second == line.substr(size, tab - size)) sizes.erase(entry);
  }
  return sizes.empty();
}

}  // namespace

std::optional<std::string> stamp_of_files(const std::vector<std::string>& paths, std::size_t max_entries) {
  Sha256 digest;
  std::size_t count = 0;
  const EntryVisit add = [&](const std::string& name, const struct stat& info) {
    std::string line = name + '\0' + std::to_string(info.st_mode);
    if (!S_ISDIR(info.st_mode)) {
      for (const std::int64_t part : {static_cast<std::int64_t>(info.st_ino), std::int64_t{info.st_size},
                                      std::int64_t{info.st_ctim.tv_sec}, std::int64_t{info.st_ctim.tv_nsec}})
        line.append(" ").append(std::to_string(part));
    }
    digest.update(line + "\n");
    return ++count <= max_entries && !S_ISFIFO(info.st_mode) && !S_ISSOCK(info.st_mode);
  };
  for (const std::string& path : paths) {
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) continue;
    digest.update(path + '\0');
    if (!(S_ISDIR(info.st_mode) ? all_entries(path, add) : add(path, info))) return std::nullopt;
  }
  return count == 0 ? "" : digest.finish_hex();
}

std::optional<std::string> stamp_of_results(const std::string& ez_dir) {
  if (ez_dir.empty()) return "";
  return stamp_of_files({ez_dir + "/out", ez_dir + "/artifacts"}, kMaxResultEntries);
}

std::string commit_equal_to(const Workplace& place) {
  const Workspace& workspace = place.workspace();
  // On an environment, only an overlay tells what the work has written. Services keep state of their own.
  if (place.plan() != nullptr &&
      (workspace.cloning() != environments::Cloning::kOverlay || !place.plan()->wish.services.empty()))
    return "";
  const std::vector<std::string> written = workspace.written();  // the tree comes first
  const std::vector<std::string> shown = paths_of_machine(place);
  const auto is_untouched = [&](const std::string& folder) { return is_untouched_folder(folder, shown); };
  if (!workspace.modules().empty() || !std::all_of(written.begin() + 1, written.end(), is_untouched))
    return "";
  auto sizes = checked_out_sizes(written.front());
  if (!sizes) return "";
  const Result<Commit> work = place.job().host.workspaces.snapshot(workspace);
  if (!work.ok() || !work->left_out.empty()) return "";
  const std::string& commit = work->id.empty() ? workspace.start() : work->id;
  return commit_has_all(*workspace.git(), commit, std::move(*sizes)) ? commit : "";
}

}  // namespace ez::agents::checks
