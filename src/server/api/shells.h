// The environments of the commands that use a background server (ADR 230).
// A request names its shell in the header X-Ez-Shell. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "base/value.h"

namespace ez::core {
class State;
}

namespace ez::api {

class Shells {
 public:
  virtual ~Shells() = default;
  // The body of POST /v1/shells. Returns the shell's name when its worker is ready. Blocks.
  [[nodiscard]] virtual Result<std::string> attach(const Value& request) = 0;
  // For a live run on the engine's loop, before any of its tasks is assigned. For one that has ended, it
  // concerns the runs that are derived from it.
  // `shell`: empty for the one that the run has, or else the server's own.
  virtual void bind(RunId run, std::string_view shell) = 0;
  // That of a live run, or of the nearest one above it. On the engine's loop.
  [[nodiscard]] virtual std::string shell_of(const core::State& state, RunId run) const = 0;
  // Whether the agent of that name works for the shell.
  [[nodiscard]] virtual bool serves(std::string_view agent, std::string_view shell) const = 0;
};

}  // namespace ez::api
