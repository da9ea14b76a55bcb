// What ez says about the work of a task or a run (docs/workflows/verdict.md). The server derives and words it
// (derive.h); clients only lay it out. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/value.h"

namespace ez::verdict {

enum class Outcome {
  kPending,
  kChecked,
  kPartlyChecked,
  kNotChecked,
  kNeedsReview,
  kFailed,
  kBlocked,
  kAnswered,
  kUnchanged
};
enum class StepKind { kCheck, kRequirements, kRedBefore, kFormat, kLint, kHooks, kTypes, kBuild, kReview };
enum class StepResult { kFailed, kNotTried, kPassed };  // the worst first
enum class Severity { kReview, kWarning, kNote };       // the worst first
// Who wrote the deciding tests, the least independent first.
enum class Origin { kAuthor, kAgent, kRepository };

struct TestCounts {
  std::int64_t passed = 0;
  std::int64_t failed = 0;
  std::int64_t skipped = 0;
};

// Of a reviewer's named examples, on the last state of the work.
struct ExampleCounts {
  std::int64_t held = 0;
  std::int64_t failed = 0;
  std::int64_t withdrawn = 0;  // failed ones that the reviewer has taken back

  static void fields(auto& io, auto& it) {
    io("held", it.held, true);
    io("failed", it.failed, true);
    io("withdrawn", it.withdrawn, true);
  }
};

struct Step {
  StepKind kind = StepKind::kCheck;
  StepResult result = StepResult::kNotTried;
  std::string text = "";
  std::string command = "";
  std::string reason = "";  // why it was not tried, or why its pass does not make the work checked
  std::string commit = "";  // on which it last ran
  std::optional<TestCounts> tests = {};
  std::vector<std::string> tasks = {};
  ExampleCounts examples = {};  // of a review
};

struct Location {
  std::string file;
  std::int64_t line = 0;  // from 1; 0: the whole file
  std::int64_t end_line = 0;

  static void fields(auto& io, auto& it) {
    io("file", it.file);
    io("line", it.line);
    io("end_line", it.end_line);
  }
};

struct ProbeRun {
  std::int64_t status = 0;  // its exit status
  std::string output = "";
};

// A reviewer's script, which ez ran without and with the change. Its texts may be cut.
struct Probe {
  std::string script;
  std::string artifact = "";  // that has the whole script
  ProbeRun before = {};
  ProbeRun after = {};
  std::string dispute = "";  // why the author thinks that it is wrong
  std::string sha256 = "";   // of the whole script; only in evidence
};

struct Finding {
  std::string kind;
  Severity severity = Severity::kNote;
  std::string task = "";
  std::string text = "";
  std::vector<Location> locations = {};
  std::vector<std::string> tests = {};
  std::string command = "";  // that reproduces it
  std::optional<Probe> probe = {};
  std::string label = "";    // "deleted test"
  std::string subject = "";  // one short line: the test or the place
  // These are in no verdict's JSON.
  std::string lines = "";  // at its first location: changed ones behind - or +, or an excerpt of the file
  std::int64_t first_line = 0;      // of such an excerpt
  std::vector<Finding> parts = {};  // one for each test that it is about
  // In JSON again. Of a finding of `ez review` that can be fixed or dismissed; it is the same in the next
  // review.
  std::string key = "";

  // The first of each; empty where there is none.
  [[nodiscard]] Location place() const { return locations.empty() ? Location() : locations.front(); }
  [[nodiscard]] std::string test() const { return tests.empty() ? "" : tests.front(); }
};

// All texts may quote commands and names of tests, which are untrusted.
struct Verdict {
  Outcome outcome = Outcome::kPending;
  std::string summary = "";
  std::optional<Origin> origin = {};
  std::vector<Step> steps = {};
  std::vector<Finding> findings = {};
  std::int64_t left_out = 0;  // steps and findings beyond the limits; the least severe go

  // "Checked: `make test` passes"
  [[nodiscard]] std::string headline() const;
  // Each step and each finding, as "label: text".
  [[nodiscard]] std::vector<std::string> lines() const;
};

[[nodiscard]] std::string_view to_text(Outcome outcome);
// "Partly checked"
[[nodiscard]] std::string_view title_of(Outcome outcome);
[[nodiscard]] std::optional<Origin> origin_named(std::string_view name);

[[nodiscard]] std::string_view to_text(StepKind kind);
[[nodiscard]] std::string_view to_text(StepResult result);
[[nodiscard]] std::string_view to_text(Severity severity);
// What a newer version names differently reads as a check, and as not tried.
[[nodiscard]] StepKind step_kind_named(std::string_view name);
[[nodiscard]] StepResult step_result_named(std::string_view name);
// Of a verdict, or of evidence.
[[nodiscard]] Finding read_finding(const Value& value);

[[nodiscard]] Value to_value(const Verdict& verdict);
// The member `verdict` of a view or a proof. What a newer server names differently reads as not checked.
[[nodiscard]] std::optional<Verdict> verdict_in(const Value& view);

}  // namespace ez::verdict
