#include "jobs/file_swap.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <unordered_set>

#include "base/split.h"
#include "sandbox/files.h"
#include "worker/merge/rules/text_merge.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxMendedBytes = 16 << 20;

std::string folder_of(const std::string& path) { return path.substr(0, path.rfind('/')); }

Error rename_failed(const std::string& path) {
  return system_error(Code::IoFailed, Code::DiskFull, "rename of " + path, errno);
}

Error in_the_way(const std::string& path) {
  return Error(Code::RepositoryInvalid, "your untracked or ignored files are in the way of " + path,
               "Move them away first.");
}

// Never over something else. False: something is there.
Result<bool> move_to_free_place(const std::string& from, const std::string& to) {
  std::error_code failed;
  std::filesystem::create_directories(folder_of(to), failed);  // under the person's umask, as git does
  if (failed)
    return system_error(Code::IoFailed, Code::DiskFull, "creation of " + folder_of(to), failed.value());
  ::rmdir(to.c_str());
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return true;
  if (errno == EEXIST) return false;
  if (errno != EINVAL) return rename_failed(to);
  // Some file systems lack that flag.
  struct stat info{};
  if (::lstat(to.c_str(), &info) == 0) return false;
  if (::rename(from.c_str(), to.c_str()) != 0) return rename_failed(to);
  return true;
}

void remove_empty_folders(const std::string& top, const std::string& path) {
  std::string folder = folder_of(top + "/" + path);
  while (folder.size() > top.size() && ::rmdir(folder.c_str()) == 0) folder = folder_of(folder);
}

// Also a link, through which a file would be written elsewhere.
bool has_file_as_folder(const std::string& top, const std::string& path) {
  for (std::size_t slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    if (!stamp_of(top + "/" + path.substr(0, slash)).empty()) return true;
  }
  return false;
}

std::size_t lines_apart(std::string_view one, std::string_view other) {
  const auto ones = split_ended<std::string_view>(one, '\n');
  const auto others = split_ended<std::string_view>(other, '\n');
  const std::unordered_set<std::string_view> known(ones.begin(), ones.end());
  std::size_t common = 0;
  for (const std::string_view line : others) common += known.contains(line) ? 1 : 0;
  return ones.size() + others.size() - 2 * std::min(common, ones.size());
}

enum class Edited { kNot, kStays, kGoesAside };

// Somebody has written the file since the swap: an editor that had the old text, or one that has read the new
// text, or a formatter in a hook. `old`: empty if the swap has added it.
Result<Edited> mend_edited_file(const std::string& path, const std::string& place, const std::string& old,
                                const Result<std::string>& added) {
  std::error_code no_link;
  if (const std::string target = std::filesystem::read_symlink(place, no_link); !no_link)
    return added.ok() && target == *added ? Edited::kNot : Edited::kGoesAside;
  const auto now = agents::read_file(place, kMaxMendedBytes);
  const auto before = old.empty() ? std::string() : agents::read_file(old, kMaxMendedBytes);
  if (!now.ok() || !before.ok() || !added.ok()) return Edited::kGoesAside;
  if (*now == *added) return Edited::kNot;
  if (old.empty()) return Edited::kGoesAside;
  const agents::rules::TextMerge merged = agents::rules::merge_text(path, {*added, *now, *before}, true);
  if (merged.problem.empty()) {
    struct stat info{};
    EZ_TRY(
        agents::write_file(place, merged.text, ::stat(old.c_str(), &info) == 0 ? info.st_mode & 0777 : 0644));
    return Edited::kStays;
  }
  return lines_apart(*now, *before) < lines_apart(*now, *added) ? Edited::kStays : Edited::kGoesAside;
}

}  // namespace

std::string stamp_of(const std::string& path) {
  struct stat info{};
  if (::lstat(path.c_str(), &info) != 0 || S_ISDIR(info.st_mode)) return "";
  return std::to_string(info.st_ino) + ":" + std::to_string(info.st_size) + ":" +
         std::to_string(info.st_mtim.tv_sec) + "." + std::to_string(info.st_mtim.tv_nsec);
}

Status swap_files(const FileSwap& swap) {
  EZ_TRY(agents::make_folders(swap.stage + "/old"));
  for (std::size_t i = 0; i < swap.files.size(); ++i) {
    const SwappedFile& file = swap.files[i];
    const std::string place = swap.top + "/" + file.path, old = swap.stage + "/old/" + std::to_string(i);
    if (has_file_as_folder(swap.top, file.path)) return in_the_way(file.path);
    const Error saved(Code::RepositoryBusy, file.path + " was saved meanwhile");
    if (stamp_of(place) != file.old_stamp) return saved;
    if (!file.old_stamp.empty()) {
      if (::rename(place.c_str(), old.c_str()) != 0) return rename_failed(place);
      if (stamp_of(old) != file.old_stamp) return saved;
    }
    if (file.new_stamp.empty()) {
      remove_empty_folders(swap.top, file.path);
      continue;
    }
    EZ_ASSIGN(const bool moved, move_to_free_place(swap.stage + "/new/" + file.path, place));
    if (!moved) return stamp_of(place).empty() ? in_the_way(file.path) : saved;
  }
  return {};
}

Result<std::vector<std::string>> take_back(const FileSwap& swap, const NewText& new_text,
                                           const std::string& kept) {
  std::vector<std::string> aside;
  for (std::size_t i = swap.files.size(); i-- > 0;) {
    const SwappedFile& file = swap.files[i];
    const std::string place = swap.top + "/" + file.path, old = swap.stage + "/old/" + std::to_string(i);
    const bool has_old = !stamp_of(old).empty();
    const bool is_placed = !file.new_stamp.empty() && stamp_of(swap.stage + "/new/" + file.path).empty();
    if (!has_old && !(is_placed && file.old_stamp.empty())) continue;
    if (const std::string now = stamp_of(place); !now.empty()) {
      Edited edited = is_placed ? Edited::kNot : Edited::kStays;
      if (is_placed && now != file.new_stamp) {
        EZ_ASSIGN(edited, mend_edited_file(file.path, place, has_old ? old : "", new_text(file.path)));
      }
      if (edited == Edited::kStays) {
        ::unlink(old.c_str());
        continue;
      }
      if (edited == Edited::kGoesAside) {
        EZ_TRY(agents::make_folders(folder_of(kept + "/" + file.path)));
        if (::rename(place.c_str(), (kept + "/" + file.path).c_str()) != 0) return rename_failed(place);
        aside.push_back(file.path);
      }
      ::unlink(place.c_str());
    }
    if (has_old) {
      EZ_ASSIGN(const bool moved, move_to_free_place(old, place));
      if (!moved) return in_the_way(file.path);
    } else {
      remove_empty_folders(swap.top, file.path);
    }
  }
  return aside;
}

}  // namespace ez::jobs
