#include "checks/results/line_formats.h"

#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxGroupIndent = 100;
constexpr std::size_t kMaxGroupName = 200;
constexpr std::size_t kMaxCargoFailures = 2'000;
constexpr std::size_t kMaxHeldGoBytes = 16 << 20;

void extend_message(std::string& message, std::string_view line) {
  if (message.size() < kMaxRawMessage) message.append(line.substr(0, kMaxRawMessage)).append("\n");
}

// Leaves the groups that a line with this indent is not in, and names the others.
std::string enclosing_groups(std::map<std::size_t, std::string>& groups, std::size_t indent) {
  groups.erase(groups.lower_bound(indent), groups.end());
  std::string path;
  for (const auto& group : groups) path.append(path.empty() ? "" : " > ").append(group.second);
  return path;
}

}  // namespace

bool is_script_file(std::string_view name) {
  static const RE2 kFile(R"(\S+\.[cm]?[jt]s)");
  return RE2::FullMatch(re2_text(name), kFile);
}

void TapLines::read(std::string_view line) {
  const std::size_t indent = line.find_first_not_of(' ');
  if (indent > kMaxGroupIndent) return;
  const std::string_view text = line.substr(indent);
  if (in_details_ && indent > indent_) return read_detail(text, indent);
  in_details_ = point_ && text == "---";
  static const RE2 kPlan(R"(1\.\.(\d{1,9})\s*(?:#.*)?)");
  std::size_t planned = 0;
  if (text.starts_with("ok ") || text.starts_with("not ok") || text == "ok") {
    if (!text.starts_with("ok  \t")) read_point(text, indent);  // that is Go's
  } else if (text.starts_with("# Subtest: ")) {
    end_point();
    groups_[indent] = text.substr(11, kMaxGroupName);
  } else if (text.starts_with("# ") && point_) {
    extend_message(point_->message, text.substr(2));
  } else if (line.starts_with("TAP version ")) {
    end();
    announced_ = true;
  } else if (line.starts_with("1..") && RE2::FullMatch(re2_text(line), kPlan, &planned)) {
    if (plan_) end();
    plan_ = planned;
    if (points_ > 0) end();
  } else if (text.starts_with("Bail out!")) {
    stream_.results.unfinished = true;
  }
}

void TapLines::read_point(std::string_view text, std::size_t indent) {
  end_point();
  const bool ok = text.starts_with("ok");
  text.remove_prefix(ok ? 2 : 6);
  for (const std::string_view before_name : {" ", "0123456789", " -"})
    text.remove_prefix(std::min(text.find_first_not_of(before_name), text.size()));
  point_ =
      TestResult{enclosing_groups(groups_, indent), "", ok ? TestOutcome::kPassed : TestOutcome::kFailed};
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::string word = text[i] == '#' ? lower(strip(text.substr(i + 1, 8)).substr(0, 4)) : "";
    if (word == "skip" || word == "todo") point_->outcome = TestOutcome::kSkipped;
    if (word == "skip" || word == "todo" || word == "time") break;
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    point_->name += text[i];
  }
  if (indent == 0) ++points_;
  if (point_->name.empty()) point_->name = "test " + std::to_string(points_);
  indent_ = indent;
  in_message_ = false;
}

void TapLines::read_detail(std::string_view text, std::size_t indent) {
  if (in_message_ && point_ && indent > indent_ + 2) return extend_message(point_->message, text);
  in_message_ = false;
  if (text == "...") {
    in_details_ = false;
    end_point();
  }
  if (!point_) return;
  if (text.starts_with("error: ") || text.starts_with("message: ")) {
    const std::string_view value = strip(text.substr(text.find(' ')), " '\"");
    in_message_ = value.starts_with('|') || value.starts_with('>');
    if (!in_message_) point_->message = value;
  } else if (text.starts_with("exitCode: ") && is_script_file(point_->name)) {
    stream_.results.broken = true;
    point_.reset();
  } else if (text == "failureType: 'subtestsFailed'" ||
             (text == "type: 'suite'" && point_->outcome != TestOutcome::kFailed)) {
    point_.reset();
  } else if (text.starts_with("failureType: ")) {
    const bool of_hook = text.ends_with("'hookFailed'") || text.ends_with("'cancelledByParent'");
    point_->kind = of_hook ? FailureKind::kSetup : FailureKind::kError;
  } else if (point_->kind == FailureKind::kError &&
             (text == "code: 'ERR_ASSERTION'" || text == "name: 'AssertionError'")) {
    point_->kind = FailureKind::kAssertion;
  }
}

void TapLines::end_point() {
  if (point_) stream_.add(point_->suite, strip(point_->name), point_->outcome, point_->message, point_->kind);
  point_.reset();
}

void TapLines::end() {
  end_point();
  stream_.reported = true;
  if (!plan_ || *plan_ > points_) stream_.results.unfinished = true;
  // A plan or a version by itself may be all that a filter has let through.
  if (points_ > 0 ? plan_ || announced_ : plan_ == 0U) out_.take(stream_);
  stream_ = TestCollector();
  groups_.clear();
  plan_.reset();
  points_ = 0;
  announced_ = in_details_ = false;
}

void NodeSpecLines::end_message() {
  if (message_) ++next_;
  message_.reset();
}

void NodeSpecLines::read(std::string_view line) {
  const std::size_t indent = line.find_first_not_of(' ');
  if (indent > kMaxGroupIndent) return;
  const std::string_view text = line.substr(indent);
  TestList& listed = out_.results.tests;
  if (indent == 0) end_message();
  in_stack_ = message_ && (in_stack_ || text.starts_with("at "));
  if (in_stack_ && text.starts_with("at TestHook."))
    listed[next_].kind = std::max(listed[next_].kind, FailureKind::kSetup);
  if (message_ && !in_stack_ && message_->size() < kMaxRawMessage) {
    extend_message(*message_, text);
    TestResult& test = listed[next_];
    TestCollector one;
    one.add(test.suite, test.name, TestOutcome::kFailed, *message_,
            message_->starts_with("AssertionError") ? FailureKind::kAssertion : FailureKind::kError);
    test = std::move(one.results.tests.front());
    out_.results.bytes += text.size();
  }
  const bool repeated = std::exchange(repeats_, line.starts_with("test at "));
  if (static_cast<unsigned char>(text[0]) < 0x80) return;
  static const RE2 kTest(R"((✔|✖|﹣|⚠|▶) (.*) \([\d.]+ms\)( # .*)?)");
  std::string mark, name, directive;
  if (line.starts_with("ℹ tests ")) {
    next_ = listed.size();
    run_.reported = true;
    run_.results.partial = run_.results.tests.empty() && line != "ℹ tests 0";
    out_.take(run_);
  } else if (!RE2::FullMatch(re2_text(text), kTest, &mark, &name, &directive)) {
    if (text.starts_with("▶ ")) groups_[indent] = text.substr(text.find(' ') + 1, kMaxGroupName);
  } else if (mark == "✖" && is_script_file(name)) {
    if (!repeated) run_.results.broken = true;
  } else if (repeated) {
    while (next_ < listed.size() && listed[next_].outcome != TestOutcome::kFailed) ++next_;
    if (next_ < listed.size() && listed[next_].name == name && !out_.is_full()) message_.emplace();
    if (!message_ && directive.empty()) out_.results.unfinished = true;  // a group's own failure
  } else {
    const bool ends_group = groups_.contains(indent);
    const std::string suite = enclosing_groups(groups_, indent);
    const TestOutcome outcome = mark == "✔" ? TestOutcome::kPassed : TestOutcome::kFailed;
    if (!ends_group) run_.add(suite, name, directive.empty() ? outcome : TestOutcome::kSkipped);
  }
}

void CargoLines::read(std::string_view line) {
  const std::string_view text = strip(line);
  static const RE2 kBinary(R"(Running (?:unittests )?(\S+) \(.*/([^/]+)-\w+\))");
  static const RE2 kStart(R"(running \d+ tests?)");
  std::string file, crate;
  if (text.starts_with("Running ") && RE2::FullMatch(re2_text(text), kBinary, &file, &crate)) {
    suite_ = crate + " " + file;
  } else if (text.starts_with("Doc-tests ")) {
    suite_ = text;
  } else if (line.starts_with("running ") && RE2::FullMatch(re2_text(line), kStart)) {
    end();
    running_ = true;
  } else if (line.starts_with("error: could not compile")) {
    out_.results.broken = true;
  } else if (text.starts_with("process didn't exit successfully")) {
    out_.results.unfinished = true;
  }
  if (!running_) return;
  const std::size_t dots = line.rfind(" ... ");
  if (line.starts_with("test result: ")) {
    end_binary(line);
  } else if (line == "failures:" || line.starts_with("note: run with") || line == "stack backtrace:") {
    in_failures_ = in_failures_ || line == "failures:";
    message_ = nullptr;
  } else if (in_failures_ && line.starts_with("---- ") && line.ends_with(" stdout ----")) {
    if (failed_.size() < kMaxCargoFailures)
      message_ = &failed_[std::string(line.substr(5, std::min(line.size() - 17, kMaxRawMessage)))];
  } else if (message_ != nullptr) {
    extend_message(*message_, line);
    if (line.starts_with("thread '") && line.ends_with(':')) message_->clear();
  } else if (!in_failures_ && line.starts_with("test ") && dots != std::string_view::npos) {
    const std::string_view name = line.substr(5, std::min(dots, line.find(" - should panic")) - 5);
    const std::string_view word = line.substr(dots + 5);
    if (word == "FAILED" && failed_.size() < kMaxCargoFailures) failed_.try_emplace(std::string(name));
    if (word == "ok" || word.starts_with("ignored"))
      binary_.add("", name.substr(0, name.find(" (line ")),
                  word == "ok" ? TestOutcome::kPassed : TestOutcome::kSkipped);
  }
}

void CargoLines::end_binary(std::string_view summary) {
  static const RE2 kCounts(R"((\d+) passed; (\d+) failed; \d+ ignored; (\d+) measured)");
  std::size_t passed = 0, failed = 0, measured = 0;
  const bool counted = RE2::PartialMatch(re2_text(summary), kCounts, &passed, &failed, &measured);
  binary_.results.unfinished = !counted || failed != failed_.size();
  binary_.results.partial = !counted || passed + measured != binary_.results.count(TestOutcome::kPassed);
  for (const auto& [name, message] : failed_)
    binary_.add("", name.substr(0, name.find(" (line ")), TestOutcome::kFailed, message,
                strip(message).starts_with("assertion ") ? FailureKind::kAssertion : FailureKind::kUntold);
  binary_.reported = true;
  out_.take(binary_, suite_);
  failed_.clear();
  message_ = nullptr;
  running_ = in_failures_ = false;
}

void CargoLines::end() {
  if (running_ && !suite_.empty()) end_binary("");
}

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

bool GoLines::read_event(std::string_view line, bool verbose, std::string& shown) {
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

void read_python_summary(std::string_view line, TestCollector& out) {
  static const RE2 kPytest(R"((?:FAILED|ERROR) (\S+\.py)::(.+?)(?: - (.*))?)");
  static const RE2 kUnittest(R"((?:FAIL|ERROR): (\w+) \(([\w.]+)\))");
  static const RE2 kCount(R"(Ran (\d+) tests? in [\d.]+s)");
  std::string suite, name, message;
  if (line.starts_with("Ran ") && RE2::FullMatch(re2_text(line), kCount, &name)) {
    out.reported = true;
    out.results.partial = out.results.partial || name != "0";
  }
  if (!line.starts_with("FAIL") && !line.starts_with("ERROR")) return;
  if (RE2::FullMatch(re2_text(line), kUnittest, &name, &suite)) {
    if (suite.ends_with("." + name)) suite.resize(suite.size() - name.size() - 1);
  } else if (!RE2::FullMatch(re2_text(line), kPytest, &suite, &name, &message)) {
    return;
  }
  out.results.partial = true;
  if (suite.starts_with("unittest.loader.")) {
    out.results.broken = true;
  } else {
    out.add(suite, name, TestOutcome::kFailed, message,
            line.starts_with("ERROR") ? FailureKind::kError : FailureKind::kUntold);
  }
}

}  // namespace ez::agents::checks
