#include "project/trees.h"
#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>
#include "base/ascii.h"
#include "base/tree_file.h"
#include "languages/ecosystem.h"
#include "languages/text.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxListedFolders = 500;
constexpr std::size_t kMaxSubfolderEntries = 5'000;
constexpr std::size_t kMaxLevelEntries = 100'000;
constexpr std::string_view kListedHiddenFolders[] = {
    ".ci/", ".config/", ".devcontainer/", ".ez/", ".forgejo/", ".gitea/", ".github/", ".gitlab/", ".husky/"};

// The first of each top folder, then the second of each: many folders of data must not crowd out the others.
void mix_by_top_folder(std::vector<std::string>& folders) {
  std::map<std::string, std::size_t> seen, place;
  for (const std::string& path : folders) place[path] = seen[path.substr(0, path.find('/'))]++;
  std::ranges::stable_sort(folders, {}, [&](const std::string& path) { return place.at(path); });
}

void list_folder(const std::filesystem::path& top, const std::string& folder, bool follows_links,
                 std::vector<std::string>& paths) {
  const std::size_t most = folder.empty() ? kMaxLevelEntries : kMaxSubfolderEntries;
  std::size_t seen = 0;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(top / folder, failed), end;
       !failed && entry != end && ++seen <= most && paths.size() < kMaxLevelEntries;
       entry.increment(failed)) {
    const std::string path = folder + entry->path().filename().string();
    std::error_code gone;
    const bool is_link = entry->is_symlink(gone);
    if (is_link && (!follows_links || !resolve_in_tree(top, path).ok())) continue;
    if (entry->is_regular_file(gone)) paths.push_back(path);
    if (!is_link && entry->is_directory(gone)) paths.push_back(path + "/");
  }
}

}  // namespace

Result<std::vector<std::string>> list_levels(int depth, const FolderLister& list) {
  static const auto installed = languages::list_of_all(&languages::Ecosystem::installed);
  std::vector<std::string> paths;
  for (std::vector<std::string> folders{""}; depth >= 0 && !folders.empty(); --depth) {
    EZ_ASSIGN(std::vector<std::string> level, list(std::exchange(folders, {})));
    std::ranges::sort(level);
    for (const std::string& path : level) {
      if (!path.ends_with('/')) continue;
      const std::string_view name = languages::file_name(strip(path, "/"));
      if (std::ranges::count(kListedHiddenFolders, path) > 0 ||
          (!name.starts_with('.') && !languages::fits_any(installed, name)))
        folders.push_back(path);
    }
    if (folders.size() > kMaxListedFolders) mix_by_top_folder(folders);
    folders.resize(std::min(folders.size(), kMaxListedFolders));
    std::ranges::move(level, std::back_inserter(paths));
  }
  return paths;
}

FileTree folder_tree(const std::string& folder, TreeScope scope, FileTree::Reader read) {
  const std::string top = folder.empty() ? "." : folder;
  const auto list = [&](const std::vector<std::string>& folders) {
    std::vector<std::string> paths;
    for (const std::string& one : folders) list_folder(top, one, scope.follows_links, paths);
    return paths;
  };
  if (!read) read = [top](const std::string& path) { return read_in_tree(top, path, kMaxProjectFileBytes); };
  return {list_levels(scope.depth, list).value(), std::move(read)};
}

}  // namespace ez::project
