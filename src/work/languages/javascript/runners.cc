// Jest, Vitest, Bun, AVA and node:test. The reader of TAP knows the details of node:test, and serves any
// runner.
#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/javascript/parts.h"

namespace ez::languages::javascript {
namespace {

constexpr std::size_t kMaxGroupIndent = 100;
constexpr std::size_t kMaxGroupName = 200;
// node:test lists a file as a test when it does not load, or has no tests of that module.
constexpr const char* kScriptFile = R"(\S+\.[cm]?[jt]s)";

// TAP 12 to 14 with subtests. Lines without a plan or a version are no report.
class TapLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;
  void end(std::string& /*shown*/) override { end_stream(); }

 private:
  void end_stream();
  void read_point(std::string_view text, std::size_t indent);
  void read_detail(std::string_view text, std::size_t indent);
  void end_point();

  TestCollector stream_;
  std::map<std::size_t, std::string> groups_;  // by indent
  std::optional<TestResult> point_;
  std::optional<std::size_t> plan_;
  std::size_t points_ = 0;  // at the top
  std::size_t indent_ = 0;  // of the last point
  bool announced_ = false;
  bool in_details_ = false;
  bool in_message_ = false;
};

// The `spec` reporter of node:test, which is its default since Node.js 23.
class NodeSpecLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;

 private:
  void end_message();

  TestCollector run_;
  std::map<std::size_t, std::string> groups_;  // by indent
  // Of out_'s tests: failures are told again at the end, in order, with their messages.
  std::size_t next_ = 0;
  bool repeats_ = false;
  bool in_stack_ = false;
  std::optional<std::string> message_;  // of that test, while it is read
};

// Leaves the groups that a line with this indent is not in, and names the others.
std::string enclosing_groups(std::map<std::size_t, std::string>& groups, std::size_t indent) {
  groups.erase(groups.lower_bound(indent), groups.end());
  std::string path;
  for (const auto& group : groups) path.append(path.empty() ? "" : " > ").append(group.second);
  return path;
}

bool is_script_file(std::string_view name) {
  static const RE2 kFile(kScriptFile);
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
    end_stream();
    announced_ = true;
  } else if (line.starts_with("1..") && RE2::FullMatch(re2_text(line), kPlan, &planned)) {
    if (plan_) end_stream();
    plan_ = planned;
    if (points_ > 0) end_stream();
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

void TapLines::end_stream() {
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

// `bun test` prints a file's name, then each result after its error. Its summary repeats some results.
class BunLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;
  void end(std::string& /*shown*/) override {
    out_.results.unfinished = out_.results.unfinished || is_running_;
  }

 private:
  bool is_running_ = false;
  std::size_t passed_ = 0;
  std::string file_;  // empty in the summary
  std::string message_;
};

void BunLines::read(std::string_view line) {
  is_running_ = is_running_ || line.starts_with("bun test v");
  if (!is_running_) return;
  static const RE2 kFile(R"((?:::group::)?(.+\.[cm]?[jt]sx?):)");
  static const RE2 kResult(R"(\((pass|fail|skip|todo)\) (.*?)(?: \[[\d.]+m?s\])?)");
  static const RE2 kSummary(R"(\d+ tests? (?:skipped|todo|failed):)");
  static const RE2 kPassed(R"( *(\d+) pass)");
  static const RE2 kError(R"(^(?:error|\w*Error|Expected|Received)\b|^[-+] )");
  const auto text = re2_text(line);
  std::string outcome, name;
  if (std::size_t count = 0; RE2::FullMatch(text, kPassed, &count)) {
    if (count != std::exchange(passed_, 0)) out_.results.partial = true;
    out_.reported = true;
    is_running_ = false;
  } else if (!file_.empty() && RE2::FullMatch(text, kResult, &outcome, &name)) {
    if (outcome == "pass") ++passed_;
    if (outcome == "fail") {
      out_.add(file_, name, TestOutcome::kFailed, message_,
               message_.starts_with("error: expect(") ? FailureKind::kAssertion : FailureKind::kError);
    } else {
      out_.add(file_, name, outcome == "pass" ? TestOutcome::kPassed : TestOutcome::kSkipped);
    }
    message_.clear();
  } else if (RE2::FullMatch(text, kSummary) || RE2::FullMatch(text, kFile, &name)) {
    file_ = name;
    message_.clear();
  } else if (line.starts_with("# Unhandled error")) {
    out_.results.broken = true;
  } else if (RE2::PartialMatch(text, kError)) {
    extend_message(message_, line);
  }
}

// AVA puts a file's name before a title only if several files run, so its lists cannot show that a test is
// gone. They are taken from runs that fail, to tell new failures from old ones.
class AvaLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;

 private:
  TestCollector run_;
  std::set<std::string, std::less<>> failed_;  // each title, and perhaps a message
  bool follows_empty_line_ = false;
};

void AvaLines::read(std::string_view line) {
  static const RE2 kResult(R"(  (✔|✖|✘ \[fail\]:) (.+?)(?: \((?:[\d.]+[hms]+ ?)+\))?)"),
      kSummary(R"(  (\d+) tests? (failed|passed))");
  const bool may_be_title = std::exchange(follows_empty_line_, line.empty());
  if (!line.starts_with("  ") || line.size() == 2 || run_.is_full()) return;
  const std::string title(line.substr(2));
  std::string mark, text;
  if (std::size_t count = 0; RE2::FullMatch(re2_text(line), kSummary, &count, &mark)) {
    run_.reported = run_.results.partial = true;
    if (mark == "failed" && count == run_.failures) out_.take(run_);
    run_ = TestCollector();
    failed_.clear();
  } else if (RE2::FullMatch(re2_text(line), kResult, &mark, &text)) {
    if (mark == "✔") return run_.add("", text, TestOutcome::kPassed);
    run_.results.bytes += sizeof(TestResult) + text.size();
    failed_.insert(text + " ");
  } else if (const auto found = failed_.lower_bound(title + " ");
             may_be_title && found != failed_.end() && found->starts_with(title + " ")) {
    run_.add("", title, TestOutcome::kFailed, strip(std::string_view(*found).substr(title.size())));
    failed_.erase(found);
  }
}

}  // namespace

void add_runners(Ecosystem& out) {
  out.measured_files = "*.js *.jsx *.cjs *.mjs *.ts *.tsx *.cts *.mts";
  out.starts_programs = "child_process|execa|worker_threads|@playwright/test";
  out.hook = {.variable = "NODE_OPTIONS",
              .value = "--require=/ez/hooks/node.cjs",
              .wanted_by = R"(jest|vitest|mocha|playwright|react-scripts|\s--test\b)",
              .prevented_by = "NODE_OPTIONS|node-options|-permission"};
  out.result_lines = {make_lines<TapLines>, make_lines<NodeSpecLines>, make_lines<BunLines>,
                      make_lines<AvaLines>};
  out.shared_state =
      R"((?:\b(?:global|globalThis|process\.env|prototype)|\brequire\(.*\))\.\w+ *=[^=]|require\.cache)";
  out.runs_no_tests =
      R"(passWithNoTests|jest[^;&\n]*\|\| *(?:true|:)|--(?:onlyChanged|changed|lastCommit|findRelatedTests))";
  out.found_no_tests = "^[^ ]+ tests 0$|^ +0 passing";
  out.build_failures =
      R"(\berror TS\d+|Cannot find module|does not provide an export|Failed to (?:load url|resolve import))";
  out.test_is_file = kScriptFile;
}

}  // namespace ez::languages::javascript
