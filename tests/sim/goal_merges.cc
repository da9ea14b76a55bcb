// The workers of a goal's world that move its branch.
#include "base/json.h"
#include "base/value_members.h"
#include "goal_world.h"

namespace ez::sim {

// As git/workspace/incoming.cc.
void GoalWorld::find_new_commits(Job& job) {
  Value output = Value::Map{};
  Value::List contained;
  for (const Value& source : job.item->goal->sources) {
    const std::string name(source.string_or("name", ""));
    const std::string& commit = product_.people[name];
    if (commit.empty() || product_.contains(job.base, commit)) {
      contained.push_back(source);
    } else if (commit == source.string_or("skip", "")) {
      continue;
    } else if (job.result.commit().empty()) {
      output = Value::Map{{"kind", source.string_or("kind", "")}, {"name", name}, {"commit", commit}};
      job.result.set_commit(commit);
      job.result.set_branch(commit);
    } else {
      output.set("more", true);
    }
  }
  output.set("contained", std::move(contained));
  job.result.set_output(to_json(output));
}

// As worker/goal/sampled_checks.cc.
bool GoalWorld::run_sample(const Value& request, const std::string& before, const std::string& head,
                           Value& evidence) {
  Value::List passed, failed;
  for (const Value& check : list_at(request, "checks")) {
    if (check.find("only_with") != nullptr) continue;
    const std::string_view script = check.string_or("script", "");
    const bool passes = product_.passes(script, head);
    if (!passes && product_.passes(script, before)) return false;
    (passes ? passed : failed).push_back(member_at(check, "number"));
  }
  if (!failed.empty()) ++tally_["breaks that a later merge finds"];
  evidence.set("requirements", Value::Map{{"passed", passed}, {"failed", failed}});
  return true;
}

// With the checks that the work item requires.
bool GoalWorld::check_merge(Job& job, const std::string& before, const std::string& head) {
  const auto& order = job.item->merge;
  Value evidence = Value::Map{{"commit", head}, {"tree", head}};
  bool green = (!job.old && !order.checks.empty()) || product_.passes(order.verify, head);
  for (const protocol::MergeCheck& check : order.checks) {
    if (!check.required || job.old || !green) continue;
    const Value item = check.gate ? parsed_or_null(check.item) : Value();
    const Value& request = member_at(item, "goal");
    green = request.string_or("role", "") == "requirements" ? run_sample(request, before, head, evidence)
                                                            : product_.passes(check.script, head);
  }
  job.result.set_check_ms(600'000);
  job.result.set_evidence(to_json(evidence));
  for (Report::Change& said : *job.result.mutable_changes()) said.set_evidence(job.result.evidence());
  return green;
}

bool GoalWorld::needs_resolver(const Job& job) const {
  return job.lease.merge && job.step().role == goals::Role::kSync && job.item->merge.resolver &&
         product_.conflicts(product_.tip, job.item->merge.commit);
}

// As worker/merge/candidate.cc and merge.cc.
void GoalWorld::merge(Job& job) {
  const auto& order = job.item->merge;
  const bool resolved = needs_resolver(job);
  if (resolved) ++tally_["conflicts with people"];
  Report& result = job.result = {};
  result.set_outcome(Report::SUCCEEDED);
  job.stage = Job::Stage::kReport;
  std::string head = job.base = product_.tip;
  std::string before = head;
  std::vector<protocol::QueuedChange> changes = order.changes;
  if (changes.empty()) changes.emplace_back().commit = order.commit;
  for (const protocol::QueuedChange& change : changes) {
    const bool conflicts = !resolved && product_.conflicts(head, change.commit);
    if (conflicts) result.clear_changes();
    head = product_.merge(head, change.commit);
    if (change.ahead) before = head;
    if (!order.changes.empty() && (conflicts || !change.ahead)) {
      Report::Change& said = *result.add_changes();
      said.set_run(job.lease.run.value);
      said.set_task(change.task);
      said.set_head(head);
      if (!change.verdict.is_null()) said.set_evidence(to_json(change.verdict));
    }
    if (!conflicts) continue;
    result.set_outcome(Report::CONFLICT);
    result.set_error_code("MERGE_CONFLICT");
    return result.set_findings(order.hand_back ? "It conflicts." : "");
  }
  if (!order.changes.empty()) ++tally_[order.trial ? "trials" : "batches"];
  if (job.item->goal->forced) {
    ++tally_["forced merges"];
    before = head;
  }
  if (changes.back().verdict.string_or("tree", "") != head && !check_merge(job, before, head)) {
    ++tally_["red merges"];
    result.set_findings("A check fails.");
    return fail_attempt(result, "VERIFY_FAILED", head == job.base);
  }
  if (order.trial) return;
  result.set_head(head);
  if (head != job.base) job.stage = Job::Stage::kLand;
}

void GoalWorld::land(Job& job) {
  job.stage = product_.tip == job.base ? Job::Stage::kReport : Job::Stage::kWork;
  if (job.stage == Job::Stage::kWork) return;
  const std::string& theirs = product_.people[run().branch];
  core::pb::Command command;
  core::pb::LandMerge& landing = *command.mutable_land_merge();
  landing.set_fence(job.lease.fence.value);
  landing.set_head(job.result.head());
  landing.set_branch_has_commits(!theirs.empty() && !product_.contains(job.result.head(), theirs));
  if (core_.send(std::move(command)).error) return fail_attempt(job.result, "LEASE_STALE");
  product_.tip = job.result.head();
  observe();
  if (cancels_records && job.step().role == goals::Role::kRecord)
    control_task(job.lease.task_key, core::pb::ControlTask::CANCEL, "");
}

}  // namespace ez::sim
