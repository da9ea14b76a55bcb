#include "worker/attempt/equal_failures.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/shortened.h"
#include "checks/results/test_comparison.h"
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

std::vector<std::string> names_of_item(const Value& item) {
  std::vector<std::string> names;
  for (const Value& one : item.is_list() ? item.as_list() : Value::List{item})
    names.push_back(text_of_item(one));
  return names;
}

// The length of the longest name that `text` starts with, or 0.
std::size_t leading_name(std::string_view text, const std::vector<std::string>& names) {
  std::size_t longest = 0;
  for (const std::string& name : names) {
    if (text.starts_with(name)) longest = std::max(longest, name.size());
  }
  return longest;
}

// A name is skipped only where the other text has its own: item 1 also occurs in "status 1".
bool differ_only_in_items(const ItemOutput& one, const ItemOutput& other) {
  if (one.text == other.text) return true;
  const auto left_names = names_of_item(one.item), right_names = names_of_item(other.item);
  std::string_view left = one.text, right = other.text;
  while (!left.empty() && !right.empty()) {
    const std::size_t in_left = leading_name(left, left_names), in_right = leading_name(right, right_names);
    const bool both_name = in_left > 0 && in_right > 0;
    if (!both_name && left[0] != right[0]) return false;
    left.remove_prefix(both_name ? in_left : 1);
    right.remove_prefix(both_name ? in_right : 1);
  }
  return left.empty() && right.empty();
}

bool names_its_item(const ItemOutput& output) {
  return checks::has_whole_word(output.text, text_of_item(output.item));
}

// Empty where it passes or is the same for all items.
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
  return ran.failed_with ? std::string(strip(ran.text)) : "";
}

std::string printed_by_check(const protocol::TaskResult& result) {
  const std::size_t at = result.findings.find(":\n\n");
  return at == std::string::npos ? "" : std::string(strip(std::string_view(result.findings).substr(at + 1)));
}

std::optional<ItemOutput> failure_of_item(const protocol::TaskResult& result, const Value& item) {
  if (result.outcome != protocol::Outcome::kFailed) return std::nullopt;
  const std::string printed = printed_by_check(result);
  // A check that prints nothing shows no cause.
  if (result.error_code != "VERIFY_FAILED" || printed.empty()) return ItemOutput{item, ""};
  return ItemOutput{item, result.error_message + printed};
}

}  // namespace

bool ItemGroup::is_stopped() const { return !is_open_ && failures_.size() >= kFirstItems; }

bool ItemGroup::may_begin() const {
  if (is_open_) return true;
  if (untouched_.size() < kComparedChecks) return false;
  // A check that lists the work of all items prints the same for each, and is not mistyped.
  return untouched_[0].text.empty() || untouched_[0].text != untouched_[1].text ||
         std::ranges::all_of(untouched_, names_its_item);
}

Status ItemGroup::enter(const std::function<ItemOutput()>& try_check, const Cancellation& cancel) {
  std::unique_lock lock(mutex_);
  const std::size_t number = entered_++;
  if (number < kComparedChecks && !is_open_) {
    lock.unlock();
    ItemOutput printed = try_check();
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

bool ItemGroup::leave(const std::optional<ItemOutput>& failure, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  if (!failure || failure->text.empty() ||
      (!failures_.empty() && !differ_only_in_items(failures_[0], *failure))) {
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
  const Status entered =
      group->enter([&] { return ItemOutput{item.item, untouched_failure(job)}; }, job.cancel);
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
