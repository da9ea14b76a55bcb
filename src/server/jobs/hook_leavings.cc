#include "jobs/hook_leavings.h"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>

#include "base/split.h"
#include "git/workspace/git_diff.h"
#include "jobs/own_git.h"
#include "jobs/own_index.h"
#include "sandbox/files.h"
#include "worker/merge/rules/text_merge.h"

namespace ez::jobs {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxListBytes = 256 << 20;
constexpr std::size_t kMaxUnformattedBytes = 16 << 20;

// Below it: `files/NUMBER`, a copy of each that is there, `paths` and `planned`.
std::string copies_folder(const FileSwap& swap) { return swap.stage + "/before-hooks"; }
std::string copy_of(const FileSwap& swap, std::size_t number) {
  return copies_folder(swap) + "/files/" + std::to_string(number);
}

Status file_status(const std::error_code& failed, const std::string& path) {
  return failed ? system_error(Code::IoFailed, Code::DiskFull, path, failed.value()) : Status();
}

Result<std::set<std::string>> paths_unlike(const agents::Git& git, const std::string& index) {
  EZ_ASSIGN(
      const std::string listed,
      own_git(git.top(), {{"diff", "--name-only", "-z", "--no-renames", "--ignore-submodules"}, index}));
  return split_ended(listed, '\0') | std::ranges::to<std::set>();
}

Status put_back(const std::string& copy, const std::string& place) {
  std::error_code failed;
  if (stamp_of(copy).empty()) {
    fs::remove(place, failed);
  } else {
    fs::create_directories(fs::path(place).parent_path(), failed);
    fs::copy(copy, copy + ".back", fs::copy_options::copy_symlinks | fs::copy_options::overwrite_existing,
             failed);
    if (!failed) fs::rename(copy + ".back", place, failed);
  }
  return file_status(failed, place);
}

// A formatter has staged its text, and the file has that together with the person's edits.
Status unformat(const agents::Git& git, const std::string& path, const std::string& formatted_tree,
                const std::string& planned) {
  const std::string place = git.top() + "/" + path;
  const auto now = agents::read_file(place, kMaxUnformattedBytes);
  const auto formatted = own_git(git.top(), {{"cat-file", "--filters", formatted_tree + ":" + path}});
  const auto before = own_git(git.top(), {{"cat-file", "--filters", planned + ":" + path}});
  if (!now.ok() || !formatted.ok() || !before.ok()) return {};
  const agents::rules::TextMerge merged = agents::rules::merge_text(path, {*formatted, *now, *before}, true);
  std::error_code failed;
  const auto mode = static_cast<unsigned>(fs::status(place, failed).permissions());
  return merged.problem.empty() && !failed ? agents::write_file(place, merged.text, mode) : Status();
}

}  // namespace

Status keep_files_before_hooks(const agents::Git& git, const FileSwap& swap, const std::string& index,
                               const std::string& planned) {
  const std::string folder = copies_folder(swap);
  EZ_TRY(agents::make_folders(folder + "/files"));
  EZ_TRY(agents::write_file(folder + "/planned", planned));
  if (!stamp_of(folder + "/paths").empty()) return {};
  EZ_ASSIGN(std::set<std::string> paths, paths_unlike(git, index));
  for (const SwappedFile& file : swap.files) {
    if (!file.new_stamp.empty()) paths.insert(file.path);
  }
  std::string list;
  for (std::size_t number = 0; const std::string& path : paths) {
    const std::string place = swap.top + "/" + path, copy = copy_of(swap, number++);
    std::error_code failed;
    if (!stamp_of(place).empty()) fs::copy(place, copy, fs::copy_options::copy_symlinks, failed);
    EZ_TRY(file_status(failed, place));
    list.append(path).push_back('\0');
  }
  return agents::write_file(folder + "/paths", list);
}

Status take_back_hooks(const agents::Git& git, const FileSwap& swap, const std::string& index) {
  const std::string folder = copies_folder(swap);
  if (stamp_of(folder + "/paths").empty()) return {};
  EZ_ASSIGN(const std::string list, agents::read_file(folder + "/paths", kMaxListBytes));
  EZ_ASSIGN(const std::string planned, agents::read_file(folder + "/planned", kMaxListBytes));
  std::error_code failed;
  fs::remove(index + ".lock", failed);
  EZ_ASSIGN(const std::set<std::string> unlike, paths_unlike(git, index));
  EZ_ASSIGN(const std::string staged, tree_of_index(git, index));
  EZ_ASSIGN(const std::vector<agents::Change> by_hooks, agents::diff_trees(git, planned, staged));
  for (std::size_t number = 0; const std::string& path : split_ended(list, '\0')) {
    const std::string place = swap.top + "/" + path, copy = copy_of(swap, number++);
    const bool is_lost =
        stamp_of(place).empty() ? !fs::is_directory(place, failed) : fs::is_empty(place, failed);
    if (is_lost || !unlike.contains(path)) {
      if (!fs::is_directory(fs::symlink_status(place, failed))) EZ_TRY(put_back(copy, place));
    } else if (std::ranges::contains(by_hooks, path, &agents::Change::path)) {
      EZ_TRY(unformat(git, path, staged, planned));
    }
  }
  fs::remove(folder + "/paths", failed);
  return file_status(failed, folder);
}

}  // namespace ez::jobs
