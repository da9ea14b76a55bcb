// Work that is asked for without a workflow file. Every client states a Request, and make_job() alone decides
// what runs: `ez do`, `ez goal`, `ez new`, watched issues, MCP and the console. Pure.
#pragma once

#include <optional>
#include <variant>

#include "base/job_record.h"
#include "jobs/repository.h"
#include "planning/specs/specs.h"

namespace ez::jobs {

inline constexpr std::size_t kMaxChanges = 20;
inline constexpr std::size_t kMaxGoalDescription = 256 * 1024;

enum class Asker : std::uint8_t {
  kProgram,     // a caller of the API, or an agent through MCP
  kPerson,      // follows the job, and answers at once
  kDetached,    // a person who answers later
  kUnattended,  // a command that may ask nobody
};
inline constexpr std::string_view kAskerWords[] = {"program", "person", "detached", "unattended"};

struct Change {
  std::string sentence;
  std::string id;  // empty: change, change2, …
  std::vector<std::string> after;
  std::string verify;   // in addition to the job's check
  std::string fixes{};  // the key of a finding whose probe has to pass, and to be kept as a test
};

// The check on the untouched tree, then one task for each change.
using Changes = std::vector<Change>;

// One change to each item that a command lists (orchestration/each_job.h).
struct Each {
  std::string sentence;
  std::string command;
};

// As Changes, for the issue in the inputs `title` and `body`. It always opens a pull request.
struct Issue {
  std::string workflow;                // its name
  std::vector<std::string> reviewers;  // whose reviews count; empty: all who may write
};

// The check alone, on the merge in the input `commit`.
struct MergeCheck {};

// An agent proposes .ez/environment.yaml, unless the project works without a new one.
struct Setup {
  std::string wish;  // with one, the agent works in any case
};

// Judges a commit that exists already (orchestration/review_job.h). The Repository is that of `base`. The
// request's reviewer, or else its agent, hands in probes; there need be none.
struct Review {
  std::string base;  // full ids
  std::string commit;
  std::string asked;
  bool untrusted = false;  // a stranger's: it meets no subscription, personal setting or shared cache
  bool is_asked_by_caller = false;  // otherwise `asked` is the text of the change's author
  std::string name{};               // the same in each review of the change; empty: it has none
  bool reads_again = false;         // also what the reviewer has read in the last one
  bool base_is_guessed = false;     // the branch may have begun earlier, so no failure counts as old
  std::string title{};              // empty: the first line of `asked`
};

struct Goal {
  std::string description;  // empty: that of the files
  planning::SpecFiles files;
  std::vector<std::string> agents;  // that do the work; empty: the one that plans
  std::string deadline;             // "2h"; empty: none
  bool yes = false;                 // its plan needs no approval
  std::string workflow = "goal";    // its name
  std::vector<std::string> inputs;  // more inputs of the run, whose values its agents are told
  Value::List plan;  // a planner's edits for the description; empty: the run begins with planning
};

struct Request {
  std::variant<Changes, Issue, MergeCheck, Goal, Setup, Review, Each> work;
  std::string agent;                  // config/agent_name.h; of a goal, the one that plans
  std::optional<std::string> verify;  // in place of the project's tests; empty: no check
  std::int64_t budget_microusd = 0;   // 0: no limit
  bool pull_request = false;
  std::vector<std::string> network;  // more that its agents reach; with "none", not the registries
  Asker asker = Asker::kProgram;
  bool review = true;    // a reviewer probes changes to code
  std::string reviewer;  // empty: the worker chooses
};

struct Job {
  Value workflow;                  // with the input `repo`; no text of the request is a template in it
  std::vector<std::string> notes;  // what was left out of a specification or of the working tree
};

// Errors: INVALID_ARGUMENT, PAYLOAD_TOO_LARGE, REQUEST_INVALID, and those of planning::read_specs().
[[nodiscard]] Result<Job> make_job(const Request& request, const Repository& repository);

// What make_job() would refuse in the reviewer and the network. INVALID_ARGUMENT.
[[nodiscard]] Status check_options(const Request& request);
// The template of a goal's prompt, which is equal for equal goals. Errors: those of make_job().
[[nodiscard]] Result<std::string> prompt_of(const Goal& goal);

[[nodiscard]] JobRecord record_of(const Request& request);
[[nodiscard]] std::string workflow_name(const Request& request);
// The command that guards every merge; empty: there is none.
[[nodiscard]] std::string check_of(const Request& request, const Repository& repository);
// INVALID_ARGUMENT for too many changes, or too much text.
[[nodiscard]] Status check_size(const Changes& changes);

}  // namespace ez::jobs
