// What the checks of a run prove. The command `true` is no check.
#pragma once

#include "mcp/backend.h"

namespace ez::mcp {

class Evidence {
 public:
  Evidence() = default;
  // Reads the checks' commands from the run's workflow. If the caller may not, there is no verdict.
  Evidence(Backend& backend, const Value& run);

  // Of a run that succeeded: a sentence after a space, or nothing. It has no text of the run.
  [[nodiscard]] std::string verdict(const Value& run) const;
  // Untrusted text; empty for a task that was not merged.
  [[nodiscard]] std::string of_task(const Value& task) const;
  // Untrusted text: how the task's prompt begins.
  [[nodiscard]] std::string prompt_of(const Value& task) const;

 private:
  [[nodiscard]] std::string_view declared(const Value& task, std::string_view key) const;
  [[nodiscard]] std::string commands_of(const Value& task) const;
  [[nodiscard]] bool is_checked(const Value& task) const;

  Value definition_;
};

}  // namespace ez::mcp
