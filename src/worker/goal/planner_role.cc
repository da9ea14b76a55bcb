// The planner: its tools edit a copy of the goal, and the edits that were taken are its output.
#include <cstdio>

#include "base/json.h"
#include "base/split.h"
#include "orchestration/goal/edits.h"
#include "sandbox/files.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

// In /ez/out, which a session keeps: after a question or a restart the planner goes on with its edits.
constexpr std::string_view kDraftFile = "plan-draft.jsonl";
constexpr std::size_t kMaxDraftBytes = protocol::kMaxOutputBytes - 16 * 1024;
constexpr std::size_t kMaxPlanSummary = 4'000;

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
      // The plan may have moved on; what is missing then is named at the end.
      if (const auto edit = parse_json(line); edit.ok()) (void)add_to_draft(*edit);
    }
    return {};
  }

  Status add_tools(ToolBox& box) override {
    for (const auto& [name, schema] : goals::edit_schemas(editor_.authority)) {
      const auto call = [this, kind = name](const Value& input) -> ToolAnswer {
        if (!input.is_map()) return tool_error("the input is a JSON object");
        Value edit = input;
        edit.set("edit", kind);
        const Result<std::string> line = add_to_draft(edit);
        if (!line.ok()) return tool_error(line.error().message());
        if (const Status saved = save_draft(); !saved.ok()) return tool_failure(saved.error());
        return {*line, false, std::nullopt};
      };
      EZ_TRY(box.add_unchecked(name, std::string(schema.string_or("description", "")), schema, call));
    }
    return {};
  }

  Result<std::string> add_to_draft(const Value& edit) {
    const std::string text = to_json(edit) + "\n";
    if (draft_.size() + text.size() > kMaxDraftBytes || edits_.size() == goals::kMaxEdits)
      return Error(Code::PlanInvalid, "this round takes no more edits; leave the rest to a later milestone");
    EZ_ASSIGN(std::string line, goals::apply_edit(goal_, edit, editor_));
    edits_.push_back(edit);
    draft_ += text;
    return line;
  }

  // The agent can write in that folder, so the file is replaced and never opened there.
  [[nodiscard]] Status save_draft() const {
    const std::string written = place_->ez_dir() + "/" + std::string(kDraftFile);
    EZ_TRY(write_file(written, draft_));
    if (std::rename(written.c_str(), (place_->ez_dir() + "/out/" + std::string(kDraftFile)).c_str()) == 0)
      return {};
    return Error(Code::IoFailed, "/ez/out/" + std::string(kDraftFile) + " cannot be replaced");
  }

  Result<Value> output_of_agent(const RunnerResponse& response) const {
    EZ_ASSIGN(const auto written, handed_in(*place_, "output.json"));
    if (!written) return response.output.value_or(Value());
    auto output = parse_json(*written);
    if (!output.ok()) return Error(Code::PlanInvalid, "/ez/out/output.json: " + output.error().message());
    return output;
  }

  Status take(Workplace&, RunnerResponse& response) override {
    EZ_ASSIGN(const Value output, output_of_agent(response));
    goals::Goal planned = goal_;
    Value::List edits = edits_;
    if (const Value* more = output.find("edits"); more != nullptr && !more->is_null()) {
      if (const auto taken = goals::apply_edits(planned, *more, editor_); !taken.ok())
        return taken.error().in("/ez/out/output.json");
      edits.insert(edits.end(), more->as_list().begin(), more->as_list().end());
    }
    std::string gaps;
    for (const std::string& gap : goals::plan_gaps(planned, edits, step_))
      gaps += (gaps.empty() ? "" : "; ") + gap;
    if (!gaps.empty()) return Error(Code::PlanInvalid, gaps);
    response.output = Value::Map{{"summary", shortened(output.string_or("summary", ""), kMaxPlanSummary)},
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
