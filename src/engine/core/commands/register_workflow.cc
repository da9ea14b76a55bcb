#include "core/commands/command.h"
#include "core/stored_workflow.h"
#include "orchestration/file/parse.h"

namespace ez::core {

Status apply_register_workflow(Context& context, const pb::RegisterWorkflow& command) {
  EZ_ASSIGN(auto definition, orchestration::from_canonical(command.canonical()));
  const std::string& name = definition->name;
  const WorkflowVersions& known = versions_of(context.state, command.namespace_(), name);
  if (!known.empty() && known.back()->digest() == workflow_digest(command)) {
    context.effects.reply.version = known.back()->version;
    return {};
  }
  if (!context.state.namespace_ids.contains(command.namespace_()) &&
      context.state.namespaces.size() >= kMaxNamespaces)
    return Error(Code::Overloaded, std::to_string(kMaxNamespaces) + " namespaces are known already");
  auto version = std::make_unique<WorkflowVersion>();
  version->namespace_name = command.namespace_();
  version->version = static_cast<std::uint32_t>(known.size()) + 1;
  version->definition = std::move(definition);
  version->canonical = command.canonical();
  version->source = command.source();
  version->registered_ms = context.now_ms;
  for (const pb::ShippedFile& file : command.files()) {
    version->files.push_back({file.path(), file.sha256(), file.mode()});
  }
  context.effects.reply.version = version->version;
  context.effects.reply.created = true;
  context.state.add_workflow(std::move(version));
  return {};
}

}  // namespace ez::core
