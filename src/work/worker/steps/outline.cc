#include "worker/steps/outline.h"

#include <algorithm>

#include "base/ascii.h"
#include "git/workspace/changes.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxOutlinedFiles = 64;
constexpr std::size_t kMaxSymbolsOfFile = 6;
constexpr std::size_t kMaxSymbolBytes = 64;
constexpr std::string_view kSymbolBytes = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

// `is_heading`: git took the line for the head of a definition, so a name before "(" is enough.
std::string_view symbol_of_line(std::string_view line, bool is_heading) {
  constexpr std::string_view kDefining[] = {"def",      "class",  "fn",        "func", "fun",
                                            "function", "struct", "interface", "enum", "trait"};
  line = strip(line);
  if (line.starts_with("func ("))
    return symbol_of_line(line.substr(std::min(line.find(')'), line.size() - 1) + 1, 100), true);
  if (line.find_first_of(kSymbolBytes) != 0) return {};
  bool defines = false;
  for (int words = 0; !line.empty() && (is_heading || words < 4); ++words) {
    const std::string_view word = line.substr(0, line.find_first_not_of(kSymbolBytes));
    line.remove_prefix(word.size());
    if (defines || (is_heading && line.starts_with('('))) return word;
    defines = line.find_first_of(kSymbolBytes) == 1 && line[0] == ' ' &&
              std::count(std::begin(kDefining), std::end(kDefining), word) > 0;
    line.remove_prefix(std::min(line.find_first_of(kSymbolBytes), line.size()));
  }
  return {};
}

}  // namespace

std::vector<std::string> symbols_in_patch(std::string_view patch) {
  std::vector<std::string> symbols;
  std::string_view within;  // the last definition that was seen
  while (!patch.empty() && symbols.size() < kMaxSymbolsOfFile) {
    const std::string_view line = patch.substr(0, patch.find('\n'));
    patch.remove_prefix(std::min(line.size() + 1, patch.size()));
    if (line.size() < 2) continue;
    if (const std::size_t end = line.find("@@", 2); line.starts_with("@@") && end != std::string_view::npos) {
      within = symbol_of_line(line.substr(end + 2), true);
    } else if (const std::string_view defined = symbol_of_line(line.substr(1), false); !defined.empty()) {
      within = defined;
    }
    const bool changed = line[0] == '+' || line[0] == '-';
    if (changed && !within.empty() && within.size() <= kMaxSymbolBytes &&
        std::count(symbols.begin(), symbols.end(), within) == 0)
      symbols.emplace_back(within);
  }
  return symbols;
}

Result<Value::List> outline_work(const std::string& repository, const std::string& from,
                                 const std::string& to,
                                 const std::function<std::string(std::string_view)>& mask) {
  EZ_ASSIGN(const Git git, Git::open(repository));
  EZ_ASSIGN(Changes changes, read_changes(git, from, to));
  std::stable_sort(changes.files.begin(), changes.files.end(), [](const FileChange& a, const FileChange& b) {
    return a.added + a.removed > b.added + b.removed;
  });
  changes.files.resize(std::min(changes.files.size(), kMaxOutlinedFiles));
  Value::List files;
  for (const FileChange& file : changes.files) {
    const std::vector<std::string> symbols = symbols_in_patch(mask(file.patch.value_or("")));
    files.emplace_back(Value::Map{{"path", mask(file.path)},
                                  {"added", file.added},
                                  {"removed", file.removed},
                                  {"symbols", Value::List(symbols.begin(), symbols.end())}});
  }
  return files;
}

}  // namespace ez::agents
