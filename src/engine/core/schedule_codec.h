// Schedule ↔ protobuf.
#pragma once

#include "base/result.h"
#include "core/state.h"

namespace ez::core {
namespace pb {
class ScheduleRecord;
class SetSchedule;
}  // namespace pb

void encode_schedule_settings(const Schedule& schedule, pb::SetSchedule& out);
void decode_schedule_settings(const pb::SetSchedule& in, Schedule& schedule);
void encode_schedule(const Schedule& schedule, pb::ScheduleRecord& out);
// Into the state, with what is derived of it. Errors: SNAPSHOT_DAMAGED.
[[nodiscard]] Status decode_schedule(const pb::ScheduleRecord& in, State& state);

}  // namespace ez::core
