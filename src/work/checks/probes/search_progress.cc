#include "checks/probes/search_progress.h"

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

Value trials_value(const std::vector<ProbeTrial>& trials) {
  Value::List all;
  for (const ProbeTrial& trial : trials) {
    all.emplace_back(Value::Map{{"name", trial.name},
                                {"script", trial.script},
                                {"setup_bytes", static_cast<std::int64_t>(trial.setup_bytes)},
                                {"outcome", static_cast<std::int64_t>(trial.outcome)},
                                {"before", stored_probe_run(trial.before)},
                                {"after", stored_probe_run(trial.after)},
                                {"has_held", trial.has_held},
                                {"known", trial.is_known},
                                {"replaced", trial.is_replaced}});
  }
  return all;
}

std::vector<ProbeTrial> read_trials(const Value::List& stored) {
  std::vector<ProbeTrial> all;
  for (const Value& one : stored) {
    const std::int64_t outcome = one.int_or("outcome", -1);
    const bool is_outcome = outcome >= 0 && outcome <= static_cast<std::int64_t>(ProbeOutcome::kNotAsked);
    all.push_back({std::ssize(all) + 1, std::string(one.string_or("script", "")),
                   is_outcome ? static_cast<ProbeOutcome>(outcome) : ProbeOutcome::kUntried,
                   read_stored_probe_run(member_at(one, "before")),
                   read_stored_probe_run(member_at(one, "after")), std::string(one.string_or("name", "")),
                   static_cast<std::size_t>(one.int_or("setup_bytes", 0)), one.bool_or("has_held", false),
                   one.bool_or("known", false), one.bool_or("replaced", false)});
  }
  return all;
}

Value progress_value(const SearchProgress& progress) {
  Value::List findings;
  for (const verdict::Finding& finding : progress.findings) findings.push_back(evidence_value(finding));
  return Value::Map{{"subject", progress.subject},
                    {"answers", progress.answers},
                    {"probes", trials_value(progress.probes)},
                    {"examples", trials_value(progress.examples)},
                    {"answered_probes", progress.answered_probes},
                    {"findings", std::move(findings)}};
}

SearchProgress read_progress(const Value& stored) {
  SearchProgress progress{std::string(stored.string_or("subject", "")), list_at(stored, "answers")};
  progress.probes = read_trials(list_at(stored, "probes"));
  progress.examples = read_trials(list_at(stored, "examples"));
  progress.answered_probes = stored.int_or("answered_probes", 0);
  for (const Value& finding : list_at(stored, "findings"))
    progress.findings.push_back(verdict::read_finding(finding));
  return progress;
}

}  // namespace ez::agents::checks
