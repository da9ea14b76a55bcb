#include "worker/attempt/equal_failures.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/shortened.h"
#include "checks/run/run_check.h"
#include "workplace/job/outage_wait.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

constexpr std::size_t kFirstItems = 3;
constexpr std::size_t kComparedChecks = 2;
constexpr std::chrono::seconds kTrialCheckTime{5};
constexpr std::chrono::minutes kMostWaitForFirstItems{10};
constexpr std::size_t kMaxStopReason = 600;

std::string text_of_item(const Value& item) { return item.is_string() ? item.as_string() : to_json(item); }

std::string without_item(std::string text, const Value& item) {
  for (const Value& one : item.is_list() ? item.as_list() : Value::List{item})
    RE2::GlobalReplace(&text, RE2::QuoteMeta(text_of_item(one)), "");
  return text;
}

// Empty where it passes, is the same for all items, or names its own.
std::string untouched_failure(const Job& job) {
  const protocol::WorkItem& item = job.item;
  const std::string own = text_of_item(item.item);
  if (item.workspace.mode != "write" || !list_command_of(item).empty() ||
      item.verify.find(own) == std::string::npos)
    return "";
  const auto git = Git::open(item.workspace.repository);
  const auto start = git.ok() ? WorkspaceManager::start_of(*git, workspace_of(item)) : git.error();
  if (!start.ok() || start->empty()) return "";
  const checks::CheckRun ran = checks::check_tree(job, {.tree = view_of(item, *start), .quiet = true},
                                                  {item.verify, kTrialCheckTime, false, checks::Reuse::kAny});
  return ran.failed_with && ran.text.find(own) == std::string::npos ? std::string(strip(ran.text)) : "";
}

std::string printed_by_check(const protocol::TaskResult& result) {
  const std::size_t at = result.findings.find(":\n\n");
  return at == std::string::npos ? "" : std::string(strip(std::string_view(result.findings).substr(at + 1)));
}

std::optional<std::string> failure_of_item(const protocol::TaskResult& result, const Value& item) {
  if (result.outcome != protocol::Outcome::kFailed) return std::nullopt;
  const std::string printed = printed_by_check(result);
  // A check that prints nothing shows no cause.
  if (result.error_code != "VERIFY_FAILED" || printed.empty()) return "";
  return without_item(result.error_message + printed, item);
}

}  // namespace

bool ItemGroup::is_stopped() const { return !is_open_ && failures_.size() >= kFirstItems; }

bool ItemGroup::may_begin() const {
  if (is_open_) return true;
  return untouched_.size() == kComparedChecks && (untouched_[0].empty() || untouched_[0] != untouched_[1]);
}

Status ItemGroup::enter(const std::function<std::string()>& try_check, const Cancellation& cancel) {
  std::unique_lock lock(mutex_);
  const std::size_t number = entered_++;
  if (number < kComparedChecks && !is_open_) {
    lock.unlock();
    std::string printed = try_check();
    lock.lock();
    untouched_.push_back(std::move(printed));
    changed_.notify_all();
  }
  if (number < kFirstItems) return {};
  const auto until = std::chrono::steady_clock::now() + kMostWaitForFirstItems;
  while (!is_stopped() && !may_begin() && !cancel.cancelled() && std::chrono::steady_clock::now() < until)
    changed_.wait_for(lock, std::chrono::milliseconds(100));
  if (!is_stopped()) return {};
  return Error(Code::VerifyFailed, "not begun, since the first " + std::to_string(kFirstItems) +
                                       " items failed in the same way: " + reason_);
}

bool ItemGroup::leave(const std::optional<std::string>& failure, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  if (!failure || failure->empty() || (!failures_.empty() && failures_[0] != *failure)) {
    is_open_ = true;
  } else if (failures_.size() < kFirstItems) {
    failures_.push_back(*failure);
    reason_ = reason;
  }
  changed_.notify_all();
  return is_stopped();
}

std::shared_ptr<ItemGroup> EqualFailures::group_of(const protocol::WorkItem& item) {
  const std::string key = item.run + " " + std::to_string(item.workspace.run_created_ms) + " " +
                          item.task.substr(0, item.task.rfind('.'));
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find_if(groups_, [&](const auto& one) { return one.first == key; });
  if (found != groups_.end()) return found->second;
  if (groups_.size() == kMaxWatchedGroups) groups_.pop_front();
  return groups_.emplace_back(key, std::make_shared<ItemGroup>()).second;
}

protocol::TaskResult EqualFailures::guard(const Job& job,
                                          const std::function<protocol::TaskResult()>& attempt) {
  const protocol::WorkItem& item = job.item;
  if (item.item.is_null() || item.prompt.empty() || item.verify.empty() || item.attempt > 1) return attempt();
  const std::shared_ptr<ItemGroup> group = group_of(item);
  const auto since = LeaseWaits::Clock::now();
  const Status entered = group->enter([&] { return untouched_failure(job); }, job.cancel);
  if (job.waits != nullptr) job.waits->add(since);
  if (!entered.ok()) {
    protocol::TaskResult result = unfinished_result(job);
    conclude(job, entered, result);
    result.final = true;
    return result;
  }
  protocol::TaskResult result = attempt();
  const bool is_stopped =
      group->leave(failure_of_item(result, item.item), shortened(printed_by_check(result), kMaxStopReason));
  result.final = result.final || is_stopped;
  return result;
}

}  // namespace ez::agents
