// `cargo test`, and the output of Rust's test harness.
#include <algorithm>
#include <map>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/rust/parts.h"
#include "languages/text.h"

namespace ez::languages::rust {
namespace {

constexpr std::size_t kMaxCargoFailures = 2'000;

class CargoLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;
  void end(std::string& /*shown*/) override { end_unfinished(); }

 private:
  void end_unfinished();
  void end_binary(std::string_view summary);

  TestCollector binary_;
  std::string suite_;
  std::map<std::string, std::string> failed_;  // with their messages
  std::string* message_ = nullptr;
  bool running_ = false;
  bool in_failures_ = false;
};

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
    end_unfinished();
    running_ = true;
  } else if (line.starts_with("error: could not compile")) {
    out_.results.broken = true;
  } else if (text.starts_with("process didn't exit successfully")) {
    out_.results.unfinished = true;
  }
  if (out_.results.tests.empty() && line.starts_with("test result: ")) {
    output_.built = true;
    output_.filtered = output_.filtered || !contains(line, "; 0 filtered out");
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

void CargoLines::end_unfinished() {
  if (running_ && !suite_.empty()) end_binary("");
}

std::string cargo_filters(const TestList& only) {
  static const RE2 kPath(R"(\w[\w:]*)");
  std::string names;
  for (const TestResult& test : only) {
    if (!RE2::FullMatch(test.name, kPath) || names.size() > kMaxSelectionBytes) return "";
    names += " " + test.name;
  }
  return names.empty() ? "" : " --" + names;
}

std::optional<RunnerOptions> cargo_options(const RunnerCommand& command) {
  if (!command.starts("cargo", "test")) return std::nullopt;
  RunnerOptions out{.after_word = 1};
  if (command.goes_on) out.statuses_of_failures = "101";
  if (command.goes_on && !contains(command.line, "--no-fail-fast")) out.options = " --no-fail-fast";
  if (std::ranges::count(command.words, "--") == 0 && !contains(command.line, "$"))
    out.at_end = cargo_filters(command.only);
  return out;
}

}  // namespace

void add_runners(Ecosystem& out) {
  out.runner_options = cargo_options;
  out.shared_state = R"(\bset_var\()";
  out.result_lines = {make_lines<CargoLines>};
  out.report_folders = "target|nextest(?:/[^/]+)?";
  out.build_failures = "could not compile";
}

}  // namespace ez::languages::rust
