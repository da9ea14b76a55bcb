// Going on with a goal in a cluster whose members do not all know semantics 11.
#pragma once

namespace ez::core::pb {
class StartRun;
}

namespace ez::engine {

// Replaces a take-over, which older members would ignore, with the goal's requirements and open wishes.
void reduce_take_over(core::pb::StartRun& command);

}  // namespace ez::engine
