// POST /v1/mirrors/sync: for commands that work in a mirror's folder, which in a cluster is only a cache.
#include <unistd.h>

#include "api/repositories.h"
#include "base/fields.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxSyncedRepositoryBytes = 64 * 1024;
constexpr std::size_t kMaxProbeDigits = 20;

Status sync_mirror(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const agents::RunRepository run{
      std::string(request.name_space()), fields.text("repository", kMaxSyncedRepositoryBytes), {}};
  const std::string probe = fields.line("probe", kMaxProbeDigits);
  if (probe.find_first_not_of("0123456789") != std::string::npos) fields.fail("probe", "must be digits");
  EZ_TRY(fields.done());
  EZ_TRY(config::parse_repository_sources(run.repository));
  RepositoryServices* const services = context.services.repositories;
  if (services == nullptr) return Error(Code::WrongState, "that needs a server that runs", "Run `ez up`.");
  const auto sync = [services, run,
                     path =
                         context.services.data_dir.string() + "/mirrors/.probe-" + probe]() -> Result<Value> {
    EZ_TRY(services->mirrors.restore(run));
    EZ_TRY(services->mirrors.keep(run));
    return Value(Value::Map{{"probe_found", ::access(path.c_str(), F_OK) == 0}});
  };
  if (services->packs.post([answer, sync] { answer->result(200, sync()); })) return {};
  return overloaded("too many requests wait for repositories");
}

}  // namespace

void add_mirror_sync_route(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/mirrors/sync", security::Permission::kRunRead,
             "Bring the leader's mirror and the cluster's copy of it in line", sync_mirror});
}

}  // namespace ez::api
