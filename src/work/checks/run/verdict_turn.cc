#include "checks/run/verdict_turn.h"

#include <unistd.h>

#include "checks/reading/check_text.h"
#include "checks/run/baseline_store.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

std::string attempt_of_run(const protocol::WorkItem& item) {
  return item.run + " " + std::to_string(item.workspace.run_created_ms) + " " + std::to_string(item.attempt);
}

bool verdict_serves(const KnownVerdict& known, const protocol::WorkItem& item, const CheckCommand& command) {
  if (command.reuse == Reuse::kNever || (command.needs_clean && !known.run.clean)) return false;
  // A pass that took longer would be stopped now. A failure stays one.
  if (known.run.passed() && command.timeout.count() > 0 && known.run.process.duration > command.timeout)
    return false;
  if (command.reuse == Reuse::kPassed) return known.run.passed();
  return known.attempt == attempt_of_run(item) || (known.run.passed() && item.attempt == 1);
}

// The path of the copy; empty: there is none.
std::string show_copy_of_head(Workplace& place) {
  std::string copy = place.ez_dir() + "/HEAD";
  if (::access(copy.c_str(), F_OK) == 0) return copy;
  const Workspace& workspace = place.workspace();
  const auto head = read_file(workspace.git_call().git_dir + "/HEAD", 4096);
  if (!head.ok() || !write_file(copy, *head).ok()) return "";
  place.show({copy, "/git/worktrees/" + std::string(file_name(workspace.root())) + "/HEAD", false});
  return copy;
}

}  // namespace

VerdictTurn::VerdictTurn(const Job& job, const CheckedTree& tree, const CheckCommand& command, bool quiet)
    : job_(job) {
  const std::optional<VerdictKey> key = verdict_key(job, tree, command);
  if (!key) return;
  key_ = key->content;
  is_storable_ = command.reuse == Reuse::kBaseline && !tree_names_task(tree);
  slot_ = job.host.verdicts->slot(key->content, key->task);
  // Only now is the search of the tree worth its time.
  known_ = stored_verdict(command);  // only trees that name no task are stored
  if (!known_ && slot_->task() != key->task && tree_names_task(tree))
    slot_ = job.host.verdicts->slot(key->content + key->task, key->task);
  const auto began = std::chrono::steady_clock::now();
  const auto may_wait = [&] {
    const auto waited = std::chrono::steady_clock::now() - began;
    const auto left = job.time_left();  // half of it is kept for a run of its own
    return command.reuse != Reuse::kNever && !job.cancel.cancelled() && (!left || waited < *left) &&
           (command.timeout.count() == 0 || waited < command.timeout);
  };
  std::string by = (command.reuse == Reuse::kBaseline ? "an earlier " : job.item.run + "/") + "baseline";
  if (!known_)
    known_ = slot_->begin([&](const KnownVerdict& known) { return verdict_serves(known, job.item, command); },
                          may_wait, by);
  if (!known_) return;
  known_->cached = true;
  if (quiet) return;
  job.log.note(std::string("verdict reused: the check ") + (known_->passed() ? "passed" : "failed") +
               " on the same tree for " + by + ", in " + std::to_string(known_->process.duration.count()) +
               " ms");
}

// Other tasks take only what the baseline of their own run has accepted.
std::optional<CheckRun> VerdictTurn::stored_verdict(const CheckCommand& command) const {
  const std::optional<BaselineStore> store = BaselineStore::of(job_);
  if (!store || job_.item.attempt > 1) return std::nullopt;
  if (command.reuse == Reuse::kAny) return store->find(key_ + run_key(job_));
  return command.reuse == Reuse::kBaseline ? store->find(key_) : std::nullopt;
}

void VerdictTurn::forget_stored_unless(const CheckRun& ran) const {
  const std::optional<BaselineStore> store = BaselineStore::of(job_);
  const std::optional<CheckRun> stored = store ? store->find(key_) : std::nullopt;
  const auto failures = [](const CheckRun& one) {
    return ids_of(one.tests ? one.tests->with(TestOutcome::kFailed) : TestList());
  };
  if (!stored || (stored->passed() == ran.passed() && failures(*stored) == failures(ran))) return;
  store->forget(key_);
  store->forget(key_ + run_key(job_));
}

VerdictTurn::~VerdictTurn() {
  if (slot_ && !known_) slot_->end(std::move(found_));
}

CheckRun VerdictTurn::run(Workplace& place, const RunInPlace& check) {
  if (!slot_) return check(place);
  const VerdictCache& cache = *job_.host.verdicts;
  const int watch = cache.watch_reads(show_copy_of_head(place));
  CheckRun ran = check(place);
  found_.reset();
  used_git_ = cache.was_read(watch) || used_git_;
  if (used_git_ || !ran.ran.ok() || ran.process.stopped || job_.cancel.cancelled()) return ran;
  forget_stored_unless(ran);
  if (!place.absent_services().empty()) is_storable_ = false;  // they may be installed next
  CheckRun kept;
  kept.process = ran.process;
  kept.failed_with = ran.failed_with;
  kept.clean = ran.clean;
  kept.hides_failure = ran.hides_failure;
  kept.text = ran.text;
  kept.output_sha256 = ran.output_sha256;
  kept.environment = ran.environment;
  kept.tests = ran.tests;
  kept.suites = ran.suites;
  kept.excused = ran.excused;
  kept.shortfall = ran.shortfall;
  kept.first_failure = ran.first_failure;
  kept.named_bytes = ran.named_bytes;
  if (ran.tests) job_.host.verdicts->make_room(slot_, ran.tests->bytes);
  found_ = KnownVerdict{std::move(kept), job_.item.run + "/" + job_.item.task, attempt_of_run(job_.item),
                        std::chrono::steady_clock::now()};
  return ran;
}

}  // namespace ez::agents::checks
