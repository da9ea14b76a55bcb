#include "checks/probes/search_progress.h"

#include <algorithm>

#include "base/value_members.h"

namespace ez::agents::checks {
namespace {

Value stored_probe_run(const ProbeRun& run) {
  return Value::Map{{"status", run.status}, {"output", run.output}};
}

ProbeRun read_stored_probe_run(const Value& run) {
  return {static_cast<int>(run.int_or("status", -1)), std::string(run.string_or("output", ""))};
}

}  // namespace

Value progress_value(const SearchProgress& progress) {
  Value::List probes, findings;
  for (const ProbeTrial& trial : progress.probes) {
    probes.emplace_back(Value::Map{{"script", trial.script},
                                   {"outcome", static_cast<std::int64_t>(trial.outcome)},
                                   {"before", stored_probe_run(trial.before)},
                                   {"after", stored_probe_run(trial.after)}});
  }
  for (const verdict::Finding& finding : progress.findings) findings.push_back(evidence_value(finding));
  return Value::Map{{"subject", progress.subject},
                    {"answers", progress.answers},
                    {"probes", std::move(probes)},
                    {"answered_probes", progress.answered_probes},
                    {"findings", std::move(findings)}};
}

SearchProgress read_progress(const Value& stored) {
  SearchProgress progress{std::string(stored.string_or("subject", "")), list_at(stored, "answers")};
  constexpr auto kUntried = static_cast<std::int64_t>(ProbeOutcome::kUntried);
  for (const Value& probe : list_at(stored, "probes")) {
    const auto outcome = std::clamp<std::int64_t>(probe.int_or("outcome", kUntried), 0, kUntried);
    progress.probes.push_back({std::ssize(progress.probes) + 1, std::string(probe.string_or("script", "")),
                               static_cast<ProbeOutcome>(outcome),
                               read_stored_probe_run(member_at(probe, "before")),
                               read_stored_probe_run(member_at(probe, "after"))});
  }
  progress.answered_probes = stored.int_or("answered_probes", 0);
  for (const Value& finding : list_at(stored, "findings"))
    progress.findings.push_back(verdict::read_finding(finding));
  return progress;
}

}  // namespace ez::agents::checks
