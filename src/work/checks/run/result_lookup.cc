#include "checks/run/result_lookup.h"

#include <unistd.h>

#include "base/clock.h"
#include "base/environment_text.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "checks/run/excuses.h"
#include "sandbox/files.h"
#include "workplace/job/setup_report.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxAttemptsOfResult = 256;
constexpr std::chrono::hours kLongestResultWait{12};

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

ResultRequest result_request_of(const Job& job, const CheckCommand& command) {
  ResultRequest request{command.reuse, ResultScope::kMachine, command.timeout, command.needs_clean,
                        !command.results.empty()};
  if (command.repetition > 0) request.scope = ResultScope::kRun;
  if (request.judges_work && !is_of_job(job.item)) request.scope = ResultScope::kTask;
  for (const auto& [path, numbers] : command.watched) {
    const Value lines = Value::List(numbers.begin(), numbers.end());
    request.origin.watched = sha256_hex(request.origin.watched + path + to_json(lines));
  }
  return request;
}

bool fails_only_by_tests(const CheckRun& run) {
  if (!run.suites.empty()) return std::ranges::all_of(run.suites, fails_only_by_tests);
  return run.passed() || (!run.first_failure.empty() && run.lists_all_tests());
}

// Their names are masked, but not the whole texts of their failures.
CheckRun outcomes_alone(const CheckRun& run) {
  CheckRun bare;
  bare.process.exit_code = run.passed() ? 0 : 1;
  if (!run.tests) return bare;
  TestResults results = *run.tests;
  for (TestResult& test : results.tests) test.failure = test.message = "";
  bare.tests = std::make_shared<const TestResults>(std::move(results));
  return bare;
}

}  // namespace

ResultLookup::ResultLookup(const Job& job, const CheckedTree& tree, const CheckCommand& command)
    : ResultLookup(job, tree, verdict_key(job, tree, command), result_request_of(job, command)) {}

ResultLookup::ResultLookup(const Job& job, const CheckedTree& tree, const std::optional<VerdictKey>& key,
                           ResultRequest request)
    : job_(job), request_(std::move(request)), compares_(environment_text("EZ_COMPARE_RESULTS") == "1") {
  if (!key) return;
  request_.origin = {job.item.run + "/" + job.item.task,
                     run_key(job),
                     job.item.attempt,
                     key->task,
                     request_.origin.watched,
                     key->shown,
                     system_clock().now_ms()};
  if (has_been_flaky(job)) request_.scope = std::min(request_.scope, ResultScope::kRun);
  if (!key->is_complete) narrow(ResultScope::kNobody, "it has a network, secrets or other outside inputs");
  if (tree.plan != nullptr && tree.plan->extras)
    narrow(ResultScope::kNobody, "it had your ignored files and variables");
  choose_key(tree, *key);
  const ResultStore& store = job.host.memory->results;
  Result<FileLock> lock = store.lock(key_, {}, job.cancel);
  if (lock.ok()) lock_ = std::move(*lock);
  read_stored(tree);
  if (serves_) unlock();
  if (serves_ || lock_ || !key->is_complete || request_.reuse == Reuse::kNever ||
      request_.scope == ResultScope::kTask || (stored_ && stored_->scope == ResultScope::kNobody))
    return;
  // Half of the time is kept for a run of its own. Those that the result does not serve run side by side.
  std::chrono::milliseconds wait = job.time_left().value_or(kLongestResultWait) / 2;
  if (request_.timeout.count() > 0) wait = std::min(wait, request_.timeout);
  if (auto ended = store.lock(key_, wait, job.cancel); ended.ok()) ended->remove();
  read_stored(tree);
}

// For each command and tree, the store has the parts of its latest key, and the task that asked first.
void ResultLookup::choose_key(const CheckedTree& tree, const VerdictKey& key) {
  ResultStore& store = job_.host.memory->results;
  const Value last = parsed_or_null(store.find(key.subject));
  const std::string first_task(last.string_or("task", key.task));
  const Value parts = Value::Map(key.parts.begin(), key.parts.end());
  const Value& earlier = member_at(last, "parts");
  key_ = sha256_hex(key.subject + to_json(parts));
  // Only now is the search of the tree worth its time.
  if (first_task != key.task && tree_names_task(tree)) key_ += key.task;
  if (parts == earlier) return;
  std::ignore = store.keep(key.subject, to_json(Value(Value::Map{{"task", first_task}, {"parts", parts}})));
  if (!earlier.is_map()) return;
  std::set<std::string> changed;
  for (const Value* side : {&parts, &earlier}) {
    for (const auto& part : side->as_map()) {
      if (member_at(parts, part.first) != member_at(earlier, part.first)) changed.insert(part.first);
    }
  }
  why_missed_ = "it differs in " + name_list({changed.begin(), changed.end()});
}

void ResultLookup::read_stored(const CheckedTree& tree) {
  stored_ = decode_result(job_.host.memory->results.find(key_));
  if (stored_ && stored_->origin.task != request_.origin.task && tree_names_task(tree)) stored_.reset();
  if (!stored_) {
    if (tree.names_task.value_or(false)) why_missed_ = "a file of the tree names the task's variables";
    return;
  }
  stored_->run.cached = true;
  why_missed_ = why_not_reused(*stored_, request_);
  serves_ = why_missed_.empty();
}

// A failure may have been chance, or due to the machine.
void ResultLookup::repeat_failures(const std::function<CheckRun(const TestList&)>& run_only) {
  if (!stored_ || why_missed_ != kUnrepeatedFailure) return;
  const TestList failed = stored_->run.failures();
  if (failed.empty() || !fails_only_by_tests(stored_->run)) return;
  job_.log.note("checking that the tests which failed for " + stored_->origin.name + " still fail");
  const CheckRun again = run_only(failed);
  serves_ = again.tests && std::ranges::all_of(failed, [&](const TestResult& test) {
              const TestResult* same = again.tests->find(test);
              return same != nullptr && same->outcome == TestOutcome::kFailed && fails_alike(test, *same) &&
                     !is_known_flaky(job_, test);
            });
  if (!serves_) return job_.log.note("that verdict does not hold; the whole check runs");
  write(*stored_);
}

void ResultLookup::report_reuse() const {
  if (!request_.judges_work || stored_->origin.run == request_.origin.run || job_.host.setup == nullptr)
    return;
  const std::string& name = stored_->origin.name;
  job_.host.setup->add({"result_reused",
                        "results of " + name.substr(0, name.find('/')) + " on the same tree were reused",
                        {}});
}

bool ResultLookup::observe(Workplace& place, const std::function<void()>& command) {
  const int watch = key_.empty() ? -1 : job_.host.memory->watch_reads(show_copy_of_head(place));
  command();
  if (!place.absent_services().empty()) narrow(ResultScope::kRun, "a service was missing");
  if (place.workspace().request().mode == WorkspaceMode::kWrite)
    narrow(ResultScope::kRun, "it ran in its author's workspace");
  return key_.empty() || job_.host.memory->was_read(watch);
}

CheckRun ResultLookup::run(Workplace& place, const RunInPlace& check) {
  CheckRun ran;
  if (observe(place, [&] { ran = check(place); })) narrow(ResultScope::kNobody, "it calls git");
  made_.left_artifacts = !list_files(place.ez_dir() + "/artifacts", 1).files.empty();
  return ran;
}

void ResultLookup::keep(CheckRun ran, std::map<std::string, std::string> rewrites) {
  if (key_.empty() || !ran.ran.ok() || job_.cancel.cancelled()) return unlock();
  if (ran.process.stopped) narrow(ResultScope::kNobody, "it was stopped by a limit");
  made_.run = std::move(ran);
  made_.rewrites = std::move(rewrites);
  made_.origin = request_.origin;
  if (!serves_ && request_.reuse != Reuse::kNever &&
      (compares_ || (!why_missed_.empty() && made_.run.passed())))
    job_.log.note("no stored result was used: " +
                  (why_missed_.empty() ? "there is none for this command and tree" : why_missed_));
  compare_with_stored();
  if (job_.secrets.guarded()) {
    if (const std::string bytes = encode_result(made_); job_.secrets.masked(bytes) != bytes)
      narrow(ResultScope::kNobody, "it holds a secret");
  }
  if (made_.scope == ResultScope::kNobody) {
    made_.run = outcomes_alone(made_.run);
    made_.rewrites.clear();
  }
  write(std::move(made_));
  unlock();
}

void ResultLookup::compare_with_stored() {
  if (compares_ && serves_) {
    const std::string difference = result_difference(*stored_, made_);
    const std::string text = "the stored result of " + stored_->origin.name +
                             (difference.empty() ? " holds" : " does not hold: " + difference);
    job_.log.note(text);
    if (!difference.empty() && job_.host.setup != nullptr) job_.host.setup->add({"result_differs", text, {}});
  }
  // Another run may have ended meanwhile.
  std::optional<StoredResult> last = decode_result(job_.host.memory->results.find(key_));
  if (!last || last->scope == ResultScope::kNobody) return;
  const bool agrees = last->run.passed() == made_.run.passed() &&
                      ids_of(last->run.failures()) == ids_of(made_.run.failures());
  if (agrees && last->origin.shown == made_.origin.shown) made_.seen_by = std::move(last->seen_by);
  made_.is_unsteady = last->is_unsteady || (!agrees && last->run.clean && made_.run.clean);
}

void ResultLookup::write(StoredResult result) const {
  if (result.seen_by.size() >= kMaxAttemptsOfResult) result.seen_by.erase(result.seen_by.begin());
  result.seen_by.push_back(request_.origin.attempt_id());
  const Status kept = job_.host.memory->results.keep(key_, encode_result(std::move(result)));
  if (kept.ok()) return;
  job_.host.memory->results.forget(key_);
  job_.log.note("the result is not stored: " + kept.error().message());
}

void ResultLookup::unlock() {
  if (lock_) lock_->remove();
  lock_.reset();
}

}  // namespace ez::agents::checks
