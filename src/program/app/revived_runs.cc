#include "app/revived_runs.h"

#include <algorithm>

#include "core/run_title.h"

namespace ez::app {

std::string revived_runs_text(const core::State& state) {
  using enum core::TaskState;
  constexpr std::size_t kMaxNamedRuns = 5;
  constexpr std::array kAtWork{kReady, kRunning, kBackoff, kMergeReady, kMerging};
  std::string text;
  std::size_t revived = 0;
  state.each_run([&](const Cow<core::Run>& run) {
    const auto has = [&](core::TaskState one) { return run->counts[static_cast<int>(one)] != 0; };
    if (run->state != core::RunState::kRunning || run->lineage || std::ranges::none_of(kAtWork, has))
      return true;
    if (++revived > kMaxNamedRuns) return false;
    const std::string title = core::run_title(*run);
    text += to_text(run->id) +
            " was interrupted, and runs again: " + (title.empty() ? run->definition().name : title) + "\n";
    return true;
  });
  return revived > kMaxNamedRuns ? text + "So do others; `ez ps` lists them.\n" : text;
}

}  // namespace ez::app
