// A goal: requirements, and the steps that lead to them (docs/workflows/goals.md). Plain data with queries;
// edits.h changes the plan, course.h takes results and decides what comes next.
//
// Steps and requirements are only appended, so their indexes never change. Step N is task N of the run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "orchestration/goal/explored.h"

namespace ez::orchestration::goals {

inline constexpr std::size_t kMaxRequirements = 1'000;
inline constexpr std::size_t kMaxMilestones = 100;
inline constexpr std::size_t kMaxPlanSteps = 5'000;  // tasks and checks, those that were dropped included
inline constexpr std::size_t kMaxPlanBytes = 4 * 1024 * 1024;  // of all texts in edits
inline constexpr std::size_t kMaxCheckBytes = 12 * 1024;
inline constexpr std::size_t kMaxAllCheckBytes = 2 * 1024 * 1024;
inline constexpr std::int64_t kMaxCandidates = 3;
inline constexpr std::size_t kMaxWishBytes = 64 * 1024;
inline constexpr std::size_t kMaxWishes = 50;
inline constexpr std::int64_t kMaxRounds = 100;
inline constexpr std::int64_t kMaxStalledRounds = 3;
inline constexpr std::int64_t kMaxQuestions = 5;  // about one wish
inline constexpr std::string_view kRequirementsPath = ".ez/requirements.md";
inline constexpr std::string_view kDesignPath = "DESIGN.md";
inline constexpr std::string_view kFindingRemark = "finding";
inline constexpr std::string_view kSuiteId = "suite";

using Index = std::uint32_t;
inline constexpr Index kNone = UINT32_MAX;

// The numbers of these are stored.
enum class Standing : std::uint8_t { kOpen, kHolds, kBroken, kUncheckable, kWaived, kDropped };
enum class Role : std::uint8_t {
  kPlan,
  kApprove,
  kCheck,
  kWork,
  kVerify,
  kRecord,
  kSync,
  kTests,
  kDispute,
  kExplore
};
enum class Outcome : std::uint8_t { kOpen, kDone, kFailed, kDropped };
enum class WishState : std::uint8_t { kPending, kProposed, kAccepted, kRejected, kFailed };
enum class Ruling : std::uint8_t {
  kOpen,
  kProposed,
  kUpheld,
  kCorrected,
  kRejected,
  kUndecided,
  kSuperseded
};
// What a judge's example has shown of a requirement (judging.h).
enum class Example : std::uint8_t { kMissing, kPasses, kFails, kImpossible };
// Why no more work is planned.
enum class Stop : std::uint8_t {
  kNot,
  kBudget,
  kDeadline,
  kStalled,
  kRounds,
  kSetAside,
  kUnplanned,
  kRejected,
  kInterrupted
};

struct Requirement {
  std::string id;
  std::string text;
  std::string how;  // the interfaces through which a check can tell
  Index milestone = kNone;
  Standing state = Standing::kOpen;
  std::string note;          // why it has that state
  std::string check;         // a script
  std::string test;          // the file of the project's tests that `check` runs; empty: none
  std::string writer;        // the agent that wrote `check`; empty: a person
  bool accepted = false;     // the check was seen to fail
  bool guard = false;        // it may hold before any work
  bool gradual = false;      // it may come to hold through the tasks before its own
  bool is_optional = false;  // it counts only once it has held
  bool set_aside = false;
  bool has_held = false;
  bool awaits_verdict = false;  // its task is done, but no merge has run the check
  bool awaits_repair = false;   // it is broken, and the planner is not asked yet (repairs.h)
  bool passed_alone = false;    // its check has, with a product and files of its own
  bool test_pending = false;    // its tests are not on the branch yet
  bool of_job = false;          // its author writes its tests, and it has no check step (jobs.h)
  Example example = Example::kMissing;
  std::int64_t test_count = 0;  // that a runner has listed for their writer
  std::int64_t repairs = 0;
  std::int64_t outdated_steps = 0;  // so many steps had been added before a merge last told of it
  std::int64_t older_steps = 0;     // likewise, before its check was last corrected
  Index check_step = kNone;
  std::int64_t renewals = 0;  // checks after the first
  std::int64_t rewrites = 0;  // those of them that replaced an accepted one
  std::string base;           // the commit at which it was added
  Value probe;                // how the check was seen to fail
  Value verdict;              // {commit, passed, task, …} of the last run of the check; null: none
  Value source;               // {file, line, text} of its box in a specification; null: none
};

struct Milestone {
  std::string id;
  std::string title;
  bool checked = false;  // it was reached, and all checks were run for that
};

struct Step {
  Role role = Role::kWork;
  Outcome outcome = Outcome::kOpen;
  std::string id;
  std::string title;
  std::string prompt;  // of a check: what its writer is told besides. Of an approval: its message
  std::string run;     // of a check: its text, if it is one of scenarios
  std::string verify;  // of a check: its text, once it has been corrected
  std::string agent;   // "type" or "type/model"; empty: no agent is asked
  std::string size;
  Index milestone = kNone;
  Index dispute = kNone;  // the step for whose decision it waits
  Index origin = kNone;   // the step whose conversation it continues
  std::vector<Index> dependencies;
  std::vector<Index> replaced_by;
  std::vector<Index> requirements;
  std::vector<Index> checks;  // of work: the check step of each requirement. Those without one come last
  std::string design;         // what it adds to the file at kDesignPath
  bool skeleton = false;
  bool review = false;
  bool repairs = false;   // of work: it repairs what the merge of its dependency broke
  bool alone = false;     // of a verification: no checks share a product
  bool beside = false;    // of work: it began before its tests. Of a writer: it may change only its own files
  bool drafting = false;  // of such work: it does not wait for its checks yet (waves.h)
  bool is_job = false;    // of work (jobs.h)
  bool runs_suite = false;     // of a job: its own check is the whole suite
  bool judges = false;         // of an exploration (judging.h)
  bool looks = false;          // of a judge: it also looks at the pages
  bool is_with_judge = false;  // of a job that is done
  std::string examples;        // of a job: the path of the judge's file that it has to pass
  std::int64_t candidates = 0;
  std::int64_t budget_microusd = 0;
  std::int64_t questions = 0;
  std::string commit;  // on which checks run; empty: the start of the run
  std::string left;    // of work: the commit of its last failed attempt
  std::string note;    // why it failed or was dropped
  Value files;         // of the step that writes a starter, until it is done: {path, text, mode} each
  Value relayed;       // of a check: the verdict of the test writer that it waits for
};

// What a person asks for. The description of the goal is a wish without text.
struct Wish {
  std::string text;
  std::string by;
  bool agreed = false;  // its plan needs no approval
  bool first = false;   // the run was started for it
  WishState state = WishState::kPending;
  std::string note;  // what the planner has to know of an earlier try
  std::int64_t asked = 0;
  std::int64_t failures = 0;
  Index step = kNone;  // that plans it, or waits for its approval
  Value edits;         // while it is proposed
  std::string summary;
  std::vector<std::string> lines;  // what its plan changes
};

// An objection to a check (disputes.h).
struct Dispute {
  Index requirement = kNone;
  Index check_step = kNone;  // that the requirement had
  Index by = kNone;          // the task; kNone: the planner
  Index step = kNone;        // of the arbiter, and then of the person
  Ruling state = Ruling::kOpen;
  std::string reason;
  std::string work;  // the commit with the task's unfinished work
  std::string base;  // where that began
  std::string arbiter;
  std::string quote;  // of the person's words
  std::string ruling;
  std::string person;  // who decided
  std::string comment;
  std::string diff;
  std::vector<std::string> paths;  // of the corrected files
  Value correction;                // while it is proposed
  std::int64_t decided_ms = 0;
};

// Why the planner is woken.
struct Reason {
  std::string kind;  // wish, task_failed, check_refused, finding, broken, milestone
  std::string task;
  std::string text;
};

struct Change {
  std::int64_t at_ms = 0;
  std::string by;  // a person, or the planner's task
  std::string why;
  std::string summary;
  std::vector<std::string> lines;
};

// A run whose steps this goal has taken over, with their ids and indexes.
struct EarlierRun {
  std::string id;
  std::string traceparent;  // by which a worker finds its sessions
};

// A branch on which people commit while the goal runs (sync.h).
struct Source {
  std::string kind;             // "branch": the run's; "earlier": of a run that it continues; "base"
  std::string name;             // of a base that nobody has looked up yet: "HEAD"
  std::int64_t created_ms = 0;  // of the earlier run
  std::string merged;           // its commit that was merged last
  std::string refused;          // its commit whose merge failed last
  std::int64_t failures = 0;    // of merges in a row
  std::string problem;          // why the goal may lack commits of it
};

struct Sync {
  std::vector<Source> sources;
  Index first = kNone;          // the step at the start, for which all work waits
  std::int64_t milestones = 0;  // that were reached when the last step began
  std::int64_t progress = 0;    // a count that grows with each ended plan and task, at that time
  std::int64_t steps = 0;       // since that count has changed
  bool idle = false;            // nothing else ran when the last step began
  bool due = false;             // a source is known to have new commits
};

// What all agents of a product agree on. Once it is merged, the file at kDesignPath counts.
struct Design {
  std::string stack;            // one line; empty: the goal has no design
  std::string text;             // Markdown, as it was last given
  std::string unassigned;       // text for the file that no step has taken yet (design.h)
  std::string environment;      // the first text of .ez/environment.yaml
  bool is_server = false;       // that text has `product`
  bool accounts = false;        // people sign in
  Value access;                 // who may call which route (access_rules.h)
  Value approved_access;        // those of them that are still to replace the repository's
  bool has_new_access = false;  // no test writer has been asked about it yet
  Value starter;                // {name, format, test_file, access_test, jobs}; null: none (starter.h)
  Index skeleton = kNone;       // the task for which all other work waits
};

// The newest version of a file that a test writer has handed in (test_files.h).
struct TestFile {
  std::string path;
  std::string text;                   // while it is pending
  std::string mode;                   // git's; empty: the file is removed
  std::vector<std::string> versions;  // git's names of its texts, the newest last
  bool pending = false;               // it is not known to be on the branch
  bool has_tests = false;             // of requirements, now or earlier
  Index writer = kNone;
  Index lander = kNone;  // the task that ez has added for it
};

// The tests of a requirement that a writer has to take out of a file.
struct RetiredTest {
  std::string id;
  std::string path;
  Index writer = kNone;
};

struct Tests {
  std::vector<TestFile> files;
  std::vector<RetiredTest> retired;
  std::int64_t begun_steps = 0;  // so many steps may have been handed to workers
};

struct Goal {
  std::vector<std::string> agents;  // that its tasks may have; never empty
  std::string planner;
  bool publishes = false;
  bool samples = false;     // a merge runs a share of the checks; false in a goal from before semantics 11
  bool products = true;     // it knows designs, test files and disputes; false before semantics 12
  bool wide = false;        // each task has a test writer of its own, and those work side by side
  bool knows_jobs = false;  // false before semantics 16
  Design design;
  Tests tests;
  std::string recorded;  // a digest of the states for which the final record was last begun
  std::vector<Milestone> milestones;
  std::vector<Requirement> requirements;
  std::vector<Step> steps;
  std::vector<Wish> wishes;
  std::vector<std::string> earlier_wishes;  // the texts of those that earlier runs have carried out
  std::vector<Dispute> disputes;
  std::vector<Change> changes;
  Sync sync;
  Explored explored;
  std::vector<EarlierRun> earlier_runs;  // the newest last
  std::int64_t earlier_microusd = 0;     // what all earlier runs have cost
  std::vector<Reason> reasons;           // for the next round
  std::vector<Reason> round;             // of the round that is under way
  std::int64_t rounds = 0;
  std::int64_t idle_rounds = 0;   // in a row after which no requirement held for the first time
  std::int64_t quiet_rounds = 0;  // of any kind since one did
  std::int64_t text_bytes = 0;
  Stop stop = Stop::kNot;
  std::string stop_note;
  bool due = false;        // something has changed that advance() has not seen
  bool closing = false;    // the last record is written, or over
  bool published = false;  // the tasks of `publish` follow the steps
  bool finished = false;

  [[nodiscard]] Index find_step(std::string_view id) const;
  [[nodiscard]] Index find_requirement(std::string_view id) const;
  [[nodiscard]] Index find_milestone(std::string_view id) const;
  // The wish that this step plans or asks about; null: none.
  [[nodiscard]] const Wish* wish_of(Index step) const;
  // Gives it an id that begins with its own and is free.
  Index add_step(Step step);
};

// It keeps the goal from being met.
[[nodiscard]] bool is_unmet(const Requirement& requirement);
// The milestone has only its title.
[[nodiscard]] bool is_sketch(const Goal& goal, Index milestone);
// kNone: there is none.
[[nodiscard]] Index first_sketch(const Goal& goal);
// There is a requirement, none is unmet, and no wish or milestone is left unplanned.
[[nodiscard]] bool is_met(const Goal& goal);
// What the step waits for: its checks, the skeleton, and its dependencies or what has replaced them.
[[nodiscard]] std::vector<Index> needs_of(const Goal& goal, const Step& step);
// Another agent than the one that does the work, where the goal has one.
[[nodiscard]] std::string other_agent(const Goal& goal, std::string_view implementer);
// Of these check steps, each once.
[[nodiscard]] std::vector<std::string> scenarios_of(const Goal& goal, const std::vector<Index>& checks);
// By step: it is open, and waits for nothing that has failed.
[[nodiscard]] std::vector<bool> live_steps(const Goal& goal);
// Why the goal is not met, with the requirements that do not hold.
[[nodiscard]] std::string shortfall_text(const Goal& goal);

// Shell text with which bash names a pipeline that ends by SIGPIPE. Under `pipefail` it fails without a word.
inline constexpr std::string_view kNameBrokenPipe =
    R"sh([ -z "$BASH" ] || trap '[ $? != 141 ] || echo "SIGPIPE in: ... | $BASH_COMMAND"' ERR; )sh";
inline constexpr std::string_view kBrokenPipeText =
    " fails by SIGPIPE: it closes a pipe early, as head and grep -q do; it has to read from a file";

// A script that fails when that check does. `word`: the check as one shell word.
[[nodiscard]] std::string check_script(std::string_view label, std::string_view word);
[[nodiscard]] std::string check_script(const Requirement& requirement);

[[nodiscard]] std::string_view to_text(Standing standing);
[[nodiscard]] std::string_view to_text(Example example);
[[nodiscard]] std::string_view to_text(Role role);
[[nodiscard]] std::string_view to_text(Outcome outcome);
[[nodiscard]] std::string_view to_text(WishState state);
[[nodiscard]] std::string_view to_text(Ruling ruling);
[[nodiscard]] std::string_view to_text(Stop stop);

// The stored form, which the planner's worker gets too. Errors: SNAPSHOT_DAMAGED.
[[nodiscard]] Value to_value(const Goal& goal);
[[nodiscard]] Result<Goal> goal_of(const Value& value);

}  // namespace ez::orchestration::goals
