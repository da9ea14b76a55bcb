#include "cli/verdict_text.h"

#include "cli/text.h"

namespace ez::cli {
namespace {

// Only checked work gets the green mark.
std::string_view state_that_looks_like(verdict::Outcome outcome) {
  using enum verdict::Outcome;
  switch (outcome) {
    case kChecked:
      return "succeeded";
    case kFailed:
    case kBlocked:
      return "failed";
    case kPartlyChecked:
    case kNotChecked:
    case kNeedsReview:
      return "approval";
    case kPending:
    case kAnswered:
    case kUnchanged:
      break;
  }
  return "waiting";
}

}  // namespace

std::string outcome_mark(verdict::Outcome outcome, const FrameLimits& limits) {
  return state_mark(state_that_looks_like(outcome), limits);
}

std::string verdict_text(const verdict::Verdict& verdict, const FrameLimits& limits,
                         const std::string& facts) {
  std::string out = outcome_mark(verdict.outcome, limits) + " " + printable(verdict.headline()) +
                    (facts.empty() ? "" : "; " + facts) + ".\n";
  for (const std::string& line : verdict.lines()) out += "  " + printable(line) + "\n";
  return out;
}

}  // namespace ez::cli
