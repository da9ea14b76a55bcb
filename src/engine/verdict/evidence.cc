#include "verdict/evidence.h"

#include "base/value_fields.h"

namespace ez {

template <>
struct ValueForm<verdict::StepKind> {
  static verdict::StepKind read(const Value& value) {
    return verdict::step_kind_named(read_fields<std::string>(value));
  }
  static Value write(verdict::StepKind kind) { return to_text(kind); }
};

template <>
struct ValueForm<verdict::StepResult> {
  static verdict::StepResult read(const Value& value) {
    return verdict::step_result_named(read_fields<std::string>(value));
  }
  static Value write(verdict::StepResult result) { return to_text(result); }
};

template <>
struct ValueForm<verdict::Finding> {
  static verdict::Finding read(const Value& value) { return verdict::read_finding(value); }
  static Value write(const verdict::Finding& finding) { return evidence_value(finding); }
};

namespace verdict {

Evidence read_evidence(const Value& value) {
  auto evidence = read_fields<Evidence>(value);
  if (evidence.flags.empty()) {
    for (const std::string& text : evidence.flag_texts)
      evidence.flags.push_back({.kind = "flagged", .text = text});
  }
  for (Finding& flag : evidence.flags) flag.severity = Severity::kReview;
  return evidence;
}

CheckRecord read_check(const Value& value) { return read_fields<CheckRecord>(value); }
std::optional<StepsEvidence> read_steps(const Value& value) {
  return read_fields<std::optional<StepsEvidence>>(value);
}
TestTerms read_terms(const Value& value) { return read_fields<TestTerms>(value); }

Value evidence_value(const Evidence& evidence) { return write_fields(evidence); }
Value evidence_value(const CheckRecord& check) { return write_fields(check); }
Value evidence_value(const CheckCounts& counts) { return write_fields(counts); }
Value evidence_value(const StepsEvidence& steps) { return write_fields(steps); }
Value evidence_value(const ReviewEvidence& review) { return write_fields(review); }

Value evidence_value(const Finding& finding) {
  FieldWriter out{write_fields(finding.place()).as_map()};
  out("kind", finding.kind);
  out("text", finding.text, true);
  out("severity", to_text(finding.severity));
  out("test", finding.test());
  out("key", finding.key);
  if (finding.locations.size() > 1 && finding.locations.size() <= kMaxFindingPlaces)
    out("locations", finding.locations);
  if (finding.tests.size() > 1 && finding.tests.size() <= kMaxFindingPlaces) out("tests", finding.tests);
  if (const auto& probe = finding.probe) {
    FieldWriter inner;
    inner("script", probe->script, true);
    inner("artifact", probe->artifact);
    for (const auto& [key, run] : {std::pair("before", &probe->before), {"after", &probe->after}})
      inner(key, Value::Map{{"status", run->status}, {"output", run->output}});
    inner("sha256", probe->sha256);
    inner("dispute", probe->dispute);
    out("probe", inner.members);
  }
  return std::move(out.members);
}

}  // namespace verdict

}  // namespace ez
