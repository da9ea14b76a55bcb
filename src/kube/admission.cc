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

Status check_admitted(const Value& object, const Value& before) {
  // Whatever is stored can still be labelled and deleted.
  if (!before.is_null() && at(before, "spec") == at(object, "spec")) return {};
  const std::string kind = text_at(object, "kind");
  if (kind == kAgent.name) EZ_TRY(read_agent(object));
  if (kind == kWorkflow.name) EZ_TRY(check_workflow(object));
  if (kind == kRun.name) EZ_TRY(read_run(object));
  return {};
}

}  // namespace

Value validate_review(const Value& review) {
  const Status valid = check_admitted(at(review, "request.object"), at(review, "request.oldObject"));
  Value response = Value::Map{{"allowed", valid.ok()}};
  if (!valid.ok()) response.set("status", Value::Map{{"code", 400}, {"message", valid.error().message()}});
  return review_answer(review, response);
}

Value default_review(const Value& review) {
  const Value& agent = at(review, "request.object");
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
  if (at(agent, "spec.autoscaling").bool_or("enabled", false)) {
    fill("spec.autoscaling.minReplicas", spec->policy.min_workers);
    fill("spec.autoscaling.maxReplicas", spec->policy.max_workers);
    fill("spec.autoscaling.scaleDownAfterSeconds", spec->policy.down_after_ms / 1000);
  }
  response.set("patchType", "JSONPatch");
  response.set("patch", to_base64(to_json(Value(patch))));
  return review_answer(review, response);
}

}  // namespace ez::kube
