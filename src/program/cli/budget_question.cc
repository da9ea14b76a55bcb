#include "cli/budget_question.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/cost_text.h"
#include "base/job_record.h"
#include "base/value_members.h"
#include "cli/going_on.h"
#include "cli/keyboard.h"
#include "cli/text.h"
#include "config/usual_budget.h"
#include "orchestration/job_stops.h"

namespace ez::cli {
namespace {

constexpr std::chrono::milliseconds kBudgetAnswerPoll{250};

std::string offer_as_argument(const Value& run) {
  std::string dollars = std::to_string(static_cast<double>(budget_to_offer(run)) / 1e6);
  dollars.erase(dollars.find_last_not_of('0') + 1);
  if (dollars.ends_with('.')) dollars.pop_back();
  return dollars;
}

bool has_review_without_budget(const Value& run) {
  return std::ranges::any_of(list_at(run, "tasks"), [](const Value& task) {
    return std::ranges::any_of(list_at(task, "remarks"), [](const Value& remark) {
      return remark.string_or("kind", "") == orchestration::kReviewStoppedRemark &&
             remark.string_or("text", "").find(orchestration::kMoreBudgetOption) != std::string_view::npos;
    });
  });
}

// Returns an empty text when nobody can answer any more.
std::string typed_line(Keyboard& keyboard, StopSignals& signals) {
  while (keyboard.descriptor() >= 0 && signals.wait_for(kBudgetAnswerPoll, {keyboard.descriptor()}) == 0) {
    if (std::string line = keyboard.read(); !line.empty()) return line;
  }
  return "";
}

}  // namespace

bool may_ask_for_budget(const Arguments& given) {
  return has_keyboard() && !given.has("budget") && !given.has("yes") && !given.has("detach") &&
         !given.has("json");
}

void say_job_budget(Session& session, const Arguments& given, std::int64_t budget_microusd) {
  if (given.has("json") || budget_microusd == 0) return;
  session.out << "budget   " << (may_ask_for_budget(given) ? "asks before it spends more than " : "at most ")
              << money_text(budget_microusd) << std::endl;
}

bool has_budget_error(const Value& view) {
  const std::string_view state = view.string_or("state", "");
  return (state == "paused" || state == "failed") &&
         member_at(view, "error").string_or("code", "") == "BUDGET_EXCEEDED";
}

std::int64_t budget_to_offer(const Value& run) {
  if (budget_used_by(run) == 0) return 0;  // the same amount would not pay for the first call either
  const std::string_view state = run.string_or("state", "");
  if (!job_of_run(run).is_change() || state == "cancelled") return 0;
  const bool has_stopped =
      state == "succeeded" && member_at(run, "items").int_or("left", 0) == 0
          ? has_review_without_budget(run)
          : has_budget_error(run) || std::ranges::any_of(list_at(run, "tasks"), has_budget_error);
  if (!has_stopped) return 0;
  return std::min(run.int_or("budget_microusd", 0), config::kUsualBudgetMicrousd);
}

bool ask_for_budget(std::ostream& out, StopSignals& signals, const Value& run) {
  const std::string id = printable(run.string_or("id", ""));
  Keyboard keyboard(false);
  (void)keyboard.read();  // takes the terminal, and discards what was typed before the question
  out << "\n"
      << id << " has reached its budget of " << money_text(run.int_or("budget_microusd", 0))
      << "; it has spent " << cost_in_words(run) << ".\nGo on, for at most "
      << money_text(budget_to_offer(run)) << " more? [y/N] " << std::flush;
  const std::string line = typed_line(keyboard, signals);
  if (!line.ends_with('\n')) out << "\n";
  if (const std::string word = lower(strip(line)); word == "y" || word == "yes") return true;
  out << "The work is kept. `ez retry " << id << " --budget " << offer_as_argument(run)
      << "` goes on with it." << std::endl;
  return false;
}

Result<std::string> grant_budget(Session& session, Api& api, const std::string& run) {
  EZ_ASSIGN(const Value view, api.get(run_target(run)));
  if (budget_to_offer(view) == 0) return run;
  Arguments more;
  more.add("budget", offer_as_argument(view));
  EZ_ASSIGN(const Value answer, go_on_with(session, api, more, view));
  return std::string(answer.string_or("run", ""));
}

}  // namespace ez::cli
