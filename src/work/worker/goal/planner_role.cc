// The planner: its tools edit a copy of the goal, and the edits that were taken are its output.
#include <algorithm>

#include "base/json.h"
#include "base/split.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/plan_gaps.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::string_view kPlanOutputFile = "output.json";
constexpr std::string_view kDraftFile = "plan-draft.jsonl";
constexpr std::size_t kMaxDraftBytes = protocol::kMaxOutputBytes - 16 * 1024;
constexpr std::size_t kMaxPlanSummary = 4'000;

// Providers compile a tool's schema into a grammar, and some refuse long bounds. Each edit is checked anyway.
Value without_bounds(const Value& schema) {
  constexpr std::string_view kBounds[] = {"minLength", "maxLength", "maxItems",
                                          "minimum",   "maximum",   "pattern"};
  if (!schema.is_map()) return schema;
  Value::Map kept;
  for (const auto& [key, member] : schema.as_map()) {
    if (std::ranges::count(kBounds, key) == 0) kept.emplace_back(key, without_bounds(member));
  }
  return kept;
}

// Some models fill in every member, with an empty value where they mean none.
Value plain_edit(const Value& edit) {
  if (!edit.is_map()) return edit;
  Value::Map members = edit.as_map();
  std::erase_if(members, [](const auto& member) {
    const std::string json = to_json(member.second);
    return json == "null" || json == "\"\"" || json == "0" || json == "0.0";
  });
  std::ranges::sort(members, {}, &Value::Map::value_type::first);
  return members;
}

Error round_is_full() {
  return Error(Code::PlanInvalid, "this round takes no more edits; leave the rest to a later milestone");
}

class PlannerRole final : public AgentRole {
 public:
  using AgentRole::AgentRole;

 private:
  Status begin(Workplace& place) override {
    place_ = &place;
    const Value* state = place.item().goal.find("state");
    EZ_ASSIGN(goal_, goals::goal_of(state == nullptr ? Value() : *state));
    step_ = goal_.find_step(place.item().task);
    editor_.authority = goals::authority_of(goal_, step_);
    EZ_TRY(show_file(place, "goal.json", to_json(*state)));
    EZ_TRY(show_file(place, "plan-edits.json", to_json(Value(goals::edit_schemas(editor_.authority)))));
    EZ_ASSIGN(const auto draft, handed_in(place, kDraftFile));
    const std::string lines = draft.value_or("");
    for (const std::string_view line : split_ended<std::string_view>(lines, '\n')) {
      const auto edit = parse_json(line);
      const Result<std::string> added = edit.ok() ? add_to_draft(*edit) : edit.error();
      // The plan may have moved on; what is missing then is named at the end.
      if (!added.ok()) place.log().note("an earlier edit no longer fits: " + added.error().message());
    }
    return {};
  }

  Status add_tools(ToolBox& box) override {
    for (const auto& [name, schema] : goals::edit_schemas(editor_.authority)) {
      const auto call = [this, kind = name](const Value& input) -> ToolAnswer {
        if (!input.is_map()) return tool_error("the input is a JSON object");
        Value edit = input;
        edit.set("edit", kind);
        edit = plain_edit(edit);
        if (is_in_draft(edit)) return {"This edit is in the plan.", false, std::nullopt};
        const Result<std::string> line = add_to_draft(edit);
        if (!line.ok()) return tool_error(line.error().message());
        const Status kept = keep_in_session(*place_, kDraftFile, draft_);
        return kept.ok() ? ToolAnswer{*line, false, std::nullopt} : tool_failure(kept.error());
      };
      EZ_TRY(box.add_unchecked(name, std::string(schema.string_or("description", "")), without_bounds(schema),
                               call));
      box.allow_repeat(name);
    }
    return {};
  }

  // After a restart an edit may come again.
  [[nodiscard]] bool is_in_draft(const Value& edit) const {
    const auto last = std::find_if(edits_.rbegin(), edits_.rend(), [&](const Value& made) {
      return made.string_or("id", "") == edit.string_or("id", "") &&
             made.string_or("edit", "") == edit.string_or("edit", "");
    });
    // A task that is added takes up a requirement that was set aside.
    return last != edits_.rend() && to_json(*last) == to_json(edit) &&
           edit.string_or("edit", "") != "set_aside";
  }

  Result<std::string> add_to_draft(const Value& edit) {
    const std::string text = to_json(edit) + "\n";
    if (draft_.size() + text.size() > kMaxDraftBytes || edits_.size() == goals::kMaxEdits)
      return round_is_full();
    EZ_ASSIGN(std::string line, goals::apply_edit(goal_, edit, editor_));
    edits_.push_back(edit);
    draft_ += text;
    return line;
  }

  [[nodiscard]] std::vector<std::string_view> result_files() const override {
    return {kDraftFile, kPlanOutputFile};
  }

  [[nodiscard]] std::string how_to_fix(const Workplace& place) const override {
    const auto written = handed_in(place, kPlanOutputFile);
    if (written.ok() && written->has_value())
      return "None of the edits in /ez/out/output.json was made: write that file again, with all of them.";
    return edits_.empty() ? "Change the plan with the tools, or write its edits into /ez/out/output.json; "
                            "words alone change nothing."
                          : "The edits that you have made stay; add what is missing.";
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

  Status take(Workplace&, RunnerResponse& response) override {
    EZ_ASSIGN(const Value output, written_output());
    goals::Goal planned = goal_;
    Value::List edits = edits_;
    if (const Value* more = output.find("edits"); more != nullptr && !more->is_null()) {
      if (!more->is_list()) return Error(Code::PlanInvalid, "/ez/out/output.json: `edits` has to be a list");
      for (std::size_t i = 0; i < more->as_list().size(); ++i) {
        Value edit = plain_edit(more->as_list()[i]);
        if (is_in_draft(edit)) continue;
        if (edits.size() == goals::kMaxEdits) return round_is_full();
        if (const auto made = goals::apply_edit(planned, edit, editor_); !made.ok())
          return made.error().in("edit " + std::to_string(i + 1)).in("/ez/out/output.json");
        edits.push_back(std::move(edit));
      }
    }
    std::string gaps;
    for (const std::string& gap : goals::plan_gaps(planned, edits, step_))
      gaps += (gaps.empty() ? "" : "; ") + gap;
    if (!gaps.empty()) return Error(Code::PlanInvalid, gaps);
    const std::string said(response.output ? response.output->string_or("summary", "") : "");
    response.output = Value::Map{{"summary", shortened(output.string_or("summary", said), kMaxPlanSummary)},
                                 {"edits", std::move(edits)}};
    return {};
  }

  Workplace* place_ = nullptr;
  goals::Goal goal_;  // with the edits of the draft
  goals::Index step_ = goals::kNone;
  goals::Editor editor_;
  Value::List edits_;
  std::string draft_;
};

}  // namespace

std::unique_ptr<Runner> planner_role(std::unique_ptr<Runner> agent) {
  return std::make_unique<PlannerRole>(std::move(agent));
}

}  // namespace ez::agents
