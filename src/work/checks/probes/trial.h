// One probe or example, and what running it has shown (probe_trials.h). Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace ez::agents::checks {

struct ProbeRun {
  int status = -1;  // 124: a limit has stopped it; -1: it was not started
  std::string output;
  std::chrono::milliseconds duration{0};
};

// Their numbers are stored (search_progress.h).
enum class ProbeOutcome {
  kPasses,
  kRegression,
  kUnmet,
  kBroken,
  kUnstable,
  kRunsNoCode,
  kUntried,
  kFails,     // an example, before its controls
  kNotAsked,  // one that fails on both trees and has no words of the request, so controls would change
              // nothing
};
[[nodiscard]] std::string explanation_of(ProbeOutcome outcome);
// Why a claim with that outcome stops nobody; empty where that is not decided, or it does.
[[nodiscard]] std::string_view refusal_of(ProbeOutcome outcome);

struct ProbeTrial {
  std::int64_t number = 0;  // from 1; 0: it was refused
  std::string script;
  ProbeOutcome outcome = ProbeOutcome::kUntried;
  ProbeRun before;
  ProbeRun after;
  std::string name{};           // of an example; a plain probe has none
  std::size_t setup_bytes = 0;  // with which its script begins, like those of its neighbours
  bool has_held = false;        // on an earlier state of the work
  bool is_known = false;        // an earlier review has dealt with its failure
  bool is_replaced = false;     // by a later example with its name

  [[nodiscard]] bool fails() const { return after.status > 0; }
  [[nodiscard]] std::string_view setup() const { return std::string_view(script).substr(0, setup_bytes); }
  [[nodiscard]] std::string_view body() const { return std::string_view(script).substr(setup().size()); }
  [[nodiscard]] std::string title() const { return name.empty() ? "probe " + std::to_string(number) : name; }
  // Both runs, for an agent.
  [[nodiscard]] std::string outputs(std::size_t max_bytes_each) const;
};

}  // namespace ez::agents::checks
