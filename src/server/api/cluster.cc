// The members of a cluster: who leads, a change of leader, and the end of a member.
#include "api/context.h"
#include "cluster/member/member.h"

namespace ez::api {
namespace {

Status show_cluster(Context& context, Request&, const DeferredPtr& answer) {
  transfer(context, answer, [answer, member = context.services.member] {
    answer->result(200, member != nullptr
                            ? member->status()
                            : Value(Value::Map{{"enabled", false}, {"members", Value::List{}}}));
  });
  return {};
}

// Answers with the status before the change.
Status change_cluster(Context& context, const DeferredPtr& answer, const std::string& action,
                      const std::string& resource, const std::function<Status(cluster::Member&)>& change) {
  cluster::Member* const member = context.services.member;
  if (member == nullptr)
    return Error(Code::WrongState, "this server is no member of a cluster",
                 "docs/operate/cluster.md starts one.");
  EZ_TRY(answer->record(action, resource));
  transfer(context, answer, [answer, member, change] {
    const Result<Value> before = member->status();
    const Status changed = before.ok() ? change(*member) : before.error();
    if (!changed.ok()) return answer->problem(changed.error());
    answer->json(200, *before);
  });
  return {};
}

Status step_down_leader(Context& context, Request&, const DeferredPtr& answer) {
  return change_cluster(context, answer, "cluster.step_down", "cluster", &cluster::Member::step_down);
}

Status remove_member(Context& context, Request& request, const DeferredPtr& answer) {
  const std::string name = request.parameter("name");
  return change_cluster(context, answer, "cluster.remove", "member/" + name,
                        [name](cluster::Member& member) { return member.remove(name); });
}

void collect_cluster_metrics(Context& context, const cluster::Member& member) {
  telemetry::Registry& registry = context.services.metrics;
  context.collected.push_back(
      registry.collect("ez_cluster_members", "Members of the cluster, as this one last saw them.",
                       telemetry::CollectKind::kGauge, {"state"}, [&member](telemetry::Samples& samples) {
                         const cluster::ClusterFigures figures = member.figures();
                         samples.add({"alive"}, static_cast<double>(figures.alive));
                         samples.add({"missing"}, static_cast<double>(figures.missing));
                       }));
  context.collected.push_back(registry.collect("ez_cluster_epoch", "Grows with every change of leader.",
                                               telemetry::CollectKind::kGauge, {},
                                               [&member](telemetry::Samples& samples) {
                                                 samples.add({}, static_cast<double>(member.figures().epoch));
                                               }));
}

}  // namespace

void add_cluster_routes(Router& router, Context& context) {
  if (context.services.member != nullptr) collect_cluster_metrics(context, *context.services.member);
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/cluster", security::Permission::kAdminRead, "The members of the cluster",
       show_cluster},
      {Method::kPost, "/v1/cluster/step-down", security::Permission::kAdminWrite, "Let another member lead",
       step_down_leader},
      {Method::kDelete, "/v1/cluster/members/{name}", security::Permission::kAdminWrite,
       "Forget a member that has stopped", remove_member}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
