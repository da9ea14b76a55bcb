// The workers of a goal's world. Agents may be wrong in any way; workers run the scripts of their work items,
// and now and then say that an attempt has passed which has not.
#include <bit>

#include "base/json.h"
#include "engine/merge_items.h"
#include "engine/work_item.h"
#include "goal_world.h"
#include "protocol/session.h"

namespace ez::sim {
namespace {

constexpr int kCallsPerAttempt = 4;
constexpr char kUpheldRuling[] = R"({"decision": "upheld", "reason": "It is right."})";
// It was not seen to fail, so the check has to stay.
constexpr char kUntriedCorrection[] =
    R"({"decision": "corrected", "quote": "A product.", "correction": {"script": "true"}})";

// What a task is asked for is in the texts of its requirements, or in its own check.
Features features_of(const goals::Goal& goal, const goals::Step& step) {
  Features asked = features_named(step.verify, "has<");
  for (const goals::Index index : step.requirements)
    asked |= features_named(goal.requirements[index].text + goal.requirements[index].check, "has<");
  return asked;
}

Features one_of(Features features, SeededRandom& random) {
  if (features == 0) return 0;
  for (std::uint64_t skip = random.below(std::popcount(features)); skip > 0; --skip) features &= features - 1;
  return feature_bit(std::countr_zero(features));
}

Status fill_item(protocol::WorkItem& item, const core::State& state, const core::Lease& lease) {
  engine::QueuedWork holder{{}, lease.task};
  state.each_run([&](const Cow<core::Run>& live) {
    if (live->id == lease.run) holder.run = live;
    return true;
  });
  EZ_TRY(engine::fill_work_item(item, *holder.run, lease));
  return engine::add_merge_queue(item, holder, engine::queued_work(state, lease));
}

}  // namespace

void GoalWorld::fail_attempt(Report& result, const std::string& code, bool final) {
  result.set_outcome(Report::FAILED);
  result.set_error_code(code);
  result.set_error_message(code);
  result.set_final(final);
}

void GoalWorld::hand_out(const Worker& worker) {
  const std::vector<core::pb::Assign::Item> items = core_.ready_tasks();
  if (items.empty()) return;
  for (const core::Lease& lease : core_.assign(worker.id, items)) {
    Job job{lease, worker.old, product_.tip, run().goal, std::make_shared<protocol::WorkItem>()};
    const Status filled = fill_item(*job.item, core_.state(), lease);
    if (!filled.ok()) return expect(false, lease.task_key + " has no work item: " + filled.error().message());
    job.result.set_outcome(Report::SUCCEEDED);
    if (!lease.merge) job.calls = std::exchange(sessions_[lease.task_key], 0);
    check_lease(job);
    jobs_.push_back(std::move(job));
  }
  observe();
}

// The same whether the attempt is right or wrong.
std::int64_t GoalWorld::price_of_call(const Job& job) const {
  if (job.step().role != goals::Role::kWork)
    return (job.step().role == goals::Role::kPlan ? kPlanMicrousd : kCheckMicrousd) / kCallsPerAttempt;
  std::int64_t price = 0;
  for (Features rest = features_of(*job.goal, job.step()); rest != 0; rest &= rest - 1)
    price += prices_[std::countr_zero(rest)];
  return std::max(price, kCheckMicrousd) / kCallsPerAttempt;
}

bool GoalWorld::is_wrong(const Job& job) {
  if (kind_ != Kind::kDay) return random_.below(100) >= right_percent_;
  Features& left = mistakes_[job.step().role];
  const Features made = left & features_of(*job.goal, job.step());
  left &= ~made;
  return made != 0;
}

bool GoalWorld::has_calls_left(const Job& job) const {
  return job.stage == Job::Stage::kWork && job.calls < kCallsPerAttempt &&
         (job.lease.merge ? needs_resolver(job) : !job.step().agent.empty());
}

bool GoalWorld::is_stopped(const Job& job) const {
  const auto lease = core_.state().leases.find(job.lease.fence);
  return lease == core_.state().leases.end() || lease->second.cancelled;
}

// The attempt ends early, and hands in its session.
void GoalWorld::interrupt(Job& job) {
  job.stage = Job::Stage::kReport;
  if (job.lease.merge || job.calls == 0 || !job.result.artifacts().empty()) return;
  sessions_[job.lease.task_key] = job.calls;
  job.result.set_keep_artifacts(true);
  core::pb::Artifact& session = *job.result.add_artifacts();
  session.set_name(std::string(protocol::kSessionArtifact));
  session.set_sha256(std::to_string(job.lease.fence.value));
}

// One call of a model.
void GoalWorld::pay(Job& job) {
  const std::int64_t cost = price_of_call(job);
  if (!metered_) {
    job.result.set_cost_microusd(job.result.cost_microusd() + cost);
  } else if (core_.call_model(job.lease, 2 * cost, cost)) {
    metered_microusd_ += cost;
  } else {
    ++tally_["refused calls"];
    fail_attempt(job.result, "BUDGET_EXCEEDED", true);
    interrupt(job);
  }
  ++job.calls;
  observe();
}

// As worker/goal/check_role.cc.
void GoalWorld::write_check(Job& job) {
  const protocol::GoalWork& asked = *job.item->goal;
  std::string script = asked.script;
  const bool given = !script.empty();
  if (!given) script = job.goal->requirements[job.step().requirements[0]].text;
  if (!given && is_wrong(job)) {
    if (troubled(8)) return job.result.set_output(R"({"cannot_be_checked": "It is a matter of taste."})");
    ++tally_["empty checks"];
    script = troubled(5) ? "never<0>" : "true";
  }
  const bool passes = product_.passes(script, asked.commit);
  const bool can_fail = script != "true";
  if (!asked.is_optional && (!can_fail || (passes && !asked.may_hold)) && !troubled(4))
    return fail_attempt(job.result, "CHECK_REFUSED", given);
  job.result.set_output(
      to_json(Value(Value::Map{{"script", script}, {"passes", passes}, {"seen_to_fail", can_fail}})));
}

void GoalWorld::implement(Job& job) {
  const Features before = product_.works(job.base);
  ModelProduct::Patch patch{features_of(*job.goal, job.step()), 0, troubled(12), job.base,
                            job.lease.task_key};
  if (job.step().repairs) ++tally_["repairs"];
  if (!job.step().agent.empty() && is_wrong(job)) {
    const std::uint64_t luck = random_.below(3);
    if (luck == 0)
      patch.breaks = one_of(before & ~patch.makes & ~(has_suite_ ? 0 : feature_bit(kSuiteFeature)), random_);
    if (luck == 1) {
      ++tally_["lies"];
      patch.makes = 0;
    } else if (patch.breaks == 0) {
      patch.makes &= ~one_of(patch.makes, random_);
    }
    // What others are building meanwhile.
    if (troubled(3)) patch.breaks |= feature_bit(static_cast<int>(random_.below(next_feature_)));
  }
  if (troubled(8)) {
    ++tally_["findings"];
    core::pb::Remark& remark = *job.result.add_remarks();
    remark.set_kind(std::string(goals::kFindingRemark));
    remark.set_text("Something is missing " + std::to_string(random_.below(3)));
  }
  const bool changes = (patch.makes & ~before) != 0 || patch.breaks != 0;
  const std::string name = product_.add(std::move(patch));
  if (!product_.passes(job.item->verify, product_.merge(job.base, name)) && !troubled(5))
    return fail_attempt(job.result, "VERIFY_FAILED");
  if (!changes) return;
  job.result.set_commit(name);
  job.result.set_branch(name);
  if (troubled(15)) {
    job.result.set_outcome(Report::CONFLICT);
    job.result.set_error_code("REVIEW_NEEDED");
  }
}

// As worker/goal/verifier_role.cc.
void GoalWorld::verify(Job& job) {
  const std::string& commit = job.item->goal->commit;
  Value::Map verdicts;
  for (const Value& check : job.item->goal->checks) {
    const std::string_view script = check.string_or("script", "");
    const bool passed = product_.passes(script, commit);
    Value verdict = Value::Map{{"passed", passed}};
    if (!passed && check.find("last_passed") != nullptr) {
      const auto [since, task] = product_.culprit(script, commit);
      verdict.set("broken_by", Value::Map{{"commit", since}, {"task", task}});
    }
    verdicts.emplace_back(check.string_or("requirement", ""), std::move(verdict));
  }
  job.result.set_output(to_json(Value(Value::Map{{"verdicts", std::move(verdicts)}})));
}

void GoalWorld::do_task(Job& job) {
  const goals::Role role = job.step().role;
  job.result.set_base(job.base);
  if (job.old && role != goals::Role::kWork) {
    ++tally_["tasks on old workers"];
    if (job.step().agent.empty()) fail_attempt(job.result, "COMMAND_FAILED");
  } else if (!job.step().agent.empty() && troubled(role == goals::Role::kPlan ? 5 : 30)) {
    ++tally_["questions"];
    fail_attempt(job.result, "AGENT_ASKED");
    job.result.mutable_question()->set_text("Which one?");
  } else if (role == goals::Role::kPlan) {
    plan(job);
  } else if (role == goals::Role::kCheck) {
    write_check(job);
  } else if (role == goals::Role::kWork) {
    implement(job);
  } else if (role == goals::Role::kVerify) {
    verify(job);
  } else if (role == goals::Role::kDispute) {
    ++tally_["disputes"];
    job.result.set_output(is_wrong(job) ? kUntriedCorrection : kUpheldRuling);
  } else if (role == goals::Role::kSync) {
    find_new_commits(job);
  } else {
    job.result.set_commit(product_.add({}));
    job.result.set_branch(job.result.commit());
  }
}

void GoalWorld::work(std::size_t index) {
  Job& job = jobs_[index];
  // The worker is told to stop, and mostly hears it.
  if (is_stopped(job) && !troubled(2)) {
    job.result.set_outcome(Report::CANCELLED);
    interrupt(job);
  }
  if (has_calls_left(job)) return pay(job);
  if (job.stage == Job::Stage::kLand) return land(job);
  if (job.stage == Job::Stage::kWork && job.lease.merge) return merge(job);
  if (job.stage == Job::Stage::kWork) {
    do_task(job);
    job.stage = Job::Stage::kReport;
  }
  // A new run waits only a minute for the sessions of the one before.
  const bool in_time = job.lease.run == run_ ||
                       (job.lease.run == run().resumed_from && core_.now_ms() < run().created_ms + 60'000);
  if (kind_ == Kind::kDay && in_time && !job.result.artifacts().empty())
    handed_in_[job.lease.task_key] = job.result.artifacts(0).sha256();
  core_.report(job.lease, job.result);
  observe();
  if (!troubled(10))
    jobs_.erase(jobs_.begin() + static_cast<std::ptrdiff_t>(index));  // otherwise it says so again
}

}  // namespace ez::sim
