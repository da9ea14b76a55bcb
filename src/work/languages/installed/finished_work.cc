#include "languages/installed/finished_work.h"

#include <algorithm>

#include "base/re2_text.h"
#include "languages/commands.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxFinishedFolders = 24;
constexpr std::size_t kMaxFinishedEntries = 200'000;

bool is_real_folder(const std::filesystem::path& path) {
  std::error_code failed;
  return std::filesystem::is_directory(std::filesystem::symlink_status(path, failed));
}

}  // namespace

bool FinishedWork::add(FinishedFolder folder) {
  if (std::ranges::count(folders, folder.target, &FinishedFolder::target) > 0) return true;
  folder.source = real_path_of(folder.source);
  if (!is_real_folder(folder.source) || !folder.target.starts_with('/') ||
      folders.size() == kMaxFinishedFolders)
    return false;
  folders.push_back(std::move(folder));
  return true;
}

bool WorkSearch::has_own_folder(const std::string& name) const {
  const std::filesystem::path path = checkout.path(name);
  return is_real_folder(path) && real_path_of(path) == path.lexically_normal() && !tree.has(name + "/") &&
         !tree.has(name);
}

std::string WorkSearch::in_sandbox(const std::string& name) const {
  return std::string(kTopInSandbox) + "/" + checkout.folder + name;
}

bool WorkSearch::removes(const std::string& name) const {
  return has_match(commands, R"(\bgit clean\b|\b(?:rm|mv) [^\n;&|]*)" + RE2::QuoteMeta(name));
}

void find_finished_work(const WorkSearch& search, FinishedWork& out) {
  for (const auto find : {find_cmake_work, find_go_work, find_cargo_work, find_maven_work, find_python_work})
    find(search, out);
}

std::vector<std::string> names_in_folder(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  if (!is_real_folder(folder)) return names;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end;
       !failed && at != end && names.size() < kMaxFinishedEntries; at.increment(failed))
    names.push_back(at->path().filename());
  return names;
}

std::vector<std::string> files_below(const std::filesystem::path& top, const std::string& path) {
  std::vector<std::string> open{path}, files;
  for (std::size_t i = 0; i < open.size() && open.size() < kMaxFinishedEntries; ++i) {
    const std::string at = open[i];
    if (std::error_code failed;
        std::filesystem::is_regular_file(std::filesystem::symlink_status(top / at, failed))) {
      files.push_back(at);
      continue;
    }
    for (const std::string& name : names_in_folder(top / at))
      open.push_back(at.empty() ? name : at + "/" + name);
  }
  return files;
}

FolderContents only_entries(const std::filesystem::path& folder, const char* pattern) {
  const RE2 kept(pattern);
  FolderContents out;
  for (const std::string& name : names_in_folder(folder)) {
    if (!RE2::FullMatch(name, kept)) out.hidden.insert(name);
  }
  return out;
}

FolderContents only_folders(const std::filesystem::path& folder) {
  FolderContents out;
  for (const std::string& name : names_in_folder(folder)) {
    if (!is_real_folder(folder / name)) out.hidden.insert(name);
  }
  return out;
}

// In `build`, since what a probe reads must not tie the environment to every source.
void install_unless(const std::string& probe, bool keeps_build, Installer& installer) {
  installer.build = probe + " > /dev/null 2>&1 || { " + installer.setup + "; } || exit" +
                    (keeps_build ? "\n" + installer.build : "");
  installer.setup = "true";
  installer.title = "your downloaded packages";
  installer.leaves_programs = installer.leaves_programs && keeps_build;
}

}  // namespace ez::languages
