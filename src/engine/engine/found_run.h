// Engine::find_run() for a thread that may block.
#pragma once

#include <chrono>

#include "engine/engine.h"

namespace ez::engine {

// RUN_NOT_FOUND; OVERLOADED after `patience`.
[[nodiscard]] Result<Cow<core::Run>> wait_for_run(Engine& engine, RunId id, std::chrono::seconds patience);

}  // namespace ez::engine
