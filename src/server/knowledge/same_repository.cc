#include "knowledge/same_repository.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "config/repository_source.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kMaxGitFileBytes = 64 * 1024;
constexpr std::size_t kMaxComparedRepositories = 500;

std::string git_file_text(const std::filesystem::path& path) {
  std::error_code failed;
  if (!std::filesystem::is_regular_file(path, failed)) return "";
  std::string text(kMaxGitFileBytes, '\0');
  std::ifstream in(path, std::ios::binary);
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(in.gcount()));
  text.erase(text.find_last_not_of("\r\n") + 1);
  return text;
}

// The folder that a clone shares with its worktrees.
std::filesystem::path common_git_folder(const std::filesystem::path& top) {
  constexpr std::string_view kPointer = "gitdir: ";
  std::error_code failed;
  std::filesystem::path folder = std::filesystem::exists(top / ".git", failed) ? top / ".git" : top;
  if (const std::string text = git_file_text(folder); text.starts_with(kPointer))
    folder = top / text.substr(kPointer.size());
  if (const std::string text = git_file_text(folder / "commondir"); !text.empty()) folder /= text;
  const std::filesystem::path real = std::filesystem::canonical(folder, failed);
  return failed ? folder : real;
}

std::string origin_address(const std::filesystem::path& git_folder) {
  std::istringstream lines(git_file_text(git_folder / "config"));
  bool in_origin = false;
  for (std::string line; std::getline(lines, line);) {
    line.erase(0, line.find_first_not_of(" \t"));
    if (line.starts_with('[')) in_origin = line.starts_with("[remote \"origin\"]");
    if (in_origin && line.starts_with("url = ")) return line.substr(6);
  }
  return "";
}

// Two repositories are the same when they share one of these.
std::set<std::string> marks_of_repository(const std::string& name) {
  const auto sources = config::parse_repository_sources(name);
  if (!sources.ok() || sources->size() != 1) return {};
  const auto mark = [&](const config::RepositorySource& source) {
    return (source.host.empty() ? common_git_folder(source.path).string() : source.host + ":" + source.path) +
           "#" + sources->front().folder;
  };
  const config::RepositorySource& source = sources->front();
  std::set<std::string> marks = {mark(source)};
  if (source.is_address()) return marks;
  std::string address = origin_address(common_git_folder(source.path));
  // A password in the address is no part of its name.
  if (const std::size_t scheme = address.find("://"); scheme != std::string::npos) {
    const std::size_t at = address.rfind('@', address.find('/', scheme + 3));
    if (at != std::string::npos && at > scheme) address.erase(scheme + 3, at - scheme - 2);
  }
  if (const auto origin = config::parse_repository_source(address); !address.empty() && origin.ok())
    marks.insert(mark(*origin));
  return marks;
}

}  // namespace

std::vector<std::string> same_repositories(const std::string& name, const std::vector<std::string>& others) {
  std::vector<std::string> same;
  if (name.empty()) return same;
  const std::set<std::string> own = marks_of_repository(name);
  for (std::size_t i = 0; i < std::min(others.size(), kMaxComparedRepositories); ++i) {
    if (others[i] == name || others[i].empty()) continue;
    const std::set<std::string> marks = marks_of_repository(others[i]);
    if (std::ranges::any_of(marks, [&](const std::string& mark) { return own.contains(mark); }))
      same.push_back(others[i]);
  }
  return same;
}

}  // namespace ez::knowledge
