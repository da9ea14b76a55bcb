// How far a reviewer's search has come, kept so that it can go on after any stop (docs/formats/session.md).
// Pure.
#pragma once

#include "checks/probes/probe_trials.h"
#include "verdict/evidence.h"

namespace ez::agents::checks {

struct SearchProgress {
  std::string subject{};  // a hash of the code and the questions that the next three members are about
  Value::List answers{};  // of the parts that are finished
  std::vector<ProbeTrial> probes{};
  std::int64_t answered_probes = 0;          // so many of them belong to those parts
  std::vector<verdict::Finding> findings{};  // with their probes whole; they outlast a change of the code
  std::vector<ProbeTrial> examples{};        // so do these
};

[[nodiscard]] Value trials_value(const std::vector<ProbeTrial>& trials);
[[nodiscard]] std::vector<ProbeTrial> read_trials(const Value::List& stored);

[[nodiscard]] Value progress_value(const SearchProgress& progress);
// What cannot be read counts as no progress.
[[nodiscard]] SearchProgress read_progress(const Value& stored);

}  // namespace ez::agents::checks
