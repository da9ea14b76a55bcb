// The workers of the merge queue's world. A lease takes three steps (build and check, land, report), and
// anything may happen between them.
#include "base/json.h"
#include "core/merge_line.h"
#include "queue_world.h"

namespace ez::sim {
namespace {

using Report = core::pb::ReportResult;

void set_failure(Report& result, Report::Outcome outcome, const std::string& code) {
  result.set_outcome(outcome);
  result.set_error_code(code);
}

std::string checked_tree(const std::string& verdict) {
  const auto parsed = parse_json(verdict);
  return parsed.ok() ? std::string(parsed->string_or("tree", "")) : "";
}

}  // namespace

// Any of the ready tasks, and now and then one that is not ready: a proposal may be out of date.
void QueueWorld::hand_out() {
  const Worker& worker = workers_[random_.below(workers_.size())];
  std::vector<core::pb::Assign::Item> items = ready_tasks();
  if (items.empty()) return;
  items.resize(std::min<std::size_t>(items.size(), 3));
  if (random_.chance(1, 4)) {
    items.push_back(items.front());
    items.back().set_task(items.back().task() + 1);
  }
  for (const core::Lease& lease : core_.assign(worker.id, items)) {
    jobs_.push_back(job_of(lease));
    check_lease(jobs_.back());
  }
  observe(Cause::kOther);
}

// As engine/merge_items.cc makes the work item.
QueueWorld::Job QueueWorld::job_of(const core::Lease& lease) const {
  Job job{lease};
  const core::State& state = core_.state();
  const core::Run& run = core_.run(lease.run);
  const core::Task& holder = run.tasks[lease.task];
  job.result.set_outcome(Report::SUCCEEDED);
  if (!lease.merge || holder.rechecks) return job;
  core::Candidate candidate = core::candidate_of(state, lease);
  job.branch = run.branch;
  job.candidate = !candidate.own.empty();
  job.trial = core::place_of(holder).trial();
  job.hands_back = holder.get().queued && core::may_hand_back(run, holder);
  if (!job.candidate) candidate.own.push_back({lease.run, lease.task});
  for (const core::QueuedChange change : candidate.ahead)
    job.ahead.push_back(ModelGit::id_of(core::task_of(state, change).get().branch));
  const auto wanted = job.candidate ? core::pb::QueuePlace::PASSED : core::pb::QueuePlace::FAILED;
  for (const core::QueuedChange change : candidate.own) {
    const core::Task& task = core::task_of(state, change);
    job.own.push_back(ModelGit::id_of(task.get().branch));
    job.verdicts.push_back(core::place_of(task).verdict() == wanted ? core::place_of(task).evidence() : "");
    job.gate = job.gate || core_.run(change.run).definition().gate;
  }
  return job;
}

void QueueWorld::do_task(Job& job) {
  const core::Run& run = core_.run(job.lease.run);
  const ChangeId id = git_.changes.size();
  Change change{run.id, job.lease.task_key};
  change.checked = run.definition_of(run.tasks[run.find(change.task)]).verify.has_value();
  change.bad = trouble_ && change.checked && random_.below(100) < bad_percent_;
  if (trouble_ && !waiting_.empty() && random_.below(100) < bad_percent_) {
    const ChangeId other = waiting_[random_.below(waiting_.size())].id;
    const bool clash = change.checked && git_.changes[other].checked && random_.chance(1, 2);
    (clash ? change.clashes : change.conflicts).push_back(other);
    (clash ? git_.changes[other].clashes : git_.changes[other].conflicts).push_back(id);
  }
  git_.changes.push_back(std::move(change));
  job.result.set_commit(ModelGit::name_of(id));
  job.result.set_branch(ModelGit::name_of(id));
  job.result.set_check_ms(check_ms_);
}

// The checks of its own changes, and their gates.
bool QueueWorld::passes(const Job& job) {
  if (flaky_ && trouble_ && random_.chance(1, 6)) return false;
  if (job.gate && git_.fails_gate(job.head)) return false;
  if (std::ranges::any_of(job.own, [&](ChangeId id) { return git_.fails(id, job.head); })) return false;
  const std::string tree = ModelGit::tree_of(job.head);
  green_trees_.insert(tree);
  for (const ChangeId id : job.own) passed_.emplace(id, tree);
  return true;
}

void QueueWorld::add_change(Job& job, ChangeId id, const std::string& commit, const std::string& tree) const {
  Report::Change& said = *job.result.add_changes();
  said.set_run(git_.changes[id].run.value);
  said.set_task(git_.changes[id].task);
  if (git_.changes[id].checked || job.gate || job.trial)
    said.set_evidence(to_json(Value(Value::Map{{"commit", commit}, {"tree", tree}})));
}

// The trials hold when the changes merge to the very trees that were checked.
bool QueueWorld::take_trials(Job& job, const std::vector<std::string>& commits) {
  if (job.head != job.base && checked_tree(job.verdicts.back()) != ModelGit::tree_of(job.head)) return false;
  std::map<std::string, std::string> commit_of_tree;
  History prefix;
  for (const ChangeId id : job.head) {
    prefix.push_back(id);
    if (has(job.own, id) || prefix.size() == job.head.size())
      commit_of_tree[ModelGit::tree_of(prefix)] = commits[prefix.size() - 1];
  }
  for (std::size_t i = 0; i < job.own.size(); ++i) {
    const auto found = commit_of_tree.find(checked_tree(job.verdicts[i]));
    if (found == commit_of_tree.end()) return false;
    add_change(job, job.own[i], found->second, found->first);
  }
  return true;
}

void QueueWorld::build_candidate(Job& job) {
  for (const History* part : {&job.ahead, &job.own}) {
    for (const ChangeId id : *part) {
      if (has(job.head, id)) continue;
      if (git_.conflicts(id, job.head)) {
        ++tally_["conflicts in candidates"];
        add_change(job, id, "", "");
        return set_failure(job.result, Report::CONFLICT, "MERGE_CONFLICT");
      }
      job.head.push_back(id);
    }
  }
  const std::vector<std::string> commits = git_.commit(job.head);
  const std::string tree = ModelGit::tree_of(job.head);
  if (take_trials(job, commits)) {
    ++tally_["landings without another check"];
  } else {
    expect(!calm_ || job.verdicts.back().empty(), "has a verdict for another tree", job.own.back());
    job.result.clear_changes();
    job.result.set_check_ms(check_ms_);
    if (!passes(job)) {
      ++tally_[job.trial ? "red trials" : "red batches"];
      add_change(job, job.own.back(), commits.back(), tree);
      return set_failure(job.result, Report::FAILED, "VERIFY_FAILED");
    }
    for (const ChangeId id : job.own) add_change(job, id, commits.back(), tree);
  }
  if (job.trial) return;
  for (std::size_t i = 0; i < job.own.size(); ++i) {
    const auto place = static_cast<std::size_t>(std::ranges::find(job.head, job.own[i]) - job.head.begin());
    job.result.mutable_changes(static_cast<int>(i))->set_head(commits[place]);
  }
  job.result.set_head(commits.back());
}

void QueueWorld::build_plain(Job& job) {
  const ChangeId id = job.own.front();
  if (!has(job.head, id)) {
    if (git_.conflicts(id, job.head)) {
      if (job.hands_back || random_.chance(1, 2)) {
        if (job.hands_back) job.result.set_findings("it conflicts");
        return set_failure(job.result, Report::CONFLICT, "MERGE_CONFLICT");
      }
      job.result.mutable_resolution()->set_agent_type("resolver");
    }
    job.head.push_back(id);
  }
  const bool known = checked_tree(job.verdicts.front()) == ModelGit::tree_of(job.head);
  if (!known) job.result.set_check_ms(check_ms_);
  if ((!known && passes(job)) || (flaky_ && passes(job)))
    return job.result.set_head(git_.commit(job.head).back());
  job.result.set_findings("its check fails");
  job.result.set_final(job.head == job.base);
  set_failure(job.result, Report::FAILED, "VERIFY_FAILED");
}

// As git/workspace/landing.cc: under one lock the branch is compared, the record is made, and the branch
// moves.
void QueueWorld::land(Job& job) {
  History& branch = git_.branches[job.branch];
  if (branch != job.base) {
    job.stage = branch == job.head ? Job::Stage::kReport : Job::Stage::kBuild;
    return;
  }
  core::pb::Command command;
  command.mutable_land_merge()->set_fence(job.lease.fence.value);
  command.mutable_land_merge()->set_head(job.result.head());
  const bool refused = core_.send(command).error.has_value();
  observe(Cause::kOther);
  if (refused) {
    ++tally_["late landings refused"];
    job.result.Clear();
    job.stage = Job::Stage::kReport;
    return set_failure(job.result, Report::FAILED, "LEASE_STALE");
  }
  if (trouble_ && !calm_ && random_.chance(1, 8)) {
    // The server died before it moved the branch, or git refused and the record is taken back.
    command.mutable_land_merge()->clear_head();
    if (random_.chance(1, 2)) send(std::move(command));
    return;
  }
  check_move(job);
  branch = job.head;
  job.stage = Job::Stage::kReport;
  check_records();
}

// What the core can see through, or has to survive. That a check has passed, it can only believe.
void QueueWorld::lie(Job& job) {
  ++tally_["lies"];
  job.stage = Job::Stage::kReport;
  const std::uint64_t luck = random_.below(6);
  if (luck == 0 && job.trial) {
    core::pb::Command command;
    command.mutable_land_merge()->set_fence(job.lease.fence.value);
    command.mutable_land_merge()->set_head("unchecked");
    expect(core_.send(std::move(command)).error.has_value(), "was landed by a trial", job.own.front());
    observe(Cause::kOther);
  } else if (luck == 1 && !job.trial) {
    for (const ChangeId id : job.own) add_change(job, id, "", "");  // landed, but as no commit
  } else if (luck == 2) {
    for (std::size_t i = 1; i < job.own.size(); ++i) add_change(job, job.own[i], "", "");
  } else if (luck == 3) {
    add_change(job, random_.below(git_.changes.size()), "", "");
    set_failure(job.result, Report::CONFLICT, "MERGE_CONFLICT");
  } else {
    job.result.set_final(true);
    job.result.set_into("elsewhere");
    set_failure(job.result, Report::FAILED, luck == 4 ? "VERIFY_FAILED" : "GIT_FAILED");
  }
}

void QueueWorld::report(const Job& job) {
  if (core_.report(job.lease, job.result) == core::Reply::Result::kAccepted && !job.lease.merge)
    note_arrival(ModelGit::id_of(job.result.commit()));
  observe(job.candidate && job.result.outcome() == Report::CONFLICT ? Cause::kConflict : Cause::kOther);
}

void QueueWorld::work(std::size_t index) {
  Job& job = jobs_[index];
  if (job.frozen_until > step_) return;
  if (job.stage == Job::Stage::kLand) return land(job);
  if (job.stage == Job::Stage::kReport || job.own.empty()) {
    if (!job.lease.merge) do_task(job);
    report(job);
    if (calm_ || !random_.chance(1, 10) || job.own.empty())  // otherwise it says so once more
      jobs_.erase(jobs_.begin() + static_cast<std::ptrdiff_t>(index));
    return;
  }
  job.result.Clear();
  job.result.set_outcome(Report::SUCCEEDED);
  if (job.candidate && trouble_ && !calm_ && random_.chance(1, 12)) return lie(job);
  job.head = job.base = git_.branches[job.branch];
  if (job.candidate) {
    build_candidate(job);
  } else {
    build_plain(job);
  }
  const bool lands = job.result.outcome() == Report::SUCCEEDED && !job.trial && job.head != job.base;
  job.stage = lands ? Job::Stage::kLand : Job::Stage::kReport;
}

}  // namespace ez::sim
