#include "worker/merge/merge_checks.h"

#include <algorithm>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/run/excuses.h"
#include "checks/run/sandbox_runs.h"
#include "git/remote/repository_client.h"
#include "worker/calls/server_calls.h"
#include "worker/goal/project_tests.h"
#include "worker/goal/sampled_checks.h"
#include "worker/merge/settle_by_rules.h"
#include "workplace/environment/described_item.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kMaxChecksInForce = 8;    // on one tree
constexpr std::int64_t kAlwaysCheapMs = 2'000;  // for all of them, however quick the required ones are
constexpr std::size_t kMaxKeptOutput = 2'000;   // JSON may make six times as much of it

bool is_of(const protocol::MergeCheck& check, const std::string& change) {
  return std::ranges::count(check.tasks, change) != 0;
}

}  // namespace

Value MergeVerdict::to_value(const std::string& tree) const {
  return Value::Map{{"tree", tree},
                    {"passed", false},
                    {"error", status.ok() ? "" : status.error().message().substr(0, kMaxKeptOutput / 4)},
                    {"output", shortened(printed, kMaxKeptOutput)},
                    {"exit_code", exit_code ? Value(*exit_code) : Value()},
                    {"took_ms", took_ms},
                    {"broken", broken},
                    {"by_gate", by_gate},
                    {"retried", retried}};
}

MergeVerdict MergeVerdict::of_value(const Value& failed) {
  const std::int64_t exit_code = failed.int_or("exit_code", 0);
  return {Error(Code::VerifyFailed, std::string(failed.string_or("error", "the check failed"))),
          std::string(failed.string_or("output", "")),
          exit_code == 0 ? std::nullopt : std::optional(exit_code),
          failed.int_or("took_ms", 0),
          std::string(failed.string_or("broken", "")),
          failed.bool_or("by_gate", false),
          failed.bool_or("retried", false)};
}

MergeChecks::MergeChecks(const AttemptRequest& attempt)
    : attempt_(attempt), job_(attempt.job), checks_(job_.item.merge.checks) {
  const protocol::WorkItem& item = job_.item;
  if (checks_.empty()) checks_.push_back({{change_name(item.run, item.task)}, item.merge.verify, "", true});
}

bool MergeChecks::has_check(const std::string& change) const {
  return std::ranges::any_of(checks_, [&](const protocol::MergeCheck& check) {
    return check.required && !check.script.empty() && is_of(check, change);
  });
}

Result<bool> MergeChecks::add_other_side(const Git& git, const std::string& change, const std::string& ours,
                                         const std::string& theirs, const std::vector<std::string>& files) {
  if (!has_check(change)) return false;
  EZ_ASSIGN(const std::string base, git.text({"merge-base", ours, theirs}));
  GitCall log;
  log.arguments = {"log", "--first-parent",
                   "--format=%(trailers:key=Ez-Run,valueonly,separator=%x2C)/"
                   "%(trailers:key=Ez-Task,valueonly,separator=%x2C)",
                   base + ".." + ours, "--"};
  for (const std::string& file : files) log.arguments.push_back(":(literal)" + file);
  EZ_ASSIGN(const std::string listed, git.text(log));
  const bool has_gate = std::ranges::any_of(checks_, &protocol::MergeCheck::gate);
  for (const std::string& other : split_between(listed, '\n')) {
    conflicting_.insert(other);
    bool known = has_gate || other.size() <= 1;  // a person's commit has no check of its own
    for (std::size_t i = 0; i < checks_.size(); ++i) {
      if (!is_of(checks_[i], other)) continue;
      known = true;
      other_sides_.insert(i);
    }
    if (!known) return false;
  }
  return true;
}

Result<protocol::WorkItem> MergeChecks::item_of(const protocol::MergeCheck& check) const {
  const protocol::WorkItem& own = job_.item;
  EZ_ASSIGN(protocol::WorkItem item, protocol::parse_work_item(check.item));
  // What the lease gives, and where this worker has the repository.
  item.workspace.repository = own.workspace.repository;
  item.workspace.key = own.workspace.key;
  item.secrets_key = own.secrets_key;
  item.traceparent = own.traceparent;
  item.start_to_close_ms = own.start_to_close_ms;
  item = described_item(item).item;
  if (attempt_.server == nullptr || !attempt_.server->sealed_inputs.are_in(item)) return item;
  // Only the values of the lease's own run are cut out of its log.
  if (item.run != own.run)
    return Error(Code::SealedInputRefused, "the check of " + item.run + " needs a merge of its own");
  EZ_TRY(attempt_.server->sealed_inputs.open(item));
  return item;
}

void MergeChecks::run_sample(std::size_t index, const Job& job, const std::string& commit,
                             MergeVerdict& verdict) {
  Result<SampledChecks> sample = run_sampled_checks(job, commit, before_, conflicting_);
  if (!sample.ok()) {
    verdict.status = sample.error();
    return;
  }
  sampled_[index] = std::move(sample->evidence);
  const checks::CheckRun& ran = ran_[index].run = std::move(sample->run);
  verdict.took_ms += ran.process.duration.count();
  verdict.status = ran.verdict("the gate failed on the merged tree");
  verdict.printed = ran.text;
  verdict.by_gate = verdict.retried = !verdict.status.ok();
  verdict.exit_code = ran.failed_with;
}

void MergeChecks::run_one(std::size_t index, const std::string& commit, MergeVerdict& verdict) {
  const protocol::MergeCheck& check = checks_[index];
  std::optional<protocol::WorkItem> other;
  if (!check.item.empty()) {
    auto item = item_of(check);
    if (!item.ok()) {
      verdict.status = item.error();
      return;
    }
    other = std::move(*item);
  }
  if (other && other->goal->role == protocol::GoalRole::kRequirements)
    return run_sample(index, job_.of(*other), commit, verdict);
  if (other && other->goal->role == protocol::GoalRole::kTests) {
    ProjectTests tests = check_project_tests(job_.of(*other), commit, before_);
    project_tests_[index] = std::move(tests.evidence);
    if (tests.run.passed() && other->goal->suite.skips_records)
      sampled_[index] = Value::Map{{"in_suite", std::move(tests.passing)}};
    verdict.took_ms += tests.run.process.duration.count();
    verdict.status = tests.run.verdict("the project's tests failed on the merged tree");
    verdict.printed = std::move(tests.run.text);
    verdict.by_gate = !verdict.status.ok();
    return;
  }
  const std::string& script = other ? other->merge.verify : check.script;
  const std::string owner = check.tasks.front().substr(check.tasks.front().find('/') + 1);
  job_.log.note("verify on the merged tree" + (other && !check.gate ? ", of " + owner : "") + ": " +
                checks::check_name(script));
  checks::MergedRequest request{commit, commit == before_ ? "" : before_, script, commit != before_};
  request.with_outputs =
      !job_.item.checks.bool_or("last_merge", false) && !(other ? *other : job_.item).goal->final_tree;
  request.shared = check.tasks.size() > 1 || check.gate;
  if (check.required) request.agent_work = job_.item.checks.find("agent_work");
  const checks::MergedCheck& ran = ran_[index] =
      checks::check_merged(other ? job_.of(*other) : job_, request);
  if (check.required) verdict.took_ms += ran.run.process.duration.count();
  const bool is_gate = is_only_gate(check);
  const std::string name = is_gate ? "the gate" : check.required ? "the check" : "the check of " + owner;
  verdict.status = ran.run.verdict(name + " failed on the merged tree");
  if (verdict.status.ok()) return;
  // An agent knows the command of its own check.
  verdict.printed = check.required && !is_gate ? ran.run.text : "$ " + check.script + "\n" + ran.run.text;
  verdict.by_gate = is_gate;
  verdict.retried = ran.run.retried;
  verdict.exit_code = ran.run.failed_with;
  if (!check.required) verdict.broken = owner;
}

void MergeChecks::run_while_cheap(const std::string& commit, const std::string& before,
                                  MergeVerdict& verdict) {
  const std::int64_t budget_ms = std::max(verdict.took_ms, kAlwaysCheapMs);
  const auto began = std::chrono::steady_clock::now();
  std::size_t count = 0;
  for (std::size_t i = 0; i < checks_.size() && verdict.status.ok() && count < kMaxChecksInForce; ++i) {
    const protocol::MergeCheck& check = checks_[i];
    if (!check.in_force || check.script.empty() || ran_.contains(i)) continue;
    const std::int64_t expected_ms = check.took_ms != 0 ? check.took_ms : verdict.took_ms;
    const std::int64_t spent_ms = (std::chrono::steady_clock::now() - began) / milliseconds(1);
    const std::optional<milliseconds> left = job_.time_left();
    if (spent_ms + expected_ms > budget_ms || (left && left->count() < 2 * budget_ms)) continue;
    ++count;
    MergeVerdict with, without;
    run_one(i, commit, with);
    if (with.status.ok() || job_.cancel.cancelled()) continue;
    // One that cannot be run, or was red before, is left to the final check.
    if (with.status.error().code() != Code::VerifyFailed) continue;
    job_.log.note("the same without the change:");
    run_one(i, before, without);
    with.took_ms = verdict.took_ms;
    if (without.status.ok()) verdict = std::move(with);
  }
}

MergeVerdict MergeChecks::run_project_steps(const std::string& commit) {
  const Result<checks::StepReport> steps =
      checks::judge_steps(job_, before_, commit, checks::Occasion::kMerge);
  steps_ = steps.ok() && steps->evidence ? evidence_value(*steps->evidence) : Value();
  if (!steps.ok()) return {steps.error()};
  if (steps->failure.empty()) return {};
  return {Error(Code::VerifyFailed, steps->failure + " on the merged tree"), steps->details, 1};
}

MergeVerdict MergeChecks::run(const std::string& commit, const std::string& before) {
  ran_.clear();
  project_tests_.clear();
  sampled_.clear();
  // Compared with itself, a tree has no new failures.
  before_ = job_.item.goal->forced ? commit : before;
  MergeVerdict verdict = run_project_steps(commit);
  for (std::size_t i = 0; i < checks_.size() && verdict.status.ok(); ++i) {
    if (!checks_[i].script.empty() && (checks_[i].required || other_sides_.contains(i)))
      run_one(i, commit, verdict);
  }
  if (!is_recorded(job_.item)) run_while_cheap(commit, before, verdict);
  return verdict;
}

const checks::CheckRun* MergeChecks::failed_run() const {
  const auto failed = std::ranges::find_if(ran_, [](const auto& one) { return !one.second.run.passed(); });
  return failed == ran_.end() ? nullptr : &failed->second.run;
}

bool MergeChecks::is_only_gate(const protocol::MergeCheck& check) const {
  return check.gate && check.script != static_cast<const std::string&>(job_.item.verify);
}

bool MergeChecks::gate_fails_on(const std::string& commit) {
  const auto gate = std::ranges::find_if(checks_, [&](const auto& one) { return is_only_gate(one); });
  if (gate == checks_.end()) return false;
  job_.log.note("the same without the change:");
  MergeVerdict without;
  run_one(static_cast<std::size_t>(gate - checks_.begin()), commit, without);
  return !without.status.ok() && without.status.error().code() == Code::VerifyFailed;
}

Value MergeChecks::evidence(const std::string& change) const {
  Value evidence;
  for (const auto& [index, ran] : ran_) {
    if (!checks_[index].required || !is_of(checks_[index], change)) continue;
    if (evidence.is_null()) {
      evidence =
          Value::Map{{"passed", true},
                     {"environment", ran.run.environment.empty() ? Value() : Value(ran.run.environment)},
                     {"took_ms", std::max<std::int64_t>(ran.run.process.duration.count(), 1)},
                     {"cached", true}};
    }
    if (!ran.run.passed()) evidence.set("passed", false);
    ran.add_facts(evidence);
    if (sampled_.contains(index)) evidence.set("requirements", sampled_.at(index));
    if (!ran.run.flaky.empty()) evidence.set("flaky", name_values(checks::ids_of(ran.run.flaky)));
    if (!ran.run.cached) evidence.set("cached", false);
    if (ran.run.provisional) evidence.set("provisional", true);
  }
  for (const auto& [index, tests] : project_tests_) {
    if (tests.empty() || !is_of(checks_[index], change)) continue;
    if (evidence.is_null() && sampled_.contains(index))
      evidence = Value::Map{{"passed", true}, {"took_ms", 1}, {"clean", true}};  // they are its only check
    if (evidence.is_null()) continue;
    evidence.set("project_tests", tests);
    if (!sampled_.contains(index)) continue;
    Value requirements = member_at(evidence, "requirements");
    requirements.set("in_suite", member_at(sampled_.at(index), "in_suite"));
    evidence.set("requirements", std::move(requirements));
  }
  if (!evidence.is_null() && !steps_.is_null()) evidence.set("steps", steps_);
  return evidence;
}

void MergeChecks::add_remarks(const std::string& change, std::vector<Remark>& remarks) const {
  for (const auto& [index, ran] : ran_) {
    if (!is_of(checks_[index], change)) continue;
    for (const Remark& remark : checks::test_remarks(ran.run)) {
      if (remark.kind == "tests_flaky")
        remarks.push_back({remark.kind, "on the merged tree, " + remark.text, {}});
    }
  }
}

bool is_recorded(const protocol::WorkItem& item) { return item.conversation.bool_or("recorded", false); }

MergeRequest merge_request(const AttemptRequest& attempt) {
  const Job& job = attempt.job;
  const protocol::WorkItem& item = job.item;
  MergeRequest request{item.run,
                       item.task,
                       item.attempt,
                       item.workspace.repository,
                       item.merge.into,
                       item.merge.commit,
                       item.merge.branch,
                       item.merge.message,
                       item.workspace.base,
                       item.workspace.run_head,
                       item.workspace.run_created_ms,
                       !item.prompt.empty()};
  request.cancel = &job.cancel;
  request.of_goal = item.workspace.of_goal;
  request.of_people = item.goal->of_people;
  if (!is_recorded(item)) request.settle = settle_by_rules;  // otherwise the plain merge decides
  if (ServerCalls* server = attempt.calls(); server != nullptr && !item.workspace.key.empty()) {
    request.land = [&job, server](const Git& git, const Landing& landing) {
      return RepositoryClient(server->client(), job.item.workspace.key, job.cancel).land_merge(git, landing);
    };
  }
  return request;
}

void note_settlement(const Settlement& settled, Value& evidence, std::vector<Remark>& remarks) {
  std::vector<std::string> files = settled.files;
  files.resize(std::min(files.size(), protocol::kMaxRemarkFiles));
  evidence.set("settled", settled.how);
  remarks.push_back(
      {"conflict_settled",
       "its conflict in " + name_list(settled.files) + " was settled without a model: " + settled.how,
       std::move(files)});
}

}  // namespace ez::agents
