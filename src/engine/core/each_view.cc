#include "core/each_view.h"

#include <algorithm>
#include <map>

#include "base/display_text.h"
#include "base/field_rules.h"
#include "base/headline.h"
#include "base/json.h"
#include "base/value_members.h"
#include "core/merge_line.h"
#include "core/merges.h"
#include "core/variables.h"
#include "orchestration/each_job.h"
#include "verdict/facts.h"

namespace ez::core {
namespace {

namespace each = orchestration::each;

constexpr std::size_t kComparedItemBytes = 90;  // outputs have long names cut
constexpr std::size_t kMaxCauseWidth = 160;

const Task* task_named(const Run& run, std::string_view id) {
  const auto index = run.definition().find_task(id);
  return index ? &run.tasks[*index] : nullptr;
}

// Null unless it has succeeded.
Value result_of(const Run& run, std::string_view id) {
  if (!has_succeeded(run, id)) return {};
  const TaskDetail& detail = task_named(run, id)->get();
  return detail.whole_bytes != 0 ? detail.output_whole : parsed_or_null(detail.output);
}

template <typename Visit>
void each_batch(const Run& run, int round, const Visit& visit) {
  const Task* group = task_named(run, each::batch_task(round));
  for (std::uint32_t i = 0; group != nullptr && i < group->child_count; ++i)
    visit(run.tasks[group->first_child + i]);
}

std::int64_t done_by(const Task& task) {
  const bool counts = task.state == TaskState::kSucceeded || is_in_merge_queue(task.state);
  return counts ? parsed_or_null(task.get().output).int_or("done", 0) : 0;
}

std::string cause_of_failure(const Task& task) {
  const TaskError& error = task.get().error;
  if (error.code == "BUDGET_EXCEEDED") return "the budget was spent";
  if (error.code == "MERGE_CONFLICT") return "the work conflicts with that on other items";
  if (error.code == "VERIFY_FAILED" && !task.get().commit.empty() &&
      error.message.find("merged tree") != std::string::npos)
    return "the check fails with the work";
  if (error.code == "VERIFY_FAILED" && !error.message.starts_with("not begun"))
    return "still listed after an agent's work";
  const std::string said = clipped(printable(headline_of(error.message)), kMaxCauseWidth);
  return error.code == "AGENT_BLOCKED" ? "an agent cannot go on: " + said : error.code + ": " + said;
}

std::string compared_name(std::string_view item) {
  return std::string(utf8_prefix(each::name_of_item(item), kComparedItemBytes));
}

// By the last agent that had the item.
std::map<std::string, std::string> causes_by_item(const Run& run) {
  std::map<std::string, std::string> causes;
  for (int round = 1; round <= each::kRounds; ++round) {
    each_batch(run, round, [&](const Task& task) {
      const Value items = item_of(run, task);
      const std::string cause =
          task.state == TaskState::kSucceeded ? "still listed after an agent's work" : cause_of_failure(task);
      for (const std::string& item : texts_at(Value::Map{{"items", items}}, "items"))
        causes[compared_name(item)] = cause;
    });
  }
  return causes;
}

void name_left_items(const Run& run, const Value& last, verdict::ItemFacts& facts) {
  const std::vector<std::string> names = texts_at(last, "left");
  if (names.empty()) return;
  const std::map<std::string, std::string> causes = causes_by_item(run);
  for (const std::string& item : names) {
    const auto known = causes.find(compared_name(item));
    facts.left_by_cause[known == causes.end() ? "new on the list" : known->second].push_back(printable(item));
  }
}

std::int64_t price_of_first_item(const Run& run) {
  const auto index = run.definition().find_task(each::kFirst);
  const std::int64_t done = result_of(run, each::kFirst).int_or("done", 0);
  if (!run.costs || !index || done <= 0) return 0;
  std::int64_t cost = 0;
  for (const auto& [key, sum] : *run.costs)
    cost += key.task == *index ? sum.microusd + sum.subscription_microusd : 0;
  return cost / done;
}

}  // namespace

bool is_each_job(const Run& run) { return !each::command_of(run.definition().job, run.inputs).empty(); }

bool has_succeeded(const Run& run, std::string_view task) {
  const Task* found = task_named(run, task);
  return found != nullptr && found->state == TaskState::kSucceeded;
}

std::int64_t list_form_of(const Run& run) { return result_of(run, each::kList).int_or("form", 0); }

bool awaits_decision(const Run& run) {
  const Task* decision = is_each_job(run) ? task_named(run, each::kDecide) : nullptr;
  return decision != nullptr && decision->state == TaskState::kApproval;
}

std::optional<verdict::ItemFacts> item_facts(const Run& run) {
  if (!is_each_job(run) || !has_succeeded(run, each::kList)) return std::nullopt;
  verdict::ItemFacts facts;
  facts.total = facts.left = result_of(run, each::kList).int_or("count", 0);
  for (int round = 1; round <= each::kRounds + 1; ++round) {
    const Value list = result_of(run, each::list_task(round));
    if (list.is_null()) break;
    facts.left = list.int_or("count", 0);
    facts.total = std::max(facts.total, facts.left);
    each_batch(run, round, [&](const Task& task) { facts.left -= std::min(facts.left, done_by(task)); });
    name_left_items(run, list, facts);
  }
  return facts;
}

std::int64_t items_left(const Run& run) { return item_facts(run).value_or(verdict::ItemFacts()).left; }

Value items_view(const Run& run) {
  const std::optional<verdict::ItemFacts> facts = item_facts(run);
  if (!facts) return {};
  const std::int64_t price = price_of_first_item(run);
  return Value::Map{{"total", facts->total},
                    {"left", facts->left},
                    {"first_price_microusd", price > 0 ? Value(price) : Value()}};
}

}  // namespace ez::core
