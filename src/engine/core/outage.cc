#include "core/outage.h"

#include <algorithm>

#include "base/field_rules.h"
#include "base/outage.h"
#include "core/command.pb.h"
#include "core/compensation.h"
#include "core/delay.h"
#include "core/outage_view.h"

namespace ez::core {
namespace {

using OutageEntry = pb::OutageHistory::Entry;

constexpr std::int64_t kFirstOutagePauseMs = 2'000;
constexpr std::int64_t kMaxDiskPauseMs = 10'000;
constexpr std::int64_t kShortestRecordedSleepMs = 60'000;
constexpr const char* kFullLogText = "the disk of the server's data directory is full";
constexpr int kMaxOutageTasks = 20;
constexpr int kMaxOutageWaiters = 256;  // further tasks wait without being listed

// -1: there is none.
int present_outage(const Run& run, const std::string& cause, std::int64_t now_ms) {
  for (int i = run.outages ? run.outages->entries_size() - 1 : -1; i >= 0; --i) {
    const OutageEntry& entry = run.outages->entries(i);
    if (entry.outage().cause() == cause)
      return entry.waiters_size() > 0 || now_ms - entry.seen_ms() < kSameOutageMs ? i : -1;
  }
  return -1;
}

pb::OutageHistory& edit_outages(Run& run) {
  const auto copy = std::make_shared<pb::OutageHistory>(run.outages ? *run.outages : pb::OutageHistory());
  run.outages = copy;
  return *copy;
}

OutageEntry& add_outage(pb::OutageHistory& history, std::int64_t since_ms) {
  auto& entries = *history.mutable_entries();
  if (entries.size() >= kMaxOutages) {
    const auto ended = std::find_if(entries.begin(), entries.end(),
                                    [](const OutageEntry& entry) { return entry.waiters_size() == 0; });
    entries.erase(ended == entries.end() ? entries.begin() : ended);
  }
  OutageEntry& added = *entries.Add();
  added.set_since_ms(since_ms);
  return added;
}

std::int64_t waited_until(const OutageEntry& entry, std::int64_t now_ms) {
  return entry.waited_ms() + (entry.waiters_size() > 0 ? now_ms - entry.seen_ms() : 0);
}

void count_waiting(OutageEntry& entry, std::int64_t now_ms) {
  entry.set_waited_ms(waited_until(entry, now_ms));
  entry.set_seen_ms(now_ms);
}

// Whether it was waiting.
bool remove_waiter(Run& run, const std::string& task, std::int64_t now_ms) {
  const auto found = find_outage_waiter(run, task);
  if (!found) return false;
  OutageEntry& entry = *edit_outages(run).mutable_entries(found->entry);
  count_waiting(entry, now_ms);
  entry.mutable_waiters()->DeleteSubrange(found->waiter, 1);
  return true;
}

}  // namespace

std::int64_t outage_waited_ms(const Run& run, const std::string& cause, std::int64_t now_ms) {
  const int found = present_outage(run, cause, now_ms);
  return found < 0 ? 0 : waited_until(run.outages->entries(found), now_ms);
}

bool has_waited_too_long(const Run& run, const pb::Outage& outage, std::int64_t now_ms) {
  const std::int64_t bound_ms =
      outage.cause() == outage_name(OutageCause::kUsageLimit) ? kMaxDelayMs : kMaxOutageMs;
  return run.deadline_ms == 0 && outage_waited_ms(run, outage.cause(), now_ms) >= bound_ms;
}

bool has_never_worked(const Run& run, const pb::Outage& outage, bool own_agent) {
  if (outage.cause() != outage_name(OutageCause::kKey) || run.resumed_from.valid()) return false;
  return !run.costs || std::ranges::none_of(*run.costs, [&](const auto& line) {
    const bool served = line.second.calls > line.second.failed || line.second.microusd > 0;
    return served && (own_agent || line.first.model == outage.model());
  });
}

std::int64_t outage_pause_ms(const Context& context, const pb::Outage& outage, std::int64_t waited_ms) {
  const std::int64_t left_ms = outage.reset_ms() + context.ahead_ms - context.now_ms;
  if (outage.reset_ms() > 0 && left_ms > 0) return std::clamp(left_ms, kFirstOutagePauseMs, kMaxDelayMs);
  const bool is_disk = outage.cause() == outage_name(OutageCause::kDisk);
  return std::clamp(waited_ms / 4, kFirstOutagePauseMs, is_disk ? kMaxDiskPauseMs : kMaxOutagePauseMs);
}

void begin_outage_wait(Context& context, Run& run, std::uint32_t index, const pb::Outage& outage,
                       std::int64_t until_ms) {
  const std::string task = run.key_of(run.tasks[index]);
  remove_waiter(run, task, context.now_ms);
  const int found = present_outage(run, outage.cause(), context.now_ms);
  pb::OutageHistory& history = edit_outages(run);
  OutageEntry& entry = found < 0 ? add_outage(history, context.now_ms) : *history.mutable_entries(found);
  count_waiting(entry, context.now_ms);
  *entry.mutable_outage() = outage;
  entry.mutable_outage()->set_message(std::string(utf8_prefix(outage.message(), kMaxOutageMessageBytes)));
  if (entry.tasks_size() < kMaxOutageTasks &&
      std::count(entry.tasks().begin(), entry.tasks().end(), task) == 0)
    entry.add_tasks(task);
  if (entry.waiters_size() >= kMaxOutageWaiters) return;
  pb::OutageHistory::Waiter& waiter = *entry.add_waiters();
  waiter.set_task(task);
  waiter.set_until_ms(until_ms);
  announce(context, run, RunNotice::kOutage);
}

void end_outage_wait(Context& context, Run& run, std::uint32_t index) {
  if (remove_waiter(run, run.key_of(run.tasks[index]), context.now_ms))
    announce(context, run, RunNotice::kOutage);
}

void give_up_goal(Context& context, Run& run, const pb::Outage& outage, const std::string& code) {
  const std::string hours = std::to_string(outage_waited_ms(run, outage.cause(), context.now_ms) / 3'600'000);
  const std::string start = has_waited_too_long(run, outage, context.now_ms)
                                ? "the goal has waited " + hours + " hours for "
                                : "the goal needs ";
  fail_run(context, run, {code, start + std::string(awaited_text(outage.cause())) + ": " + outage.message()});
}

void record_sleep(Context& context, const pb::NoteSleep& sleep) {
  const std::int64_t slept_ms = sleep.slept_ms();
  if (context.semantics < kLongGoalSemantics || (slept_ms < kShortestRecordedSleepMs && !sleep.disk_full()))
    return;
  std::set<RunId> runs;
  for (const auto& [fence, lease] : context.state.leases) runs.insert(lease.run);
  for (const RunId id : runs) {
    Run* run = context.state.write_run(id);
    if (run == nullptr || (sleep.disk_full() && present_outage(*run, "disk", context.now_ms) >= 0)) continue;
    OutageEntry& entry = add_outage(edit_outages(*run), context.now_ms - slept_ms);
    entry.mutable_outage()->set_cause(sleep.disk_full() ? "disk" : "sleep");
    entry.mutable_outage()->set_message(
        sleep.disk_full() ? kFullLogText : "the machine slept, or the server was not running");
    entry.set_seen_ms(context.now_ms);
    entry.set_waited_ms(slept_ms);
  }
}

Cow<Run> with_full_disk(const Cow<Run>& run, std::int64_t since_ms) {
  if (since_ms == 0 || run->state != RunState::kRunning) return run;
  Run copy = *run;
  const int found = present_outage(copy, "disk", since_ms);
  pb::OutageHistory& history = edit_outages(copy);
  OutageEntry& entry = found < 0 ? add_outage(history, since_ms) : *history.mutable_entries(found);
  entry.mutable_outage()->set_cause("disk");
  entry.mutable_outage()->set_message(kFullLogText);
  entry.set_seen_ms(since_ms);
  entry.clear_waiters();
  entry.clear_tasks();
  for (std::uint32_t i = 0; i < copy.tasks.size() && entry.waiters_size() < kMaxOutageWaiters; ++i) {
    const Task& task = copy.tasks[i];
    if (!task.is_leased() && task.state != TaskState::kReady && task.state != TaskState::kBackoff &&
        !task.waits_for_merger())
      continue;
    entry.add_waiters()->set_task(copy.key_of(task));
    if (entry.tasks_size() < kMaxOutageTasks) entry.add_tasks(copy.key_of(task));
  }
  return Cow<Run>(std::move(copy));
}

}  // namespace ez::core
