#include "core/each_view.h"

#include <algorithm>
#include <map>

#include "base/display_text.h"
#include "base/field_rules.h"
#include "base/headline.h"
#include "base/json.h"
#include "base/value_members.h"
#include "core/each_budget.h"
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

constexpr const char* kFailsTheCheck = "the check fails with the work";

void add_left_out_of(const Task& batch, std::map<std::string, std::string>& failures) {
  for (const Remark& remark : batch.get().remarks) {
    if (remark.kind != each::kLeftOutRemark) continue;
    for (const std::string& file : remark.files) failures[file] = remark.text;
  }
}

std::string cause_of_left_items(const Task& task) {
  TaskError error = task.get().error;
  if (task.state == TaskState::kSucceeded) {
    const Value output = parsed_or_null(task.get().output);
    error = {std::string(output.string_or("stopped", "VERIFY_FAILED")),
             std::string(output.string_or("stopped_because", ""))};
  }
  if (error.code == "BUDGET_EXCEEDED") return "the budget or a spending limit was reached";
  if (error.code == "MERGE_CONFLICT") return "the work conflicts with that on other items";
  if (error.code == "VERIFY_FAILED" && !task.get().commit.empty() &&
      error.message.find("merged tree") != std::string::npos)
    return kFailsTheCheck;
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
      const std::string cause = cause_of_left_items(task);
      std::map<std::string, std::string> left_out;
      add_left_out_of(task, left_out);
      for (const std::string& name : item_names(run, task))
        causes[compared_name(name)] = left_out.contains(name) ? kFailsTheCheck : cause;
    });
  }
  return causes;
}

void name_left_items(const Run& run, const Value& last, verdict::ItemFacts& facts) {
  const std::vector<std::string> names = texts_at(last, "left");
  facts.left_by_cause.clear();
  if (names.empty()) return;
  const std::map<std::string, std::string> causes = causes_by_item(run);
  for (const std::string& item : names) {
    const auto known = causes.find(compared_name(item));
    std::string cause = known == causes.end() ? "new on the list" : known->second;
    if (is_closing_run(run) && cause != kFailsTheCheck) cause = "the job was stopped";
    facts.left_by_cause[cause].push_back(printable(item));
  }
}

}  // namespace

bool is_each_job(const Run& run) { return !each::command_of(run.definition().job, run.inputs).empty(); }

bool has_succeeded(const Run& run, std::string_view task) {
  const Task* found = task_named(run, task);
  return found != nullptr && found->state == TaskState::kSucceeded;
}

bool is_closing_run(const Run& run) { return each::is_closing(run.definition().job, run.inputs); }

bool can_be_closed(const Run& run) {
  const bool has_stopped = run.state == RunState::kPaused
                               ? run.budget_paused && run.counts[static_cast<int>(TaskState::kRunning)] == 0
                               : run.state == RunState::kCancelled ||
                                     (run.state == RunState::kFailed && run.error.code != "REJECTED");
  // A judgement that has been made is not replaced by one without a reviewer.
  return has_stopped && is_each_job(run) && run.inputs.find(each::kClosingInput) != nullptr &&
         run.definition().publish.is_null() && has_succeeded(run, each::kFirst) &&
         !has_succeeded(run, each::kReview);
}

std::int64_t list_form_of(const Run& run) { return result_of(run, each::kList).int_or("form", 0); }

bool awaits_decision(const Run& run) {
  const Task* decision = is_each_job(run) ? task_named(run, each::kDecide) : nullptr;
  return decision != nullptr && decision->state == TaskState::kApproval;
}

std::int64_t items_done_by(const Task& task) {
  if (task.state != TaskState::kSucceeded && !is_in_merge_queue(task.state)) return 0;
  const TaskDetail& detail = task.get();
  const Value output = detail.whole_bytes != 0 ? detail.output_whole : parsed_or_null(detail.output);
  return std::clamp<std::int64_t>(output.int_or("done", 0), 0, each::kMaxItems);
}

std::vector<std::string> item_names(const Run& run, const Task& batch) {
  std::vector<std::string> names = texts_at(Value::Map{{"items", item_of(run, batch)}}, "items");
  for (std::string& name : names) name.resize(each::name_of_item(name).size());
  return names;
}

std::map<std::string, std::string> left_out_edits(const Run& run) {
  std::map<std::string, std::string> failures;
  for (int round = 1; round <= each::kRounds; ++round)
    each_batch(run, round, [&](const Task& task) { add_left_out_of(task, failures); });
  return failures;
}

bool is_replaced_review(const Run& run, const Task& task) {
  return is_each_job(run) && run.definition_of(task).id == each::kReview &&
         has_succeeded(run, each::kSecondReview);
}

std::optional<verdict::ItemFacts> item_facts(const Run& run) {
  if (!is_each_job(run) || !has_succeeded(run, each::kList)) return std::nullopt;
  verdict::ItemFacts facts;
  facts.total = facts.left = result_of(run, each::kList).int_or("count", 0);
  for (int round = 1; round <= each::kFixRound + 1; ++round) {
    const Value list = result_of(run, each::list_task(round));
    if (list.is_null()) break;
    facts.left = list.int_or("count", 0);
    facts.total = std::max(facts.total, facts.left);
    if (round <= each::kRounds)
      each_batch(run, round,
                 [&](const Task& task) { facts.left -= std::min(facts.left, items_done_by(task)); });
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
                    {"first_price_microusd", price > 0 ? Value(price) : Value()},
                    {"can_be_closed", can_be_closed(run)}};
}

}  // namespace ez::core
