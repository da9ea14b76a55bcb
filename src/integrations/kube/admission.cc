#include "kube/admission.h"

#include <algorithm>

#include "base/base64.h"
#include "base/json.h"
#include "kube/resources.h"

namespace ez::kube {
namespace {

Value review_answer(const Value& review, Value response) {
  response.set("uid", at(review, "request.uid"));
  return Value::Map{
      {"apiVersion", "admission.k8s.io/v1"}, {"kind", "AdmissionReview"}, {"response", response}};
}

Status check_admitted(const Value& object, const Value& before, const AgentRules& rules) {
  // Whatever is stored can still be labelled and deleted.
  if (!before.is_null() && at(before, "spec") == at(object, "spec")) return {};
  const std::string kind = text_at(object, "kind");
  if (kind == kAgent.name) EZ_TRY(read_agent(rules.with_defaults(object)));
  if (kind == kWorkflow.name) EZ_TRY(check_workflow(object));
  if (kind == kRun.name) EZ_TRY(read_run(object));
  return {};
}

}  // namespace

Value validate_review(const Value& review, const AgentRules& rules) {
  const Value& object = at(review, "request.object");
  const Status valid = check_admitted(object, at(review, "request.oldObject"), rules);
  Value response = Value::Map{{"allowed", valid.ok()}};
  if (!valid.ok()) response.set("status", Value::Map{{"code", 400}, {"message", valid.error().message()}});
  // Only a warning, since one upgrade may bring an Agent and the rules that allow it. The controller refuses.
  if (const Status permitted = rules.permit(object);
      text_at(object, "kind") == kAgent.name && !permitted.ok())
    response.set("warnings", Value::List{Value(permitted.error().message())});
  return review_answer(review, response);
}

Value default_review(const Value& review, const AgentRules& rules) {
  const Value agent = rules.with_defaults(at(review, "request.object"));
  Value response = Value::Map{{"allowed", true}};
  const auto spec = read_agent(agent);
  if (!spec.ok()) return review_answer(review, response);
  Value::List patch;
  const auto fill = [&](std::string path, const Value& value) {
    if (!at(agent, path).is_null()) return;
    std::replace(path.begin(), path.end(), '.', '/');
    patch.emplace_back(Value::Map{{"op", "add"}, {"path", "/" + path}, {"value", value}});
  };
  fill("spec.capacity", spec->policy.capacity);
  fill("spec.drainSeconds", spec->drain_seconds);
  fill("spec.tokenSecret", spec->token_secret);
  if (at(review, "request.object.spec.autoscaling").bool_or("enabled", false)) {
    fill("spec.autoscaling.minReplicas", spec->policy.min_workers);
    fill("spec.autoscaling.maxReplicas", spec->policy.max_workers);
    fill("spec.autoscaling.scaleDownAfterSeconds", spec->policy.down_after_ms / 1000);
  }
  response.set("patchType", "JSONPatch");
  response.set("patch", to_base64(to_json(Value(patch))));
  return review_answer(review, response);
}

}  // namespace ez::kube
