#include "planning/planner.h"

#include "languages/shell/empty_check.h"
#include "prompts/prompts.h"

namespace ez::planning {

Result<Plan> plan_in_tries(const PlanRequest& request, const Progress& progress,
                           const std::function<Result<Plan>(const std::string&)>& ask) {
  std::string mistakes;
  for (std::uint32_t answers = 1; answers <= request.tries; ++answers) {
    progress("asking " + request.model + (answers == 1 ? "" : " again, with the mistakes"));
    Result<Plan> plan = ask(mistakes);
    if (plan.ok()) plan->answers = answers;
    if (plan.ok() || plan.error().code() != Code::PlanInvalid) return plan;
    mistakes = plan.error().message();
    progress("its plan was not taken: " + mistakes + "\n");
  }
  return Error(Code::PlanInvalid,
               request.model + " gave no plan that can be used in " + std::to_string(request.tries) +
                   (request.tries == 1 ? " answer" : " answers") + "; the last one: " + mistakes);
}

std::string planning_terms(const PlanRequest& request) {
  std::string agents, ids;
  for (const auto& type : request.types) agents += "\n- " + type.name + ": " + type.speciality;
  for (const std::string& id : request.taken_ids) ids += " " + id;
  return prompts::text("new/terms", {{"ids", ids}, {"agents", agents}});
}

Status check_planned_edit(const Value& edit, const PlanRequest& request) {
  const std::string id(edit.string_or("id", ""));
  if (request.taken_ids.contains(id)) return Error(Code::PlanInvalid, "the id " + id + " is taken");
  for (const std::string key : {"check", "verify"}) {
    if (const std::string_view script = edit.string_or(key, "");
        script.empty() || !languages::shell::cannot_fail(script))
      continue;
    return Error(
        Code::PlanInvalid,
        id + ": its `" + key +
            "` cannot fail, so it checks nothing: run tests or use the product, and keep their status");
  }
  return {};
}

Result<std::string> template_guidance(const std::string& name) {
  if (name.empty()) return std::string();
  if (name == "saas") return "\n\n" + prompts::text("new/saas");
  return Error(Code::InvalidArgument, "there is no template '" + name + "'", "There are: saas.");
}

}  // namespace ez::planning
