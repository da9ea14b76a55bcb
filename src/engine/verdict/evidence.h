// What workers report about the work and its checks (docs/formats/proof.md). It is stored as JSON, and
// decoded here alone.
#pragma once

#include "verdict/verdict.h"

namespace ez::verdict {

struct Counts {
  std::int64_t passed = 0;
  std::int64_t failed = 0;
  std::int64_t skipped = 0;
  bool partial = false;  // tests have run that are not counted

  static void fields(auto& io, auto& it) {
    io("passed", it.passed, true);
    io("failed", it.failed, true);
    io("skipped", it.skipped, true);
    io("partial", it.partial, true);
  }
};

// One of the project's test steps, where it has several.
struct SuiteRecord {
  std::string name{};
  std::string command{};
  bool passed = false;
  bool failed_before = false;  // so its failure says nothing of the change
  std::optional<Counts> tests{};
  std::int64_t old_failures = 0;

  static void fields(auto& io, auto& it) {
    io("name", it.name);
    io("command", it.command);
    io("passed", it.passed, true);
    io("failed_before", it.failed_before);
    io("tests", it.tests);
    io("old_failures", it.old_failures);
  }
};

// The steps and tests ran on a tree that also has the work of other jobs.
struct JointRecord {
  std::string commit{};
  std::vector<std::string> jobs{};
  std::int64_t affected = 0;  // tests that passed on the job's own tree

  static void fields(auto& io, auto& it) {
    io("commit", it.commit);
    io("jobs", it.jobs);
    io("affected", it.affected, true);
  }
};

struct CheckCounts : Counts {
  std::vector<SuiteRecord> suites{};  // the worst first
  std::optional<JointRecord> joint{};

  static void fields(auto& io, auto& it) {
    Counts::fields(io, it);
    io("suites", it.suites);
    io("joint", it.joint);
  }
};

// What a check said of one commit: at a merge, on the final tree, or in a review.
struct CheckRecord {
  std::string commit{};
  std::optional<bool> passed{};  // nullopt: it did not run
  std::optional<bool> clean{};   // nullopt: an older worker
  bool failed_before = false;
  std::optional<std::string> error{};
  std::string superseded_by{};
  std::string waived_by{};
  std::optional<CheckCounts> tests{};
  std::int64_t old_failures = 0;
  std::vector<std::string> old_failure_names{};
  std::vector<std::string> lost_tests{};
  std::optional<bool> tests_compared{};

  static void fields(auto& io, auto& it) {
    io("commit", it.commit);
    io("passed", it.passed);
    io("clean", it.clean);
    io("failed_before", it.failed_before);
    io("error", it.error);
    io("superseded_by", it.superseded_by);
    io("waived_by", it.waived_by);
    io("tests", it.tests);
    io("old_failures", it.old_failures, it.tests.has_value());
    io("old_failure_names", it.old_failure_names);
    io("lost_tests", it.lost_tests);
    io("tests_compared", it.tests_compared);
  }
};

struct StepRecord {
  StepKind kind{};
  std::string name{};
  std::string command{};
  StepResult result = StepResult::kNotTried;
  bool decides = false;
  std::string reason{};
  bool red_before = false;
  std::string rewrites{};

  static void fields(auto& io, auto& it) {
    io("kind", it.kind, true);
    io("name", it.name);
    io("command", it.command);
    io("result", it.result, true);
    io("decides", it.decides, true);
    io("reason", it.reason);
    io("red_before", it.red_before);
    io("rewrites", it.rewrites);
  }
};

// A command of the project's CI that cannot run here.
struct SkippedCommand {
  std::string command{};
  std::string reason{};
  bool decides = false;  // it runs tests, in a job whose other tests do run

  static void fields(auto& io, auto& it) {
    io("command", it.command);
    io("reason", it.reason);
    io("decides", it.decides);
  }
};

struct StepsEvidence {
  std::vector<StepRecord> ran{};
  std::vector<std::string> uncovered{};
  std::vector<SkippedCommand> not_run{};
  std::vector<Location> silenced{};

  static void fields(auto& io, auto& it) {
    io("ran", it.ran, true);
    io("uncovered", it.uncovered, true);
    io("not_run", it.not_run, true);
    io("silenced", it.silenced);
  }
};

// One run of the check.
struct RunRecord {
  std::string tree{};
  bool passed = false;
  std::int64_t exit_code = 0;
  std::int64_t duration_ms = 0;
  std::string output_sha256{};
  std::string environment{};
  std::int64_t excused = 0;
  std::int64_t selected = 0;
  bool cached = false;

  static void fields(auto& io, auto& it) {
    io("tree", it.tree);
    io("passed", it.passed, true);
    io("exit_code", it.exit_code, true);
    io("duration_ms", it.duration_ms, true);
    io("output_sha256", it.output_sha256, true);
    io.or_null("environment", it.environment);
    io("excused", it.excused);
    io("selected", it.selected);
    io("cached", it.cached);
  }
};

// What an attempt has settled for the later runs of its check.
struct TestTerms {
  bool ran = false;
  std::string old_failures{};  // digests of tests, like the next
  std::string flaky{};
  bool may_change = false;
  std::vector<std::int64_t> left_out{};  // suites that cannot run, by their places

  static void fields(auto& io, auto& it) {
    io("ran", it.ran, true);
    io("old_failures", it.old_failures);
    io("flaky", it.flaky);
    io("may_change", it.may_change);
    io("left_out", it.left_out);
  }
};

struct TestsEvidence : Counts {
  std::vector<std::string> flaky{};
  std::vector<std::string> old_failures{};
  std::int64_t old_failure_count = 0;
  std::vector<std::string> setup_failures{};
  std::int64_t setup_failure_count = 0;
  std::vector<std::string> changed_failures{};
  std::vector<std::string> vanished{};
  std::vector<std::string> newly_skipped{};
  std::vector<std::string> red_before{};
  std::vector<std::string> lost_tests{};
  TestTerms terms{};

  static void fields(auto& io, auto& it) {
    Counts::fields(io, it);
    io("flaky", it.flaky, true);
    io("old_failures", it.old_failures, true);
    io("old_failure_count", it.old_failure_count, true);
    io("setup_failures", it.setup_failures, true);
    io("setup_failure_count", it.setup_failure_count, true);
    io("changed_failures", it.changed_failures, true);
    io("vanished", it.vanished, true);
    io("newly_skipped", it.newly_skipped, true);
    io("red_before", it.red_before, true);
    io("lost_tests", it.lost_tests);
    io("terms", it.terms, true);
  }
};

struct HunksEvidence {
  std::int64_t total = 0;
  std::int64_t tested = 0;
  std::int64_t untested = 0;
  std::int64_t unknown = 0;
  std::int64_t untried = 0;
  std::vector<std::string> gaps{};
  std::vector<Location> locations{};
  std::int64_t runs = 0;
  std::int64_t check_ms = 0;
  std::int64_t budget_ms = 0;
  std::int64_t duration_ms = 0;

  static void fields(auto& io, auto& it) {
    io("total", it.total, true);
    io("tested", it.tested, true);
    io("untested", it.untested, true);
    io("unknown", it.unknown, true);
    io("untried", it.untried, true);
    io("gaps", it.gaps, true);
    io("locations", it.locations, true);
    io("runs", it.runs, true);
    io("check_ms", it.check_ms, true);
    io("budget_ms", it.budget_ms, true);
    io("duration_ms", it.duration_ms, true);
  }
};

struct CoverageEvidence {
  std::int64_t changed_lines = 0;
  std::int64_t covered_lines = 0;
  std::vector<std::string> gaps{};

  static void fields(auto& io, auto& it) {
    io("changed_lines", it.changed_lines, true);
    io("covered_lines", it.covered_lines, true);
    io("gaps", it.gaps, true);
  }
};

struct MutantsEvidence {
  std::int64_t killed = 0;
  std::int64_t survived = 0;
  std::vector<std::string> gaps{};

  static void fields(auto& io, auto& it) {
    io("killed", it.killed, true);
    io("survived", it.survived, true);
    io("gaps", it.gaps, true);
  }
};

struct ProbeCounts {
  std::int64_t tried = 0;
  std::int64_t handed_in = 0;
  std::int64_t reproduced = 0;
  std::int64_t fixed = 0;

  static void fields(auto& io, auto& it) {
    io("tried", it.tried, true);
    io("handed_in", it.handed_in, true);
    io("reproduced", it.reproduced, true);
    io("fixed", it.fixed, true);
  }
};

// What has become of the claims. All but `told`, which reached the author, add up to those handed in.
struct ClaimCounts {
  std::int64_t fixed = 0;
  std::int64_t open = 0;
  std::int64_t withdrawn = 0;
  std::int64_t refused = 0;
  std::int64_t unconfirmed = 0;
  std::int64_t told = 0;

  static void fields(auto& io, auto& it) {
    io("fixed", it.fixed, true);
    io("open", it.open, true);
    io("withdrawn", it.withdrawn, true);
    io("refused", it.refused, true);
    io("unconfirmed", it.unconfirmed, true);
    io("told", it.told, true);
  }
};

struct ReviewEvidence {
  std::string state{};  // reviewed, partly or not_reviewed
  std::string reason{};
  std::string agent_type{};
  std::int64_t cost_microusd = 0;
  std::optional<ProbeCounts> probes{};  // nullopt: no reviewer has answered
  std::int64_t rounds = 0;
  std::string summary{};
  std::vector<std::string> unread{};
  std::int64_t unread_count = 0;
  std::vector<Finding> findings{};
  bool cut_short = false;  // a reviewer was asked, and a limit or a failure kept it from judging all
  ExampleCounts examples{};
  ClaimCounts claims{};
  std::string record{};  // the hash of the artifact that a follow-up goes on from

  static void fields(auto& io, auto& it) {
    const bool whole = it.probes.has_value();
    io("state", it.state);
    io("reason", it.reason);
    io("agent_type", it.agent_type);
    io("cost_microusd", it.cost_microusd);
    io("probes", it.probes);
    io("rounds", it.rounds, whole);
    io("summary", it.summary, whole);
    io("unread", it.unread, whole);
    io("unread_count", it.unread_count, whole);
    io("findings", it.findings, whole);
    io("cut_short", it.cut_short);
    io("examples", it.examples, whole);
    io("claims", it.claims, whole);
    io("record", it.record);
  }
};

struct Evidence {
  std::string author{};
  std::string commit{};
  std::string checks_as_of{};
  bool is_protected = false;
  std::vector<RunRecord> runs{};
  std::optional<CheckRecord> check{};  // of a review
  std::optional<StepsEvidence> steps{};
  std::optional<TestsEvidence> tests{};
  std::vector<std::string> new_tests{};
  std::vector<std::string> tests_not_run{};  // new ones that no runner has listed
  std::vector<std::string> tests_without_assertion{};
  std::optional<std::vector<std::string>> protected_changes{};
  bool red_before = false;
  bool flaky = false;
  std::string red_by{};
  std::string red_before_skipped{};
  std::vector<Finding> flags{};
  std::vector<Finding> facts{};           // of a review; they stop nothing
  std::vector<std::string> flag_texts{};  // all that earlier releases recorded of them
  std::optional<CoverageEvidence> coverage{};
  std::optional<HunksEvidence> hunks{};
  std::optional<MutantsEvidence> mutants{};
  std::optional<ReviewEvidence> review{};
  bool needs_no_review = false;
  Value reviews{};  // of reviewers who approve or object
  std::int64_t review_rounds = 0;
  Value acceptance{};

  static void fields(auto& io, auto& it) {
    const bool judged = !it.checks_as_of.empty();
    io.or_null("author", it.author, judged);
    io("commit", it.commit);
    io("checks_as_of", it.checks_as_of);
    io("protected", it.is_protected, judged);
    io("runs", it.runs, judged);
    io("check", it.check);
    io("steps", it.steps);
    io("tests", it.tests);
    io("new_tests", it.new_tests, judged);
    io("tests_not_run", it.tests_not_run);
    io("tests_without_assertion", it.tests_without_assertion);
    io("protected_changes", it.protected_changes);
    io("red_before", it.red_before, judged);
    io("flaky", it.flaky, judged);
    io("red_by", it.red_by);
    io("red_before_skipped", it.red_before_skipped);
    io("findings", it.flags, true);
    io("facts", it.facts);
    io("doubts", it.flag_texts, judged);
    io("coverage", it.coverage);
    io("hunks", it.hunks);
    io("mutants", it.mutants);
    io("review", it.review);
    io("needs_no_review", it.needs_no_review);
    io("reviews", it.reviews);
    io("review_rounds", it.review_rounds);
    io("acceptance", it.acceptance);
  }
};

[[nodiscard]] Evidence read_evidence(const Value& value);
[[nodiscard]] CheckRecord read_check(const Value& value);
[[nodiscard]] std::optional<StepsEvidence> read_steps(const Value& value);
[[nodiscard]] TestTerms read_terms(const Value& value);

[[nodiscard]] Value evidence_value(const Evidence& evidence);
[[nodiscard]] Value evidence_value(const CheckRecord& check);
[[nodiscard]] Value evidence_value(const CheckCounts& counts);
[[nodiscard]] Value evidence_value(const StepsEvidence& steps);
[[nodiscard]] Value evidence_value(const ReviewEvidence& review);
// With all its locations and tests if there are at most so many, and otherwise with the first.
inline constexpr std::size_t kMaxFindingPlaces = 5;
[[nodiscard]] Value evidence_value(const Finding& finding);

}  // namespace ez::verdict
