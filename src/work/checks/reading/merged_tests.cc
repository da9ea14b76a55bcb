#include "checks/reading/merged_tests.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <utility>

#include "checks/reading/check_text.h"
#include "checks/reading/test_reader.h"
#include "checks/reading/word_set.h"
#include "git/workspace/git_diff.h"
#include "languages/syntax/tree.h"

namespace ez::agents::checks {
namespace {

// Files that a side changed and the merge took as they are: they show where tests moved, and what was
// renamed.
constexpr std::size_t kMaxContextFiles = 500;
constexpr std::size_t kMaxLooseComparisons = 200'000;

using TokenList = std::vector<std::string_view>;
using NameSet = std::set<std::string_view>;

// Words, and each other sign by itself.
TokenList tokens_in(std::string_view text) {
  TokenList out;
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = at + 1;
    while (is_word_byte(text[at]) && end < text.size() && is_word_byte(text[end])) ++end;
    if (text[at] != ' ' && text[at] != '\n') out.push_back(text.substr(at, end - at));
    at = end;
  }
  return out;
}

// The names that a side took out of its sources, and those that it brought in. Where the other side's test
// uses one of the former, a resolver has to put one of the latter in its place.
class RenamedNames {
 public:
  RenamedNames(const TestFiles& base, const TestFiles& side) {
    for (std::size_t i = 0; i < base.size(); ++i) {
      if (base[i].host != TestHost::kSource || base[i].text == side[i].text) continue;
      const std::set<std::string> was = names_in(base[i]), now = names_in(side[i]);
      std::ranges::set_difference(was, now, std::inserter(gone_, gone_.end()));
      std::ranges::set_difference(now, was, std::inserter(come_, come_.end()));
    }
  }
  [[nodiscard]] bool same(std::string_view was, std::string_view now) const {
    return was == now || (gone_.contains(was) && come_.contains(now));
  }

 private:
  static std::set<std::string> names_in(const TestFile& file) {
    static const NameSet kValues{"true", "false", "True", "False", "None", "null", "nil", "not", "Ok", "Err"};
    std::set<std::string> names;
    if (file.text.empty() || !languages::is_program(file.path)) return names;
    names.emplace(file_stem(file.path));
    const languages::Tree tree(languages::syntax_of(file.path), file.text);
    for (const auto& [token, node] : languages::tokens_of(tree.root())) {
      if (node->is_string || node->is_comment) continue;
      if (is_word_byte(token[0]) && token[0] > '9' && !kValues.contains(token) && !contains(token, "assert"))
        names.emplace(token);
    }
    return names;
  }

  std::set<std::string, std::less<>> gone_;
  std::set<std::string, std::less<>> come_;
};

std::map<std::string_view, int> statement_counts(const TestCase* test) {
  std::map<std::string_view, int> counts;
  if (test == nullptr) return counts;
  for (const Statement& statement : test->statements) ++counts[statement.text];
  return counts;
}

// One test in all four versions; null where one does not have it.
struct TestHistory {
  const TestCase* base;
  const TestCase* own;
  const TestCase* other;
  const TestCase* merged;
};

class SideInMerge {
 public:
  SideInMerge(const MergedVersions& versions, const TestFiles& own, const TestFiles& other)
      : own_(own),
        to_other_(match_tests(versions.base, other)),
        own_to_merged_(match_tests(own, versions.merged)),
        other_to_merged_(match_tests(other, versions.merged)),
        renamed_(versions.base, other) {
    for (const auto& [base, placed] : match_tests(versions.base, own)) origins_.emplace(placed.test, base);
  }

  void add_losses(const std::set<std::string>& edited, TestChanges& out) {
    for (const TestFile& file : own_) {
      if (!edited.contains(file.path)) continue;
      for (const TestCase& test : file.outline.cases) {
        const TestHistory history = history_of(test);
        if (history.base != nullptr && history.other == nullptr) continue;  // the other side dropped it
        std::vector<std::string>* list = nullptr;
        if (history.merged == nullptr) {
          list = &out.deleted;
        } else if (has_own_mark(history) || has_own_branch(history)) {
          list = &out.skipped;
        } else if (loses_statement(history)) {
          list = &out.weakened;
        }
        const std::string title = PlacedTest{&file, &test}.title();
        if (list != nullptr && named_.insert(title).second) list->push_back(title);
      }
    }
  }

 private:
  static const TestCase* counterpart(const TestMatches& matches, const TestCase* test) {
    const auto found = matches.find(test);
    return found == matches.end() ? nullptr : found->second.test;
  }

  [[nodiscard]] TestHistory history_of(const TestCase& test) const {
    const auto origin = origins_.find(&test);
    const TestCase* base = origin == origins_.end() ? nullptr : origin->second;
    const TestCase* other = counterpart(to_other_, base);
    const TestCase* merged = counterpart(own_to_merged_, &test);
    return {base, &test, other, merged != nullptr ? merged : counterpart(other_to_merged_, other)};
  }

  // Whether something disables it that neither side has.
  static bool has_own_mark(const TestHistory& history) {
    return std::ranges::any_of(history.merged->marks, [&](const std::string& mark) {
      return !history.own->marks.contains(mark) &&
             (history.other == nullptr || !history.other->marks.contains(mark));
    });
  }

  static bool has_own_branch(const TestHistory& history) {
    const auto count = [](const TestCase* test) {
      return test == nullptr ? 0 : count_branches(test->statements);
    };
    // Without a base it is not known what the other side has brought to a file that both added.
    if (history.base == nullptr && history.own->kind == TestKind::kSupport) return false;
    return count(history.merged) >
           count(history.own) + std::max<std::ptrdiff_t>(0, count(history.other) - count(history.base));
  }

  bool loses_statement(const TestHistory& history) {
    auto own = statement_counts(history.own), other = statement_counts(history.other);
    auto spare = statement_counts(history.merged);
    bool both_rewrote = false;  // the same statement, so that the merge has to make one of the two
    for (const auto& [text, count] : statement_counts(history.base)) {
      if (other[text] >= count) {
        // Each side may have added one more of it.
        if (own[text] > count && history.own->body() != history.other->body())
          own[text] += other[text] - count;
        continue;
      }
      both_rewrote = both_rewrote || own[text] < count;
      own[text] -= count - other[text];
    }
    std::vector<const Statement*> missing;
    for (const Statement& statement : history.own->statements) {
      const int wanted = std::max(0, std::exchange(own[statement.text], 0));
      const int found = std::min(wanted, spare[statement.text]);
      spare[statement.text] -= found;
      if (found < wanted) missing.push_back(&statement);
    }
    std::vector<TokenList> rewritten;
    for (const auto& [text, count] : spare) {
      if (count > 0 && !missing.empty()) rewritten.push_back(tokens_in(text));
    }
    return !std::ranges::all_of(missing, [&](const Statement* statement) {
      const TokenList tokens = tokens_in(statement->text);
      return std::ranges::any_of(rewritten, [&](const TokenList& now) {
        return is_adapted(tokens, now, both_rewrote || !statement->asserts());
      });
    });
  }

  // `may_grow`: it may have got more arguments or items.
  bool is_adapted(const TokenList& was, const TokenList& now, bool may_grow) {
    if (++comparisons_ > kMaxLooseComparisons || (!may_grow && was.size() != now.size())) return false;
    std::size_t found = 0;
    for (const std::string_view token : now) {
      if (found < was.size() && renamed_.same(was[found], token)) ++found;
    }
    return found == was.size();
  }

  const TestFiles& own_;
  const TestMatches to_other_;
  const TestMatches own_to_merged_;
  const TestMatches other_to_merged_;
  const RenamedNames renamed_;
  std::map<const TestCase*, const TestCase*> origins_;
  std::set<std::string> named_;
  std::size_t comparisons_ = 0;
};

// A test file that a side added runs only while the list of a build file still names it.
void add_unlisted(const TestFiles& base, const TestFiles& side, const TestFiles& merged,
                  const std::set<std::string>& edited, TestChanges& out) {
  const auto names_in = [](const TestFile& list) {
    const TokenList tokens = tokens_in(list.text);
    return NameSet(tokens.begin(), tokens.end());
  };
  for (std::size_t list = 0; list < side.size(); ++list) {
    if (!edited.contains(side[list].path) || side[list].text == base[list].text) continue;
    const NameSet was = names_in(base[list]), listed = names_in(side[list]), now = names_in(merged[list]);
    for (std::size_t i = 0; i < side.size(); ++i) {
      const std::string_view name = file_stem(side[i].path);
      const bool has_cases = std::ranges::count(side[i].outline.cases, TestKind::kCase, &TestCase::kind) > 0;
      const bool is_new_test =
          base[i].text.empty() && !side[i].text.empty() && (has_cases || side[i].host == TestHost::kTestFile);
      if (i != list && is_new_test && !merged[i].text.empty() && listed.contains(name) &&
          !was.contains(name) && !now.contains(name))
        out.skipped.push_back(side[i].path + " (no longer named in " + side[list].path + ")");
    }
  }
}

std::string blob_of_file(const std::string& mode, const std::string& blob) {
  return is_file_mode(mode) ? blob : std::string();
}

// By path, the blobs in base, ours, theirs and the merge of all files that are not the same in all four.
Result<std::map<std::string, std::vector<std::string>>> merged_blobs(
    const Git& git, const std::array<std::string, 4>& commits) {
  std::map<std::string, std::vector<std::string>> out;
  for (std::size_t version = 1; version < commits.size(); ++version) {
    EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, commits[0], commits[version]));
    for (const Change& change : changes) {
      const auto file =
          out.try_emplace(change.path, commits.size(), blob_of_file(change.old_mode, change.old_blob));
      file.first->second[version] = blob_of_file(change.new_mode, change.new_blob);
    }
  }
  return out;
}

}  // namespace

TestChanges tests_lost_in(const MergedVersions& versions, const std::set<std::string>& edited) {
  TestChanges out;
  for (const auto& [own, other] :
       {std::pair(&versions.ours, &versions.theirs), {&versions.theirs, &versions.ours}}) {
    SideInMerge(versions, *own, *other).add_losses(edited, out);
    add_unlisted(versions.base, *own, versions.merged, edited, out);
  }
  for (std::vector<std::string>* names : {&out.deleted, &out.skipped, &out.weakened}) {
    std::ranges::sort(*names);
    names->erase(std::unique(names->begin(), names->end()), names->end());
  }
  return out;
}

Result<TestChanges> tests_lost_in(const Git& git, const ProtectedPaths& paths, const std::string& merge) {
  EZ_ASSIGN(const std::string ours, git.commit_of(merge + "^1"));
  EZ_ASSIGN(const std::string theirs, git.commit_of(merge + "^2"));
  if (theirs.empty()) return TestChanges{};
  EZ_ASSIGN(const std::string base, git.text({"merge-base", ours, theirs}));
  EZ_ASSIGN(auto blobs, merged_blobs(git, {base, ours, theirs, merge}));
  std::vector<FileVersions> files;
  std::set<std::string> edited;
  std::size_t context = 0;
  for (auto& [path, blob] : blobs) {
    const bool as_git_merges = blob[1] == blob[0]
                                   ? blob[3] == blob[2]
                                   : (blob[2] == blob[0] || blob[2] == blob[1]) && blob[3] == blob[1];
    const FileRole role = paths.role_of(path);
    const bool lists_tests =
        role == FileRole::kBuild || role == FileRole::kManifest || role == FileRole::kSetting;
    if (!may_hold_tests(paths, path) && (as_git_merges || !lists_tests)) continue;
    if (as_git_merges && ++context > kMaxContextFiles) continue;
    if (!as_git_merges && !paths.is_freed(path)) edited.insert(path);
    files.push_back({path, std::move(blob)});
  }
  if (edited.empty()) return TestChanges{};
  EZ_ASSIGN(const auto read, read_tests(git, paths, merge, files, 4));
  if (read) return tests_lost_in({(*read)[0], (*read)[1], (*read)[2], (*read)[3]}, edited);
  TestChanges unread;
  unread.weakened.emplace_back("more tests than can be compared");
  return unread;
}

}  // namespace ez::agents::checks
