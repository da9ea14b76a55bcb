// Why a task waits, runs or ended.
#include "core/why.h"

#include <algorithm>

#include "api/context.h"
#include "api/live_agents.h"
#include "api/merge_queue.h"
#include "api/outages.h"
#include "api/task_control.h"
#include "engine/selection/pull_authors.h"
#include "engine/selection/reports.h"
#include "healing/healer.h"

namespace ez::api {
namespace {

using security::Permission;

void add_why_reason(Value& view, const char* kind, const std::string& words) {
  Value reasons = *view.find("reasons");
  reasons.push(Value::Map{{"kind", kind}, {"text", words}});
  view.set("reasons", std::move(reasons));
  view.set("summary", std::string(view.string_or("summary", "")) + " " + words);
}

// A task that waits for an agent may wait for the server's own worker.
void add_worker_reasons(Value& view, const std::vector<fleet::Finding>& broken) {
  const bool waits = std::ranges::any_of(view.find("reasons")->as_list(), [](const Value& reason) {
    return reason.string_or("kind", "") == "no_agent" || reason.string_or("kind", "") == "agents";
  });
  for (const fleet::Finding& worker : broken) {
    if (waits) add_why_reason(view, "worker_down", "The server cannot run tasks: " + worker.problem + ".");
  }
}

// What only the task's worker knows.
void add_live_reason(Value& view, const std::optional<LiveAgents::Report>& live) {
  if (!live || (live->silence.empty() && live->taken_by.empty())) return;
  const bool taken = !live->taken_by.empty();
  const std::string words =
      taken ? live->taken_by + " has taken its workspace over." : "Its agent " + live->silence + ".";
  add_why_reason(view, taken ? "taken_over" : "silent", words);
}

Status why(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_run(
      context, answer, run, Permission::kRunRead,
      [&context, answer, run, task = request.parameter("task")](const Cow<core::Run>& found) {
        context.services.engine.read([&context, answer, found, run, task](const core::State& state) {
          // The run as it is now, which may be further than when it was found.
          const core::Run* live = state.find_run(run);
          const Cow<core::Run> now =
              live == nullptr ? found : with_unlogged_outage(context, Cow<core::Run>(*live));
          const core::Run& seen = *now;
          const Result<std::uint32_t> index = task_index(seen, task);
          if (!index.ok()) return answer->problem(index.error());
          Value view = core::why_view(state, seen, *index, engine::has_options(state, seen, *index),
                                      queue_reader(context, *answer));
          add_live_reason(view, context.live_agents->find(seen.tasks[*index].fence));
          for (const std::string& words : engine::outcome_texts(state.experience, seen, seen.tasks[*index]))
            add_why_reason(view, "outcome", words);
          if (const auto* healer = context.services.healer)
            add_worker_reasons(view, healer->broken_workers());
          answer->json(200, view);
        });
      });
  return {};
}

}  // namespace

void add_why_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/runs/{run}/tasks/{task}/why", Permission::kRunRead,
             "Why a task waits, runs or ended", why});
}

}  // namespace ez::api
