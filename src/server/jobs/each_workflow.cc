// The workflow of `ez do --each` (orchestration/each_job.h).
#include "base/ascii.h"
#include "expression/expression.h"
#include "jobs/defaults.h"
#include "jobs/workflows.h"
#include "orchestration/baseline.h"
#include "orchestration/each_job.h"
#include "prompts/prompts.h"

namespace ez::jobs {
namespace {

namespace each = orchestration::each;

constexpr std::size_t kMaxListCommandBytes = 4'096;

std::string output_of(std::string_view task, std::string_view member) {
  return "tasks['" + std::string(task) + "'].output." + std::string(member);
}

std::string inserted(const std::string& expression) { return "${{ " + expression + " }}"; }

std::string succeeded_condition(std::string_view task) {
  return "tasks['" + std::string(task) + "'].state == 'succeeded'";
}

// The task may have been skipped, or its worker may be older.
std::string has_output(std::string_view task, const std::string& member) {
  return succeeded_condition(task) + " && '" + member + "' in tasks['" + std::string(task) + "'].output";
}

std::string of_last_review(std::string_view member) {
  return "(" + succeeded_condition(each::kSecondReview) + " ? " + output_of(each::kSecondReview, member) +
         " : " + output_of(each::kReview, member) + ")";
}

Value listing_task(const std::string& id, Value::List after, int round) {
  Value task = Value::Map{{"id", id},
                          {"workspace", "read"},
                          {"retry", Value::Map{{"max_attempts", 1}, {"lost", "retry"}}},
                          {"env", Value::Map{{std::string(each::kRound), std::to_string(round)}}},
                          {"run", "echo 'ez do --each needs a newer worker'; exit 1"}};
  if (!after.empty()) task.set("dependencies", std::move(after));
  if (round > 1)
    set_within(task, "env", each::kCountBefore, inserted(output_of(each::list_task(round - 1), "count")));
  return task;
}

Value approval_task(std::string_view id, const std::string& after, const std::string& when,
                    const std::string& message) {
  return Value::Map{{"id", id},
                    {"dependencies", Value::List{after}},
                    {"when", when},
                    {"approval", Value::Map{{"message", message}}}};
}

class EachWorkflow {
 public:
  EachWorkflow(const Request& request, const Each& asked, const std::string& check)
      : request_(request), asked_(asked), check_(check) {}

  [[nodiscard]] Value::List tasks(Value& workflow) const {
    Value::List all{listing_task(std::string(each::kList), {}, 0), first_task()};
    std::string before(each::kFirst);
    for (int round = 1; round <= each::kRounds + 1; ++round) {
      const std::string list = each::list_task(round);
      all.push_back(listing_task(list, {before}, round));
      if (round > each::kRounds) break;
      before = list;
      if (round == 1 && defaults_of(request_).asks_after_first) {
        all.push_back(approval_task(each::kGoOn, list, output_of(list, "count") + " > 0",
                                    "Items left: " + inserted(output_of(list, "count")) +
                                        ". Give them to other agents, to be changed like the first ones?" +
                                        inserted(has_output(each::kFirst, "models") + " ? ' ' + " +
                                                 output_of(each::kFirst, "models") + " : ''")));
        before = each::kGoOn;
      }
      all.push_back(batch_task(round, before));
      before = each::batch_task(round);
    }
    const std::string listed = each::list_task(each::kFixRound), fixed = each::list_task(each::kFixRound + 1);
    all.push_back(judging_task(workflow, each::kReview, listed, each::kFirst, "base"));
    const std::string has_faults =
        has_output(each::kReview, "batches") + " && size(" + output_of(each::kReview, "batches") + ") > 0";
    all.emplace_back(fixing_task()).set("when", has_faults);
    all.emplace_back(listing_task(fixed, {each::batch_task(each::kFixRound)}, each::kFixRound + 1))
        .set("when", has_faults);
    all.push_back(judging_task(workflow, each::kSecondReview, fixed, each::kReview, "commit"));
    all.push_back(approval_task(each::kDecide, std::string(each::kSecondReview),
                                succeeded_condition(each::kReview) + " && " + of_last_review("open") + " > 0",
                                inserted(of_last_review("question"))));
    return all;
  }

 private:
  // Its worker runs the list in place of `verify`, which is for the merge.
  [[nodiscard]] Value agent_task(const std::string& id, const std::string& more) const {
    return Value::Map{{"id", id},
                      {"agent", agent_value(request_.agent)},
                      {"prompt", Template::escape(asked_.sentence + "\n\n") + more},
                      {"verify", Template::escape(check_.empty() ? "true" : check_)}};
  }

  [[nodiscard]] std::string about_list() const {
    return Template::escape(prompts::text("each/list", {{"command", asked_.command}}) + "\n\n");
  }

  [[nodiscard]] Value first_task() const {
    Value task = agent_task(
        std::string(each::kFirst),
        about_list() + prompts::text("each/first", {{"count", inserted(output_of(each::kList, "count"))},
                                                    {"items", inserted(output_of(each::kList, "first"))}}));
    Value::List after{Value(each::kList)};
    if (!check_.empty()) after.emplace_back(orchestration::kBaselineTask);
    task.set("dependencies", std::move(after));
    task.set("when", output_of(each::kList, "count") + " > 0");
    return task;
  }

  [[nodiscard]] Value batch_task(int round, const std::string& after) const {
    Value task = agent_task(
        each::batch_task(round),
        about_list() + prompts::text("each/batch", {{"guide", inserted(output_of(each::kFirst, "guide"))},
                                                    {"items", inserted("item")}}));
    task.set("dependencies", Value::List{after});
    task.set("for_each", inserted(output_of(each::list_task(round), "batches")));
    task.set("on_failure", "continue");
    task.set("knowledge", "off");  // it has the guide
    return task;
  }

  [[nodiscard]] Value fixing_task() const {
    Value task = agent_task(each::batch_task(each::kFixRound),
                            prompts::text("each/fix", {{"command", Template::escape(asked_.command)},
                                                       {"items", inserted(R"(item.join("\n\n"))")}}));
    task.set("dependencies", Value::List{Value(each::kReview)});
    task.set("for_each", inserted(output_of(each::kReview, "batches")));
    task.set("on_failure", "continue");
    return task;
  }

  // Judges the commit of the list `last`, unless that is the `known` output of the task `earlier`.
  [[nodiscard]] Value judging_task(Value& workflow, std::string_view id, const std::string& last,
                                   std::string_view earlier, std::string_view known) const {
    Value task = review_task(workflow, request_, check_, inserted(output_of(last, "commit")));
    task.set("id", id);
    task.set("dependencies", Value::List{last});
    task.set("when", succeeded_condition(earlier) + " && " + succeeded_condition(last) + " && " +
                         output_of(last, "commit") + " != " + output_of(earlier, known));
    set_within(task, "env", each::kBase, inserted(output_of(each::kFirst, "base")));
    set_within(task, "env", "ASKED", Template::escape(asked_.sentence));
    return task;
  }

  const Request& request_;
  const Each& asked_;
  const std::string& check_;
};

}  // namespace

Status add_each(Value& workflow, const Request& request, const Each& asked, const std::string& check) {
  EZ_TRY(check_size({{asked.sentence, "", {}, ""}}));
  if (strip(asked.command).empty() || asked.command.size() > kMaxListCommandBytes) {
    return Error(
        Code::InvalidArgument,
        "the command that lists the items must have 1 to " + std::to_string(kMaxListCommandBytes) + " bytes",
        "It prints what is left, one item a line: --each 'grep -rl oldName src'");
  }
  for (const std::string_view name : {each::kPricedInput, each::kClosingInput, each::kFreeInput})
    set_within(workflow, "inputs", name, Value::Map{{"type", "bool"}, {"default", false}});
  set_pull_request_title(workflow, request, asked.sentence);
  set_within(workflow, "inputs", each::kInput, Value::Map{{"type", "string"}, {"default", asked.command}});
  Value::List tasks = EachWorkflow(request, asked, check).tasks(workflow);
  add_checked_tasks(workflow, std::move(tasks), check, asked.sentence);
  return {};
}

}  // namespace ez::jobs
