// The conversation with a model that plans; see planner.h.
#include <algorithm>
#include <set>

#include "base/json.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "config/agent_name.h"
#include "config/model_catalogue.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/course.h"
#include "orchestration/goal/plan_draft.h"
#include "planning/planner.h"
#include "prompts/prompts.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;

constexpr std::int64_t kPlanOutputTokens = 16'000;  // of one turn
constexpr int kMaxTurnsOfAnswer = 400;
constexpr int kMaxTurnsWithoutNewCall = 60;
constexpr std::size_t kMaxPlannedBytes = 400'000;
constexpr std::size_t kMaxPlannedSummary = 4'000;
// What was read stays in every later request, and has to fit the smallest context.
constexpr std::size_t kMaxReadingBytes = 160 * 1024;

Value text_block(std::string_view text) { return Value::Map{{"type", "text"}, {"text", text}}; }

Value turn(std::string_view role, Value::List content) {
  return Value::Map{{"role", role}, {"content", std::move(content)}};
}

std::string words_of(const Value& answer) {
  std::string text;
  for (const Value& block : list_at(answer, "content")) text += block.string_or("text", "");
  return shortened(text, kMaxPlannedSummary);
}

// Its only step is the planner's.
goals::Goal unplanned_goal(const PlanRequest& request) {
  goals::Goal goal;
  for (const auto& type : request.types) goal.agents.push_back(type.name);
  goals::Wish& wish = goal.wishes.emplace_back();
  wish.first = wish.agreed = true;
  wish.asked = goals::kMaxQuestions;
  goals::advance(goal, {});
  return goal;
}

class ModelPlanner {
 public:
  ModelPlanner(PlannerModel& model, const PlanRequest& request, const goals::Goal& goal,
               const Progress& progress)
      : model_(model), request_(request), progress_(progress), draft_(goal, 0, kMaxPlannedBytes) {
    for (const auto& [name, schema] : draft_.tools()) {
      tools_.emplace_back(Value::Map{
          {"name", name}, {"description", member_at(schema, "description")}, {"input_schema", schema}});
    }
    tools_.insert(tools_.end(), request.repository.tools.begin(), request.repository.tools.end());
    const std::string& overview = request.repository.overview;
    // The brief would cut a long description short, and refer to a file.
    unsent_.push_back(text_block(
        goals::brief_of(goal, 0, "", "") + "\n\n## The goal\n\n" + request.description + "\n\n" +
        planning_terms(request) + "\n\n" +
        prompts::text("new/no-commands", {{"overview", overview.empty() ? "It is not known." : overview}})));
  }

  Result<Plan> answer(const std::string& mistakes) {
    if (!mistakes.empty()) {
      unsent_.push_back(text_block(prompts::text(
          "feedback/refused", {{"reason", mistakes}, {"advice", prompts::text("goal/fix-gaps")}})));
    }
    std::set<std::string> known_calls;
    for (int turns = 0, last_new = 0; turns < kMaxTurnsOfAnswer; ++turns) {
      if (turns - last_new == kMaxTurnsWithoutNewCall)
        return Error(Code::PlanInvalid, "it only repeated earlier calls");
      EZ_ASSIGN(const Value reply, ask());
      for (const Value& block : list_at(reply, "content")) {
        if (block.string_or("type", "") != "tool_use") continue;
        unsent_.push_back(result_of(block));
        if (known_calls.insert(to_json(member_at(block, "input"))).second) last_new = turns;
      }
      for (const Value& block : list_at(reply, "content")) {
        if (block.string_or("name", "") != kRecordedPlanTool || !request_.has_recording ||
            model_.spent_microusd() > 0)
          continue;
        const Value& input = member_at(block, "input");
        EZ_ASSIGN(RecordedPlan recorded, read_recorded_plan(input));
        return Plan{
            {}, shortened(input.string_or("summary", ""), kMaxPlannedSummary), 0, 0, std::move(recorded)};
      }
      if (!unsent_.empty()) continue;
      if (reply.string_or("stop_reason", "") == "max_tokens")
        return Error(Code::PlanInvalid, "the answer was cut off");
      EZ_ASSIGN(Value::List edits, draft_.finish({}));
      return Plan{std::move(edits), words_of(reply), 0, model_.spent_microusd()};
    }
    return Error(Code::PlanInvalid, "it was not finished in " + std::to_string(kMaxTurnsOfAnswer) + " turns");
  }

 private:
  // An account may lack the newest model of a tier.
  Result<Value> ask_model(Value call) {
    if (!planner_.effort.empty()) call.set("output_config", Value::Map{{"effort", planner_.effort}});
    while (true) {
      call.set("model", planner_.model);
      Result<Value> reply = model_.ask(call);
      if (reply.ok() ||
          (reply.error().code() != Code::ModelUnknown && reply.error().code() != Code::ModelKeyRefused))
        return reply;
      const std::vector<std::string> others = config::substitutes_of_model(planner_.model);
      if (others.empty() || !model_.serves(others[0])) return reply;
      planner_.model = others[0];
      progress_(reply.error().message() + "; asking " + planner_.model + "\n");
    }
  }

  Result<Value> ask() {
    Value::List sent = turns_;
    turns_.push_back(turn("user", unsent_));
    unsent_.back().set("cache_control", Value::Map{{"type", "ephemeral"}});
    sent.push_back(turn("user", std::exchange(unsent_, {})));
    EZ_ASSIGN(Value reply,
              ask_model(Value::Map{
                  {"max_tokens", kPlanOutputTokens}, {"tools", tools_}, {"messages", std::move(sent)}}));
    if (reply.string_or("stop_reason", "") == "refusal")
      return Error(Code::ModelDeclined, "the model would not plan this: " + words_of(reply));
    // After its last call a model may have nothing to add.
    if (!list_at(reply, "content").empty()) {
      turns_.push_back(turn("assistant", list_at(reply, "content")));
    } else if (draft_.lines().empty()) {
      return Error(Code::ModelReplyInvalid, "the model's answer is empty");
    }
    return reply;
  }

  Value result_of(const Value& call) {
    const std::string name(call.string_or("name", ""));
    const bool reads = std::ranges::any_of(
        request_.repository.tools, [&](const Value& tool) { return tool.string_or("name", "") == name; });
    const Value& input = member_at(call, "input");
    const Result<std::string> result = reads ? read(name, input) : edit(name, input);
    if (!reads && !result.ok() && name != kRecordedPlanTool)
      progress_("an edit was refused: " + result.error().message() + "\n");
    return Value::Map{{"type", "tool_result"},
                      {"tool_use_id", call.string_or("id", "")},
                      {"is_error", !result.ok()},
                      {"content", result.ok() ? *result : result.error().message()}};
  }

  Result<std::string> edit(const std::string& tool, const Value& input) {
    EZ_TRY(check_planned_edit(input, request_));
    return draft_.call(tool, input);
  }

  Result<std::string> read(const std::string& tool, const Value& input) {
    if (read_bytes_ >= kMaxReadingBytes ||
        (request_.limit_microusd != 0 && model_.spent_microusd() >= request_.limit_microusd / 2))
      return Error(Code::BudgetExceeded, "Nothing more can be read. Make the plan now.");
    EZ_ASSIGN(std::string text, request_.repository.read(tool, input));
    if (read_bytes_ == 0) progress_("it reads the repository");
    read_bytes_ += text.size();
    return text;
  }

  PlannerModel& model_;
  const PlanRequest& request_;
  config::AgentName planner_ = config::agent_name("", request_.model);
  const Progress& progress_;
  goals::PlanDraft draft_;
  Value::List tools_;
  Value::List turns_;
  Value::List unsent_;  // blocks of the user's next turn
  std::size_t read_bytes_ = 0;
};

}  // namespace

Result<Plan> make_plan(PlannerModel& model, const PlanRequest& request, const Progress& progress) {
  ModelPlanner planner(model, request, unplanned_goal(request), progress);
  return plan_in_tries(request, progress,
                       [&](const std::string& mistakes) { return planner.answer(mistakes); });
}

}  // namespace ez::planning
