#include "core/commands/command.h"
#include "core/outage.h"

namespace ez::core {

void apply_note_sleep(Context& context, const pb::NoteSleep& command) {
  std::vector<Sleep>& sleeps = context.state.sleeps;
  // A record that comes once more tells nothing new.
  const bool known = !sleeps.empty() && sleeps.back().at_ms >= context.now_ms;
  if (known || command.slept_ms() <= 0) return;
  record_sleep(context, command);
  sleeps.push_back({context.now_ms, command.slept_ms()});
  if (sleeps.size() <= kMaxSleeps) return;
  sleeps[1].slept_ms += sleeps[0].slept_ms;
  sleeps.erase(sleeps.begin());
}

}  // namespace ez::core
