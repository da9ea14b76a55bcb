// The budget of a live run: raised, never lowered.
#include "core/budget.h"
#include "api/context.h"
#include "base/fields.h"
#include "config/text.h"
#include "core/view.h"

namespace ez::api {
namespace {

using security::Permission;

Error too_late_to_raise(const core::Run& run, const core::pb::AdjustBudget& adjust) {
  if (run.state == core::RunState::kSucceeded) return Error(Code::WrongState, over_text(run.id, run.state));
  std::string command = "ez retry " + to_text(run.id);
  if (adjust.add_microusd() > 0) command += " --budget " + core::dollars(adjust.add_microusd()).substr(1);
  if (adjust.extend_ms() > 0)
    command += " --deadline " + std::to_string((adjust.extend_ms() + 59'999) / 60'000) + "m";
  return Error(Code::WrongState, over_text(run.id, run.state), "`" + command + "` goes on with its work.");
}

Status adjust_budget(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  core::pb::AdjustBudget adjust;
  adjust.set_run(run.value);
  adjust.set_add_microusd(fields.number("add_microusd", 0, 0, config::kMaxMoneyMicrousd));
  adjust.set_extend_ms(fields.number("extend_ms", 0, 0, config::kMaxDurationMs));
  adjust.set_comment(fields.text("comment", kMaxCommentBytes));
  EZ_TRY(fields.done());
  adjust.set_principal(answer->principal());
  with_run(context, answer, run, Permission::kBudgetRaise,
           [&context, answer, run, adjust](const Cow<core::Run>& found) {
             if (core::is_terminal(found->state)) return answer->problem(too_late_to_raise(*found, adjust));
             core::pb::Command command;
             *command.mutable_adjust_budget() = adjust;
             propose(context, answer, std::move(command), [&context, answer, run](const core::Reply&) {
               with_run(context, answer, run, Permission::kBudgetRaise,
                        [answer](const Cow<core::Run>& now) { answer->json(200, core::run_summary(*now)); });
             });
           });
  return {};
}

}  // namespace

void add_budget_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/runs/{run}/budget", Permission::kBudgetRaise, "Raise the budget of a run",
             adjust_budget});
}

}  // namespace ez::api
