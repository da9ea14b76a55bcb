#include "config/text.h"
#include "core/commands/command.h"
#include "orchestration/fair_share.h"

namespace ez::core {

Status apply_set_namespace(Context& context, const pb::SetNamespace& command) {
  State& state = context.state;
  Reply& reply = context.effects.reply;
  if (!config::is_name(command.name()))
    return Error(Code::InvalidArgument, "the name of a namespace cannot be '" + command.name() + "'",
                 "Small letters, digits, - and _, for example team-a.");
  if (command.weight() > orchestration::kMaxWeight)
    return Error(Code::InvalidArgument, "a weight is 1 to " + std::to_string(orchestration::kMaxWeight));
  if (command.set_max_running() && command.max_running() > kMaxNamespaceTasks)
    return Error(Code::InvalidArgument, "max_running is at most " + std::to_string(kMaxNamespaceTasks));
  const bool known = state.namespace_ids.contains(command.name());
  if (!known && state.namespaces.size() >= kMaxNamespaces)
    return Error(Code::Overloaded, std::to_string(kMaxNamespaces) + " namespaces are known already");
  Namespace& owner = state.namespaces[state.namespace_of(command.name())];
  if (command.weight() != 0) owner.weight = command.weight();
  if (command.set_max_running()) owner.max_running = command.max_running();
  reply.created = !known;
  return {};
}

}  // namespace ez::core
