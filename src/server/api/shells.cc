// POST /v1/shells: between ez and its own background server, so it is no part of the OpenAPI document.
#include "api/shells.h"

#include "api/context.h"

namespace ez::api {
namespace {

constexpr std::uint64_t kMaxShellBytes = 4 << 20;

Status attach_shell(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  transfer(context, answer, [shells = context.services.shells, answer, body] {
    const auto name = shells->attach(body);
    if (!name.ok()) return answer->problem(name.error());
    answer->json(200, Value(Value::Map{{"shell", *name}}));
  });
  return {};
}

}  // namespace

void Deferred::bind_to_shell(RunId run) const {
  if (context_.services.shells != nullptr) context_.services.shells->bind(run, shell_);
}

void add_shell_routes(Router& router, Context& context) {
  if (context.services.shells == nullptr) return;
  add_route(router, context,
            {Method::kPost, "/v1/shells", security::Permission::kRunStart,
             "Start a worker with a command's environment", attach_shell, kMaxShellBytes});
}

}  // namespace ez::api
