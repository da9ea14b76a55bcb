#include "runners/instructions/imports.h"

#include <algorithm>
#include <filesystem>

#include "base/ascii.h"
#include "base/display_text.h"
#include "runners/instructions/import_syntax.h"

namespace ez::agents {
namespace {

constexpr int kMaxImportHops = 5;
constexpr std::size_t kMaxImportWords = 2'000;
constexpr std::size_t kMaxImportedBytes = 8 * 1024 * 1024;

bool is_prose_path(const std::string& path) {
  const std::string ending = lower(std::filesystem::path(path).extension().string());
  return ending == ".md" || ending == ".mdc" || ending == ".mdx" || ending == ".markdown" || ending == ".txt";
}

// Unlike @ada, @scope/package, @pytest.fixture and @/components.
bool is_meant_as_import(const std::string& word) {
  if (word.ends_with('/') || word.find('*') != std::string::npos) return false;
  const bool file_in_folder = word.find('/') != std::string::npos && word.find('@') == std::string::npos &&
                              std::filesystem::path(word).has_extension();
  return word.starts_with("./") || word.starts_with("../") || word.starts_with("~/") || is_prose_path(word) ||
         file_in_folder;
}

}  // namespace

void InstructionImports::fail(const InstructionFile& from, const std::string& word, const std::string& why) {
  const std::string text = "@" + clipped(word, 200) + " in " + from.target + " (" + why + ")";
  if (!is_among_paths(omitted_, word) && std::ranges::count(failures_, text) == 0) failures_.push_back(text);
}

// Beside the importing file, or else at the top, from where the rules of editors count their paths.
std::optional<InstructionFile> InstructionImports::locate(const InstructionFile& from,
                                                          const std::string& word) {
  const std::string bare = word.substr(0, word.find_last_not_of(".,;:!?)]*_\"'") + 1);
  std::string why;
  for (const std::string& beside : {from.target, from.path, std::string()}) {
    for (const std::string& name : {word, bare}) {
      const std::string path = (std::filesystem::path(beside).parent_path() / name).lexically_normal();
      const auto target = resolve_in_tree(tree_, name.starts_with("~/") ? "/" : path);
      if (target.ok() && is_file_in_tree(tree_, *target)) return InstructionFile{path, *target, "", ""};
      if (why.empty()) why = target.ok() ? "there is no such file" : target.error().message();
    }
  }
  if (is_meant_as_import(bare)) fail(from, bare, why);
  return std::nullopt;
}

std::vector<InstructionFile> InstructionImports::of(const InstructionFile& file) {
  std::vector<InstructionFile> found{file};
  std::vector<int> hops{0};
  std::set<std::string> seen{file.target};
  for (std::size_t at = 0; at < found.size() && words_ <= kMaxImportWords; ++at) {
    const InstructionFile from = found[at];  // a copy: the list grows
    const bool is_code = !is_prose_path(from.path) && std::filesystem::path(from.path).has_extension();
    if (is_code) continue;
    for (const std::string& word : import_words(from.body)) {
      if (++words_ > kMaxImportWords) {
        fail(from, word, "it and all later imports are over the limit of 2,000");
        break;
      }
      const std::optional<InstructionFile> named = locate(from, word);
      if (named || word.starts_with("~/") || word.starts_with("../") ||
          (word.starts_with('/') && is_prose_path(word)))
        marked_.insert(word);
      if (!named || !seen.insert(named->target).second) continue;
      if (hops[at] == kMaxImportHops || bytes_ > kMaxImportedBytes) {
        fail(from, word, "imports are limited to 5 levels and 8 MiB");
        continue;
      }
      auto read =
          is_omitted(*named) ? Result<InstructionFile>(*named) : read_instruction_file(tree_, named->path);
      if (!read.ok()) {
        fail(from, word, read.error().message());
        continue;
      }
      bytes_ += read->body.size() + read->front.size();
      found.push_back(std::move(*read));
      hops.push_back(hops[at] + 1);
    }
  }
  found.erase(found.begin());
  return found;
}

std::string InstructionImports::unmarked(std::string_view text) const {
  constexpr std::size_t kLongestWord = 256;
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '@' && (at == 0 || strip(text.substr(at - 1, 1), " \t\n|*_[(").empty())) {
      const std::vector<std::string> words = import_words(text.substr(at, kLongestWord));
      const bool is_word = !strip(text.substr(at + 1, 1)).empty();
      if (is_word && !words.empty() && marked_.contains(words.front())) continue;
    }
    out += text[at];
  }
  return out;
}

}  // namespace ez::agents
