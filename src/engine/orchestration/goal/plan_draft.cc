#include "orchestration/goal/plan_draft.h"

#include <algorithm>

#include "base/json.h"
#include "orchestration/goal/plan_gaps.h"

namespace ez::orchestration::goals {
namespace {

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

}  // namespace

PlanDraft::PlanDraft(Goal goal, Index planner, std::size_t max_bytes)
    : goal_(std::move(goal)),
      planner_(planner),
      max_bytes_(max_bytes),
      editor_{authority_of(goal_, planner), "", ""} {}

Value::Map PlanDraft::tools() const {
  Value::Map schemas = edit_schemas(editor_.authority);
  for (auto& [name, schema] : schemas) schema = without_bounds(schema);
  return schemas;
}

Result<std::string> PlanDraft::call(const std::string& tool, const Value& input) {
  if (!input.is_map()) return Error(Code::PlanInvalid, "the input is a JSON object");
  Value edit = input;
  edit.set("edit", tool);
  edit = plain_edit(edit);
  if (has(edit)) return std::string("This edit is in the plan.");
  return add(edit);
}

// After a restart an edit may come again.
bool PlanDraft::has(const Value& edit) const {
  const auto last = std::find_if(edits_.rbegin(), edits_.rend(), [&](const Value& made) {
    return made.string_or("id", "") == edit.string_or("id", "") &&
           made.string_or("edit", "") == edit.string_or("edit", "");
  });
  // A task that is added takes up a requirement that was set aside.
  return last != edits_.rend() && to_json(*last) == to_json(edit) &&
         edit.string_or("edit", "") != "set_aside";
}

Result<std::string> PlanDraft::add(const Value& edit) {
  const std::string text = to_json(edit) + "\n";
  if (lines_.size() + text.size() > max_bytes_ || edits_.size() == kMaxEdits) return round_is_full();
  EZ_ASSIGN(std::string line, apply_edit(goal_, edit, editor_));
  edits_.push_back(edit);
  lines_ += text;
  return line;
}

Result<Value::List> PlanDraft::finish(const Value::List& written) const {
  Goal planned = goal_;
  Value::List edits = edits_;
  for (std::size_t i = 0; i < written.size(); ++i) {
    Value edit = plain_edit(written[i]);
    if (has(edit)) continue;
    if (edits.size() == kMaxEdits) return round_is_full();
    if (const auto made = apply_edit(planned, edit, editor_); !made.ok())
      return made.error().in("edit " + std::to_string(i + 1)).in("/ez/out/output.json");
    edits.push_back(std::move(edit));
  }
  std::string gaps;
  for (const std::string& gap : plan_gaps(planned, edits, planner_)) gaps += (gaps.empty() ? "" : "; ") + gap;
  if (!gaps.empty()) return Error(Code::PlanInvalid, gaps);
  return edits;
}

}  // namespace ez::orchestration::goals
