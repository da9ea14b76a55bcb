// A reviewer's named examples as text (docs/formats/agent-types.md): how a script is split into them, and how
// many run in one shell. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxProbeBytes = 16 * 1024;     // also of one example with its setup
inline constexpr std::size_t kMaxExamplesBytes = 64 * 1024;  // of a script with several

struct ExampleScript {
  struct Example {
    std::string name;
    std::string body;
  };
  std::string setup;              // what precedes the first line `@example NAME`
  std::vector<Example> examples;  // none: the script is one probe
};
// INVALID_ARGUMENT: an example has no name or no command, or is too long.
[[nodiscard]] Result<ExampleScript> split_examples(std::string_view script);

// Runs the setup once, and each body in a subshell, so that a crash ends only its own example.
class ExampleBatch {
 public:
  ExampleBatch(std::string_view setup, const std::vector<std::string_view>& bodies);

  [[nodiscard]] const std::string& script() const { return script_; }

  struct Ended {
    std::optional<int> status;  // nullopt: the shell was stopped in this example
    std::string_view output;
  };
  // One for each example that began. None: the setup has ended the shell.
  [[nodiscard]] std::vector<Ended> read(std::string_view output) const;

 private:
  std::size_t count_;
  std::string mark_;
  std::string script_;
};

}  // namespace ez::agents::checks
