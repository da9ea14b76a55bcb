// Acceptance scripts, replayed by `ez-accept` on a commit in a workspace of its own, without a model.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "workplace/workplace.h"

namespace ez::agents::checks {

enum class ScenarioVerdict { kHolds, kFails, kUntried };
[[nodiscard]] std::string_view to_text(ScenarioVerdict verdict);
// An unknown word is kUntried.
[[nodiscard]] ScenarioVerdict scenario_verdict_of(std::string_view word);

struct Replayed {
  ScenarioVerdict verdict = ScenarioVerdict::kUntried;
  bool step_failed = false;         // otherwise only `faults` made it fail
  std::vector<std::string> faults;  // uncaught errors and answers with 5xx
  std::vector<std::string> observations;
  std::string text;     // all of this, with the steps
  std::string picture;  // a PNG of the page at the end; empty: none
};

struct Replay {
  std::map<std::string, Replayed> scripts;  // by name; one for each that was asked for
  std::string product;                      // the end of its output
  bool product_failed = false;              // it did not start, and `product` says why
};

struct ReplayRequest {
  std::string commit;
  std::map<std::string, std::string> scripts;  // their texts, by name
  bool expects_failure = false;                // steps are not waited for long, and nothing is logged
};

// The item for a look at the product: without secrets, and with a network of its own.
[[nodiscard]] protocol::WorkItem acceptance_item(const protocol::WorkItem& item);

// ACCEPTANCE_UNTRIED names what the worker lacks for the product of this tree.
[[nodiscard]] Status probe_acceptance(Workplace& place);

// Errors: those of the place, the attempt's time and its cancellation.
[[nodiscard]] Result<Replay> replay_scripts(const Job& job, const ReplayRequest& request);

}  // namespace ez::agents::checks
