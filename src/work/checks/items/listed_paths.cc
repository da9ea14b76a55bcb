#include "checks/items/listed_paths.h"

#include <filesystem>

#include "base/ascii.h"
#include "checks/items/item_list.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxCommandFolders = 8;
constexpr int kMaxTriedPathEnds = 12;

// The name in the C quotes with which the text begins.
std::optional<ListedPath> unquoted_git_path(std::string_view text) {
  std::string name;
  for (std::size_t i = 1; text.starts_with('"') && i < text.size(); ++i) {
    if (text[i] == '"') return ListedPath{name, text.substr(i + 1)};
    if (text[i] != '\\' || i + 1 == text.size()) {
      name += text[i];
    } else if (i + 3 < text.size() && is_digit(text[i + 1])) {
      name += static_cast<char>((text[i + 1] - '0') * 64 + (text[i + 2] - '0') * 8 + (text[i + 3] - '0'));
      i += 3;
    } else {
      ++i;
      name += text[i] == 't' ? '\t' : text[i];
    }
  }
  return std::nullopt;
}

bool may_end_path(std::string_view name, std::string_view rest) {
  if (rest.empty() || starts_with_position(rest)) return true;
  // A file may be called "error" or "test", like a word of a sentence.
  if (name.find_first_of("./") == name.npos) return rest[0] == ':' && !rest.starts_with(": ");
  return rest == "." || contains(":,) \t\"'`]", rest.substr(0, 1));
}

}  // namespace

bool starts_with_position(std::string_view rest) {
  return rest.size() > 1 && (rest[0] == ':' || rest[0] == '(') && is_digit(rest[1]);
}

ListedPaths::ListedPaths(const std::vector<std::string>& files, std::string_view command, std::string top)
    : files_(files.begin(), files.end()), top_(std::move(top) + "/") {
  for (const std::string& file : files_) {
    for (std::size_t at = file.find('/'); at != file.npos; at = file.find('/', at + 1)) {
      if (const auto [known, is_new] = by_ending_.emplace(file.substr(at + 1), file); !is_new)
        known->second.clear();
    }
  }
  std::string_view before;
  for (const std::string_view word : words_of(command, " \t\n;&|()='\"")) {
    std::string folder = relative(word);
    if (files_.contains(folder)) folder.erase(folder.rfind('/') + 1);
    if (!folder.ends_with('/')) folder += '/';
    const auto inside = files_.lower_bound(folder);
    const bool is_entered = before == "cd" || before == "-C" || before == "--prefix";
    if (inside != files_.end() && inside->starts_with(folder) && folders_.size() < kMaxCommandFolders)
      folders_.insert(is_entered ? folders_.begin() : folders_.end(), folder);
    before = word;
  }
}

std::string ListedPaths::relative(std::string_view name) const {
  for (const std::string_view top : {std::string_view(top_), std::string_view("/workspace/")}) {
    if (top.size() > 1 && name.starts_with(top)) name.remove_prefix(top.size());
  }
  if (!contains(name, "./") && !contains(name, "//")) return std::string(name);
  return std::filesystem::path(name).lexically_normal();
}

std::string ListedPaths::file_named(std::string_view name, bool has_position) const {
  const std::string path = relative(name);
  if (name.starts_with('/')) return files_.contains(path) ? path : "";
  for (const std::string& folder : folders_) {
    if (std::string whole = relative(folder + path); files_.contains(whole)) return whole;
  }
  // A script has entered the folder.
  const auto found = has_position ? by_ending_.find(path) : by_ending_.end();
  return found == by_ending_.end() ? "" : found->second;
}

std::optional<ListedPath> ListedPaths::at_start(std::string_view text) const {
  if (std::optional<ListedPath> quoted = unquoted_git_path(text)) {
    quoted->path = file_named(quoted->path, starts_with_position(quoted->rest));
    if (!quoted->path.empty()) return quoted;
  }
  std::optional<ListedPath> found;
  int tried = 0;
  for (std::size_t end = 1; end <= std::min(text.size(), kMaxItemBytes) && tried < kMaxTriedPathEnds; ++end) {
    const std::string_view name = text.substr(0, end), rest = text.substr(end);
    if ((!rest.empty() && is_letter_or_digit(rest[0])) || !may_end_path(name, rest)) continue;
    ++tried;
    if (std::string path = file_named(name, starts_with_position(rest)); !path.empty())
      found = ListedPath{std::move(path), rest};
    if (found && rest.starts_with(':')) break;
  }
  return found;
}

std::optional<ListedPath> ListedPaths::within(std::string_view line) const {
  for (std::size_t at = 0; at < std::min(line.size(), kMaxItemBytes); ++at) {
    if (line[at] == ' ' || (at > 0 && !contains(" \t\"'`([=:", line.substr(at - 1, 1)))) continue;
    std::optional<ListedPath> found = at_start(line.substr(at));
    if (found && found->path.find_first_of("./") != std::string::npos) return found;
  }
  return std::nullopt;
}

}  // namespace ez::agents::checks
