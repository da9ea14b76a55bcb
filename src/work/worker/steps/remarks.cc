#include "worker/steps/remarks.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include "base/ascii.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/object_cache.h"
#include "languages/ecosystem.h"
#include "languages/text.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxFilesNamed = 20;

std::string_view base_name(std::string_view path) {
  return path.substr(path.rfind('/') + 1);  // npos + 1 is 0
}

// What decides how a check runs, whatever it is called with.
bool is_check_setting(std::string_view path) {
  static const auto settings = languages::list_of_all(&languages::Ecosystem::test_settings);
  static const auto commands = languages::list_of_all(&languages::Ecosystem::command_files);
  return languages::fits_any(settings, base_name(path)) || languages::fits_any(commands, base_name(path));
}

bool is_test(std::string_view path) {
  static constexpr std::array<std::string_view, 7> kFolders{"test", "tests",     "spec",   "specs",
                                                            "e2e",  "__tests__", "testing"};
  const std::string text = lower(path);
  std::string_view rest = text;
  for (std::size_t slash = rest.find('/'); slash != std::string_view::npos; slash = rest.find('/')) {
    if (std::find(kFolders.begin(), kFolders.end(), rest.substr(0, slash)) != kFolders.end()) return true;
    rest.remove_prefix(slash + 1);
  }
  const std::string_view stem = rest.substr(0, rest.rfind('.'));
  return stem == "test" || stem == "tests" || stem.starts_with("test_") || stem.starts_with("test-") ||
         stem.ends_with("_test") || stem.ends_with("-test") || stem.ends_with(".test") ||
         stem.ends_with(".spec") || stem.ends_with("_spec") ||
         base_name(path).find("Test.") != std::string_view::npos ||
         base_name(path).find("Tests.") != std::string_view::npos;
}

// The words of a script that may be paths, without "./" in front.
std::vector<std::string_view> path_words(std::string_view script) {
  std::vector<std::string_view> words;
  const auto is_path = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view("._-/+@").find(c) != std::string_view::npos;
  };
  for (std::size_t at = 0; at < script.size();) {
    if (!is_path(script[at])) {
      ++at;
      continue;
    }
    std::size_t end = at;
    while (end < script.size() && is_path(script[end])) ++end;
    std::string_view word = script.substr(at, end - at);
    while (word.starts_with("./")) word.remove_prefix(2);
    if (!word.empty() && word != "." && word != "..") words.push_back(word);
    at = end;
  }
  return words;
}

bool is_named(std::string_view path, const std::vector<std::string_view>& words) {
  return std::any_of(words.begin(), words.end(), [&](std::string_view word) {
    return path == word || (word.find('.') != std::string_view::npos && base_name(path) == word);
  });
}

// "0025" of "0025_users.sql", "v7" of "V7__users.sql"; empty: no number that has to be its own.
std::string number_of(std::string_view name) {
  const bool letter = name.size() > 1 && (name[0] == 'V' || name[0] == 'v');
  std::size_t end = letter ? 1 : 0;
  while (end < name.size() && std::isdigit(static_cast<unsigned char>(name[end])) != 0) ++end;
  const std::size_t digits = end - (letter ? 1 : 0);
  const bool ends = end < name.size() && (name[end] == '_' || name[end] == '-');
  return ends && digits >= (letter ? 1U : 2U) ? lower(name.substr(0, end)) : std::string();
}

}  // namespace

Result<std::vector<ChangedFile>> changes_between(const Git& git, const std::string& before,
                                                 const std::string& after) {
  EZ_ASSIGN(std::vector<Change> all, diff_trees(git, before, after));
  std::vector<ChangedFile> changes;
  for (Change& one : all) {
    if (changes.size() == kMaxRemarkedChanges) break;
    changes.push_back({one.old_mode.empty() ? 'A' : one.new_mode.empty() ? 'D' : 'M', std::move(one.path)});
  }
  return changes;
}

std::vector<ChangedFile> changes_of_check(const std::vector<ChangedFile>& changes, std::string_view verify) {
  const std::vector<std::string_view> words = path_words(verify);
  std::vector<ChangedFile> out;
  for (const ChangedFile& change : changes) {
    if (change.status == 'A') continue;
    if (is_named(change.path, words) || is_check_setting(change.path) || is_test(change.path))
      out.push_back(change);
  }
  return out;
}

Remark remark_on_check(const std::vector<ChangedFile>& changes) {
  Remark remark{"check_changed", "changed tests or test settings: ", {}};
  for (const ChangedFile& change : changes) {
    if (remark.files.size() == kMaxFilesNamed) break;
    if (!remark.files.empty()) remark.text += ", ";
    remark.text += change.path + (change.status == 'D' ? " (removed)" : "");
    remark.files.push_back(change.path);
  }
  if (changes.size() > remark.files.size())
    remark.text += " and " + std::to_string(changes.size() - remark.files.size()) + " more";
  return remark;
}

bool is_numbered(const std::string& path) { return !number_of(base_name(path)).empty(); }

std::vector<SameNumber> same_numbers(const std::vector<ChangedFile>& mine,
                                     const std::vector<ChangedFile>& others) {
  const auto key_of = [](const ChangedFile& change) -> std::string {
    const std::string_view name = base_name(change.path);
    const std::string number = change.status == 'A' ? number_of(name) : std::string();
    if (number.empty()) return {};
    return change.path.substr(0, change.path.size() - name.size()) + number + "\n" +
           std::string(name.substr(std::min(name.rfind('.'), name.size())));
  };
  std::map<std::string, std::string> taken;
  for (const ChangedFile& change : others) {
    if (std::string key = key_of(change); !key.empty()) taken.emplace(std::move(key), change.path);
  }
  std::vector<SameNumber> out;
  for (const ChangedFile& change : mine) {
    const auto found = taken.find(key_of(change));
    if (found != taken.end() && found->second != change.path) out.push_back({change.path, found->second});
  }
  return out;
}

std::vector<Remark> remarks_on_merge(const Git& git, const std::string& head, const std::string& commit,
                                     bool checked) {
  const auto from = merge_base_of(git, head, commit);
  if (!from.ok() || *from == head) return {};  // nobody merged in between
  const auto mine = changes_between(git, *from, commit);
  const auto others = changes_between(git, *from, head);
  if (!mine.ok() || !others.ok()) return {};
  std::vector<Remark> remarks;
  for (const SameNumber& pair : same_numbers(*mine, *others)) {
    if (remarks.size() == 3) break;
    remarks.push_back({"same_number",
                       pair.mine + " has the same number as " + pair.other + ", which another task added; " +
                           (checked ? "the check on the merged tree passed all the same"
                                    : "no check of this task looks at that"),
                       {pair.mine, pair.other}});
  }
  return remarks;
}

}  // namespace ez::agents
