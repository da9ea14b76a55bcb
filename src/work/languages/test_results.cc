#include "languages/test_results.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/sha256.h"
#include "base/utf8.h"
#include "languages/ecosystem.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxTestName = 500;
constexpr std::size_t kMaxTestMessage = 240;
constexpr std::size_t kTestDigestBytes = 12;
constexpr std::size_t kShownFailures = 5;
constexpr std::size_t kMaxWholeFailures = 1'000;  // far more than can be excused

bool test_precedes(const TestResult& a, const TestResult& b) {
  return std::tie(a.step, a.suite, a.name) < std::tie(b.step, b.suite, b.name);
}

// Valid UTF-8 without control characters.
std::string as_test_line(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes && std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; }))
    return std::string(text);
  static const RE2 kColor("\x1b\\[[0-9;]*m");
  std::string plain(text.substr(0, kMaxRawMessage));
  RE2::GlobalReplace(&plain, kColor, "");
  std::string out;
  for (std::string_view rest = plain; !rest.empty() && out.size() < max_bytes;) {
    const std::size_t length = utf8_sequence_length(rest);
    if (length > 1 || (length == 1 && rest[0] > ' ' && rest[0] <= '~')) {
      out.append(rest.substr(0, length));
    } else if (!out.empty() && out.back() != ' ') {
      out += ' ';
    }
    rest.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return out;
}

// The texts are those of the C library, runtimes and database drivers. They can only lower trust in a test.
FailureKind kind_by_message(std::string_view message, FailureKind told) {
  static const RE2 kNoServer(
      R"((?i:connection ?refused)|\bE(?:CONNREFUSED|NOTFOUND|AI_AGAIN|NETUNREACH)\b)"
      R"(|[Nn]etwork is unreachable)"
      R"(|failure in name resolution|Name or service not known|\bdial (?:tcp|unix)\b|UnknownHostException)"
      R"(|connection to server (?:at|on socket) |Can't connect to (?:local )?(?:MySQL )?server)");
  // The last is the name of an environment variable.
  static const RE2 kError(R"(::unwrap\(\)` on a|: NotPresent|\bOs \{ code: |no such file or directory)"
                          R"(|permission denied|executable file not found|\b[A-Z]{2,}_[A-Z_]{2,}\b)");
  if (RE2::PartialMatch(re2_text(message), kNoServer)) return FailureKind::kNoServer;
  return told == FailureKind::kUntold && RE2::PartialMatch(re2_text(message), kError) ? FailureKind::kError
                                                                                      : told;
}

// Where a runner has no fixtures, tests that fail with one message have failed in code that they share.
void mark_shared_failures(TestList& tests) {
  static const RE2 kPlace(R"(\S+\.go:\d+: )");
  const auto function = [](const TestResult& test) { return test.name.substr(0, test.name.find('/')); };
  std::map<std::string, TestResult*> first_with;
  for (TestResult& test : tests) {
    if (test.message.empty() || test.kind != FailureKind::kUntold) continue;
    std::string message = test.message;
    RE2::GlobalReplace(&message, kPlace, "");
    TestResult& first = *first_with.try_emplace(message, &test).first->second;
    if (function(first) != function(test)) first.kind = test.kind = FailureKind::kSetup;
  }
}

}  // namespace

FailureKind failure_kind_of(std::string_view word) {
  if (word == "assertion") return FailureKind::kAssertion;
  if (word == "setup") return FailureKind::kSetup;
  return word == "error" ? FailureKind::kError : FailureKind::kUntold;
}

std::string TestResult::digest() const { return sha256_hex(id()).substr(0, kTestDigestBytes); }

const TestResult* TestResults::find(const TestResult& test) const {
  const auto found = std::lower_bound(tests.begin(), tests.end(), test, test_precedes);
  return found == tests.end() || test_precedes(test, *found) ? nullptr : &*found;
}

std::size_t TestResults::count(TestOutcome outcome) const {
  return static_cast<std::size_t>(std::ranges::count(tests, outcome, &TestResult::outcome));
}

TestList TestResults::with(TestOutcome outcome) const {
  TestList out;
  for (const TestResult& test : tests) {
    if (test.outcome == outcome) out.push_back(test);
  }
  return out;
}

void TestCollector::add(std::string_view suite, std::string_view name, TestOutcome outcome,
                        std::string_view message, FailureKind kind) {
  reported = true;
  if (is_full()) return;
  const auto line = [this](std::string_view text, std::size_t most) {
    return mask_ ? as_test_line(mask_(text), most) : as_test_line(text, most);
  };
  TestResult test{line(suite, kMaxTestName), line(name, kMaxTestName), outcome};
  if (outcome == TestOutcome::kFailed) {
    ++failures;
    test.message = line(strip(message), kMaxTestMessage);
    if (failures <= kMaxWholeFailures) test.failure = message.substr(0, kMaxRawMessage);
    test.kind = kind_by_message(message.substr(0, kMaxRawMessage), kind);
  }
  results.bytes +=
      sizeof test + test.suite.size() + test.name.size() + test.message.size() + test.failure.size();
  results.tests.push_back(std::move(test));
}

void TestCollector::take(TestCollector& other, std::string_view suite) {
  TestResults taken = std::exchange(other.results, {});
  reported = std::exchange(other.reported, false) || reported;
  failures += std::exchange(other.failures, 0);
  results.broken = results.broken || taken.broken;
  results.unfinished = results.unfinished || taken.unfinished;
  results.partial = results.partial || taken.partial;
  const std::string named = as_test_line(suite, kMaxTestName);
  results.bytes += taken.bytes + named.size() * taken.tests.size();
  if (is_full()) return;
  for (TestResult& test : taken.tests) {
    if (test.suite.empty()) test.suite = named;
  }
  if (results.tests.empty()) {
    results.tests = std::move(taken.tests);
  } else {
    std::ranges::move(taken.tests, std::back_inserter(results.tests));
  }
}

TestResults TestCollector::finish() {
  TestList& tests = results.tests;
  std::stable_sort(tests.begin(), tests.end(), test_precedes);
  mark_shared_failures(tests);
  std::vector<std::pair<std::size_t, std::string>> numbered;
  for (std::size_t number = 1, i = 1; i < tests.size(); ++i) {
    if (test_precedes(tests[i - 1], tests[i])) {
      number = 1;
      continue;
    }
    TestResult twin{.suite = tests[i].suite, .name = "", .step = tests[i].step};
    do {  // another test may have such a name of its own
      twin.name = tests[i].name + " (" + std::to_string(++number) + ")";
    } while (results.find(twin) != nullptr);
    numbered.emplace_back(i, std::move(twin.name));
  }
  for (auto& [i, name] : numbered) tests[i].name = std::move(name);
  if (!numbered.empty()) std::stable_sort(tests.begin(), tests.end(), test_precedes);
  return std::exchange(results, {});
}

bool lists_test(const TestList& tests, const TestResult& test) {
  return std::ranges::any_of(tests, [&](const TestResult& one) {
    return one.name == test.name && one.suite == test.suite && one.step == test.step;
  });
}

std::vector<std::string> ids_of(const TestList& tests) {
  std::vector<std::string> ids;
  ids.reserve(tests.size());
  for (const TestResult& test : tests) ids.push_back(test.id());
  return ids;
}

std::string failures_text(const TestList& failed) {
  if (failed.empty()) return "";
  std::string out =
      std::to_string(failed.size()) + (failed.size() == 1 ? " test failed:\n" : " tests failed:\n");
  for (std::size_t i = 0; i < failed.size() && i < kShownFailures; ++i)
    out += "  " + failed[i].id() + (failed[i].message.empty() ? "" : ": ") + failed[i].message + "\n";
  if (failed.size() > kShownFailures)
    out += "  and " + std::to_string(failed.size() - kShownFailures) + " more\n";
  return out;
}

bool tells_of_build_failure(std::string_view output) {
  static const RE2 kWords(pattern_of_all(&Ecosystem::build_failures));
  return RE2::PartialMatch(re2_text(output), kWords);
}

}  // namespace ez::languages
