// Triggers: list, show, set, remove.
#include "messaging/triggers.h"

#include "api/context.h"
#include "api/revocations.h"
#include "base/fields.h"
#include "orchestration/own_workflows.h"
#include "queue/message.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxInputs = 100;
constexpr std::size_t kMaxText = 16 * 1024;

Result<messaging::Triggers*> triggers_of(Context& context) {
  if (context.services.triggers != nullptr) return context.services.triggers;
  return Error(Code::NotLeader, "this server has no triggers");
}

Value trigger_view(const Context& context, const messaging::TriggerState& state) {
  const auto number = [](std::uint64_t value) { return Value(static_cast<std::int64_t>(value)); };
  const messaging::TriggerSpec& spec = state.spec;
  Value::Map inputs;
  for (const auto& [name, text] : spec.inputs) inputs.emplace_back(name, Value(text));
  Value view(Value::Map{{"name", Value(spec.name)},
                        {"namespace", Value(spec.name_space)},
                        {"topic", Value(spec.topic)},
                        {"workflow", Value(spec.workflow)},
                        {"version", number(spec.version)},
                        {"inputs", Value(std::move(inputs))},
                        {"when", Value(spec.when)},
                        {"paused", Value(spec.paused)},
                        {"group", Value("trigger-" + spec.name)},
                        {"started", number(state.started)},
                        {"repeated", number(state.repeated)},
                        {"skipped", number(state.skipped)},
                        {"failed", number(state.failed)}});
  if (!spec.pause_comment.empty()) view.set("pause_comment", Value(spec.pause_comment));
  if (!state.last_error.empty()) view.set("last_error", Value(state.last_error));
  if (!spec.forge.is_null() && context.services.teamwork != nullptr) {
    view.set("forge", spec.forge);
    view.set("watch", context.services.teamwork->intake().view(spec.name_space, spec.name));
  }
  return view;
}

Status list_triggers(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(messaging::Triggers* const triggers, triggers_of(context));
  render(context, answer, [&context, answer, triggers, name_space = std::string(request.name_space())] {
    Value::List items;
    for (const messaging::TriggerState& state : triggers->list(name_space))
      items.push_back(trigger_view(context, state));
    answer->list(items, "");
  });
  return {};
}

Status show_trigger(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(messaging::Triggers* const triggers, triggers_of(context));
  EZ_ASSIGN(const messaging::TriggerState state,
            triggers->find(std::string(request.name_space()), request.parameter("name")));
  answer->json(200, trigger_view(context, state));
  return {};
}

Status settle_forge_source(const Context& context, messaging::TriggerSpec& spec) {
  if (context.services.teamwork == nullptr) return Error(Code::NotLeader, "this server talks to no forge");
  const std::string topic = "forge." + spec.name;
  if (!spec.topic.empty() && spec.topic != topic)
    return Error(Code::InvalidArgument, "topic: a trigger on a forge has its own");
  spec.topic = topic;
  const auto old = context.services.triggers->find(spec.name_space, spec.name);
  EZ_ASSIGN(spec.forge, context.services.teamwork->intake().read_source(
                            spec.name_space, spec.forge, old.ok() ? old->spec.forge : Value()));
  return {};
}

void watch_forge(const Context& context, const teamwork::ForgeTrigger& trigger) {
  if (context.services.teamwork != nullptr) context.services.teamwork->intake().watch(trigger);
}

Status set_trigger(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(messaging::Triggers* const triggers, triggers_of(context));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  messaging::TriggerSpec spec;
  spec.name_space = request.name_space();
  spec.name = request.parameter("name");
  if (!fields.any("forge").is_null()) spec.forge = fields.map("forge");
  spec.topic = spec.forge.is_null() ? fields.need_line("topic", queue::kMaxTopicBytes)
                                    : fields.line("topic", queue::kMaxTopicBytes);
  spec.workflow = fields.need_line("workflow", 63);
  if (orchestration::is_own_workflow(spec.workflow)) fields.fail("workflow", orchestration::kStartedByServer);
  spec.version = static_cast<std::uint32_t>(fields.number("version", 0, 0, UINT32_MAX));
  spec.when = fields.text("when", kMaxText);
  spec.paused = fields.flag("paused", false);
  spec.principal = answer->principal();
  spec.sources = sources_of_caller(context, *answer);
  const Value inputs = fields.map("inputs");
  if (inputs.as_map().size() > kMaxInputs) fields.fail("inputs", "has more than 100 members");
  for (const auto& [name, text] : inputs.as_map()) {
    if (text.is_string() && text.as_string().size() <= kMaxText) {
      spec.inputs.emplace_back(name, text.as_string());
    } else {
      fields.fail("inputs", "'" + name.substr(0, 64) + "' must be a text of at most 16 KiB, with ${{ }}");
    }
  }
  EZ_TRY(fields.done());
  if (!spec.forge.is_null()) EZ_TRY(settle_forge_source(context, spec));
  EZ_TRY(messaging::check_trigger(spec));
  EZ_TRY(answer->permit(Permission::kRunStart, spec.name_space,
                        security::Object{spec.workflow, spec.principal}));
  if (spec.topic.find('/') != std::string::npos) {
    return Error(Code::InvalidArgument, "topic: holds a slash; name the namespace with ?namespace=");
  }
  transfer(context, answer, [&context, answer, triggers, spec]() mutable {
    if (!spec.forge.is_null()) {
      // Pausing a trigger has to work while its tracker is down.
      const teamwork::Intake& intake = context.services.teamwork->intake();
      const bool is_settled = spec.paused && (spec.forge.find("tracker") == nullptr ||
                                              spec.forge == intake.source_of(spec.name_space, spec.name));
      const auto source = is_settled
                              ? Result<Value>(spec.forge)
                              : intake.resolve_source({spec.name_space, spec.name, spec.topic, spec.forge});
      if (!source.ok()) return answer->problem(source.error());
      spec.forge = *source;
    }
    if (const Status status = triggers->set(spec); !status.ok()) return answer->problem(status.error());
    watch_forge(context, {spec.name_space, spec.name, spec.topic, spec.forge});
    const auto state = triggers->find(spec.name_space, spec.name);
    if (!state.ok()) return answer->problem(state.error());
    answer->json(200, trigger_view(context, *state));
  });
  return {};
}

Status remove_trigger(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(messaging::Triggers* const triggers, triggers_of(context));
  transfer(context, answer,
           [&context, answer, triggers, name_space = std::string(request.name_space()),
            name = request.parameter("name")] {
             if (const Status status = triggers->remove(name_space, name); !status.ok()) {
               answer->problem(status.error());
             } else {
               watch_forge(context, {name_space, name, "", {}});
               answer->json(200, Value(Value::Map{{"removed", Value(name)}}));
             }
           });
  return {};
}

}  // namespace

// A trigger starts runs on behalf of whoever made it.
void add_trigger_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/triggers", Permission::kRunRead, "List triggers", list_triggers},
      {Method::kGet, "/v1/triggers/{name}", Permission::kRunRead, "Show a trigger", show_trigger},
      {Method::kPost, "/v1/triggers/{name}", Permission::kWorkflowWrite, "Make or replace a trigger",
       set_trigger},
      {Method::kPost, "/v1/triggers/{name}/remove", Permission::kWorkflowWrite, "Remove a trigger",
       remove_trigger}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
