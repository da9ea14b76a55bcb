#include "jobs/hook_files.h"

#include <fnmatch.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/ascii.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/split.h"
#include "base/tree_file.h"
#include "languages/ecosystem.h"
#include "languages/text.h"

namespace ez::jobs {
namespace {

constexpr std::string_view kHooksOfMerge = "post-merge post-index-change reference-transaction pre-auto-gc";
constexpr std::string_view kHooksOfCommit = "pre-commit prepare-commit-msg commit-msg post-commit";
constexpr std::string_view kKeysWithCommands =
    "filter.*.clean filter.*.smudge filter.*.process merge.*.driver diff.*.command diff.*.textconv "
    "diff.external core.fsmonitor gpg*.program gpg.*command hook.*.command trailer.*.cmd trailer.*.command "
    "include*.path";
constexpr std::string_view kScriptPatterns = "*.sh *.bash *.py *.js *.[cm]js *.ts *.rb *.pl *.php *.mk";

bool fits_a_pattern(std::string_view patterns, const std::string& text) {
  return languages::fits_any(languages::words_of(patterns, " "), text);
}

// The other members of a package.json name the sources of the product.
std::string commands_of_package(const std::string& text) {
  const auto package = parse_json(text);
  std::string commands;
  for (const char* key : {"scripts", "lint-staged", "husky"}) {
    if (package.ok() && package->find(key) != nullptr) commands += to_json(*package->find(key));
  }
  return commands;
}

// A `grep` whose output goes nowhere only reads the files that it names.
std::string without_plain_greps(std::string line) {
  static const RE2 passes_output(R"(\$\(|`|>|(^|[^|])\|([^|]|$)|\\$)");
  static const RE2 grep(R"((^|;|&&|\|\|)\s*(?:if\s+)?(?:!\s+)?grep\s[^;&|]*)");
  if (!RE2::PartialMatch(line, passes_output)) RE2::GlobalReplace(&line, grep, R"(\1)");
  return line;
}

// Follows the names of files from hooks and configured commands through the scripts that they name.
class HookReach {
 public:
  explicit HookReach(const HookSetting& setting) : setting_(setting), top_(setting.top) {
    add_place(top_ / setting.hooks);
    add_hooks(kHooksOfMerge);
    if (setting.commits) add_hooks(kHooksOfCommit);
    for (const std::string& entry : setting.config) {
      const std::size_t end = entry.find('\n');
      if (end != entry.npos && fits_a_pattern(kKeysWithCommands, entry.substr(0, end)))
        add_commands(entry.substr(end + 1), false);
    }
    std::vector<std::string> unread = setting.tracked;
    while (std::erase_if(unread, [this](const std::string& path) { return follow(path); }) > 0) continue;
  }

  [[nodiscard]] bool includes(const std::string& path) const {
    // A folder on the way to a place may become a link.
    return is_named(path) || std::ranges::any_of(places_, [&](const std::string& place) {
             return (path + "/").starts_with(place + "/") || place.starts_with(path + "/");
           });
  }

 private:
  // The folder in which a command runs is not known, so a name stands for every path that ends with it.
  [[nodiscard]] bool is_named(const std::string& path) const {
    for (std::string end = path;; end.erase(0, end.find('/') + 1)) {
      const auto fits = [&](const std::string& glob) { return ::fnmatch(glob.c_str(), end.c_str(), 0) == 0; };
      if (names_.contains(end) || std::ranges::any_of(globs_, fits)) return true;
      if (end.find('/') == end.npos) return false;
    }
  }

  // With every step of a chain of links.
  void add_place(std::filesystem::path path) {
    constexpr int kMaxLinks = 40;
    std::error_code no_link, failed;
    for (int links = 0; !no_link && links < kMaxLinks; ++links) {
      for (const auto& form : {path.lexically_normal(), std::filesystem::weakly_canonical(path, failed)})
        places_.emplace(strip(form.lexically_relative(top_).string(), "/"));
      path = path.parent_path() / std::filesystem::read_symlink(path, no_link);
    }
  }

  void add_hooks(std::string_view names) {
    for (const std::string& name : split_between(names, ' ')) {
      const std::filesystem::path hook = top_ / setting_.hooks / name;
      add_place(hook);
      if (::access(hook.c_str(), X_OK) != 0 || !check_regular_file(hook).ok()) continue;
      // Hook managers pass the call on to a file or folder of the hook's name.
      names_.insert(name);
      globs_.insert({name + "/*", name + ".d/*"});
      if (const auto text = read_input_file(hook, kMaxSettingsFileBytes); text.ok())
        add_commands(*text, false);
    }
  }

  bool follow(const std::string& path) {
    if (!is_named(path)) return false;
    add_place(top_ / path);
    const std::string text = read_in_tree(setting_.top, path, kMaxSettingsFileBytes);
    add_commands(path.ends_with("package.json") ? commands_of_package(text) : text,
                 fits_a_pattern("*[Mm]akefile *.mk *.toml", path));
    return true;
  }

  // `only_scripts`: the text also lists sources and documents, which it does not run.
  void add_commands(const std::string& text, bool only_scripts) {
    if (text.find('\0') != text.npos) return;
    for (std::string line : split_between(text, '\n')) {
      if (strip(line).starts_with('#') && !line.starts_with("#!")) continue;
      line = without_plain_greps(std::move(line));
      for (const char quote : {'"', '\''}) {  // a name with spaces
        const std::vector<std::string> parts = split_between(line, quote);
        for (std::size_t i = 1; i < parts.size(); i += 2) add_name(parts[i], only_scripts);
      }
      constexpr std::string_view kBetweenWords = "\t\r\"'`;&|<>(){}[]=,:!@\\";
      std::ranges::replace_if(line, [&](char c) { return kBetweenWords.find(c) != kBetweenWords.npos; }, ' ');
      std::string before;
      for (const std::string& word : split_between(line, ' ')) {
        if (word.empty()) continue;
        add_name(word, only_scripts);
        if (fits_a_pattern("-m import from require require_relative", before)) add_module(word);
        if (before == "run-parts") add_name(word + "/*", false);
        before = word;
      }
    }
  }

  void add_module(std::string name) {
    if (name.find('/') == name.npos) std::ranges::replace(name, '.', '/');
    for (const char* ending : {".py", "/__init__.py", "/__main__.py", ".js", ".ts", "/index.js", ".rb"})
      add_name(name + ending, false);
  }

  void add_name(std::string_view word, bool only_scripts) {
    if (word.starts_with(setting_.top + "/")) word.remove_prefix(setting_.top.size());
    std::string name;  // what follows the last variable or ".."
    for (const std::string& part : split_between(word, '/')) {
      if (part == ".." || part.find('$') != part.npos) {
        name.clear();
      } else if (!part.empty() && part != ".") {
        name += (name.empty() ? "" : "/") + part;
      }
    }
    if (word.find_first_not_of("0123456789") == word.npos) return;  // of `exit 1` or `>&2`
    static const auto files_of_tools = languages::list_of_all(&languages::Ecosystem::read_in_git_hooks);
    for (const auto& [tools, files] : files_of_tools) {
      if (!fits_a_pattern(tools, name.substr(name.rfind('/') + 1))) continue;
      for (const std::string& file : split_between(files, ' ')) globs_.insert(file);
    }
    if (only_scripts && !fits_a_pattern(kScriptPatterns, name) && ::access((top_ / name).c_str(), X_OK) != 0)
      return;
    const std::size_t star = name.find('*');
    if (star == name.npos) {
      names_.insert(name);
    } else if (name.rfind('/') < star) {  // the files of one folder; "*.py" only picks what a linter reads
      globs_.insert(name);
    }
  }

  const HookSetting& setting_;
  const std::filesystem::path top_;
  std::set<std::string> places_;        // files and folders, from the top
  std::set<std::string> names_{"git"};  // PATH may have a folder of the tree
  std::set<std::string> globs_;
};

}  // namespace

std::vector<std::string> files_run_by_git(const HookSetting& setting,
                                          const std::vector<std::string>& changed) {
  const HookReach reach(setting);
  std::vector<std::string> run = changed;
  std::erase_if(run, [&](const std::string& path) { return !reach.includes(path); });
  return run;
}

}  // namespace ez::jobs
