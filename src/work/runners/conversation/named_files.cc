#include "runners/conversation/named_files.h"

#include <algorithm>
#include <map>

#include "languages/text.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxFilesOfNamedFolder = 8;

// By each file or folder whose path ends with one word, its files.
using NamedPlaces = std::map<std::string_view, std::vector<std::string_view>>;

// `place`: that file, or its folder.
void match_path_ends(std::map<std::string_view, NamedPlaces>& words, std::string_view place,
                     std::string_view file) {
  for (std::string_view end = place;; end.remove_prefix(end.find('/') + 1)) {
    if (const auto word = words.find(end); word != words.end()) word->second[place].push_back(file);
    if (!languages::contains(end, "/")) return;
  }
}

}  // namespace

std::vector<std::string_view> files_named_in(std::string_view text,
                                             const std::vector<std::string_view>& paths) {
  std::vector<std::string_view> words;
  std::map<std::string_view, NamedPlaces> matches;
  for (std::string_view word : languages::words_of(text, " \t\r\n`'\"(),;:!?*")) {
    if (word.starts_with("./")) word.remove_prefix(2);
    word = word.substr(0, word.find_last_not_of('.') + 1);
    if (matches.try_emplace(word).second) words.push_back(word);
  }
  for (const std::string_view path : paths) {
    match_path_ends(matches, path, path);
    const std::size_t slash = path.rfind('/');
    if (slash == std::string_view::npos) continue;
    match_path_ends(matches, path.substr(0, slash + 1), path);
    if (slash != path.find('/')) match_path_ends(matches, path.substr(0, slash), path);
  }
  std::vector<std::string_view> files, in_folders;
  for (const std::string_view word : words) {
    const NamedPlaces& places = matches[word];
    const auto place = places.size() == 1 ? places.begin() : places.find(word);
    if (word.empty() || place == places.end() || place->second.size() > kMaxFilesOfNamedFolder) continue;
    std::ranges::copy(place->second,
                      std::back_inserter(place->first == place->second[0] ? files : in_folders));
  }
  files.insert(files.end(), in_folders.begin(), in_folders.end());
  return files;
}

}  // namespace ez::agents
