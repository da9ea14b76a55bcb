#include "orchestration/goal/sync.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxEarlierBranches = 8;
constexpr std::size_t kMaxSourceNameBytes = 1'024;
constexpr std::int64_t kMaxSyncsInARow = 12;    // people may commit faster than the checks run
constexpr std::int64_t kMergesOfOneCommit = 2;  // one with the checks, and one forced

Source new_source(std::string_view kind, std::string_view name) {
  Source source;
  source.kind = kind;
  source.name = name;
  return source;
}

std::string name_in(const Value& output, std::string_view key) {
  return shortened(output.string_or(key, ""), kMaxSourceNameBytes);
}

// The run's branch and its base may have got another name.
auto* source_named(auto& goal, const Value& said) {
  const auto found = std::ranges::find_if(goal.sync.sources, [&](const Source& one) {
    return one.kind == said.string_or("kind", "") &&
           (one.kind != "earlier" || one.name == said.string_or("name", ""));
  });
  return found == goal.sync.sources.end() ? nullptr : &*found;
}

std::int64_t count_reached_milestones(const Goal& goal) {
  std::vector<std::optional<bool>> reached(goal.milestones.size());
  for (const Requirement& requirement : goal.requirements) {
    if (requirement.milestone == kNone) continue;
    reached[requirement.milestone] = reached[requirement.milestone].value_or(true) && !is_unmet(requirement);
  }
  return std::ranges::count(reached, std::optional(true));
}

std::int64_t sync_progress(const Goal& goal) {
  return 1 + std::ranges::count_if(goal.steps, [](const Step& step) {
           return (step.role == Role::kWork && step.outcome != Outcome::kOpen) ||
                  (step.role == Role::kPlan && step.outcome == Outcome::kDone);
         });
}

Index add_sync_step(Goal& goal, bool idle) {
  Sync& sync = goal.sync;
  const std::int64_t progress = sync_progress(goal);
  sync.steps = std::exchange(sync.progress, progress) == progress ? sync.steps + 1 : 1;
  sync.milestones = std::max(sync.milestones, count_reached_milestones(goal));
  sync.idle = idle;
  sync.due = false;
  return add_own_step(goal, Role::kSync, "Take in new commits");
}

void forget_failures(Source& source) {
  source.failures = 0;
  source.refused.clear();
  source.problem.clear();
}

void take_look(Goal& goal, const Ending& ending) {
  const Value& output = ending.output;
  for (const Value& said : list_at(output, "contained")) {
    if (Source* source = source_named(goal, said)) forget_failures(*source);
  }
  Source* base = source_named(goal, Value::Map{{"kind", "base"}});
  if (base == nullptr) return;
  if (output.find("base_problem") != nullptr || (ending.outcome == Outcome::kFailed && output.is_null()))
    base->problem = shortened(output.string_or("base_problem", ending.message), kMaxNoteBytes);
  if (output.find("base") != nullptr) base->name = name_in(output, "base");
  std::erase_if(goal.sync.sources, [](const Source& one) { return one.kind == "base" && one.name.empty(); });
}

}  // namespace

void start_sync(Goal& goal, const std::string& branch, const Value& sources, bool looks_first) {
  goal.sync = {};
  std::vector<Source>& all = goal.sync.sources;
  all.push_back(new_source("branch", branch));
  for (const Value& earlier : list_at(sources, "earlier")) {
    looks_first = true;
    if (earlier.string_or("name", branch) == branch || all.size() > kMaxEarlierBranches) continue;
    all.push_back(new_source("earlier", earlier.string_or("name", "")));
    all.back().created_ms = earlier.int_or("created_ms", 0);
  }
  if (const std::string_view base = sources.string_or("base", ""); !base.empty() || goal.publishes)
    all.push_back(new_source("base", base.empty() ? "HEAD" : base));
  if (!looks_first) return;
  goal.sync.first = add_sync_step(goal, false);
  for (Step& step : goal.steps) {
    if ((step.role == Role::kWork || step.role == Role::kTests) && step.outcome == Outcome::kOpen)
      step.dependencies.push_back(goal.sync.first);
  }
}

Value continued_sources(const Goal& goal, const std::string& branch, std::int64_t created_ms) {
  Value::List earlier;
  if (!branch.empty()) earlier.push_back(Value::Map{{"name", branch}, {"created_ms", created_ms}});
  for (const Source& source : goal.sync.sources) {
    if (source.kind == "earlier")
      earlier.push_back(Value::Map{{"name", source.name}, {"created_ms", source.created_ms}});
  }
  const Source* base = base_of(goal);
  return Value::Map{{"base", base == nullptr ? "" : base->name}, {"earlier", std::move(earlier)}};
}

bool begin_sync(Goal& goal, const Moment& moment, bool idle) {
  if (!moment.long_goal || goal.stop != Stop::kNot || has_open(goal, Role::kSync)) return false;
  Sync& sync = goal.sync;
  if (sync.sources.empty()) sync.sources.push_back(new_source("branch", ""));  // started by an older release
  const bool has_progress = sync.progress != sync_progress(goal);
  const bool is_time = idle ? has_progress || !sync.idle : count_reached_milestones(goal) > sync.milestones;
  if (!is_time && !(sync.due && (has_progress || sync.steps < kMaxSyncsInARow))) return false;
  add_sync_step(goal, idle);
  return true;
}

Value::List sync_request(const Goal& goal) {
  Value::List sources;
  for (const Source& source : goal.sync.sources) {
    if (source.failures > 0 && !goal.sync.idle) continue;
    sources.push_back(Value::Map{{"kind", source.kind},
                                 {"name", source.name},
                                 {"created_ms", source.created_ms},
                                 {"skip", source.failures >= kMergesOfOneCommit ? source.refused : ""}});
  }
  return sources;
}

void note_branch_commits(Goal& goal) {
  const Source* branch = source_named(goal, Value::Map{{"kind", "branch"}});
  if (branch == nullptr || branch->failures == 0) goal.sync.due = true;
}

bool is_forced(const Goal& goal, Index step, const Value& output) {
  const Source* source = source_named(goal, output);
  // What is on the branch when a run begins is where it begins.
  return source != nullptr && (source->failures > 0 || (step == goal.sync.first && source->kind != "base"));
}

void await_new_verdicts(Goal& goal) {
  for (Requirement& requirement : goal.requirements) {
    if (requirement.state != Standing::kHolds) continue;
    requirement.state = Standing::kOpen;
    requirement.awaits_verdict = true;
  }
  goal.idle_rounds = goal.quiet_rounds = 0;
}

void end_sync(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  if (ending.outcome == Outcome::kDropped) return;
  Step& step = goal.steps[index];
  const Value& output = ending.output;
  const bool forced = is_forced(goal, index, output);
  // Tasks do not wait for a dropped step.
  if (index == goal.sync.first && ending.outcome == Outcome::kFailed) step.outcome = Outcome::kDropped;
  take_look(goal, ending);
  Source* source = source_named(goal, output);
  if (source == nullptr) return;
  source->name = name_in(output, "name");
  if (output.bool_or("more", false)) goal.sync.due = true;
  if (ending.outcome == Outcome::kFailed) {
    ++source->failures;
    source->refused = name_in(output, "commit");
    source->problem =
        ending.code == "MERGE_CONFLICT" ? step.id + " could not resolve the conflict" : step.note;
    if (goal.sync.idle && !forced) goal.sync.due = true;
    return;
  }
  forget_failures(*source);
  source->merged = name_in(output, "commit");
  if (forced) await_new_verdicts(goal);
  add_change(goal, {moment.now_ms,
                    step.id,
                    source->name + " has new commits",
                    "",
                    {"merged " + source->merged + " of " + source->name}});
}

const Source* base_of(const Goal& goal) { return source_named(goal, Value::Map{{"kind", "base"}}); }

const Source* unmerged_branch(const Goal& goal) {
  // With more budget the base may yet be merged, and only a goal that is not met can be retried.
  const auto found = std::ranges::find_if(goal.sync.sources, [&](const Source& one) {
    return (one.kind != "base" || goal.stop == Stop::kBudget) && one.failures > 0;
  });
  return found == goal.sync.sources.end() ? nullptr : &*found;
}

}  // namespace ez::orchestration::goals
