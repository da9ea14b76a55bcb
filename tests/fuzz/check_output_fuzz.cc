// Any bytes as what a check prints or leaves: test results, JUnit XML, diagnostics and coverage. It does not
// matter where a stream is cut, and no diagnostic is new beside itself.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "base/plain_output.h"
#include "checks/compare/diagnostics.h"
#include "checks/reading/coverage.h"
#include "checks/results/junit_reader.h"
#include "checks/results/output_reader.h"

namespace {

using namespace ez::agents::checks;

std::string_view take(std::string_view& text, std::size_t most) {
  const std::string_view piece = text.substr(0, most);
  text.remove_prefix(piece.size());
  return piece;
}

std::string listing(const TestResults& results) {
  std::string out = failures_text(results.with(TestOutcome::kFailed));
  for (const TestResult& test : results.tests) {
    EZ_CHECK(results.find(test) == &test, "a test is not found by its name");
    out += test.id() + std::to_string(static_cast<int>(test.outcome)) + test.failure;
  }
  return out;
}

std::string as_output(std::string_view text, std::size_t piece) {
  OutputReader reader(RunnerEvents::kAsText);
  std::string shown;
  while (!text.empty()) shown += reader.read(take(text, piece));
  shown += reader.end();
  return shown + listing(reader.listed.finish());
}

std::string as_junit(std::string_view text, std::size_t piece) {
  TestCollector tests;
  return read_junit([&] { return take(text, piece); }, tests).ok() ? listing(tests.finish()) : "refused";
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::size_t piece = 1 + size % 61;
  EZ_CHECK(as_output(text, piece) == as_output(text, size), "output in pieces reads differently");
  EZ_CHECK(as_junit(text, piece) == as_junit(text, size), "a report in pieces reads differently");

  ez::PlainOutput plain;
  std::string shown;
  for (std::string_view rest = text; !rest.empty();) shown += plain.feed(take(rest, piece));
  EZ_CHECK(shown + plain.flush() == ez::plain_output(text), "output in pieces is shown differently");

  static const PrintedPaths kPaths({"a.py", "src/a.py", "src/b.rs"});
  const Diagnostics found = read_diagnostics(text, kPaths, "src");
  EZ_CHECK(compare_diagnostics(found, found, {}).added.empty(), "the same output has a new diagnostic");

  if (const auto lines = coverage_of(text, {{"a.py", {1, 2}}}))
    EZ_CHECK(lines->covered + std::ssize(lines->missed) <= 2, "coverage of lines that did not change");
  return 0;
}
