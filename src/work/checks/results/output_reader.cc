#include "checks/results/output_reader.h"

#include "base/re2_text.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {

void LineCutter::read(std::string_view bytes, const Line& line) {
  constexpr std::size_t kMaxLine = 64 * 1024;
  for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
    line(held_.append(bytes.substr(0, end + 1)));
    held_.clear();
    bytes.remove_prefix(end + 1);
  }
  if (held_.append(bytes).size() > kMaxLine) line(rest());
}

std::string OutputReader::read(std::string_view bytes) {
  std::string shown;
  cutter_.read(bytes, [&](std::string_view line) { read_line(line, shown); });
  return events_ == GoEvents::kAsTheyAre ? std::string(bytes) : shown;
}

std::string OutputReader::end() {
  std::string shown;
  read_line(cutter_.rest(), shown);
  tap_.end();
  cargo_.end();
  go_.end(shown);
  return events_ == GoEvents::kAsTheyAre ? "" : shown;
}

void OutputReader::read_line(std::string_view whole, std::string& shown) {
  std::string_view line = whole.substr(0, whole.find_last_not_of("\r\n") + 1);
  if (line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
  if (listed.results.tests.empty()) {
    const bool of_cargo = line.starts_with("test result: ");
    built = built || of_cargo || contains(line, "[no test files]") || line.ends_with("] No tests to run.") ||
            contains(line, "coverage: 0.0% of statements");
    filtered =
        filtered || contains(line, "[no tests to run]") || (of_cargo && !contains(line, "; 0 filtered out"));
  }
  if (go_.read_event(line, events_ == GoEvents::kAsVerboseText, shown)) return;
  shown += whole;
  std::string plain;
  if (contains(line, "\x1b")) {
    static const RE2 kStyle("\x1b(?:\\[[0-9;]*m|\\(B)");
    plain = line;
    RE2::GlobalReplace(&plain, kStyle, "");
    line = plain;
  }
  tap_.read(line);
  spec_.read(line);
  cargo_.read(line);
  go_.read(line);
  read_python_summary(line, of_python);
  read_maven(line);
  if (line == "[ez] the check goes on after these failures" &&
      std::exchange(failures_explained_, listed.failures) < listed.failures)
    ++explained;
}

void OutputReader::read_maven(std::string_view line) {
  if (!line.starts_with('[') && !line.starts_with("Tests run: ")) return;
  static const RE2 kTotal(
      R"(Tests run: (\d+), Failures: (\d+), Errors: (\d+), Skipped: \d+(?:, Flakes: \d+)?$)");
  static const RE2 kCrash(R"(^\[ERROR\].*(?:forked VM|forked process|in the fork))");
  std::size_t ran = 0, failures = 0, errors = 0;
  if (RE2::PartialMatch(re2_text(line), kTotal, &ran, &failures, &errors)) {
    maven_failures += failures + errors;
    maven_tests += ran;
    listed.reported = true;
  }
  if (line == "[INFO] No tests to run.") listed.reported = true;
  if (RE2::PartialMatch(re2_text(line), kCrash)) listed.results.unfinished = true;
}

}  // namespace ez::agents::checks
