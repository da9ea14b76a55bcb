#include "runners/programs/cli_verdict.h"

#include <algorithm>
#include <array>

#include "base/shortened.h"
#include "runners/llm/ending.h"
#include "runners/llm/question.h"
#include "runners/programs/usage_limit.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxToldErrors = 1'000;  // of standard error

// Errors of ours that an agent repeats when the gateway refused it. The flag: no retry mends it.
struct Refusal {
  Code code;
  bool final;
};
constexpr std::array<Refusal, 8> kRefusals{{{Code::BudgetExceeded, true},
                                            {Code::ModelNotAllowed, true},
                                            {Code::ModelNotFound, true},
                                            {Code::PriceUnknown, true},
                                            {Code::DialectUnsupported, true},
                                            {Code::CassetteMiss, true},
                                            {Code::LeaseStale, false},
                                            {Code::Overloaded, false}}};

// The refusal that an agent repeats; nullptr: none.
const Refusal* refusal_in(const std::string& text) {
  const auto named = [&](const Refusal& refusal) {
    return text.find(Error(refusal.code, "").name()) != std::string::npos;
  };
  const auto found = std::find_if(kRefusals.begin(), kRefusals.end(), named);
  return found == kRefusals.end() ? nullptr : &*found;
}

std::string tail_of(const std::string& text, std::size_t most) {
  return shortened(std::string_view(text).substr(text.size() - std::min(text.size(), most)), most);
}

CliVerdict failed(Code code, std::string message, bool final = false) {
  return {Error(code, std::move(message)), final, 0, ""};
}

// What it says of a failure, or what stands in for it.
CliVerdict failure_of_life(const CliLife& life) {
  const CliReport& report = life.report;
  if (report.ended && report.failed) {
    if (report.reason == "error_max_turns")
      return failed(Code::AgentTurnLimit, "the agent reached its limit of turns");
    const std::string said = shortened(report.text.empty() ? report.reason : report.text, 1'000);
    return failed(Code::AgentFailed, "the agent says that it failed: " + said);
  }
  const std::string status = std::to_string(life.exit_code);
  if (report.ended)
    return failed(Code::CommandFailed, "the agent gave a result, but ended with status " + status);
  return failed(Code::CommandFailed,
                "the agent ended with status " + status + " and no result: " +
                    tail_of(life.errors.empty() ? report.text : life.errors, kMaxToldErrors));
}

}  // namespace

CliVerdict judge_cli_life(const CliLife& life, std::int64_t now_ms) {
  const CliReport& report = life.report;
  const bool says_failed = report.ended && report.failed;
  const bool exit_failed = !life.lingered && life.exit_code != 0;
  if (says_failed || exit_failed) {
    for (const std::string* text : {&report.text, &life.errors}) {
      const Refusal* refusal = refusal_in(*text);
      if (refusal == nullptr) continue;
      return failed(refusal->code, "the model gateway refused the agent: " + tail_of(*text, 1'000),
                    refusal->final);
    }
  }
  const AgentEnding ending = read_agent_ending(report.text);
  if (ending.outcome == AgentOutcome::kBlocked) return {ending.status(), true, 0, ""};
  auto limit = find_usage_limit(report.text, says_failed || exit_failed, now_ms);
  if (!limit && exit_failed) limit = find_usage_limit(life.errors, true, now_ms);
  if (!limit && says_failed && report.limited_until_ms > 0)
    limit = UsageLimit{report.text.empty() ? "its account has reached a limit" : tail_of(report.text, 300),
                       now_ms + kUnknownLimitMs};
  if (limit) {
    // An event names the time to the second.
    const std::int64_t until = report.limited_until_ms > now_ms ? report.limited_until_ms : limit->until_ms;
    return {Error(Code::AgentLimitReached, limit->words), false, until, ""};
  }
  // Where a check follows, that decides, not the status.
  const bool only_status = exit_failed && report.ended && !report.failed && life.is_checked;
  if (says_failed || (exit_failed && !only_status)) return failure_of_life(life);
  if (!report.ended && !life.ends_by_exit) {
    return failed(Code::AgentNoResult, "the agent ended without a result event; " +
                                           std::to_string(life.unreadable_lines) +
                                           " lines of its output are no events");
  }
  CliVerdict good;
  if (only_status)
    good.note = "the agent gave a result, but ended with status " + std::to_string(life.exit_code) +
                "; the check decides";
  auto question = find_question(ending.summary);
  if (!question && !report.question.empty()) question = OpenQuestion{report.question, false};
  if (!question || life.has_answer || ending.outcome == AgentOutcome::kAnswered) return good;
  if (!question->is_offer || !life.is_checked) return failed(Code::AgentAsked, question->text);
  good.note = "the agent offers more: " + question->text;
  return good;
}

}  // namespace ez::agents
