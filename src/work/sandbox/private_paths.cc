#include "sandbox/private_paths.h"

#include <dirent.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <sstream>

#include "base/private_mode.h"
#include "languages/ecosystem.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"

namespace ez::agents {
namespace {

constexpr const char* kPrivateList = "/private-paths";  // of a data directory: one path a line
constexpr std::size_t kMaxPrivateListBytes = 1024 * 1024;
constexpr std::size_t kMaxSearchedEntries = 500'000;  // of one shown folder, the shallow ones first
constexpr int kRestsPerSearch = 100;
// Below the home folder.
constexpr const char* kPersonalCredentials[] = {"/.ssh",
                                                "/.gnupg",
                                                "/.aws",
                                                "/.netrc",
                                                "/.git-credentials",
                                                "/.config/gh",
                                                "/.config/gcloud",

                                                "/.local/share/keyrings",
                                                "/.local/share/kwalletd"};

bool is_there(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

std::string variable_or_nothing(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets these
  return value == nullptr ? "" : value;
}

// That of a server, also of an older one, or one that holds no more than the session of `ez login`.
bool is_data_directory(const std::string& folder) {
  if (is_there(folder + kPrivateList) || (is_there(folder + "/token") && is_there(folder + "/log/LOCK")))
    return true;
  const auto login = read_file(folder + "/login.json", 64 * 1024);
  return login.ok() && login->find("\"refresh_at_ms\"") != std::string::npos;
}

void add_data_directories_above(const std::string& path, std::vector<std::string>& found) {
  std::error_code failed;
  for (auto at = std::filesystem::canonical(path, failed); at.has_relative_path(); at = at.parent_path()) {
    if (is_data_directory(at)) found.push_back(at);
  }
}

void add_data_directories_below(const std::string& top, std::vector<std::string>& found) {
  std::size_t seen = 0;
  for (std::deque<std::string> open{top}; !open.empty() && seen < kMaxSearchedEntries; open.pop_front()) {
    const std::string folder = open.front();
    DIR* const listing = ::opendir(folder.c_str());
    if (listing == nullptr) continue;
    const std::size_t before = open.size();
    bool has_sign = false;
    for (; seen < kMaxSearchedEntries; ++seen) {
      const dirent* entry = ::readdir(listing);  // NOLINT(concurrency-mt-unsafe): the stream is our own
      if (entry == nullptr) break;
      const std::string_view name = entry->d_name;
      has_sign = has_sign || name == "token" || name == "login.json" || name == kPrivateList + 1;
      if (name == "." || name == ".." || (entry->d_type != DT_DIR && entry->d_type != DT_UNKNOWN)) continue;
      std::string path = folder + "/" + entry->d_name;
      struct stat info {};
      if (entry->d_type == DT_DIR || (::lstat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode)))
        open.push_back(std::move(path));
    }
    ::closedir(listing);
    if (!has_sign || !is_data_directory(folder)) continue;
    found.push_back(folder);
    open.resize(before);
  }
}

// With the parts that were moved elsewhere and linked, and the files that its server has listed.
void add_data_directory(const std::string& data, PrivateView& view) {
  view.add(data, true);
  std::error_code failed;
  for (std::filesystem::directory_iterator at(data, failed), end; !failed && at != end;
       at.increment(failed)) {
    std::error_code other;
    if (at->is_symlink(other)) view.add(at->path(), true);
  }
  const auto list = read_file(data + kPrivateList, kMaxPrivateListBytes);
  std::istringstream lines(list.ok() ? *list : "");
  for (std::string line; std::getline(lines, line);) view.add(line, true);
}

}  // namespace

PrivateView::Entry PrivateView::entry_of(const std::string& path) {
  std::error_code failed;
  Entry entry;
  entry.path = std::filesystem::canonical(path, failed);
  for (std::filesystem::path at = entry.path; at.has_relative_path(); at = at.parent_path()) {
    struct stat info {};
    if (::stat(at.c_str(), &info) != 0) return {};
    if (entry.line.empty()) entry.is_folder = S_ISDIR(info.st_mode);
    entry.line.emplace_back(FileId(info.st_dev, info.st_ino), at.native().size());
  }
  return entry;
}

void PrivateView::add(const std::string& path, bool firm) {
  Entry entry = entry_of(path);
  entry.firm = firm;
  if (entry.line.empty()) return;
  const auto place = std::ranges::upper_bound(entries_, entry.path, {}, &Entry::path);
  entries_.insert(place, std::move(entry));
}

std::string PrivateView::holder_of(const std::string& path) const {
  const Entry asked = entry_of(path);
  for (const Entry& entry : entries_) {
    const auto is_it = [&](const auto& step) { return step.first == entry.line[0].first; };
    if (entry.firm && std::ranges::any_of(asked.line, is_it)) return entry.path;
  }
  return {};
}

std::vector<PrivateView::Cover> PrivateView::covers_in(const std::string& folder) const {
  std::vector<Cover> covers;
  struct stat info {};
  if (::stat(folder.c_str(), &info) != 0) return covers;
  for (const Entry& entry : entries_) {  // sorted, so a folder comes before what lies in it
    for (std::size_t i = 1; i < entry.line.size(); ++i) {
      if (entry.line[i].first != FileId(info.st_dev, info.st_ino)) continue;
      std::string below = entry.path.substr(entry.line[i].second);
      if (std::ranges::none_of(covers, [&](const Cover& cover) { return is_in_folder(below, cover.below); }))
        covers.push_back({std::move(below), entry.is_folder});
    }
  }
  return covers;
}

std::vector<std::string> PrivatePaths::found_directories() {
  const std::lock_guard lock(mutex_);
  const auto began = std::chrono::steady_clock::now();
  if (began < search_at_) return found_;
  found_.clear();
  for (const std::string& path : named_) add_data_directories_above(path, found_);
  for (const std::string& path : shown_) {
    add_data_directories_above(path, found_);
    add_data_directories_below(path, found_);
  }
  const auto now = std::chrono::steady_clock::now();
  search_at_ = now + (now - began) * kRestsPerSearch;
  return found_;
}

void PrivatePaths::forget() {
  const std::lock_guard lock(mutex_);
  search_at_ = {};
}

PrivateView PrivatePaths::look() {
  const std::string home = variable_or_nothing("HOME");
  const std::string state = variable_or_nothing("XDG_STATE_HOME");
  std::vector<std::string> directories = found_directories();
  directories.insert(directories.end(), {data_, variable_or_nothing("EZ_DATA")});
  if (!home.empty()) directories.push_back(home + "/.local/state/ez");
  if (!state.empty()) directories.push_back(state + "/ez");
  std::ranges::sort(directories);
  directories.erase(std::unique(directories.begin(), directories.end()), directories.end());
  PrivateView view;
  for (const std::string& directory : directories) {
    if (is_there(directory)) add_data_directory(directory, view);
  }
  std::error_code failed;
  for (const std::string& path : named_) {
    view.add(path, !std::filesystem::is_directory(path, failed));
    view.add(secret_volume_of(path), false);  // with its next versions
  }
  if (home.empty() || shown_.empty()) return view;
  for (const char* name : kPersonalCredentials) view.add(home + name, false);
  for (const std::string_view name : languages::list_of_all(&languages::Ecosystem::credentials))
    view.add(home + "/" + std::string(name), false);
  return view;
}

Status mark_data_directory(const std::string& data, const std::vector<std::string>& files) {
  if (!is_there(data + "/.gitignore") && !is_there(data + "/.git"))
    EZ_TRY(write_file(data + "/.gitignore", "*\n"));
  std::string list;
  for (const std::string& file : files) {
    if (!is_in_folder(file, data)) list += file + "\n";
  }
  // A server also starts on a full disk.
  if (const auto known = read_file(data + kPrivateList, kMaxPrivateListBytes); known.ok() && *known == list)
    return {};
  return write_file(data + kPrivateList, list, 0600);
}

}  // namespace ez::agents
