#include "cli/selection_text.h"

#include "base/formatted.h"
#include "base/value_members.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

std::string percent_cell(const Value& of, std::string_view key) {
  return std::to_string(of.int_or(key, 0)) + "%";
}
std::string time_cell(const Value& of, std::string_view key) { return duration_text(of.int_or(key, 0)); }
std::string money_cell(const Value& of, std::string_view key) {
  const std::int64_t microusd = std::max(of.int_or(key, 0), -INT64_MAX);
  return microusd < 0 ? "-" + money_text(-microusd) : money_text(microusd);
}

}  // namespace

std::string decimal_text(double number, int decimals) { return formatted("{:.{}f}", number, decimals); }

std::string choices_text(const Value& selection) {
  std::string text;
  for (const Value& choice : list_at(selection, "choices")) {
    const std::int64_t attempt = choice.int_or("attempt", 0);
    text += attempt == 0 ? "\nGiven up" : "\nAttempt " + std::to_string(attempt);
    text += ": " + printable(choice.string_or("reason", "")) + ".\n";
    std::vector<std::vector<std::string>> rows{
        {"AGENT", "CHANCE", "PASSES", "CONFIDENCE", "PRICE", "TIME", "INDEX", "NOTE"}};
    for (const Value& one : list_at(choice, "agents")) {
      const std::string_view note =
          one.string_or("outcome", one.bool_or("chosen", false) ? "chosen" : one.string_or("standing", ""));
      rows.push_back({printable(one.string_or("agent", "")), percent_cell(one, "solves_percent"),
                      percent_cell(one, "accepted_percent"), percent_cell(one, "confidence_percent"),
                      money_cell(one, "cost_microusd"), time_cell(one, "time_ms"),
                      money_cell(one, "index_microusd"), printable(note)});
    }
    if (rows.size() > 1) text += table_text(rows);
  }
  return text;
}

std::string scores_text(const Value& scores) {
  std::vector<std::vector<std::string>> rows{
      {"AGENT", "STATE", "SOLVES", "PRICE", "TIME", "ATTEMPTS", "ACCEPTED"}};
  std::vector<std::vector<std::string>> bidders{{"BIDDER", "EARNED", "BREACHES", "PENALTIES"}};
  for (const Value& one : list_at(scores, "items")) {
    rows.push_back({printable(one.string_or("agent", "")), printable(one.string_or("state", "")),
                    percent_cell(one, "solves_percent"), money_cell(one, "cost_microusd"),
                    time_cell(one, "time_ms"), std::to_string(one.int_or("attempts", 0)),
                    std::to_string(one.int_or("accepted", 0))});
    if (const Value* contracts = one.find("contracts")) {
      bidders.push_back({rows.back()[0], money_cell(*contracts, "earned_microusd"),
                         std::to_string(contracts->int_or("breaches", 0)),
                         money_cell(*contracts, "penalties_microusd")});
    }
  }
  if (bidders.size() > 1) return table_text(rows) + "\n" + table_text(bidders);
  return rows.size() > 1 ? table_text(rows)
                         : "No agent to choose from yet: `ez models` shows which have a key.\n";
}

std::string voters_text(const Value& voters) {
  std::vector<std::vector<std::string>> rows{{"AGENT", "WEIGHT", "VOTES", "REFUTED", "STALLED", "COPIED"}};
  for (const Value& one : list_at(voters, "items")) {
    rows.push_back({printable(one.string_or("agent", "")),
                    std::to_string(one.int_or("weight_permille", 0) / 10) + " %"});
    for (const char* key : {"votes", "lied", "stalled", "copied"})
      rows.back().push_back(std::to_string(one.int_or(key, 0)));
  }
  return rows.size() > 1 ? table_text(rows) : "Nobody has voted yet.\n";
}

Dangers dangers_of(const Value& forecast) {
  if (list_at(forecast, "rests_on").empty()) return {};
  return {forecast.int_or("worst_in_ten_microusd", 0) > forecast.int_or("budget_microusd", INT64_MAX),
          forecast.int_or("worst_in_ten_ms", 0) > forecast.int_or("deadline_in_ms", INT64_MAX)};
}

std::string forecast_text(const Value& forecast) {
  const std::string run = printable(forecast.string_or("run", ""));
  if (list_at(forecast, "rests_on").empty())
    return run + " is over; it cost " + money_cell(forecast, "spent_microusd") + ".\n";
  std::string text = "Forecast: likely " + money_cell(forecast, "likely_microusd") + " in all and " +
                     time_cell(forecast, "likely_ms") + " more; worst in ten " +
                     money_cell(forecast, "worst_in_ten_microusd") + " and " +
                     time_cell(forecast, "worst_in_ten_ms") + ".\n";
  const Dangers dangers = dangers_of(forecast);
  if (dangers.budget)
    text += "The budget of " + money_cell(forecast, "budget_microusd") + " may not suffice: `ez budget " +
            run + " --add USD`.\n";
  if (dangers.deadline)
    text += "The deadline in " + time_cell(forecast, "deadline_in_ms") + " may be missed: `ez budget " + run +
            " --extend TIME`.\n";
  return text;
}

std::string forecast_basis_text(const Value& forecast) {
  std::vector<std::vector<std::string>> rows{{"TASK", "OPEN", "NEXT AGENT", "PRICE", "TIME", "RESTS ON"}};
  for (const Value& one : list_at(forecast, "rests_on")) {
    const std::int64_t seen = one.int_or("attempts_seen", 0);
    std::string basis = one.find("agent") != nullptr ? "list price, public rating" : "a guess";
    if (seen > 0) basis = std::to_string(seen) + (seen == 1 ? " attempt" : " attempts");
    if (one.find("unknown") != nullptr) basis += "; not known: " + printable(one.string_or("unknown", ""));
    rows.push_back({printable(one.string_or("task", "")), std::to_string(one.int_or("open", 0)),
                    printable(one.string_or("agent", "-")), money_cell(one, "cost_microusd"),
                    time_cell(one, "time_ms"), basis});
  }
  return rows.size() > 1
             ? table_text(rows) + "Spent so far: " + money_cell(forecast, "spent_microusd") + ".\n"
             : "";
}

}  // namespace ez::cli
