// PHPUnit, which is asked for a JUnit report.
#include <utility>
#include "base/re2_text.h"
#include "languages/php/parts.h"
#include "languages/text.h"

namespace ez::languages::php {
namespace {

// Whole methods, in any class: the names of data sets are arbitrary text.
std::string phpunit_filter(const TestList& only) {
  static const RE2 kMethod(R"((\w+)(?: with data set .*)?)");
  std::string names;
  for (const TestResult& test : only) {
    std::string method;
    if (!RE2::FullMatch(test.name, kMethod, &method) || names.size() > kMaxSelectionBytes) return "";
    names += (names.empty() ? "" : "|") + method;
  }
  return names.empty() ? "" : " --filter '/::(" + names + ")( |$)/'";
}

std::optional<RunnerOptions> phpunit_options(const RunnerCommand& command) {
  static const RE2 kPhp(R"(php[\d.]*)");
  static const RE2 kOtherUse(
      R"(\s(?:-h\b|--(?:help|[\w-]*version|list-|generate-|migrate-|warm-|no-logging)))");
  const auto& words = command.words;
  std::size_t at = 0;
  if (RE2::FullMatch(re2_text(file_name(words[0])), kPhp)) {
    at = 1;
    while (at < words.size() && words[at].starts_with("-d")) at += words[at] == "-d" ? 2 : 1;
  }
  // PHPUnit writes one report only, and a script that names one needs its own.
  if (at >= words.size() || !is_listed("phpunit phpunit.phar simple-phpunit", file_name(words[at])) ||
      RE2::PartialMatch(re2_text(command.line), kOtherUse) || contains(command.script, "junit"))
    return std::nullopt;
  // A command in a loop needs a new file each time.
  RunnerOptions out{at, R"sh( --log-junit "$(mktemp -d /ez/tests/XXXXXX)/junit.xml")sh"};
  if (!contains(command.line, "--filter")) out.options += phpunit_filter(command.only);
  if (command.goes_on) out.statuses_of_failures = "1,2";  // 2: a test has thrown an exception
  return out;
}

// The tests are in the report. This notes that failures explain the exit status, so that a check may go on
// after it. They do not if phpunit.xml has stopped the run early, or may fail it for warnings or risky tests.
class PhpunitLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;

 private:
  bool ran_all_ = false;
};

void PhpunitLines::read(std::string_view line) {
  static const RE2 kOnlyFailures(
      R"(Tests: \d+, Assertions: \d+(?:, (?:Errors|Failures): \d+)+(?:, (?:Skipped|Incomplete): \d+)*\.)");
  if (line.starts_with("PHPUnit ") && contains(line, " by ")) ran_all_ = false;
  if (line.ends_with(" (100%)")) ran_all_ = true;
  if (line.starts_with("Tests: ") && std::exchange(ran_all_, false) &&
      RE2::FullMatch(re2_text(line), kOnlyFailures))
    ++out_.failures;
}

}  // namespace

void add_runners(Ecosystem& out) {
  out.runner_options = phpunit_options;
  out.result_lines = {make_lines<PhpunitLines>};
  out.report_lookalikes = "<phpunit";
  out.found_no_tests = "^No tests executed";
  out.build_failures = R"(\b(?:Parse|Fatal) error: .* in \S+\.php\b)";
  out.assertion_types = R"(PHPUnit\\Framework\\ExpectationFailedException)";
  out.before_data_set = " with data set ";
  out.lacks_name =
      R"(Call to undefined (?:function|method) |Class "[^"]+" not found|Unknown named parameter)";
  out.test_commands = "phpunit|bin/pest|composer test";
}

}  // namespace ez::languages::php
