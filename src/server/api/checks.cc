// The checks of a run's merged tasks, or of a goal's requirements, as `ez validate` and `ez test` repeat
// them.
#include "api/context.h"
#include "api/task_control.h"
#include "base/json.h"
#include "core/final_check.h"
#include "core/goal_run.h"
#include "core/merged_head.h"
#include "engine/goal_items.h"
#include "engine/work_item.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kCheckPageBytes = 4 * 1024 * 1024;  // inputs may be large, and each item has them

Result<Value> check_view(const core::Run& run, std::uint32_t index, std::size_t& bytes) {
  EZ_ASSIGN(protocol::WorkItem item, engine::check_item(run, index));
  const core::Task& task = run.tasks[index];
  const core::TaskDetail& detail = task.get();
  const std::string head = core::merged_head(task);
  // A person settled a conflict: what was merged is known by its merge only.
  if (detail.commit.empty()) item.merge.commit = head;
  const std::string text = to_json(item);
  bytes += text.size();
  EZ_ASSIGN(Value work, parse_json(text));
  const Result<Value> verdict = parse_json(detail.merge_evidence);
  return Value(Value::Map{{"task", Value(run.key_of(task))},
                          {"commit", detail.commit.empty() ? Value() : Value(detail.commit)},
                          {"merged_head", Value(head)},
                          {"merge_check", verdict.ok() ? *verdict : Value()},
                          {"final_check", core::final_verdict(task)},
                          {"work", std::move(work)}});
}

Status answer_check_of(const core::Run& run, const std::string& task, const DeferredPtr& answer) {
  EZ_ASSIGN(const std::uint32_t index, task_index(run, task));
  Value::List items;
  if (run.tasks[index].attempt > 0 && run.definition_of(run.tasks[index]).needs_agent()) {
    std::size_t bytes = 0;
    EZ_ASSIGN(Value view, check_view(run, index, bytes));
    items.push_back(std::move(view));
  }
  answer->list(items, "");
  return {};
}

// A goal claims its requirements. The checks of its tasks may be for requirements that have since changed.
Status answer_requirement_checks(const core::Run& run, std::uint64_t from, std::size_t limit,
                                 const DeferredPtr& answer) {
  Value::List items;
  if (run.tasks.size() == 0) {
    answer->list(items, "");
    return {};
  }
  EZ_ASSIGN(protocol::WorkItem item, engine::requirement_item(run));
  std::size_t bytes = 0;
  for (std::uint64_t i = from; i < run.goal->requirements.size() && !item.merge.commit.empty(); ++i) {
    const core::goals::Requirement& requirement = run.goal->requirements[i];
    const bool settled = requirement.state == core::goals::Standing::kHolds ||
                         requirement.state == core::goals::Standing::kWaived;
    if (!settled && !core::goals::is_unmet(requirement)) continue;
    if (items.size() == limit || bytes > kCheckPageBytes) {
      answer->list(items, make_cursor('k', {i}));
      return {};
    }
    item.merge.verify = {};
    if (requirement.accepted) item.merge.verify = core::goals::check_script(requirement);
    const std::string text = to_json(item);
    bytes += text.size();
    EZ_ASSIGN(Value work, parse_json(text));
    items.push_back(Value::Map{{"task", requirement.id},
                               {"requirement", to_text(requirement.state)},
                               {"commit", Value()},
                               {"merged_head", item.merge.commit},
                               {"work", std::move(work)}});
  }
  answer->list(items, "");
  return {};
}

Status list_checks(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "limit", "cursor", "task"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  if (const std::string* named = request.query.find("task")) {
    with_run(context, answer, run, Permission::kRunRead,
             [answer, task = *named](const Cow<core::Run>& found) {
               if (const Status told = answer_check_of(*found, task, answer); !told.ok())
                 answer->problem(told.error());
             });
    return {};
  }
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  EZ_ASSIGN(const std::vector<std::uint64_t> cursor, read_cursor('k', request, 1));
  with_run(context, answer, run, Permission::kRunRead, [answer, limit, cursor](const Cow<core::Run>& found) {
    if (found->goal) {
      const Status told = answer_requirement_checks(*found, cursor.empty() ? 0 : cursor[0], limit, answer);
      if (!told.ok()) answer->problem(told.error());
      return;
    }
    Value::List items;
    std::size_t bytes = 0;
    for (std::uint64_t i = cursor.empty() ? 0 : cursor[0]; i < found->tasks.size(); ++i) {
      const auto index = static_cast<std::uint32_t>(i);
      if (core::merged_head(found->tasks[index]).empty()) continue;
      if (items.size() == limit || bytes > kCheckPageBytes) {
        answer->list(items, make_cursor('k', {i}));
        return;
      }
      Result<Value> view = check_view(*found, index, bytes);
      if (!view.ok()) return answer->problem(view.error());
      items.push_back(std::move(view).value());
    }
    answer->list(items, "");
  });
  return {};
}

}  // namespace

void add_check_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/runs/{run}/checks", Permission::kRunRead,
             "List the checks of a run's merged tasks", list_checks});
}

}  // namespace ez::api
