#include "core/merge_leases.h"

#include <iterator>

#include "core/attempt_end.h"
#include "core/auction.h"
#include "core/command.pb.h"
#include "core/conversation.h"
#include "core/merges.h"
#include "core/ready.h"
#include "orchestration/candidate_size.h"

namespace ez::core {
namespace {

using Verdict = pb::QueuePlace;

constexpr std::uint32_t kMaxCandidateLosses = 3;  // then the candidate itself is suspected of causing them
constexpr std::uint64_t kRememberedChanges = 200;

// With the one that is being taken. Tasks of the run that are ready for an agent go first.
std::size_t free_slots(const State& state, const Run& run, ClassId ability) {
  const std::size_t waiting = run.counts[static_cast<int>(TaskState::kReady)];
  std::size_t free = 0;
  for (const auto& [id, agent] : state.agents) {
    if (free >= waiting + orchestration::kMaxQueueWindow) break;
    if (agent.merges && agent.running < agent.capacity && agent.rests_until_ms <= state.now_ms &&
        std::ranges::binary_search(agent.serves, ability))
      free += agent.capacity - agent.running;
  }
  const Namespace& owner = state.namespaces[run.workflow->name_space];
  if (owner.max_running != 0) free = std::min<std::size_t>(free, owner.max_running + 1 - owner.running);
  return free > waiting ? free - waiting : 1;
}

bool may_check(const Agent& agent, const Run& run, const Task& task) {
  return agent.type == serving_type("merge") || could_do(agent, merge_need(run, task));
}

// The changes that a candidate which begins at `first` takes; 0: it is a plain merge.
std::size_t span_at(const Context& context, const MergeLine& line, std::size_t first, const Agent& agent,
                    ClassId ability) {
  const State& state = context.state;
  const Run& run = *state.find_run(line[first].run);
  const Task& holder = run.tasks[line[first].task];
  const bool passed = place_of(holder).verdict() == Verdict::PASSED;
  orchestration::QueueSight sight{first, 0};
  for (std::size_t i = first; i < line.size() && !sight.has_culprit; ++i) {
    const Task& task = task_of(state, line[i]);
    const pb::QueuePlace& place = place_of(task);
    if (place.alone() || place.verdict() == Verdict::FAILED ||
        (place.verdict() == Verdict::PASSED) != passed ||
        (i != first && covering_lease(state, task) != nullptr) ||
        (!passed && !may_check(agent, *state.find_run(line[i].run), task)) ||
        !have_same_secrets(run.definition_of(holder), state.find_run(line[i].run)->definition_of(task)))
      break;
    ++sight.open;
    sight.has_culprit = place.verdict() == Verdict::SUSPECT;
  }
  if (passed || sight.open == 0) return sight.open;
  const pb::QueueRecord& record = queue_record(state, line);
  sight.landed = record.landed();
  sight.refused = record.refused();
  // Without trials the other slots stay free, so this one takes all.
  const bool takes_all = context.semantics >= kItemBatchSemantics && merges_in_batches(run, holder);
  if (!takes_all && orchestration::is_worth_speculating(record.check_ms(), record.overhead_ms()))
    sight.slots = free_slots(state, run, ability);
  const std::size_t size = orchestration::candidate_size(sight);
  // If a lost batch has landed it, only a candidate finds its own merge commit on the branch.
  const bool may_have_landed = place_of(holder).losses() != 0 && !holder.get().head.empty();
  return size == 1 && first == 0 && !may_have_landed ? 0 : size;
}

// All runs of the line learn it, so that what a short run has seen outlasts it.
void update_record(Context& context, const MergeLine& line, const Lease& lease,
                   const pb::ReportResult& result, std::size_t landed, std::size_t refused) {
  pb::QueueRecord record = queue_record(context.state, line);
  record.set_landed(record.landed() + landed);
  record.set_refused(record.refused() + refused);
  if (record.landed() + record.refused() > kRememberedChanges) {
    record.set_landed(record.landed() / 2);
    record.set_refused(record.refused() / 2);
  }
  if (result.check_ms() > 0) {
    record.set_check_ms(result.check_ms());
    record.set_overhead_ms(std::max<std::int64_t>(0, context.now_ms - lease.granted_ms - result.check_ms()));
  }
  const auto shared = std::make_shared<const pb::QueueRecord>(std::move(record));
  for (const QueuedChange change : line) context.state.write_run(change.run)->queue_record = shared;
}

// What was checked on top of a change that has landed still holds.
void carry_verdicts_over(State& state, const MergeLine& line, QueuedChange landed) {
  const auto next = std::ranges::find(line, landed) + 1;
  if (next < line.end() &&
      place_of(task_of(state, *next)).after() == place_of(task_of(state, landed)).ticket())
    edit_place(state, *next).set_after(0);
}

class CandidateEnd {
 public:
  CandidateEnd(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result)
      : context_(context),
        state_(context.state),
        run_(run),
        lease_(lease),
        result_(result),
        trial_(place_of(run.tasks[lease.task]).trial()),
        span_(place_of(run.tasks[lease.task]).span()) {
    // A pause does not end a lease that is landing; now that it is over, its changes may stand aside.
    WholeLine whole = merge_line(state_, merge_queue_key(run));
    const auto is_own = [&](QueuedChange one) {
      return place_of(task_of(state_, one)).fence() == lease.fence.value;
    };
    std::ranges::copy_if(whole.active, std::back_inserter(own_), is_own);
    std::ranges::copy_if(whole.aside, std::back_inserter(own_), is_own);
    std::ranges::sort(own_, {}, [&](QueuedChange one) { return place_of(task_of(state_, one)).ticket(); });
    line_ = own_;
    std::ranges::remove_copy_if(whole.active, std::back_inserter(line_), is_own);
  }

  void take(bool lost) {
    move(context_, run_, lease_.task, TaskEvent::kQueueMerge);
    const bool passed = has_passed();
    const bool conflicts = result_.outcome() == pb::ReportResult::CONFLICT;
    if (!passed && !conflicts && !is_red()) {
      pb::QueuePlace& place = edit_place(state_, {run_.id, lease_.task});
      place.set_losses(place.losses() + 1);
      if (lost && place.losses() < kMaxCandidateLosses) return;
    }
    update_record(context_, line_, lease_, result_, passed && !trial_ ? own_.size() : 0, 0);
    if (passed) return trial_ ? give_verdicts(Verdict::PASSED) : land();
    if (conflicts && set_conflict_apart()) return;
    narrow();
  }

 private:
  [[nodiscard]] const pb::ReportResult::Change* said_of(QueuedChange change) const {
    const Run& run = *state_.find_run(change.run);
    const std::string key = run.key_of(run.tasks[change.task]);
    for (const pb::ReportResult::Change& said : result_.changes()) {
      if (said.run() == change.run.value && said.task() == key) return &said;
    }
    return nullptr;
  }

  // The result has to name every change, and that of a batch the commits too.
  [[nodiscard]] bool has_passed() const {
    if (result_.outcome() != pb::ReportResult::SUCCEEDED || (!trial_ && result_.head().empty())) return false;
    return std::ranges::all_of(own_, [&](QueuedChange one) {
      const pb::ReportResult::Change* said = said_of(one);
      return said != nullptr && (trial_ || !said->head().empty());
    });
  }

  [[nodiscard]] bool is_red() const { return result_.error_code() == "VERIFY_FAILED"; }

  void give_verdicts(Verdict::Verdict verdict) {
    for (const QueuedChange change : own_) {
      const pb::ReportResult::Change* said = said_of(change);
      pb::QueuePlace& place = edit_place(state_, change);
      place.set_verdict(verdict);
      place.set_evidence(said == nullptr ? "" : said->evidence());
    }
  }

  // It goes to the back, once, so that the changes behind it need not wait for its turn.
  bool set_conflict_apart() {
    const auto found = std::ranges::find_if(line_, [&](QueuedChange one) { return said_of(one) != nullptr; });
    if (found == line_.end()) return false;
    const Task& task = task_of(state_, *found);
    // No candidate has such a change, and the same one would be leased again without end.
    if (place_of(task).alone()) return false;
    const bool stays = is_pinned(state_, task) ||
                       state_.find_run(found->run)->merge_queue.size() > orchestration::kMaxQueueWindow;
    Run& run = *state_.write_run(found->run);
    pb::QueuePlace& place = edit_place(state_, *found);
    place.set_alone(true);
    if (stays) return true;
    place.set_ticket(state_.next_fence++);
    std::erase(run.merge_queue, found->task);
    run.merge_queue.push_back(found->task);
    return true;
  }

  void narrow() {
    if (own_.size() == 1 && is_red()) return give_verdicts(Verdict::FAILED);
    give_verdicts(Verdict::NONE);
    pb::QueuePlace& last = edit_place(state_, own_.back());
    if (own_.size() == 1) {
      last.set_alone(true);  // the plain merge says what is wrong
    } else {
      last.set_verdict(Verdict::SUSPECT);
    }
  }

  void land_one(Run& run, QueuedChange change) {
    const pb::ReportResult::Change& said = *said_of(change);
    Task& task = run.tasks.write(change.task);
    keep_landing(run, task);
    pb::ReportResult merged;
    merged.set_outcome(pb::ReportResult::SUCCEEDED);
    judge_merged_contract(context_, run, task, merged);
    TaskDetail& detail = task.edit();
    detail.head = said.head();
    detail.head_index = 0;
    detail.merge_evidence = said.evidence();
    detail.conflict.clear();
    detail.resolution = nullptr;
    for (const pb::Remark& remark : said.remarks()) add_remark(detail, remark);
    // Later changes of other runs are no part of its final tree. But more of this run may be on the branch:
    // a change that was cancelled while it landed, or one that a lost lease has landed.
    const bool shared = own_.back().run != run.id && own_.size() == span_ && place_of(task).losses() == 0;
    run.head = shared ? checked_commit(task) : result_.head();
    remark_on_unheard(task);
    complete(context_, run, change.task, TaskEvent::kSucceed);
    leave_merge_queue(context_, run, change.task);
  }

  void land() {
    carry_verdicts_over(state_, line_, own_.back());
    rename_branch(run_, run_.tasks[lease_.task], result_.into());
    // The caller settles the run of the lease, so that one comes last.
    std::map<RunId, MergeLine> of_runs;
    for (const QueuedChange change : own_) of_runs[change.run].push_back(change);
    for (const auto& [id, changes] : of_runs) {
      if (id == run_.id) continue;
      Run& other = *state_.write_run(id);
      for (const QueuedChange change : changes) land_one(other, change);
      settle(context_, other);
    }
    for (const QueuedChange change : of_runs[run_.id]) land_one(run_, change);
  }

  Context& context_;
  State& state_;
  Run& run_;
  const Lease& lease_;
  const pb::ReportResult& result_;
  MergeLine line_;  // with its own changes first
  MergeLine own_;
  const bool trial_;
  const std::size_t span_;  // the changes that it began with
};

}  // namespace

void cover_changes(Context& context, Run& run, std::uint32_t index, const Agent& agent, ClassId ability) {
  if (!run.tasks[index].get().queued) return;
  State& state = context.state;
  const QueuedChange holder{run.id, index};
  const std::uint64_t fence = state.next_fence;
  const MergeLine line = merge_line(state, merge_queue_key(run)).active;
  const auto first = static_cast<std::size_t>(std::ranges::find(line, holder) - line.begin());
  const std::size_t span = agent.merges ? span_at(context, line, first, agent, ability) : 0;
  for (std::size_t i = 1; i < span; ++i) edit_place(state, line[first + i]).set_fence(fence);
  pb::QueuePlace& place = edit_place(state, holder);
  place.set_fence(fence);
  place.set_span(static_cast<std::uint32_t>(span));
}

bool holds_candidate(const Task& task) {
  return task.state == TaskState::kMerging && place_of(task).span() != 0;
}

void end_candidate(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result,
                   bool lost) {
  CandidateEnd(context, run, lease, result).take(lost);
}

void note_plain_merge(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result) {
  if (!run.tasks[lease.task].get().queued) return;
  const QueuedChange change{run.id, lease.task};
  MergeLine line = merge_line(context.state, merge_queue_key(run)).active;
  std::erase(line, change);
  line.insert(line.begin(), change);
  const bool landed = result.outcome() == pb::ReportResult::SUCCEEDED;
  update_record(context, line, lease, result, landed ? 1 : 0, result.error_code() == "VERIFY_FAILED" ? 1 : 0);
  if (landed && !result.has_resolution()) carry_verdicts_over(context.state, line, change);
}

}  // namespace ez::core
