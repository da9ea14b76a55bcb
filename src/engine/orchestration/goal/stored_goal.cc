// The stored form of a goal: JSON without the members that have their default.
#include <algorithm>
#include <type_traits>

#include "orchestration/goal/exploration.h"
#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {
namespace {

template <typename T, typename Kind>
concept Is = std::is_same_v<std::remove_const_t<T>, Kind>;

void members(auto& io, Is<Requirement> auto& it) {
  io("id", it.id);
  io("text", it.text);
  io("how", it.how);
  io("milestone", it.milestone);
  io("state", it.state);
  io("note", it.note);
  io("check", it.check);
  io("test", it.test);
  io("test_pending", it.test_pending);
  io("test_count", it.test_count);
  io("of_job", it.of_job);
  if (it.of_job) io("example", it.example);
  io("writer", it.writer);
  io("accepted", it.accepted);
  io("guard", it.guard);
  io("gradual", it.gradual);
  io("optional", it.is_optional);
  io("set_aside", it.set_aside);
  io("has_held", it.has_held);
  io("awaits_verdict", it.awaits_verdict);
  io("awaits_repair", it.awaits_repair);
  io("passed_alone", it.passed_alone);
  io("repairs", it.repairs);
  io("outdated_steps", it.outdated_steps);
  io("older_steps", it.older_steps);
  io("check_step", it.check_step);
  io("renewals", it.renewals);
  io("rewrites", it.rewrites);
  io("base", it.base);
  io("probe", it.probe);
  io("verdict", it.verdict);
  io("source", it.source);
}

void members(auto& io, Is<Milestone> auto& it) {
  io("id", it.id);
  io("title", it.title);
  io("checked", it.checked);
}

void members(auto& io, Is<Step> auto& it) {
  io("role", it.role);
  io("outcome", it.outcome);
  io("id", it.id);
  io("title", it.title);
  io("prompt", it.prompt);
  io("run", it.run);
  io("verify", it.verify);
  io("agent", it.agent);
  io("size", it.size);
  io("milestone", it.milestone);
  io("dispute", it.dispute);
  io("dependencies", it.dependencies);
  io("replaced_by", it.replaced_by);
  io("requirements", it.requirements);
  io("checks", it.checks);
  io("design", it.design);
  io("skeleton", it.skeleton);
  io("review", it.review);
  io("repairs", it.repairs);
  io("alone", it.alone);
  io("beside", it.beside);
  io("drafting", it.drafting);
  io("origin", it.origin);
  io("is_job", it.is_job);
  io("runs_suite", it.runs_suite);
  io("judges", it.judges);
  io("looks", it.looks);
  io("is_with_judge", it.is_with_judge);
  io("examples", it.examples);
  io("left", it.left);
  io("files", it.files);
  io("candidates", it.candidates);
  io("budget_microusd", it.budget_microusd);
  io("questions", it.questions);
  io("commit", it.commit);
  io("note", it.note);
  io("relayed", it.relayed);
}

void members(auto& io, Is<Wish> auto& it) {
  io("text", it.text);
  io("by", it.by);
  io("agreed", it.agreed);
  io("first", it.first);
  io("state", it.state);
  io("note", it.note);
  io("asked", it.asked);
  io("failures", it.failures);
  io("step", it.step);
  io("edits", it.edits);
  io("summary", it.summary);
  io("lines", it.lines);
}

void members(auto& io, Is<Dispute> auto& it) {
  io("requirement", it.requirement);
  io("check_step", it.check_step);
  io("by", it.by);
  io("step", it.step);
  io("state", it.state);
  io("reason", it.reason);
  io("work", it.work);
  io("base", it.base);
  io("arbiter", it.arbiter);
  io("quote", it.quote);
  io("ruling", it.ruling);
  io("person", it.person);
  io("comment", it.comment);
  io("diff", it.diff);
  io("paths", it.paths);
  io("correction", it.correction);
  io("decided_ms", it.decided_ms);
}

void members(auto& io, Is<Reason> auto& it) {
  io("kind", it.kind);
  io("task", it.task);
  io("text", it.text);
}

void members(auto& io, Is<Change> auto& it) {
  io("at_ms", it.at_ms);
  io("by", it.by);
  io("why", it.why);
  io("summary", it.summary);
  io("lines", it.lines);
}

void members(auto& io, Is<EarlierRun> auto& it) {
  io("id", it.id);
  io("traceparent", it.traceparent);
}

void members(auto& io, Is<Source> auto& it) {
  io("kind", it.kind);
  io("name", it.name);
  io("created_ms", it.created_ms);
  io("merged", it.merged);
  io("refused", it.refused);
  io("failures", it.failures);
  io("problem", it.problem);
}

void members(auto& io, Is<Exploration> auto& it) {
  io("task", it.task);
  io("milestones", it.milestones);
  io("work", it.work);
  io("result", it.result);
  io("note", it.note);
  io("journeys", it.journeys);
}

void members(auto& io, Is<FailedJourney> auto& it) {
  io("requirement", it.requirement);
  io("task", it.task);
  io("name", it.name);
  io("quote", it.quote);
  io("expected", it.expected);
  io("observed", it.observed);
  io("helpers", it.helpers);
  io("script", it.script);
  io("place", it.place);
  io("state", it.state);
  io("fixes", it.fixes);
}

void members(auto& io, Is<Gap> auto& it) {
  io("id", it.id);
  io("task", it.task);
  io("quote", it.quote);
  io("missing", it.missing);
  io("answer", it.answer);
  io("requirement", it.requirement);
}

void members(auto& io, Is<ExampleFile> auto& it) {
  io("path", it.path);
  io("text", it.text);
  io("requirements", it.requirements);
  io("judge", it.judge);
  io("author", it.author);
  io("unsettled", it.unsettled);
  io("objection", it.objection);
  io("merges", it.merges);
  io("is_due", it.is_due);
  io("fixes", it.fixes);
}

void members(auto& io, Is<Explored> auto& it) {
  io("rounds", it.rounds);
  io("failures", it.failures);
  io("gaps", it.gaps);
  io("examples", it.examples);
  io("notes", it.notes);
  io("merges", it.merges);
  io("unwanted", it.unwanted);
  io("final_rounds", it.final_rounds);
}

void members(auto& io, Is<Sync> auto& it) {
  io("sources", it.sources);
  io("first", it.first);
  io("milestones", it.milestones);
  io("progress", it.progress);
  io("steps", it.steps);
  io("idle", it.idle);
  io("due", it.due);
}

void members(auto& io, Is<Design> auto& it) {
  io("stack", it.stack);
  io("text", it.text);
  io("unassigned", it.unassigned);
  io("environment", it.environment);
  io("is_server", it.is_server);
  io("accounts", it.accounts);
  io("access", it.access);
  io("approved_access", it.approved_access);
  io("has_new_access", it.has_new_access);
  io("starter", it.starter);
  io("skeleton", it.skeleton);
}

void members(auto& io, Is<TestFile> auto& it) {
  io("path", it.path);
  io("text", it.text);
  io("mode", it.mode);
  io("versions", it.versions);
  io("pending", it.pending);
  io("has_tests", it.has_tests);
  io("writer", it.writer);
  io("lander", it.lander);
}

void members(auto& io, Is<RetiredTest> auto& it) {
  io("id", it.id);
  io("path", it.path);
  io("writer", it.writer);
}

void members(auto& io, Is<Tests> auto& it) {
  io("files", it.files);
  io("retired", it.retired);
  io("begun_steps", it.begun_steps);
}

void members(auto& io, Is<Goal> auto& it) {
  io("agents", it.agents);
  io("planner", it.planner);
  io("publishes", it.publishes);
  io("samples", it.samples);
  io("products", it.products);
  io("wide", it.wide);
  io("knows_jobs", it.knows_jobs);
  if (it.products) io("design", it.design);
  if (it.products) io("tests", it.tests);
  io("recorded", it.recorded);
  io("milestones", it.milestones);
  io("requirements", it.requirements);
  io("steps", it.steps);
  io("wishes", it.wishes);
  io("earlier_wishes", it.earlier_wishes);
  io("disputes", it.disputes);
  io("changes", it.changes);
  io("sync", it.sync);
  if (it.products) io("explored", it.explored);
  io("earlier_runs", it.earlier_runs);
  io("earlier_microusd", it.earlier_microusd);
  io("reasons", it.reasons);
  io("round", it.round);
  io("rounds", it.rounds);
  io("idle_rounds", it.idle_rounds);
  io("quiet_rounds", it.quiet_rounds);
  io("text_bytes", it.text_bytes);
  io("stop", it.stop);
  io("stop_note", it.stop_note);
  io("due", it.due);
  io("closing", it.closing);
  io("published", it.published);
  io("finished", it.finished);
}

constexpr Standing last_of(Standing) { return Standing::kDropped; }
constexpr Example last_of(Example) { return Example::kImpossible; }
constexpr Role last_of(Role) { return Role::kExplore; }
constexpr Outcome last_of(Outcome) { return Outcome::kDropped; }
constexpr WishState last_of(WishState) { return WishState::kFailed; }
constexpr Ruling last_of(Ruling) { return Ruling::kSuperseded; }
constexpr Stop last_of(Stop) { return Stop::kInterrupted; }

template <typename T>
concept IsList = requires { typename T::value_type; } && !Is<T, std::string>;

// Null: it is left out.
template <typename T>
Value stored(const T& member) {
  if constexpr (std::is_enum_v<T>) {
    return to_text(member);
  } else if constexpr (Is<T, Index>) {
    return member == kNone ? Value() : Value(std::int64_t{member});
  } else if constexpr (Is<T, Value>) {
    return member;
  } else if constexpr (std::is_integral_v<T> || Is<T, std::string>) {
    return member == T() ? Value() : Value(member);
  } else if constexpr (IsList<T>) {
    Value::List items;
    for (const auto& item : member) items.push_back(stored(item));
    return items.empty() ? Value() : Value(std::move(items));
  } else {
    Value::Map map;
    auto write = [&map](const char* name, const auto& inner) {
      if (Value value = stored(inner); !value.is_null()) map.emplace_back(name, std::move(value));
    };
    members(write, member);
    return map;
  }
}

template <typename T>
bool load(const Value& value, T& member) {
  if (value.is_null()) return true;
  if constexpr (std::is_enum_v<T>) {
    for (int i = 0; i <= static_cast<int>(last_of(member)); ++i) {
      member = static_cast<T>(i);
      if (value == Value(to_text(member))) return true;
    }
    return false;
  } else if constexpr (Is<T, Value>) {
    member = value;
    return true;
  } else if constexpr (Is<T, bool>) {
    member = value == Value(true);
    return value.is_bool();
  } else if constexpr (std::is_integral_v<T>) {
    if (value.is_int()) member = static_cast<T>(value.as_int());
    return value.is_int();
  } else if constexpr (Is<T, std::string>) {
    if (value.is_string()) member = value.as_string();
    return value.is_string();
  } else if constexpr (IsList<T>) {
    const auto load_item = [&member](const Value& item) { return load(item, member.emplace_back()); };
    return value.is_list() && std::ranges::all_of(value.as_list(), load_item);
  } else {
    bool good = value.is_map();
    auto read = [&](const char* name, auto& inner) {
      if (const Value* found = value.find(name)) good = load(*found, inner) && good;
    };
    members(read, member);
    return good;
  }
}

// A record may have been imported. The number of candidates is the size of a list in the expansion.
bool has_sound_indexes(const Goal& goal) {
  const auto in = [](Index index, const auto& list) { return index == kNone || index < list.size(); };
  const auto all_in = [](const std::vector<Index>& indexes, const auto& list) {
    return std::ranges::all_of(indexes, [&](Index index) { return index < list.size(); });
  };
  const auto sound_step = [&](const Step& step) {
    return in(step.milestone, goal.milestones) && all_in(step.dependencies, goal.steps) &&
           all_in(step.replaced_by, goal.steps) && all_in(step.checks, goal.steps) &&
           all_in(step.requirements, goal.requirements) && step.candidates <= kMaxCandidates &&
           in(step.dispute, goal.steps) && in(step.origin, goal.steps) &&
           (step.role != Role::kWork || step.checks.size() == step.requirements.size() ||
            (step.is_job && step.checks.size() < step.requirements.size())) &&
           (step.role != Role::kCheck || step.requirements.size() == 1);
  };
  const auto sound_requirement = [&](const Requirement& requirement) {
    return in(requirement.milestone, goal.milestones) && in(requirement.check_step, goal.steps);
  };
  const auto sound_dispute = [&](const Dispute& one) {
    return one.requirement < goal.requirements.size() && all_in({one.step, one.check_step}, goal.steps) &&
           in(one.by, goal.steps);
  };
  const auto sound_file = [&](const TestFile& file) {
    return in(file.writer, goal.steps) && in(file.lander, goal.steps);
  };
  return !goal.agents.empty() && std::ranges::all_of(goal.tests.files, sound_file) &&
         in(goal.sync.first, goal.steps) && in(goal.design.skeleton, goal.steps) &&
         std::ranges::all_of(goal.steps, sound_step) && std::ranges::all_of(goal.disputes, sound_dispute) &&
         std::ranges::all_of(goal.requirements, sound_requirement) &&
         std::ranges::all_of(goal.wishes, [&](const Wish& wish) { return in(wish.step, goal.steps); });
}

}  // namespace

Value to_value(const Goal& goal) { return stored(goal); }

Value to_value(const Explored& explored) { return stored(explored); }

Result<Explored> explored_of(const Value& value) {
  Explored explored;
  if (load(value, explored)) return explored;
  return Error(Code::SnapshotDamaged, "the findings of a goal's explorers are damaged");
}

Result<Goal> goal_of(const Value& value) {
  Goal goal;
  goal.products = false;  // what is false is not stored
  if (load(value, goal) && has_sound_indexes(goal)) return goal;
  return Error(Code::SnapshotDamaged, "the record of a goal is damaged, or of a newer version");
}

}  // namespace ez::orchestration::goals
