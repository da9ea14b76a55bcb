#include "checks/results/test_comparison.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/word_set.h"
#include "languages/ecosystem.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {

std::string_view bare_test_name(std::string_view name) {
  name = languages::cut_at_any(name, &languages::Ecosystem::before_data_set);
  name = name.substr(
      0, std::min(name.find_first_of("[(", 1), name.starts_with("Test") ? name.find('/') : name.size()));
  for (const std::string_view separator : {"::", " > ", " - "}) {
    if (const std::size_t at = name.rfind(separator); at != std::string_view::npos)
      name.remove_prefix(at + separator.size());
  }
  return strip(name);
}

bool has_whole_word(std::string_view text, std::string_view word) {
  for (std::size_t at = text.find(word); !word.empty() && at != std::string_view::npos;
       at = text.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    if ((at == 0 || !is_word_byte(text[at - 1])) && (end == text.size() || !is_word_byte(text[end])))
      return true;
  }
  return false;
}

namespace {

constexpr std::size_t kMaxNamesAskedSingly = 20;

using FailureWords = std::vector<std::string>;

FailureWords failure_words(const TestResult& test) {
  static const RE2 kColor("\x1b\\[[0-9;]*m", RE2::Latin1);
  static const RE2 kVarying(R"(0x[0-9a-f]{9,}|@[0-9a-f]{5,8}\b|/tmp/\S+|\b\d+\.\d+ ?m?s\b|", line \d+)"
                            R"(|\.(?:py|go|rs|[cm]?[jt]sx?|java|kt|rb|php|c|cc|cpp|h)(?::\d+)+)",
                            RE2::Latin1);
  static const RE2 kUnordered(
      "(?s)(.*?)(" + languages::pattern_of_all(&languages::Ecosystem::unordered_text) + ")", RE2::Latin1);
  std::string text = test.failure.empty() ? test.message : test.failure;
  RE2::GlobalReplace(&text, kColor, "");
  RE2::GlobalReplace(&text, kVarying, "");
  FailureWords words;
  const auto add = [&words](std::string_view part) {
    const std::vector<std::string_view> more = words_of(part, " \t\r\n,{}");
    return words.insert(words.end(), more.begin(), more.end());
  };
  re2::StringPiece rest = re2_text(text);
  for (std::string ordered, unordered; RE2::Consume(&rest, kUnordered, &ordered, &unordered);) {
    add(ordered);
    const auto first = add(unordered);
    std::sort(first, words.end());
  }
  add({rest.data(), rest.size()});
  return words;
}

// Without the brackets and quotes that stick to the first and the last item of a list.
FailureWords sorted_bare_words(const TestResult& test) {
  FailureWords bare;
  for (const std::string& word : failure_words(test)) {
    for (const std::string_view part : words_of(word, "[]()'\"")) bare.emplace_back(part);
  }
  std::ranges::sort(bare);
  return bare;
}

}  // namespace

bool is_among_titles(const std::vector<std::string>& titles, const TestResult& test) {
  return std::ranges::any_of(titles, [&](const std::string& title) { return names_test(title, test); });
}

LostTests lost_tests(const TestResults& earlier, const TestResults& now, const TestChanges& read,
                     const IsWritten& is_written) {
  LostTests lost;
  if (now.partial) return lost;
  std::multimap<std::string_view, const TestResult*> appeared;
  for (const TestResult& test : now.tests) {
    if (test.outcome != TestOutcome::kSkipped && earlier.find(test) == nullptr)
      appeared.emplace(bare_test_name(test.name), &test);
  }
  for (const TestResult& test : earlier.tests) {
    const TestResult* same = now.find(test);
    if (test.outcome == TestOutcome::kSkipped || (same != nullptr && same->outcome != TestOutcome::kSkipped))
      continue;
    // Subtests, fixtures and groups may be listed only while they fail.
    if (same == nullptr && test.outcome == TestOutcome::kFailed &&
        (contains(test.name, " (") || contains(test.name, " [") || test.name.empty() ||
         test.name == test.suite))
      continue;
    if (const auto moved = appeared.find(bare_test_name(test.name));
        same == nullptr && moved != appeared.end()) {
      appeared.erase(moved);
    } else if (!is_among_titles(read.deleted, test) && !is_among_titles(read.skipped, test) &&
               (same != nullptr || !is_among_titles(read.renamed, test))) {
      (same == nullptr ? lost.vanished : lost.skipped).push_back(test);
    }
  }
  // Names that are computed change without a trace in the text. A test that the work adds makes up for none,
  // and neither does a file that a runner lists in place of the tests that it did not reach.
  const auto others = std::ranges::count_if(appeared, [&](const auto& one) {
    return !is_among_titles(read.added, *one.second) && !languages::is_program(one.second->name);
  });
  if (lost.vanished.empty() || others == 0) return lost;
  std::vector<std::string_view> names;
  for (const TestResult& test : lost.vanished) names.push_back(bare_test_name(test.name));
  TestList written;
  if (is_written(names)) {
    if (names.size() == 1 || names.size() > kMaxNamesAskedSingly) return lost;
    std::ranges::copy_if(lost.vanished, std::back_inserter(written),
                         [&](const TestResult& test) { return is_written({bare_test_name(test.name)}); });
  }
  if (others >= std::ssize(lost.vanished) - std::ssize(written)) lost.vanished = std::move(written);
  return lost;
}

bool fails_alike(const TestResult& a, const TestResult& b) { return failure_words(a) == failure_words(b); }

bool fails_alike(const TestResult& now, const TestResult& before, const TestResult& again) {
  if (fails_alike(now, before) || fails_alike(now, again)) return true;
  if (fails_alike(before, again)) return false;
  const FailureWords words = sorted_bare_words(now), one = sorted_bare_words(before),
                     other = sorted_bare_words(again);
  FailureWords steady;
  std::ranges::set_intersection(one, other, std::back_inserter(steady));
  return std::ranges::includes(words, steady) && words.size() <= std::max(one.size(), other.size());
}

bool names_test(std::string_view text, const TestResult& test) {
  return has_whole_word(text, bare_test_name(test.name));
}

}  // namespace ez::agents::checks
