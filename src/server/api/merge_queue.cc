#include "api/merge_queue.h"

namespace ez::api {

core::QueueReader queue_reader(Context& context, const Deferred& answer) {
  return {context.services.clock.now_ms(), [&answer](const core::Run& run) {
            return answer.may(security::Permission::kRunRead, run.workflow->namespace_name, object_of(run));
          }};
}

void with_merge_queue(Context& context, const DeferredPtr& answer, const Cow<core::Run>& run,
                      std::function<void(const Cow<core::Run>&, Value)> go_on) {
  if (run->merge_queue.empty()) return go_on(run, Value());
  context.services.engine.read([&context, answer, run, go_on = std::move(go_on)](const core::State& state) {
    const Cow<core::Run> live = state.share_run(run->id);
    const Value queue = live ? core::merge_queue_view(state, *live, queue_reader(context, *answer)) : Value();
    render(context, answer, [go_on, seen = live ? live : run, queue] { go_on(seen, queue); });
  });
}

telemetry::Counter& merge_candidates(Context& context, std::string_view result) {
  return context.services.metrics
      .counters(
          "ez_merge_candidates_total",
          "Batches, trials and single merges, by whether they passed, failed a check or had a conflict.",
          {"result"})
      .with({result});
}

}  // namespace ez::api
