// What attempts learn of each other: overlapping changes, what merged tasks were for, the weights of voters.
#include "api/context.h"
#include "api/overlap_board.h"
#include "api/own_worker.h"
#include "base/fields.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "core/auction.h"
#include "core/goal_run.h"
#include "core/step_back.h"
#include "core/variables.h"
#include "core/voters.h"
#include "engine/untrusted_flow.h"
#include "models/gateway/gateway.h"
#include "prompts/prompts.h"

namespace ez::api {
namespace {

namespace overlap = orchestration::overlap;
using security::Permission;

constexpr std::size_t kMaxIntents = 20;
constexpr std::size_t kMaxIntentBytes = 2'000;
constexpr std::size_t kMaxNamedFilesBytes = 1'000;

// Answers with what `view` makes of a lease that still works, on the engine's loop.
void answer_for_lease(Context& context, const DeferredPtr& answer, Fence fence,
                      std::function<Value(const core::State&, const core::Lease&)> view) {
  as_own_worker(context, answer, {.leases = {fence}}, [&context, answer, fence, make = std::move(view)] {
    context.services.engine.read([answer, fence, make](const core::State& state) {
      if (const core::Lease* lease = working_lease(state, fence)) {
        answer->json(200, make(state, *lease));
      } else {
        answer->problem(Error(Code::LeaseStale, "the lease " + std::to_string(fence.value) + " is over"));
      }
    });
  });
}

Fence need_fence(Fields& fields) {
  return Fence{static_cast<std::uint64_t>(fields.need_number("fence", 1, INT64_MAX))};
}

// What models are told must not depend on who was quicker then.
bool calls_are_recorded(const Context& context) {
  return context.services.gateway != nullptr &&
         context.services.gateway->config().cassette_mode != models::CassetteMode::kOff;
}

overlap::Footprint read_footprint(Fields& fields) {
  overlap::Footprint footprint;
  for (const Value& given : fields.list("files", overlap::kMaxChangedFiles)) {
    Fields file(given, "files[]");
    auto& stretches = footprint[file.need_line("path", 1'024)];
    stretches.clear();
    for (const Value& lines : file.list("lines", overlap::kMaxStretches)) {
      Fields stretch(lines, "files[].lines[]");
      const std::int64_t from = stretch.need_number("from", 0, overlap::kEndOfFile);
      stretches.push_back({from, stretch.need_number("to", from, overlap::kEndOfFile)});
      if (const Status read = stretch.done(); !read.ok()) file.fail(read.error());
    }
    if (const Status read = file.done(); !read.ok()) fields.fail(read.error());
  }
  return footprint;
}

Value overlap_view(const core::Lease& lease, const OverlapBoard::Overlap& found) {
  return Value::Map{{"task", lease.task_key},
                    {"other_run", to_text(found.other->run)},
                    {"other_task", found.other->task_key},
                    {"files", name_values(found.meeting.files)},
                    {"same_lines", name_values(found.meeting.same_lines)}};
}

core::pb::Command overlap_warning(const core::Lease& lease, const core::Lease& other,
                                  const std::string& files) {
  core::pb::Command command;
  auto& tell = *command.mutable_tell_task();
  tell.set_run(lease.run.value);
  tell.set_task(lease.task_key);
  tell.set_kind(core::pb::Said::TELL);
  tell.set_principal("ez");
  tell.set_text(prompts::text("feedback/overlap", {{"task", other.task_key}, {"files", files}}));
  return command;
}

// Two attempts of one run change the same lines. True: this one steps back.
bool settle_overlap(Context& context, const core::Run& run, const core::Lease& lease,
                    const OverlapBoard::Overlap& found) {
  const core::Task& task = run.tasks[lease.task];
  const orchestration::Task& definition = run.definition_of(task);
  const bool wanted = definition.overlap == "tell" || definition.overlap == "order";
  if (!wanted || lease.merge || core::contract_of(task) != nullptr) return false;
  const std::string files = shortened(name_list(found.meeting.same_lines), kMaxNamedFilesBytes);
  const auto unheeded = [](const Result<core::Reply>&) {};
  if (definition.overlap == "order" && found.other->fence < lease.fence &&
      !definition.retry.ends_when_lost() &&
      overlap::waiting_pays(context.services.clock.now_ms() - lease.granted_ms,
                            definition.resolver != nullptr, task.delays)) {
    // As for any result: what the work cost is in the log before it. Without room the next report tries
    // again.
    return context.transfers.post(
        [&context, unheeded, command = core::step_back(lease, found.other->task_key, files)] {
          if (context.services.gateway != nullptr)
            context.services.gateway->ledger().close(Fence{command.report_result().fence()});
          context.services.engine.propose(command, unheeded);
        });
  }
  if (definition.prompt && !calls_are_recorded(context) &&
      context.overlaps->take_warning(lease.fence, found.other->fence))
    context.services.engine.propose(overlap_warning(lease, *found.other, files), unheeded);
  return false;
}

Status report_footprint(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const Fence fence = need_fence(fields);
  const overlap::Footprint footprint = read_footprint(fields);
  EZ_TRY(fields.done());
  answer_for_lease(context, answer, fence,
                   [&context, footprint](const core::State& state, const core::Lease& lease) {
                     context.overlaps->post(state, lease.fence, footprint);
                     Value::List items;
                     bool steps_back = false;
                     for (const OverlapBoard::Overlap& found : context.overlaps->overlaps_of(state, lease)) {
                       items.push_back(overlap_view(lease, found));
                       if (!steps_back && found.other->run == lease.run && !found.meeting.same_lines.empty())
                         steps_back = settle_overlap(context, *state.find_run(lease.run), lease, found);
                     }
                     return Value(Value::Map{{"items", std::move(items)}});
                   });
  return {};
}

Status list_overlaps(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_run(context, answer, run, Permission::kRunRead, [&context, answer, run](const Cow<core::Run>&) {
    context.services.engine.read([&context, answer, run](const core::State& state) {
      constexpr std::size_t kEnough = 200;
      Value::List items;
      for (const auto& [fence, lease] : state.leases) {
        if (lease.run != run || lease.cancelled || items.size() >= kEnough) continue;
        for (const auto& found : context.overlaps->overlaps_of(state, lease))
          items.push_back(overlap_view(lease, found));
      }
      answer->list(items, "");
    });
  });
  return {};
}

Status list_intents(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const Fence fence = need_fence(fields);
  const std::vector<std::string> keys = fields.lines("tasks", kMaxIntents, 200);
  EZ_TRY(fields.done());
  answer_for_lease(
      context, answer, fence, [&context, keys](const core::State& state, const core::Lease& lease) {
        const core::Run& run = *state.find_run(lease.run);
        const engine::Ancestors ancestors = engine::ancestors_of(state, run);
        Value::List items;
        for (const std::string& key : keys) {
          const std::uint32_t index = run.find(key);
          if (index == UINT32_MAX) continue;
          const orchestration::Task& definition = run.definition_of(run.tasks[index]);
          if (!definition.needs_agent()) continue;
          if (const auto* step = core::step_of(run, index);
              step != nullptr && step->role != core::goals::Role::kWork) {
            const bool is_sync = step->role == core::goals::Role::kSync;
            items.emplace_back(Value::Map{
                {"task", key},
                {"text", is_sync ? "Merge commits that people have made. Their changes are deliberate."
                                 : step->title}});
            continue;
          }
          const Template& asked = definition.prompt ? *definition.prompt : *definition.run;
          const auto text = engine::UntrustedFlow(run, run.tasks[index], ancestors).render_prompt(asked);
          items.emplace_back(Value::Map{
              {"task", key}, {"text", shortened(text.ok() ? *text : asked.source(), kMaxIntentBytes)}});
        }
        return Value(Value::Map{{"items", std::move(items)}, {"recorded", calls_are_recorded(context)}});
      });
  return {};
}

Status list_voters_of_lease(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const Fence fence = need_fence(fields);
  EZ_TRY(fields.done());
  answer_for_lease(context, answer, fence, [](const core::State& state, const core::Lease& lease) {
    return Value(
        Value::Map{{"items", core::voters_view(state, state.find_run(lease.run)->workflow->namespace_name)}});
  });
  return {};
}

Status list_voters(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  const std::string name_space(request.name_space());
  if (name_space == "*")
    return Error(Code::RequestInvalid, "namespace: each has weights of its own; name one");
  context.services.engine.read([answer, name_space](const core::State& state) {
    answer->list(core::voters_view(state, name_space), "");
  });
  return {};
}

}  // namespace

void add_collaboration_routes(Router& router, Context& context) {
  constexpr std::uint64_t kFootprintBody = 1024 * 1024;
  context.overlaps = std::make_shared<OverlapBoard>();
  const EndpointSpec endpoints[] = {
      {Method::kPost, "/v1/work/changes", Permission::kAgentWork, "Say what an attempt has changed so far",
       report_footprint, kFootprintBody},
      {Method::kGet, "/v1/runs/{run}/overlaps", Permission::kRunRead,
       "List running attempts that change the same files", list_overlaps},
      {Method::kPost, "/v1/work/intents", Permission::kAgentWork,
       "Get what other tasks of the run were asked for", list_intents},
      {Method::kPost, "/v1/work/voters", Permission::kAgentWork, "Get the weights for the vote of an attempt",
       list_voters_of_lease},
      {Method::kGet, "/v1/voters", Permission::kRunRead, "List voters with their weights", list_voters}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
