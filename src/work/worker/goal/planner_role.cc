// The planner: an agent that works on a draft of the plan, by tools or by its output file.
#include "base/json.h"
#include "base/split.h"
#include "base/value_members.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/plan_draft.h"
#include "orchestration/goal/sections.h"
#include "orchestration/goal/starter.h"
#include "prompts/prompts.h"
#include "worker/goal/plan_tools.h"
#include "worker/goal/roles.h"
#include "worker/goal/starter_choice.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::string_view kPlanOutputFile = "output.json";
constexpr std::string_view kDraftFile = "plan-draft.jsonl";
constexpr std::size_t kMaxDraftBytes = protocol::kMaxOutputBytes - 16 * 1024;
constexpr std::size_t kMaxPlanSummary = 4'000;

class PlannerRole final : public AgentRole {
 public:
  using AgentRole::AgentRole;

 private:
  Status begin(Workplace& place) override {
    place_ = &place;
    EZ_ASSIGN(goals::Goal goal, goals::goal_of(place.item().goal->state));
    const goals::Index step = goal.find_step(place.item().task);
    const goals::Authority authority = goals::authority_of(goal, step);
    if (goal.products && goal.design.stack.empty() &&
        std::ranges::count(goal.steps, goals::Role::kWork, &goals::Step::role) == 0)
      EZ_TRY(starters_.look(place, goal.knows_jobs));
    const goals::Wish* wish = goal.wish_of(step);
    asked_ = wish != nullptr && !wish->text.empty() ? wish->text : place.item().goal->description;
    draft_.emplace(std::move(goal), step, kMaxDraftBytes);
    EZ_TRY(show_file(place, "goal.json", to_json(place.item().goal->state)));
    EZ_TRY(show_file(place, "plan-edits.json", to_json(Value(goals::edit_schemas(authority)))));
    EZ_ASSIGN(const auto draft, handed_in(place, kDraftFile));
    const std::string lines = draft.value_or("");
    for (const std::string_view line : split_ended<std::string_view>(lines, '\n')) {
      Result<Value> edit = parse_json(line);
      const Status completed =
          edit.ok() ? starters_.complete(std::string(edit->string_or("edit", "")), *edit) : edit.error();
      const Result<std::string> added = completed.ok() ? draft_->add(*edit) : completed.error();
      // The plan may have moved on; what is missing then is named at the end.
      if (!added.ok()) place.log().note("an earlier edit no longer fits: " + added.error().message());
    }
    return {};
  }

  [[nodiscard]] std::string briefing() const override { return starters_.briefing(); }

  Result<std::string> call_tool(const std::string& kind, Value input) {
    if (input.is_map()) EZ_TRY(complete(kind, input));
    EZ_ASSIGN(const std::string line, draft_->call(kind, input));
    return kind == goals::kUseStarterEdit ? line + "\n\n" + starters_.begin_with_choice() : line;
  }

  [[nodiscard]] Value::Map offered_tools() const {
    constexpr std::string_view kOfOtherGoals[] = {"add_milestone", "add_requirement", "plan_launch",
                                                  "add_task", "add_area"};
    const bool leads = place_->item().goal->leads;
    Value::Map tools = draft_->tools();
    std::erase_if(tools, [&](const auto& tool) {
      if (tool.first == goals::kAddJobEdit) return !leads && !starters_.has_jobs();
      if (tool.first == goals::kUseStarterEdit || tool.first == goals::kAddFileEdit)
        return !starters_.has_any();
      return leads && std::ranges::count(kOfOtherGoals, tool.first) != 0;
    });
    return tools;
  }

  Status add_tools(ToolBox& box) override {
    return add_plan_tools(
        box, offered_tools(), [this](const std::string& kind, const Value& input) -> ToolAnswer {
          const Result<std::string> line = call_tool(kind, input);
          if (!line.ok()) return tool_error(line.error().message());
          const Status kept = keep_in_session(*place_, kDraftFile, draft_->lines());
          return kept.ok() ? ToolAnswer{*line, false, std::nullopt} : tool_failure(kept.error());
        });
  }

  // Adds what ez sets, and puts the person's words in the place of their headings.
  Status complete(const std::string& kind, Value& edit) {
    if (kind != goals::kAddJobEdit || !member_at(edit, "sections").is_list())
      return starters_.complete(kind, edit);
    Value::List texts;
    for (const std::string& heading : texts_at(edit, "sections")) {
      EZ_ASSIGN(const std::vector<std::string> found, goals::behaviours_under(asked_, heading));
      texts.insert(texts.end(), found.begin(), found.end());
    }
    std::ranges::copy(list_at(edit, "requirements"), std::back_inserter(texts));
    edit.set("requirements", std::move(texts));
    edit.set("sections", Value());
    return {};
  }

  [[nodiscard]] std::vector<std::string_view> result_files() const override {
    return {kDraftFile, kPlanOutputFile};
  }

  [[nodiscard]] std::string how_to_fix(const Workplace& place) const override {
    const auto written = handed_in(place, kPlanOutputFile);
    if (written.ok() && written->has_value()) return prompts::text("goal/fix-output");
    return draft_->lines().empty() ? prompts::text("goal/fix-no-edits") : prompts::text("goal/fix-gaps");
  }

  // {summary, edits} of /ez/out/output.json; null without that file.
  [[nodiscard]] Result<Value> written_output() const {
    const auto written = handed_in(*place_, kPlanOutputFile);
    if (!written.ok()) return Error(Code::PlanInvalid, written.error().message());
    if (!written->has_value()) return Value();
    auto output = parse_json(**written);
    if (!output.ok()) return Error(Code::PlanInvalid, "/ez/out/output.json: " + output.error().message());
    return output->is_list() ? Value(Value::Map{{"edits", std::move(*output)}}) : std::move(*output);
  }

  Status take(Workplace& place, RunnerResponse& response) override {
    EZ_ASSIGN(const Value output, written_output());
    if (const Value& more = member_at(output, "edits"); !more.is_null() && !more.is_list())
      return Error(Code::PlanInvalid, "/ez/out/output.json: `edits` has to be a list");
    Value::List written = list_at(output, "edits");
    for (Value& edit : written) EZ_TRY(complete(std::string(edit.string_or("edit", "")), edit));
    EZ_ASSIGN(Value::List edits, draft_->finish(written));
    const auto is_new_kind = [](const Value& edit) {
      return edit.string_or("edit", "") == goals::kUseStarterEdit;
    };
    // A recording of an earlier release has one test writer for all tasks.
    const bool is_wide =
        !place.item().conversation.bool_or("recorded", false) || std::ranges::any_of(edits, is_new_kind);
    response.is_continued = std::ranges::any_of(
        edits, [](const Value& edit) { return edit.string_or("edit", "") == goals::kAddJobEdit; });
    EZ_TRY(starters_.try_plan(edits, response.is_continued));
    if (response.is_continued)
      EZ_TRY(keep_in_session(place, kPlanToolsFile, to_json(Value(offered_tools()))));
    const std::string said(response.output ? response.output->string_or("summary", "") : "");
    response.output = Value::Map{{"summary", shortened(output.string_or("summary", said), kMaxPlanSummary)},
                                 {"edits", std::move(edits)},
                                 {"wide", is_wide}};
    return {};
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    starters_.end();
    AgentRole::finish(request, response);
  }

  Workplace* place_ = nullptr;
  std::optional<goals::PlanDraft> draft_;
  StarterChoice starters_;
  std::string asked_;  // the text that this round plans
};

}  // namespace

std::unique_ptr<Runner> planner_role(std::unique_ptr<Runner> agent) {
  return std::make_unique<PlannerRole>(std::move(agent));
}

}  // namespace ez::agents
