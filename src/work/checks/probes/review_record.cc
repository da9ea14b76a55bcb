#include "checks/probes/review_record.h"

#include <algorithm>

#include "base/json.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kLongestProbeText = 1'600;
constexpr std::size_t kShortestProbeText = 100;

Value review_finding_value(const Finding& finding, const char* severity) {
  Value value = finding_values({finding}, SIZE_MAX).as_list().front();
  value.set("severity", severity);
  return value;
}

Value probe_finding_value(const ProbeFinding& finding, std::optional<bool> is_tested, std::size_t max_text) {
  Finding shown = finding.claim;
  if (finding.fixed) {
    shown.kind = "probe_fixed";
    shown.text.insert(0, !is_tested   ? "fixed: "
                         : *is_tested ? "fixed, with a test: "
                                      : "fixed, without a test: ");
  } else if (finding.withdrawn) {
    shown.kind = "review_note";
    shown.text.insert(0, "disputed and withdrawn: ");
  }
  const auto value_of = [&](const ProbeRun& run) {
    return Value::Map{{"status", run.status}, {"output", shortened(run.output, max_text)}};
  };
  Value probe(Value::Map{{"script", shortened(finding.trial.script, max_text)},
                         {"artifact", "review/" + finding.name() + ".sh"},
                         {"before", value_of(finding.trial.before)},
                         {"after", value_of(finding.trial.after)}});
  if (finding.is_open() && !finding.sha256.empty()) probe.set("sha256", finding.sha256);
  if (!finding.dispute.empty()) probe.set("dispute", shortened(finding.dispute, max_text));
  Value value = review_finding_value(shown, finding.is_open() ? "review" : "note");
  value.set("probe", std::move(probe));
  return value;
}

Value::List review_findings(const ReviewRecord& record, std::size_t max_text) {
  Value::List all;
  for (const bool open : {true, false}) {
    for (const ProbeFinding& finding : record.findings) {
      if (finding.is_open() == open)
        all.push_back(probe_finding_value(finding, record.fix_is_tested, max_text));
    }
  }
  for (const auto* notes : {&record.asked, &record.notes}) {
    for (const Finding& note : *notes) all.push_back(review_finding_value(note, "note"));
  }
  return all;
}

}  // namespace

std::string ProbeFinding::text(std::size_t max_bytes) const {
  const std::string place = claim.file.empty() ? "" : claim.file + ":" + std::to_string(claim.line) + ": ";
  return quoted_section("Probe " + std::to_string(trial.number),
                        place + claim.text + "\n\n" + shortened(trial.script, max_bytes / 2)) +
         "\n" + trial.outputs(max_bytes / 4) + quoted_section("The author disputes it", dispute);
}

Value ReviewRecord::evidence(std::size_t room) const {
  Value out(Value::Map{{"state", !answered ? "not_reviewed" : reason.empty() ? "reviewed" : "partly"}});
  if (!reason.empty()) out.set("reason", shortened(reason, 400));
  if (!agent_type.empty()) out.set("agent_type", agent_type);
  if (cost_microusd > 0) out.set("cost_microusd", cost_microusd);
  if (!answered && findings.empty()) return out;
  out.set("rounds", rounds);
  out.set("summary", shortened(summary, 600));
  out.set("unread", name_values(unread));
  out.set("unread_count", std::int64_t{std::ssize(unread)});
  out.set("probes",
          Value::Map{{"tried", tried},
                     {"handed_in", handed_in},
                     {"reproduced", std::int64_t{std::ssize(findings)}},
                     {"fixed", std::int64_t{std::ranges::count(findings, true, &ProbeFinding::fixed)}}});
  const auto fits = [&](const Value::List& list) {
    out.set("findings", list);
    return to_json(out).size() <= room;
  };
  Value::List all;
  for (std::size_t max_text = kLongestProbeText; max_text >= kShortestProbeText; max_text /= 2) {
    all = review_findings(*this, max_text);
    if (fits(all)) return out;
  }
  while (!fits(all) && !all.empty()) all.pop_back();
  return out;
}

}  // namespace ez::agents::checks
