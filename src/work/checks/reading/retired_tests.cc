#include "checks/reading/retired_tests.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <unordered_set>

#include "checks/reading/check_text.h"
#include "checks/reading/word_set.h"
#include "languages/syntax/line_edits.h"
#include "languages/syntax/structure.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxRetiredNames = 100;
constexpr std::size_t kMaxRenameTrials = 100'000;

// What the sources define outside of their tests.
std::set<std::string> defined_names(std::span<const TestFile> files) {
  std::set<std::string> names;
  for (const TestFile& file : files) {
    if (file.host != TestHost::kSource) continue;
    const languages::Structure structure(file.path, file.text);
    for (const languages::Definition& definition : structure.definitions()) {
      const auto holds_it = [&](const TestRegion& region) {
        return region.span.begin < definition.node->end && definition.node->end <= region.span.end;
      };
      const bool is_offered =
          definition.is_block() || (definition.kind == languages::Definition::Kind::kConstant &&
                                    definition.node->parent == &structure.tree().root());
      if (is_offered && !definition.name.empty() && std::ranges::none_of(file.outline.regions, holds_it))
        names.emplace(definition.name);
    }
  }
  return names;
}

// Imports are in no statement of a test, so only the words show that none was added.
bool has_only_lost_words(std::string_view before, std::string_view after) {
  constexpr std::string_view kBetween = " \t\r\n,(){};";
  const std::vector<std::string_view> earlier = words_of(before, kBetween);
  auto at = earlier.begin();
  for (const std::string_view word : words_of(after, kBetween)) {
    at = std::find(at, earlier.end(), word);
    if (at == earlier.end()) return false;
    ++at;
  }
  return true;
}

bool keeps_other_tests(const TestFile& before, const TestFile& after, const TestMatches& matches) {
  if (after.text.empty()) return true;
  if (before.host != TestHost::kSource && !has_only_lost_words(before.text, after.text)) return false;
  std::size_t kept = 0;
  for (const TestCase& test : before.outline.cases) {
    const auto now = matches.find(&test);
    if (now == matches.end()) {
      if (test.kind == TestKind::kSupport && !after.outline.cases.empty()) return false;
    } else if (now->second.file != &after || now->second.test->body() != test.body()) {
      return false;
    } else {
      ++kept;
    }
  }
  return kept == after.outline.cases.size();
}

std::unordered_set<std::string_view> all_statements(const TestFiles& files) {
  std::unordered_set<std::string_view> out;
  for (const TestFile& file : files) {
    for (const TestCase& test : file.outline.cases) {
      for (const Statement& statement : test.statements) out.insert(statement.text);
    }
  }
  return out;
}

template <typename Texts>
std::set<std::string> only_in(const Texts& these, const Texts& others) {
  std::set<std::string> out;
  for (const auto& one : these) {
    if (!others.contains(one)) out.emplace(one);
  }
  return out;
}

// The words that a rename could have replaced: it leaves the signs and other words of a statement as they
// are.
WordSet replaceable_words(const std::set<std::string>& lost, const std::set<std::string>& written) {
  const auto signs_of = [](std::string text) {
    std::erase_if(text, is_word_byte);
    return text;
  };
  std::map<std::string, std::vector<WordSet>> by_signs;
  for (const std::string& statement : written) by_signs[signs_of(statement)].push_back(words_in(statement));
  WordSet words;
  std::size_t trials = 0;
  for (const std::string& statement : lost) {
    const WordSet own = words_in(statement);
    for (const WordSet& other : by_signs[signs_of(statement)]) {
      if (++trials > kMaxRenameTrials) return words;
      if (WordSet replaced = only_in(own, other); replaced.size() == 1) words.merge(replaced);
    }
  }
  return words;
}

// Parses only the sources in which a change removes one of the words.
bool sources_lose_definition_of(const WordSet& words, const TestFiles& before, const TestFiles& after) {
  for (std::size_t i = 0; i < before.size() && !words.empty(); ++i) {
    if (before[i].host != TestHost::kSource) continue;
    WordSet lost;
    for (const languages::LineEdit& edit : languages::line_edits(before[i].text, after[i].text))
      lost.merge(only_in(words_in(edit.removed), words_in(edit.added)));
    std::erase_if(lost, [&](const std::string& word) { return !words.contains(word); });
    if (!lost.empty()) lost = only_in(lost, defined_names({&after[i], 1}));
    if (!lost.empty() && only_in(lost, defined_names({&before[i], 1})) != lost) return true;
  }
  return false;
}

}  // namespace

RetiredTests retired_tests(const TestFiles& before, const TestFiles& after, const TestChanges& changes) {
  if (changes.deleted.empty() || !changes.skipped.empty() || !changes.weakened.empty()) return {};
  const std::set<std::string> earlier = defined_names(before), later = defined_names(after);
  if (!std::ranges::includes(earlier, later)) return {};
  const TestMatches matches = match_tests(before, after);
  const std::set<std::string> deleted(changes.deleted.begin(), changes.deleted.end());
  RetiredTests out;
  for (std::size_t i = 0; i < before.size(); ++i) {
    for (const TestCase& test : before[i].outline.cases) {
      if (matches.contains(&test) || !deleted.contains(PlacedTest{&before[i], &test}.title())) continue;
      std::string text;
      for (const Statement& statement : test.statements) text += statement.text + "\n";
      std::set<std::string> gone = words_in(text);
      std::erase_if(gone,
                    [&](const std::string& name) { return !earlier.contains(name) || later.contains(name); });
      if (gone.empty()) return {};
      out.names.merge(gone);
      if (out.files.insert(before[i].path).second && !keeps_other_tests(before[i], after[i], matches))
        return {};
    }
  }
  return out.names.size() > kMaxRetiredNames ? RetiredTests() : out;
}

NewNames follow_renames(TestFiles& before, const TestFiles& after) {
  const auto old_statements = all_statements(before), statements = all_statements(after);
  const std::set<std::string> written = only_in(statements, old_statements);
  const std::set<std::string> lost_statements = only_in(old_statements, statements);
  if (!sources_lose_definition_of(replaceable_words(lost_statements, written), before, after)) return {};
  const std::set<std::string> earlier = defined_names(before), later = defined_names(after);
  const std::set<std::string> gone = only_in(earlier, later);
  std::set<std::string> unused = only_in(later, earlier);
  if (gone.empty() || unused.empty()) return {};
  NewNames names;
  std::size_t trials = 0;
  for (const std::string& lost : lost_statements) {
    for (const std::string& word : words_in(lost)) {
      if (!gone.contains(word) || names.contains(word)) continue;
      const std::string text = with_new_names(lost, names);
      const auto name = std::ranges::find_if(unused, [&](const std::string& one) {
        return ++trials < kMaxRenameTrials && written.contains(with_new_names(text, {{word, one}}));
      });
      if (name != unused.end()) names.emplace(word, std::move(unused.extract(name).value()));
    }
  }
  if (names.empty()) return names;
  for (TestFile& file : before) {
    for (TestCase& test : file.outline.cases) {
      for (Statement& statement : test.statements) {
        std::string text = with_new_names(statement.text, names);
        if (written.contains(text)) statement.text = std::move(text);
      }
    }
  }
  return names;
}

std::string with_new_names(std::string_view text, const NewNames& names) {
  std::string out;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end) {
    for (end = at + 1; is_word_byte(text[at]) && end < text.size() && is_word_byte(text[end]);) ++end;
    const std::string word(text.substr(at, end - at));
    const auto found = names.find(word);
    out += found == names.end() ? word : found->second;
  }
  return out;
}

}  // namespace ez::agents::checks
