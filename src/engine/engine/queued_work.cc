#include "engine/queued_work.h"

#include "core/merge_line.h"

namespace ez::engine {

std::vector<QueuedWork> queued_work(const core::State& state, const core::Lease& lease) {
  const core::Candidate candidate = core::candidate_of(state, lease);
  std::vector<QueuedWork> out;
  for (const core::MergeLine* part : {&candidate.ahead, &candidate.own}) {
    for (const core::QueuedChange change : *part) {
      const Cow<core::Run> run = state.share_run(change.run);
      out.push_back({run, change.task, ancestors_of(state, *run), part == &candidate.ahead});
    }
  }
  return out;
}

}  // namespace ez::engine
