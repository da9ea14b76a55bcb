#include "runners/conversation/layout.h"

#include <algorithm>
#include <deque>
#include <map>

#include "base/display_text.h"

namespace ez::agents {
namespace {

constexpr std::size_t kTopLineBytes = 500;
constexpr std::size_t kFolderLineBytes = 160;
constexpr int kMaxLayoutDepth = 2;

struct LaidOutFolder {
  std::string path;
  int depth = 0;
  std::vector<std::string_view> files;  // relative to it
};

// By name, which ends with a slash for a folder: the files below it.
using FolderEntries = std::map<std::string_view, std::vector<std::string_view>>;

FolderEntries entries_among(const std::vector<std::string_view>& files) {
  FolderEntries entries;
  for (const std::string_view file : files) {
    const std::size_t end = file.find('/') == file.npos ? file.size() : file.find('/') + 1;
    entries[file.substr(0, end)].push_back(file.substr(end));
  }
  return entries;
}

// Folders first, and hidden names last.
std::string entries_line(const FolderEntries& entries, std::size_t room) {
  std::vector<std::string_view> names;
  for (const auto& entry : entries) names.push_back(entry.first);
  std::ranges::stable_sort(names, {}, [](std::string_view name) {
    return std::pair(name.starts_with('.'), !name.ends_with('/'));
  });
  std::string line;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::string name = printable(names[i]);
    if (line.size() + name.size() > room) return line + " (" + std::to_string(names.size() - i) + " more)";
    line += " " + name;
  }
  return line;
}

}  // namespace

std::string repository_layout(const std::vector<std::string_view>& paths) {
  std::string out;
  for (std::deque<LaidOutFolder> open{{"", 0, paths}}; !open.empty() && !paths.empty(); open.pop_front()) {
    LaidOutFolder& folder = open.front();
    FolderEntries entries = entries_among(folder.files);
    // src/main/java/org/shop/ is one step.
    while (entries.size() == 1 && entries.begin()->first.ends_with('/') &&
           folder.path.size() < kFolderLineBytes) {
      folder.path += entries.begin()->first;
      entries = entries_among(entries.begin()->second);
    }
    const std::string line = (folder.path.empty() ? "./" : printable(folder.path)) + ":" +
                             entries_line(entries, folder.depth == 0 ? kTopLineBytes : kFolderLineBytes);
    if (out.size() + line.size() >= kMaxLayoutBytes) break;
    out += (out.empty() ? "" : "\n") + line;
    if (folder.depth == kMaxLayoutDepth) continue;
    const auto first = std::ssize(open);
    for (auto& [name, files] : entries) {
      if (name.ends_with('/') && !name.starts_with('.'))
        open.push_back({folder.path + std::string(name), folder.depth + 1, std::move(files)});
    }
    std::stable_sort(open.begin() + first, open.end(), [](const auto& one, const auto& other) {
      return one.files.size() > other.files.size();
    });
  }
  return out;
}

}  // namespace ez::agents
