// `go test`, as text or with -json.
#include <algorithm>
#include <map>
#include <utility>
#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "languages/go/parts.h"
#include "languages/text.h"

namespace ez::languages::go {
namespace {

constexpr std::size_t kMaxHeldGoBytes = 16 << 20;

class GoLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;
  // `shown` gets what `go test` prints without -json, with or without -v.
  bool read_event(std::string_view line, std::string& shown) override;
  void end(std::string& shown) override;

 private:
  struct Package {
    std::map<std::string, std::string, std::less<>> running;  // with their output
    bool failed = false;
    std::optional<std::string> epilogue;  // what TestMain prints after the tests
  };
  void end_text_test();
  void add_epilogue(const std::string& package, const std::string& text);

  TestCollector text_;  // of the package whose name is yet to come
  std::optional<TestResult> text_test_;
  std::map<std::string, Package> packages_;
  std::size_t held_bytes_ = 0;
};

void GoLines::end_text_test() {
  if (text_test_) text_.add("", text_test_->name, text_test_->outcome, text_test_->message);
  text_test_.reset();
}

void GoLines::read(std::string_view line) {
  static const RE2 kTest(R"(--- (PASS|FAIL|SKIP): (\S+) \(.*)");
  const std::string_view text = strip(line);
  std::string word, name;
  if (text.starts_with("--- ") && RE2::FullMatch(re2_text(text), kTest, &word, &name)) {
    end_text_test();
    text_test_ = TestResult{"", name,
                            word == "PASS"   ? TestOutcome::kPassed
                            : word == "FAIL" ? TestOutcome::kFailed
                                             : TestOutcome::kSkipped};
    return;
  }
  if (text_test_ && line.starts_with("    ")) return extend_message(text_test_->message, text);
  end_text_test();
  if (!line.starts_with("ok  \t") && !line.starts_with("FAIL\t") && !line.starts_with("?   \t")) return;
  text_.reported = true;
  text_.results.broken = line.ends_with(" failed]");
  text_.results.partial = !contains(line, "[no test") && text_.failures == text_.results.tests.size();
  out_.take(text_, line.substr(5, line.find_first_of(" \t", 5) - 5));
}

// A package has one status, so a failure of its TestMain shows only as a part of its tests' failures.
void GoLines::add_epilogue(const std::string& package, const std::string& text) {
  for (TestResult& test : out_.results.tests) {
    if (test.outcome != TestOutcome::kFailed || test.suite != package || out_.is_full()) continue;
    test.failure += text;
    out_.results.bytes += text.size();
  }
}

bool GoLines::read_event(std::string_view line, std::string& shown) {
  if (out_.results.tests.empty()) {
    output_.built =
        output_.built || contains(line, "[no test files]") || contains(line, "coverage: 0.0% of statements");
    output_.filtered = output_.filtered || contains(line, "[no tests to run]");
  }
  const bool verbose = output_.events == RunnerEvents::kAsVerboseText;
  if (!line.starts_with('{') || !contains(line, "\"Action\"")) return false;
  // Half of all events only frame a test.
  if (const std::size_t at = line.find(R"(Output":")"); !verbose && at != std::string_view::npos) {
    if (line.substr(at + 9).starts_with("=== RUN ") || line.substr(at + 9).starts_with("--- PASS: "))
      return true;
  }
  const Value event = parsed_or_null(line);
  const std::string_view action = event.string_or("Action", "");
  const std::string_view test = event.string_or("Test", "");
  const std::string_view output = event.string_or("Output", "");
  const std::string name(event.string_or("Package", ""));
  if (action.starts_with("build-")) {
    shown += output;
    return true;
  }
  if (name.empty() && test.empty()) return false;
  if (held_bytes_ > kMaxHeldGoBytes) end(shown);
  out_.reported = true;
  if (!packages_.contains(name)) held_bytes_ += name.size() + sizeof(Package);
  Package& package = packages_[name];
  const auto running = package.running.find(test);
  const bool is_running = running != package.running.end();
  if (output.starts_with("panic: ")) out_.results.unfinished = true;
  if (output.starts_with("FAIL\t") && output.ends_with(" failed]\n")) out_.results.broken = true;
  if (verbose || (!is_running && output != "PASS\n")) shown += output;
  if (test.empty() && output == "FAIL\n" && !package.epilogue) {
    package.epilogue.emplace();
    held_bytes_ += kMaxRawMessage;
  } else if (package.epilogue && !output.empty() && !output.starts_with("FAIL\t") &&
             !contains(output, "coverage: ")) {
    extend_message(*package.epilogue, output);
  }
  if (action == "run" && !is_running) {
    package.running.emplace(test, "");
    held_bytes_ += test.size();
  } else if (is_running && !output.starts_with("=== ") && running->second.size() < 2 * kMaxRawMessage) {
    running->second += output;
    held_bytes_ += output.size();
  }
  if (action != "pass" && action != "fail" && action != "skip") return true;
  const bool failed = action == "fail";
  if (test.empty()) {
    if (failed && (!package.failed || !package.running.empty())) out_.results.unfinished = true;
    for (const auto& left : package.running) shown += verbose ? "" : left.second;
    if (package.epilogue && !package.epilogue->empty()) add_epilogue(name, *package.epilogue);
    packages_.erase(name);
    return true;
  }
  const std::string_view printed = is_running ? std::string_view(running->second) : "";
  out_.add(name, test,
           failed             ? TestOutcome::kFailed
           : action == "pass" ? TestOutcome::kPassed
                              : TestOutcome::kSkipped,
           printed.substr(0, printed.find("--- FAIL: ")));
  package.failed = package.failed || failed;
  if (failed && !verbose) shown += printed;
  if (is_running) {
    held_bytes_ -= test.size() + printed.size();
    package.running.erase(running);
  }
  return true;
}

void GoLines::end(std::string& shown) {
  for (const auto& package : std::exchange(packages_, {})) {
    for (const auto& left : package.second.running) {
      shown += left.second;
      out_.results.unfinished = true;
    }
  }
  held_bytes_ = 0;
}

// Empty: all tests.
std::string go_run_pattern(const TestList& only) {
  static const RE2 kFunction(R"((?:Test|Example|Fuzz)[\pL\d_]*)");
  std::string names;
  for (const TestResult& test : only) {
    const std::string function = test.name.substr(0, test.name.find_first_of("/ "));
    if (!has_match(function, "^(?:Test|Example|Fuzz)[^:]*$")) continue;  // of another runner
    if (!RE2::FullMatch(function, kFunction) || names.size() > kMaxSelectionBytes) return "";
    if (("|" + names).ends_with("|" + function)) continue;
    names += (names.empty() ? "" : "|") + function;
  }
  return only.empty() ? "" : "^(" + names + ")$";
}

// `go generate` has a -run too. Without -v, nothing shows that the selected tests ran.
std::optional<std::pair<std::string, std::string>> go_selection_variable(std::string_view called,
                                                                         const TestList& only) {
  const std::string pattern = go_run_pattern(only);
  if (pattern.empty() || !has_match(called, R"((?i)\bgo[)}]? test\b.* -v\b)") ||
      has_match(called, R"((?i)\bgo[)}]? generate\b)"))
    return std::nullopt;
  return std::pair<std::string, std::string>("GOFLAGS", "-run=" + pattern);
}

std::optional<RunnerOptions> go_options(const RunnerCommand& command) {
  static const RE2 kOtherGoUse(R"(\s--?(?:json|c|C|n|bench|list|fuzz|exec)\b)");
  if (!command.starts("go", "test") || RE2::PartialMatch(re2_text(command.line), kOtherGoUse))
    return std::nullopt;
  const std::string pattern = go_run_pattern(command.only);  // the script's own -run comes later, and wins
  RunnerOptions out{1, pattern.empty() ? " -json" : " -json -run '" + pattern + "'"};
  if (!command.coverage_file.empty() && !contains(command.line, "-cover"))
    out.options += " -coverpkg=./... -coverprofile=" + command.coverage_file;
  if (command.goes_on && !contains(command.script, "failfast")) out.statuses_of_failures = "1";
  out.events =
      std::ranges::count(command.words, "-v") > 0 ? RunnerEvents::kAsVerboseText : RunnerEvents::kAsText;
  return out;
}

}  // namespace

void add_runners(Ecosystem& out) {
  out.runner_options = go_options;
  out.measured_files = "*.go";
  out.starts_programs = R"("os/exec"|testscript|AllocsPerRun)";
  out.selection_variable = go_selection_variable;
  out.shared_state = R"(^func (?:init|TestMain)\(|^var _ =|\bos\.(?:Setenv|Chdir)\()";
  out.tests_share_folder = R"(.*_test\.go)";
  // As `go clean -testcache`: Go does not know all that a test's result depends on.
  out.build_caches = {{".cache/go-build", "echo $(($(date +%s) + 1))000000000 > testexpire.txt"}};
  out.result_lines = {make_lines<GoLines>};
  out.runs_no_tests = R"(-run[ =]['"]?(?:\^\$|NONE|[Xx]{3})|-count[ =]0\b)";
  out.build_failures = R"(\[(?:build|setup) failed\])";
}

}  // namespace ez::languages::go
