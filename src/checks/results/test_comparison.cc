#include "checks/results/test_comparison.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/code_text.h"
#include "orchestration/prompt_endings.h"

namespace ez::agents::checks {

std::string_view bare_test_name(std::string_view name) {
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

// In lower case and without endings, so that "rounded" meets testRounding.
std::set<std::string> telling_words(std::string_view text) {
  constexpr std::string_view kCommon =
      "test tests the and for with that this not are can has its may one too own when should does from into "
      "your task about change check fails failures before comes stay work works fix make new";
  static const RE2 kWord("([A-Z]?[a-z]{2,}|[A-Z]{3,})");
  static const RE2 kEnding("(...)(?:ing|ed|es|s|e)$");
  std::set<std::string> words;
  re2::StringPiece rest = re2_text(text);
  for (std::string word; RE2::FindAndConsume(&rest, kWord, &word);) {
    word = lower(word);
    if (word.size() < 3 || has_whole_word(kCommon, word)) continue;
    RE2::Replace(&word, kEnding, "\\1");
    words.insert(word);
  }
  return words;
}

}  // namespace

bool is_among_titles(const std::vector<std::string>& titles, const TestResult& test) {
  return std::ranges::any_of(titles, [&](const std::string& title) { return names_test(title, test); });
}

LostTests lost_tests(const TestResults& earlier, const TestResults& now, const TestChanges& read) {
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
  // Names that are computed change without a trace in the text. A test that the work adds makes up for none.
  const auto others = std::ranges::count_if(
      appeared, [&](const auto& one) { return !is_among_titles(read.added, *one.second); });
  if (others >= std::ssize(lost.vanished)) lost.vanished.clear();
  return lost;
}

bool fails_alike(const TestResult& a, const TestResult& b) {
  static const RE2 kVarying(R"(0x[0-9a-f]+|@[0-9a-f]{5,}|:\d+|line \d+|/tmp/\S+|[\d.]+ ?m?s\b|\d{6,})");
  // Python prints sets, and the differences of dictionaries, in another order each time.
  static const RE2 kUnordered(R"((Differing items:|[Ii]tems in the \w+ set).*|\{[^{}:]*,[^{}:]*\})");
  constexpr std::size_t kCompared = 160;  // long ones were cut at different places
  const auto steady = [](std::string message) {
    RE2::GlobalReplace(&message, kUnordered, "\\1");
    RE2::GlobalReplace(&message, kVarying, "");
    return message;
  };
  return steady(a.message).compare(0, kCompared, steady(b.message), 0, kCompared) == 0;
}

bool shares_word(std::string_view task, std::string_view text) {
  std::string request(task);
  for (const std::string_view ending : {orchestration::kAsksForSubject, orchestration::kAsksToResolveIssue}) {
    if (const std::size_t at = request.rfind(ending); at != std::string::npos)
      request.erase(at, ending.size());
  }
  const std::set<std::string> asked = telling_words(request);
  return std::ranges::any_of(telling_words(text),
                             [&](const std::string& word) { return asked.contains(word); });
}

bool names_test(std::string_view text, const TestResult& test) {
  return has_whole_word(text, bare_test_name(test.name));
}

bool is_about_test(std::string_view task, const TestResult& test) {
  const std::string_view file = file_name(test.suite);
  return names_test(task, test) ||
         (contains_ignoring_case(file, "test") && has_whole_word(task, file_stem(file))) ||
         shares_word(task, bare_test_name(test.name));
}

bool asks_for_green(std::string_view task) {
  static const std::string kTests =
      R"((?:(?:py|vi|unit|c)?tests?|jest|tox|specs?|suites?|build|ci|pipeline))";
  static const std::string kGap =
      R"([`'"*:,]*\s+(?:(?:\S*[^\s.!?;]|\S*\.\.\.)\s+){0,4}[`'"*]*)";  // in one sentence
  static const std::string kNear = R"(\s+(?:[\w`'"-]+\s+){0,2}[`'"*]*)";
  static const RE2 kGreen(
      R"((?i)\b(?:(?:failing|failed|broken|red|fix|repair|pass|passes|satisfy|satisfies))" + kNear +
      "(?:" + kTests + "|checks?|failures)" + "|(?:" + kTests + "|checks?|verify|everything|it|them)" + kGap +
      "(?:pass|passes|passing|green|succeeds?)" + "|" + kTests + kGap +
      R"((?:fail\w*|red|broken?|expects?|describes?|specify))\b)");
  // That is how one asks for a new test.
  static const RE2 kNewTest(
      R"((?i)\b(?:a|own) (?:\w+ )?test\b(?: that| which| for|\.)|\b(?:add|write) (?:\w+ )?tests?\b)");
  std::string request(task);
  RE2::GlobalReplace(&request, kNewTest, ".");
  return RE2::PartialMatch(request, kGreen);
}

bool asks_for_steady(std::string_view task, const TestResult& test) {
  static const RE2 kChance(
      R"((?i)flak[eiy]|intermittent|sporadic|\brac[ey]\b|sometimes|randomly|determinis|unstable)");
  static const RE2 kAny(R"((?i)deflake|\b(?:fix|repair|stabili[sz]e|remove) (?:\w+ ){0,2}flak[eiy])");
  return names_test(task, test) || RE2::PartialMatch(re2_text(task), kAny) ||
         (RE2::PartialMatch(re2_text(task), kChance) && (is_about_test(task, test) || asks_for_green(task)));
}

}  // namespace ez::agents::checks
